import { afterEach, expect, test } from 'vitest';
import type { InternalProposeOptions } from '../../../src/internal.js';
import { testCluster } from '../support/cluster.js';
import type { Member, TestCluster } from '../support/cluster.js';
import { watch } from '../support/outcome.js';
import type { Outcome } from '../support/outcome.js';
import { recorder } from '../support/recorder.js';

let cluster: TestCluster;
afterEach(() => cluster.end());

/** Returns a leader with a backlog of `count` commands that cannot commit because its followers' disks are stalled. */
async function waiting(count: number): Promise<{ leader: Member; early: Outcome<unknown>[] }> {
  cluster = testCluster();
  const leader = await cluster.elect();
  for (const { storage } of cluster.members) if (storage !== leader.storage) storage.hold();
  const early = Array.from({ length: count }, () => watch(leader.node.propose('x', { timeoutMs: 60_000 })));
  await cluster.clock.advance(3000);
  return { leader, early };
}

test('sheds a command that is likely to miss its deadline, but accepts one with a longer timeout', async () => {
  const { leader, early } = await waiting(1500);
  const late = watch(leader.node.propose('late'));
  const patient = watch(leader.node.propose('patient', { timeoutMs: 30_000 }));
  await cluster.clock.settle();
  expect(late.error).toMatchObject({
    code: 'RAFT_OVERLOADED',
    message: 'the node is overloaded: commands are delayed by 3000 ms; try again later',
  });
  expect(patient.end).toBe('hanging');
  for (const { storage } of cluster.members) storage.release();
  await cluster.clock.advance(1000);
  expect([...early, patient].every(({ end }) => end === 'done')).toBe(true);
  const again = watch(leader.node.propose('again'));
  await cluster.clock.advance(100);
  expect(again.end).toBe('done');
});

test('a small backlog of slow commands does not count as overload', async () => {
  const { leader } = await waiting(10);
  const late = watch(leader.node.propose('late'));
  await cluster.clock.settle();
  expect(late.end).toBe('hanging');
  for (const { storage } of cluster.members) storage.release();
  await cluster.clock.advance(1000);
  expect(late.end).toBe('done');
});

test("time in the caller's queue counts toward the delay, on a leader and on a follower", async () => {
  cluster = testCluster();
  const leader = await cluster.elect();
  const follower = cluster.members.find((member) => member !== leader)!;
  for (const { node } of [leader, follower]) {
    const { lastIndex } = leader.node.status();
    const late = watch(node.propose('late', { timeoutMs: 1000, waitedMs: 501 } as InternalProposeOptions));
    const inTime = watch(node.propose('in time', { timeoutMs: 1000, waitedMs: 500 } as InternalProposeOptions));
    await cluster.clock.advance(100);
    expect(late.error).toMatchObject({ code: 'RAFT_OVERLOADED' });
    expect(inTime.end).toBe('done');
    expect(leader.node.status().lastIndex).toBe(lastIndex + 1);
  }
});

test("the backlog and the time in the caller's queue add up", async () => {
  const { leader } = await waiting(1500);
  const late = watch(leader.node.propose('late', { timeoutMs: 8000, waitedMs: 1001 } as InternalProposeOptions));
  const inTime = watch(leader.node.propose('in time', { timeoutMs: 8000, waitedMs: 1000 } as InternalProposeOptions));
  await cluster.clock.settle();
  expect(late.error).toMatchObject({ code: 'RAFT_OVERLOADED' });
  expect(inTime.end).toBe('hanging');
});

test('a command with shed: false is accepted although it is likely to be late', async () => {
  const { leader } = await waiting(1500);
  const renewal = watch(
    leader.node.propose('renewal', { timeoutMs: 8000, waitedMs: 1001, shed: false } as InternalProposeOptions),
  );
  await cluster.clock.settle();
  expect(renewal.end).toBe('hanging');
});

test.each([-1, Number.NaN])('rejects a waitedMs of %d', async (waitedMs) => {
  cluster = testCluster();
  const { node } = await cluster.elect();
  await expect(node.propose('x', { waitedMs } as InternalProposeOptions)).rejects.toMatchObject({
    code: 'RAFT_INVALID_ARGUMENT',
  });
});

test('sustained overload is shed with a bounded backlog and no election, and the node recovers', async () => {
  // Each replica applies 10 commands per millisecond, and the caller proposes 15.
  cluster = testCluster({
    options: (_, clock) => ({
      stateMachine: recorder(
        (entries) => new Promise((resolve) => clock.setTimer(clock.now() + entries.length / 10, resolve)),
      ),
    }),
  });
  const { node } = await cluster.elect();
  const { term } = node.status();
  const outcomes: Outcome<string>[] = [];
  let maxBacklog = 0;
  for (let ms = 0; ms < 3000; ms += 10) {
    for (let n = 0; n < 150; n++) outcomes.push(watch(node.propose('x', { timeoutMs: 500 })));
    await cluster.clock.advance(10);
    const { lastIndex, appliedIndex } = node.status();
    maxBacklog = Math.max(maxBacklog, lastIndex - appliedIndex);
  }
  await cluster.clock.advance(500);
  const count = (end: string): number => outcomes.filter((outcome) => outcome.end === end).length;
  // No command times out. Without shedding, the backlog would grow to 15,000 entries, or 1500 ms.
  expect(count('done') + count('RAFT_OVERLOADED')).toBe(outcomes.length);
  expect(count('done')).toBeGreaterThan(24_000);
  expect(maxBacklog).toBeLessThan(5000);
  expect(node.status()).toMatchObject({ role: 'leader', term });
  const later = watch(node.propose('later', { timeoutMs: 500 }));
  await cluster.clock.advance(100);
  expect(later.end).toBe('done');
});
