import { afterEach, expect, test } from 'vitest';
import type { NodeId } from '../../src/index.js';
import { testCluster } from './support/cluster.js';
import type { TestCluster } from './support/cluster.js';
import { watch } from './support/outcome.js';

const HEARTBEAT_MS = 50;

let cluster: TestCluster;
afterEach(() => cluster.end());

async function start(...ids: NodeId[]): Promise<void> {
  for (const id of ids) await cluster.transport(id).start();
  for (const id of ids) await cluster.member(id).node.start();
  await cluster.clock.settle();
}

const roles = (): string[] => cluster.members.map(({ node }) => node.status().role);

test('a single node accepts a write without waiting for a timer, also after a restart', async () => {
  cluster = testCluster({ ids: ['1'] });
  await start('1');
  for (let starts = 0; starts < 3; starts++) {
    if (starts > 0) await (await cluster.recreate('1')).node.start();
    const outcome = watch(cluster.member('1').node.propose('a'));
    await cluster.clock.settle();
    expect(outcome.end).toBe('done');
  }
});

test('a new cluster has a leader within a heartbeat interval of the start of its last member', async () => {
  cluster = testCluster();
  // The connections are already open, as they are for a new group on a shared transport.
  for (const { id } of cluster.members) await cluster.transport(id).start();
  for (const { node } of cluster.members) {
    await cluster.clock.advance(10);
    await node.start();
  }
  await cluster.clock.advance(HEARTBEAT_MS);
  expect(roles()).toEqual(['leader', 'follower', 'follower']);
});

test('a new cluster has a leader within a heartbeat interval of its members connecting', async () => {
  cluster = testCluster();
  cluster.network.partition(['1'], ['2'], ['3']);
  await start('1', '2', '3');
  await cluster.clock.advance(10);
  cluster.network.heal();
  await cluster.clock.advance(HEARTBEAT_MS);
  expect(roles()).toEqual(['leader', 'follower', 'follower']);
});
