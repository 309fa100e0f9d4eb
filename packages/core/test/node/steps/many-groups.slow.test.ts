import { expect, test, vi } from 'vitest';
import { ids, leaderOf, pass, start } from '../support/groups.js';
import { watch } from '../support/outcome.js';
import { shops } from '../support/shop.js';

test.each([
  ['leader', 8],
  ['follower', 10],
])(
  'a write on the %s of a quiescent group takes %i messages, and all members apply it without a timer',
  async (role, messages) => {
    const { clock, network, nodes } = await start(1, () => ({
      stateMachine: shops.defineStateMachine(() => 1) as never,
    }));
    const members = nodes[0]!;
    const node = members.find((member) => member.status().role === role)!;
    const index = node.status().appliedIndex + 1;
    const { sent } = network.stats;
    const written = watch(node.propose(['order'] as never, { retry: false }));
    await clock.settle();
    expect(written.end).toBe('done');
    expect(members.map((member) => member.status().appliedIndex)).toEqual([index, index, index]);
    await clock.advance(2000);
    expect(network.stats.sent - sent).toBe(messages);
  },
);

test('a process that returns empty is readmitted in batches, and a group with a pending call goes first', async () => {
  const { clock, network, transports, nodes, crash, restart } = await start(160);
  await crash('3');
  await pass(clock, 2000);
  const leaders = nodes.map(leaderOf);
  const terms = leaders.map((leader) => leader.status().term);
  // With this delay, a readmission takes longer than an election timeout.
  network.setFaults({ delayMs: { min: 60, max: 60 } });
  const restarted = restart('3', 'wiped');
  const attach = vi.spyOn(transports.get('3')!, 'attach');
  const returned = await restarted;
  // This group has the longest election timeout, so it is at the back of the queue.
  const wanted = returned[159]!;
  const written = watch(wanted.propose('a'));
  const reached = () => returned.filter((node) => node.status().leaderId !== undefined);
  await pass(clock, 200);
  // Each new connection makes all groups poll again.
  for (const [, receiver] of attach.mock.calls) receiver.peerUp?.('1');
  await pass(clock, 600);
  // Each of the three processes has 24 slots.
  expect(reached().length).toBeLessThanOrEqual(72);
  while (wanted.status().leaderId === undefined && written.end === 'hanging') await pass(clock, 20);
  expect(reached().length).toBeLessThanOrEqual(2 * 72);

  network.setFaults(undefined);
  await pass(clock, 3000);
  expect(written.end).toBe('done');
  expect(leaders.map((leader) => leader.status().term)).toEqual(terms);
  expect(returned.map((node) => node.status().membership.voters)).toEqual(returned.map(() => ids));
  const { sent } = network.stats;
  await pass(clock, 1000);
  expect(network.stats.sent).toBe(sent);
});

test('a call on a process that returns empty does not wait for an election timeout', async () => {
  const { clock, crash, restart } = await start(100);
  await crash('3');
  await pass(clock, 2000);
  const writes = (await restart('3', 'wiped')).slice(90).map((node) => watch(node.propose('a')));
  await pass(clock, 100);
  expect(writes.map(({ end }) => end)).toEqual(writes.map(() => 'done'));
});

test('a priority per group evens out the leaders after a rolling restart', async () => {
  // The recipe in docs/library/many-groups.md.
  const { clock, network, nodes, crash, restart } = await start(12, (id, group) => ({
    priority: id === ids[group % ids.length] ? 2 : 1,
    autoCheck: false,
  }));
  for (const id of ids) {
    await crash(id);
    await pass(clock, 1000);
    await restart(id);
    await pass(clock, 3000);
  }
  expect(ids.map((id) => nodes.filter((members) => leaderOf(members).id === id).length)).toEqual([4, 4, 4]);
  const { sent } = network.stats;
  await pass(clock, 1000);
  expect(network.stats.sent).toBe(sent);
});
