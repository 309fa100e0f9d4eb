import { afterEach, expect, test } from 'vitest';
import { testCluster } from '../support/cluster.js';
import type { Member, TestCluster } from '../support/cluster.js';
import { watch } from '../support/outcome.js';

let cluster: TestCluster;
afterEach(() => cluster.end());

/** The highest index that the member has acknowledged to its leader. */
function promised(member: Member): number {
  const responses = member.sends.flat().filter((message) => message.type === 'appendEntriesResponse');
  return Math.max(0, ...responses.map((response) => response.matchIndex));
}

test('thesis 10.2.1: the leader sends entries before its own write completes', async () => {
  cluster = testCluster();
  const leader = await cluster.elect();
  leader.storage.hold();

  const outcome = watch(leader.node.propose('x'));
  await cluster.clock.settle();

  expect(
    cluster
      .member('2')
      .storage.appends.at(-1)
      ?.entries.map((entry) => entry.index),
  ).toEqual([3]);
  expect(leader.node.status().commitIndex).toBe(3);
  expect(outcome.end).toBe('hanging');
  leader.storage.release();
  await cluster.clock.settle();
  expect(outcome.end).toBe('done');
});

test('the leader does not count itself toward the quorum until its own write is durable', async () => {
  cluster = testCluster();
  const leader = await cluster.elect();
  leader.storage.hold();
  cluster.network.isolate('3');
  cluster.member('2').storage.hold();

  void leader.node.propose('x').catch(() => {});
  await cluster.clock.settle();
  expect(leader.node.status().commitIndex).toBe(2);
  cluster.member('2').storage.release();
  await cluster.clock.settle();
  expect(leader.node.status().commitIndex).toBe(2);
  leader.storage.release();
  await cluster.clock.settle();
  expect(leader.node.status().commitIndex).toBe(3);
});

test('a follower acknowledges entries only when its append has resolved', async () => {
  cluster = testCluster();
  const leader = await cluster.elect();
  const followers = [cluster.member('2'), cluster.member('3')];
  for (const { storage } of followers) storage.hold();

  const outcome = watch(leader.node.propose('x'));
  await cluster.clock.advance(120);

  expect(followers.map((member) => member.storage.appends.at(-1)?.entries.length)).toEqual([1, 1]);
  expect(followers.map(promised)).toEqual([2, 2]);
  expect(outcome.end).toBe('hanging');
  for (const { storage } of followers) storage.release();
  await cluster.clock.settle();
  expect(followers.map(promised)).toEqual([3, 3]);
  expect(outcome.value).toBe('x@3');
});
