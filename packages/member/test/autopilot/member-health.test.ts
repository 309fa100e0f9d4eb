import { expect, test } from 'vitest';
import { MemberHealth } from '../../src/autopilot/leading/member-health.js';
import { Members } from '../../src/autopilot/sources/members.js';
import { fakeContext } from './context.js';

test('a pause of the leader does not count toward removeAfterMs', () => {
  const { context, time } = fakeContext({ ephemeral: false });
  const progress = new Map([['b', { hasAnswered: true, contactAt: time.now }]]);
  Object.assign(context.control.raft, { progress, hasCaughtUp: () => true });
  const health = new MemberHealth(context, new Members(context), { mayForget: () => true } as never, undefined);
  function expiredAfter(ms: number): string[] {
    health.observe((time.now += ms));
    return health.members(time.now).flatMap(({ id, isExpired }) => (isExpired ? [id] : []));
  }
  expect(expiredAfter(120_000)).toEqual([]);
  for (let seconds = 1; seconds < 60; seconds++) expect(expiredAfter(1000)).toEqual([]);
  expect(expiredAfter(1000)).toEqual(['b']);
});
