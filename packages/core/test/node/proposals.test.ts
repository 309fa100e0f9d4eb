import { expect, test } from 'vitest';
import type { Raft } from '../../src/consensus/raft.js';
import { EntryType } from '../../src/index.js';
import type { ProposeResponse } from '../../src/index.js';
import { Proposals } from '../../src/node/commands/proposals.js';
import { PendingCalls } from '../../src/node/calls/pending-calls.js';
import { watch } from './support/outcome.js';
import type { Outcome } from './support/outcome.js';
import { virtualClock } from './support/virtual-clock.js';

const limits = { maxMessageBytes: 1000, maxInflightBytes: 10_000, maxUncommittedBytes: 10_000, retryDelayMs: 50 };

/** Sets up a follower of node 1 in term 2 that has forwarded one command in message 7. */
async function forwarded(found: { termAt?: number | undefined }) {
  const clock = virtualClock();
  const proposals = new Proposals(new PendingCalls(clock), {
    ...limits,
    forward: true,
    isDiskFull: () => false,
    noLeader: () => undefined,
    notLeader() {
      throw new Error('unexpected NotLeaderError: forwarding is enabled');
    },
  });
  const raft = {
    role: 'follower',
    leaderId: '1',
    term: 2,
    forward: () => 7,
    termAt: () => found.termAt,
  } as unknown as Raft;
  const outcome: Outcome<unknown> = watch(
    new Promise((resolve, reject) => {
      proposals.add(
        { type: EntryType.command, data: Uint8Array.of(1), version: 0 },
        { timeoutMs: 100 },
        { resolve, reject },
      );
    }),
  );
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
  proposals.applied([{ ...entry, index: 6 }], ['not mine'], 0);
  proposals.applied([{ ...entry, index: 5 }], ['mine'], 0);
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
