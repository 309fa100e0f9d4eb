import { expect, it } from 'vitest';
import { describeError as describeClientError } from '../../apps/client/src/output/exit-codes.js';
import { groupsIn } from '../../apps/dashboard/src/playground/actions.js';
import { createLog } from '../../apps/server/src/node/log.js';
import type { Log } from '../../apps/server/src/node/log.js';
import { describeError as describeServerError } from '../../apps/server/src/usage-error.js';

/** A pattern that backtracks from every position needs many minutes for this, so the test would time out. */
const text = `a${'\u00a0'.repeat(1_000_000)}b`;

function logged(write: (log: Log) => void): string {
  let all = '';
  const output = { write: (line: string) => (all += line) !== '', on: () => {}, writableLength: 0 };
  write(createLog('info', output, {}, 'text'));
  return all;
}

it.each<[string, () => string]>([
  ['an error of raft-client', () => describeClientError(new Error(text), 1, false)],
  ['an error of raft-server', () => describeServerError(new Error(text), 1, 'raft-server', false)],
  ['a log message', () => logged((log) => log.logger('warn', text))],
  ['a plain log line', () => logged((log) => log.line(text))],
])('formats a million blanks in %s', (_, format) => {
  expect(format().includes(text)).toBe(true);
});

it('parses a million blanks in the group sizes of the playground', () => {
  expect([groupsIn(text), groupsIn(`2${' '.repeat(1_000_000)}- 3 1`)]).toEqual([undefined, [2, 3, 1]]);
});
