import { CommandRejectedError } from '@raft/core';
import { expect, test } from 'vitest';
import { errorReporter } from '../../src/client/report-errors.js';
import { errorText } from '../../src/jobs/records.js';

const refused = new Error('connect ECONNREFUSED');

test.each([
  [refused, 'Error: connect ECONNREFUSED'],
  [new TypeError('fetch failed', { cause: refused }), 'TypeError: fetch failed: connect ECONNREFUSED'],
  [new Error('sync: connect ECONNREFUSED', { cause: refused }), 'Error: sync: connect ECONNREFUSED'],
  [new AggregateError([refused]), 'AggregateError: connect ECONNREFUSED'],
  [{ status: 500 }, 'a value that is not an Error was thrown: {"status":500}'],
  ['x'.repeat(300), 'x'.repeat(200)],
])("a job's record names the reason of error %#", (error, text) => expect(errorText(error)).toBe(text));

test("a job's record and its log line have only the code of a rejection", () => {
  const rejection = new CommandRejectedError(Object.assign(new Error('unknown token hunter2'), { code: 'TOKEN' }));
  const summary =
    'CommandRejectedError: a command was rejected with the code TOKEN; its message is not logged, because it may quote a secret';
  const lines: string[] = [];
  for (const error of [rejection, new Error(`sync failed: ${rejection.message}`, { cause: rejection })]) {
    expect(errorText(error)).toBe(summary);
    errorReporter(undefined, (_level, message) => void lines.push(message), 'failed', 'job_failed')(error);
  }
  expect(lines).toEqual([`failed: ${summary}`, `failed: ${summary}`]);
});
