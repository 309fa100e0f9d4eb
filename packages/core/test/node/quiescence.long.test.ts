import { expect, test } from 'vitest';
import { ids, leaderOf, make, pass, start } from './support/groups.js';
import { watch } from './support/outcome.js';

test('a thousand idle groups of three send no messages and set no timers', async () => {
  const { clock, network, nodes } = await start(1000);
  const leaders = nodes.map((members) => leaderOf(members).id);
  expect(new Set(leaders)).toEqual(new Set(ids));
  const { sent } = network.stats;
  await clock.advance(600_000);
  expect(network.stats.sent - sent).toBe(0);
  expect(clock.timers).toBe(0);
  expect(nodes.map((members) => leaderOf(members).id)).toEqual(leaders);

  // A group that gets a write commits it immediately and quiesces again. The other groups stay quiescent.
  const written = watch(leaderOf(nodes[7]!).propose('a'));
  await clock.settle();
  expect(written.end).toBe('done');
  await clock.advance(5000);
  const busy = network.stats.sent;
  expect(busy - sent).toBeLessThan(100);
  await clock.advance(60_000);
  expect(network.stats.sent).toBe(busy);
  expect(nodes[7]?.map((node) => node.status().appliedIndex)).toEqual([4, 4, 4]);
});

test('when a process exits, only the groups that it led hold elections', async () => {
  const { clock, transports, nodes } = await start(9);
  const before = nodes.map((members) => ({ leader: leaderOf(members).id, term: leaderOf(members).status().term }));
  await transports.get('2')?.close();
  await Promise.all(nodes.map((members) => members[1]!.stop()));
  await pass(clock, 3000);
  for (const [group, { leader, term }] of before.entries()) {
    const survivors = nodes[group]!.filter(({ id }) => id !== '2');
    const now = leaderOf(survivors);
    if (leader === '2') expect(now.status().term).toBeGreaterThan(term);
    else expect([now.id, now.status().term]).toEqual([leader, term]);
    const written = watch(now.propose('a'));
    await clock.advance(100);
    expect(written.end).toBe('done');
  }
});

test('followers notice that a quiescent leader has stopped even if its process and connections stay alive', async () => {
  const { clock, nodes } = await start(2);
  const [members = [], others = []] = nodes;
  const [stopped, left] = [leaderOf(members), leaderOf(others)];
  await stopped.stop();
  await pass(clock, 3000);
  const alive = members.filter((node) => node !== stopped);
  expect(new Set(alive.map((node) => node.status().leaderId))).toEqual(new Set([leaderOf(alive).id]));
  expect(leaderOf(others)).toBe(left);
});

test('a learner in a quiescent group can be promoted to voter immediately', async () => {
  const { clock, nodes } = await start(1);
  const leader = leaderOf(nodes[0]!);
  const id = ids.find((one) => one !== leader.id)!;
  for (const change of [{ learners: [id] }, { add: [id] }]) {
    const changed = watch(leader.changeMembership(change));
    await clock.advance(100);
    expect(changed.end).toBe('done');
    // Wait long enough for the call's deadline timer to fire too.
    await pass(clock, 6000);
    expect(clock.timers).toBe(0);
  }
});

test.each([
  ['while idle', 0],
  ['just after a write', 1],
])('does not promote a learner that failed while its group was quiescent, when requested %s', async (_, writes) => {
  const { clock, nodes } = await start(1);
  const leader = leaderOf(nodes[0]!);
  const [learner, other] = nodes[0]!.filter((one) => one !== leader);
  const demoted = watch(leader.changeMembership({ learners: [learner!.id, other!.id] }));
  await pass(clock, 3000);
  expect(demoted.end).toBe('done');
  await learner!.stop();
  await pass(clock, 3000);
  for (let written = 0; written < writes; written++) await Promise.all([leader.propose('a'), clock.advance(30)]);
  const changed = watch(leader.changeMembership({ add: [learner!.id] }, { timeoutMs: 3000 }));
  await pass(clock, 5000);
  expect(changed.end).toBe('RAFT_LEARNER_BEHIND');
  const written = watch(leader.propose('b'));
  await clock.advance(100);
  expect(written.end).toBe('done');
});

test('a follower wakes its quiescent group for a read and for a command', async () => {
  const { clock, nodes } = await start(1);
  const leader = leaderOf(nodes[0]!);
  const follower = nodes[0]!.find(({ id }) => id !== leader.id)!;
  const read = watch(follower.read('all'));
  const written = watch(follower.propose('a'));
  await clock.advance(300);
  expect([read.end, written.end]).toEqual(['done', 'done']);
});

test('groups quiesce while a process is down, and again after it restarts', async () => {
  const { clock, network, transports, nodes, restart } = await start(30);
  await transports.get('2')?.close();
  await Promise.all(nodes.map((members) => members[1]!.stop()));
  await pass(clock, 3000);
  const leaders = nodes.map((members) => leaderOf(members.filter(({ id }) => id !== '2')));
  let { sent } = network.stats;
  await clock.advance(600_000);
  expect([network.stats.sent - sent, clock.timers]).toEqual([0, 0]);
  const written = watch(leaders[5]!.propose('a'));
  await pass(clock, 1000);
  expect(written.end).toBe('done');
  const terms = leaders.map((leader) => leader.status().term);

  const back = await restart('2');
  await pass(clock, 3000);
  expect(leaders.map((leader) => [leader.status().role, leader.status().term])).toEqual(
    terms.map((term) => ['leader', term]),
  );
  expect(back.map((node) => node.status().appliedIndex)).toEqual(leaders.map((leader) => leader.status().appliedIndex));
  ({ sent } = network.stats);
  await clock.advance(600_000);
  expect([network.stats.sent - sent, clock.timers]).toEqual([0, 0]);
});

test('groups that start together hold at most 64 concurrent elections per process', async () => {
  const { clock, network, nodes } = make(240);
  network.setFaults({ delayMs: { min: 30, max: 30 } });
  await Promise.all(nodes.flat().map((node) => node.start()));
  let most = 0;
  for (let passed = 0; passed < 600; passed += 20) {
    clock.stall(20);
    await clock.settle();
    for (const position of ids.keys()) {
      const campaigning = nodes.filter((members) => members[position]!.status().role.endsWith('andidate'));
      most = Math.max(most, campaigning.length);
    }
  }
  expect(most).toBe(64);
  network.setFaults(undefined);
  await pass(clock, 2000);
  for (const members of nodes) leaderOf(members);
});

test('a group with pending calls gets an election slot ahead of hundreds of idle groups', async () => {
  const { clock, network, nodes } = make(400);
  const own = nodes.map((members) => members[0]!);
  await Promise.all(nodes.flat().map((node) => node.start()));
  await clock.settle();
  // With no responses, each group holds its slot for a full election timeout.
  network.isolate('1');
  await pass(clock, 500);
  // Pick a group with the longest election timeout, so that it is at the back of the queue.
  const wanted = own[398]!;
  expect(wanted.status().role).toBe('follower');
  const call = watch(wanted.propose('a', { timeoutMs: 450 }));
  await pass(clock, 420);
  expect(wanted.status().role).toBe('preCandidate');
  await pass(clock, 100);
  expect(call.end).not.toBe('done');
});

test('quiescent leaders probe a reconnected process at most 24 at a time per process', async () => {
  const { clock, transports, nodes, reconnect } = await start(200);
  await transports.get('2')?.close();
  await Promise.all(nodes.map((members) => members[1]!.stop()));
  await pass(clock, 2000);
  const looks = new Set<number>();
  await reconnect('2');
  for (const group of nodes.keys()) transports.get('2')?.attach(`g${group}`, { receive: () => void looks.add(group) });
  await pass(clock, 300);
  // With no responses, each group holds its slot for a full election timeout.
  expect(looks.size).toBe(48);
  await pass(clock, 2000);
  expect(looks.size).toBe(200);
});
