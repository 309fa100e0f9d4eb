import { InvalidArgumentError } from '@raft/core';
import type { CheckResult } from '@raft/core';
import { expect, it } from 'vitest';
import { check } from '../src/commands/check.js';
import type { CommonOptions } from '../src/flags/options.js';

const [usual, other] = ['a'.repeat(64), 'b'.repeat(64)];
const checked: CheckResult = {
  ok: false,
  index: 42,
  members: [
    { id: '1', status: 'agrees', digest: usual },
    { id: '2', status: 'differs', digest: other },
    { id: '3', status: 'unreachable', reason: 'it does not respond' },
    { id: '4', status: 'agrees', digest: usual },
  ],
};
const run = (output: string): ReturnType<typeof check> =>
  check(false, { check: async () => checked }, { output } as CommonOptions);

it('names the members that differ or were not checked, and exits with 1', async () => {
  expect(await run('text')).toEqual({
    exitCode: 1,
    output: [
      'ID  RESULT       DIGEST',
      '1   agrees       aaaaaaaaaaaaaaaa',
      '2   differs      bbbbbbbbbbbbbbbb',
      '3   unreachable  it does not respond',
      '4   agrees       aaaaaaaaaaaaaaaa',
      'state differs at index 42 on node 2; could not check node 3',
      'fix the cause, make a member with the right state the leader, then run "raft-client check --repair"',
      'a repair discards the writes that only the replaced members have, even acknowledged ones; see docs/operations/backups.md#check-and-repair-replicas\n',
    ].join('\n'),
  });
});

it('prints full digests and the same fields for every member as JSON', async () => {
  const { output, exitCode } = await run('json');
  const members = checked.members.map((member) => ({ digest: null, reason: null, ...member }));
  expect([exitCode, JSON.parse(output as string)]).toEqual([1, { ok: false, index: 42, members }]);
});

const asText = { output: 'text' } as CommonOptions;

it.each([
  [['2'], "node 2 loaded the leader's state"],
  [[], 'no member was repaired'],
])('reports a repair of %j', async (repaired, line) => {
  const client = { check: async () => ({ ok: true, index: 7, members: [], repaired }) };
  expect(await check(true, client, asText)).toEqual({
    exitCode: 0,
    output: expect.stringContaining(`${line}\nall members agree at index 7\n`),
  });
});

it('exits with 1 if the cluster refuses a repair', async () => {
  const client = { check: () => Promise.reject(new InvalidArgumentError('cannot repair')) };
  await expect(check(true, client, asText)).rejects.toMatchObject({ exitCode: 1, message: 'cannot repair' });
});
