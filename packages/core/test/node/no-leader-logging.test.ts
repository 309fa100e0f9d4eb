import { afterEach, expect, test } from 'vitest';
import { testCluster } from './support/cluster.js';
import type { TestCluster } from './support/cluster.js';
import { tappedStorage } from './support/tapped-storage.js';

let cluster: TestCluster;
afterEach(() => cluster.end());

const linesOf = (id: string): string[] =>
  cluster
    .member(id)
    .log.map(({ message }) => message)
    .filter((message) => message.startsWith('cannot elect a leader'));

test('in a two-node cluster with a wiped peer, a node logs once which vote is missing, why, and how to recover', async () => {
  const makeStorage = (): ReturnType<typeof tappedStorage> => tappedStorage(undefined, { hasIdentity: true });
  cluster = testCluster({ ids: ['1', '2'], storage: makeStorage });
  await cluster.elect();
  await cluster.clock.advance(1000);
  await cluster.recreate('1');
  const wiped = await cluster.recreate('2', {}, makeStorage());
  await Promise.all([cluster.member('1').node.start(), wiped.node.start(), cluster.clock.advance(20_000)]);
  expect(cluster.members.some(({ node }) => node.status().role === 'leader')).toBe(false);
  // The endless election retries must not flood the log and bury the warning.
  const lines = cluster.member('1').log.filter(({ level }) => level !== 'debug');
  expect(lines.length).toBeLessThan(30);
  expect(linesOf('1')).toEqual([
    expect.stringMatching(
      /the vote of 2 does not count because its storage was replaced.*"raft-server storage recover"/,
    ),
  ]);
});

test('a node without a quorum logs the unresponsive nodes once per outage', async () => {
  cluster = testCluster();
  await cluster.elect();
  for (let times = 1; times <= 2; times++) {
    cluster.network.isolate('3');
    await cluster.clock.advance(10_000);
    expect(linesOf('3')).toEqual(Array(times).fill('cannot elect a leader: 1 is not responding, 2 is not responding'));
    cluster.network.heal();
    await cluster.clock.advance(2000);
  }
  expect(linesOf('1')).toEqual([]);
});
