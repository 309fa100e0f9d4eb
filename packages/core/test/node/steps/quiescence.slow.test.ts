import { describe, expect, test } from 'vitest';
import type { Message } from '../../../src/index.js';
import type { TestNode } from '../support/cluster.js';
import { leaderOf, pass, start } from '../support/groups.js';
import { watch } from '../support/outcome.js';

const calls = {
  read: (node: TestNode): Promise<unknown> => node.read('all', { timeoutMs: 10_000 }),
  write: (node: TestNode): Promise<unknown> => node.propose('b', { timeoutMs: 10_000 }),
};

/** Starts a call on a follower while the leader's announcement is in flight. Once that arrives, `isLost` drops messages. */
async function cross(call: keyof typeof calls, isLost: (message: Message) => boolean) {
  const { clock, network, nodes } = await start(1);
  const [leader, follower] = nodes[0] as [TestNode, TestNode];
  network.setFaults({ delayMs: { min: 5, max: 5 } });
  watch(leader.propose('a'));
  // One round trip commits the entry, and the announcement follows.
  await clock.advance(12);
  const roles: string[] = [];
  follower.on('role', ({ role }) => void roles.push(role));
  const outcome = watch(calls[call](follower));
  await clock.advance(4);
  network.block(isLost);
  await clock.advance(2000);
  network.setFaults(undefined);
  await clock.advance(10);
  return { outcome, roles, follower, network, clock };
}

describe.each(['read', 'write'] as const)('a %s on a follower that crosses the announcement of quiescence', (call) => {
  test('makes the followers replace a leader that hangs', async () => {
    const { outcome, follower } = await cross(call, ({ from, to }) => from === '1' || to === '1');
    expect(outcome.end).not.toBe('hanging');
    expect(['2', '3']).toContain(follower.status().leaderId);
  });

  test('causes no campaign if the leader responds, and the group becomes quiescent again', async () => {
    const { outcome, roles, network, clock } = await cross(call, () => false);
    const { sent } = network.stats;
    await clock.advance(5000);
    expect([outcome.end, roles, network.stats.sent]).toEqual(['done', [], sent]);
  });
});

test('a follower stays awake until it learns that its accepted write is committed', async () => {
  // The response overtakes the entry, and then the leader hangs.
  const { outcome } = await cross('write', ({ from, type }) => from === '1' && type !== 'proposeResponse');
  expect(outcome.error).toMatchObject({ code: 'RAFT_PROPOSAL_DROPPED' });
});

describe('after the connections of a process are reset', () => {
  test('no quiescent group campaigns, although only a few leaders can wake at a time', async () => {
    const { clock, network, nodes } = await start(80, (id) => ({ random: () => (Number(id) - 1) / 3 }));
    const roles: string[] = [];
    for (const node of nodes.flat()) node.on('role', ({ role }) => void roles.push(role));
    network.isolate('1');
    await clock.advance(25);
    network.rejoin('1');
    await pass(clock, 3000);
    const { sent } = network.stats;
    await pass(clock, 1000);
    expect([roles, network.stats.sent]).toEqual([[], sent]);
  });

  test('a quiescent group still replaces a leader that has not survived', async () => {
    const { clock, crash, reconnect, nodes } = await start(1);
    await crash('1');
    await clock.advance(25);
    await reconnect('1');
    await clock.advance(1000);
    expect(leaderOf(nodes[0]!).id).toBe('2');
  });
});
