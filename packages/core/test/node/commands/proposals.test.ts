import { expect, test } from 'vitest';
import { virtualClock } from '../../../../../tests/support/virtual-clock.js';
import type { Raft } from '../../../src/consensus/raft.js';
import { EntryType } from '../../../src/index.js';
import type { ForwardedCommand, ProposeResponse } from '../../../src/index.js';
import { Proposals } from '../../../src/node/commands/proposals.js';
import { SizeLimits } from '../../../src/node/commands/size-limits.js';
import { PendingCalls } from '../../../src/node/calls/pending-calls.js';
import { OverloadReport } from '../../../src/overload/overload-report.js';
import { watch } from '../support/outcome.js';
import type { Outcome } from '../support/outcome.js';

const limits = { maxMessageBytes: 1000, maxInflightBytes: 10_000, maxUncommittedBytes: () => 10_000, retryDelayMs: 50 };

/** Queues one call with `count` commands. */
function proposed(count: number) {
  const clock = virtualClock({ startMs: 1000, holdDeferred: true });
  const proposals = new Proposals(new PendingCalls(clock), {
    overload: new OverloadReport(clock, () => {}),
    ...limits,
    minResponseTimeoutMs: 500,
    forward: true,
    self: '1',
    commandNames: undefined,
    maxSessions: 1,
    hasSession: () => false,
    scheduleStep() {},
    isDiskFull: () => false,
    awaitsSnapshot: () => false,
    isConnectingToLeader: () => false,
    sizes: new SizeLimits({}, 'default', '1'),
    noLeader: () => undefined,
    notLeader() {
      throw new Error('unexpected NotLeaderError: forwarding is enabled');
    },
  });
  const outcome: Outcome<unknown> = watch(
    new Promise((resolve, reject) => {
      proposals.add(
        { type: EntryType.command, data: Array.from({ length: count }, () => Uint8Array.of(1)) },
        { timeoutMs: 100 },
        { resolve, reject, wantsArray: count > 1 },
      );
    }),
  );
  return { clock, proposals, outcome };
}

/** Sets up a follower of node 1 in term 2 that has forwarded `count` commands in message 7. */
async function forwarded(found: { termAt?: number | undefined }, count = 1) {
  const { clock, proposals, outcome } = proposed(count);
  const raft = {
    role: 'follower',
    leaderId: '1',
    term: 2,
    forward: () => 7,
    termAt: () => found.termAt,
  } as unknown as Raft;
  proposals.propose(raft, clock.now());
  const respond = async (response: Partial<ProposeResponse>, appliedIndex: number): Promise<void> => {
    const header = { type: 'proposeResponse', from: '1', to: '2', term: 2, id: 7 } as const;
    const all = { ...header, index: 5, accepted: 1, count: 1, refusal: undefined, ...response };
    proposals.forwarded([all], raft, clock.now(), appliedIndex);
    await clock.settle();
  };
  return { clock, proposals, outcome, respond };
}

for (const [what, termAt, end] of [
  ['has the same term', 2, 'RAFT_UNKNOWN_OUTCOME'],
  ['is compacted', undefined, 'RAFT_UNKNOWN_OUTCOME'],
  ['is from another leader', 3, 'RAFT_PROPOSAL_DROPPED'],
] as const) {
  test(`a response that arrives after its index was applied, where the entry ${what}: ${end}`, async () => {
    const { respond, outcome } = await forwarded({ termAt });
    await respond({}, 5);
    expect(outcome.end).toBe(end);
  });
}

test('ignores duplicate responses and responses for another request or term', async () => {
  const { respond, outcome, proposals, clock } = await forwarded({});
  await respond({ id: 8 }, 0);
  await respond({ term: 3 }, 0);
  expect(outcome.end).toBe('hanging');
  await respond({}, 0);
  await respond({ index: 6 }, 0);
  const data = Uint8Array.of(1);
  const entry = { term: 2, type: EntryType.command, data };
  proposals.applied(
    [5, 6].map((index) => ({ ...entry, index })),
    ['mine', 'not mine'],
    0,
  );
  await clock.settle();
  expect(outcome.value).toBe('mine');
});

test('a rejection by a former leader does not delay a request to the new one', async () => {
  const { respond, proposals } = await forwarded({});
  await respond({ from: '3', accepted: 0, refusal: 'notLeader' }, 0);
  expect(proposals.retryAt).toBe(Infinity);
});

test('a rejected command is not proposed again if its call has already ended', async () => {
  const { respond, clock, outcome, proposals } = await forwarded({});
  await clock.advance(100);
  expect(outcome.end).toBe('RAFT_UNKNOWN_OUTCOME');
  await respond({ accepted: 0, refusal: 'notLeader' }, 0);
  let asked = 0;
  const raft = { role: 'follower', leaderId: '3', term: 2, forward: () => ++asked } as unknown as Raft;
  proposals.propose(raft, clock.now() + 1000);
  expect(asked).toBe(0);
});

test.each(['a late response', 'a snapshot'])(
  '%s hides only the results of the entries that it concerns',
  async (cause) => {
    const { respond, outcome, proposals, clock } = await forwarded({ termAt: 2 }, 3);
    await respond({ accepted: 3, count: 3 }, cause === 'a snapshot' ? 0 : 6);
    if (cause === 'a snapshot') proposals.skippedTo(6, 0);
    proposals.applied([{ index: 7, term: 2, type: EntryType.command, data: Uint8Array.of(1) }], ['third'], 0);
    await clock.settle();
    const unknown = { reason: { code: 'RAFT_UNKNOWN_OUTCOME' } };
    expect(outcome.error).toMatchObject({ outcomes: [unknown, unknown, { value: 'third' }] });
  },
);

test('a deposed leader still reports the results of commands that are committed but not yet applied', async () => {
  const { outcome, proposals, clock } = proposed(2);
  const leader = { role: 'leader', term: 2, lastIndex: 4, validateProposal() {}, appendTime() {}, propose() {} };
  proposals.propose(leader as unknown as Raft, 0);
  proposals.failDeposed({ role: 'follower', term: 3, commitIndex: 5 } as Raft);
  proposals.applied([{ index: 5, term: 2, type: EntryType.command, data: Uint8Array.of(1) }], ['first'], 0);
  await clock.settle();
  expect(outcome.error).toMatchObject({ outcomes: [{ value: 'first' }, { reason: { code: 'RAFT_UNKNOWN_OUTCOME' } }] });
});

test('rejected commands are forwarded again before those of later calls', async () => {
  const { respond, proposals, clock } = await forwarded({}, 3);
  const later = { type: EntryType.command, data: [Uint8Array.of(2)] };
  proposals.add(later, {}, { resolve() {}, reject() {}, wantsArray: false });
  await respond({ accepted: 1, count: 3, refusal: 'transferring' }, 0);
  const sent: ForwardedCommand[] = [];
  const forward = (commands: ForwardedCommand[]): number => sent.push(...commands);
  proposals.propose({ role: 'follower', leaderId: '3', term: 3, forward } as unknown as Raft, clock.now());
  expect(sent.map(({ data }) => data[0])).toEqual([1, 1, 2]);
});
