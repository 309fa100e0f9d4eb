import { afterEach, describe, expect, test } from 'vitest';
import type { NodeId } from '../../../src/index.js';
import { clusterKinds } from '../support/cluster.js';
import type { TestCluster } from '../support/cluster.js';
import { watch } from '../support/outcome.js';
import { tappedStorage } from '../support/tapped-storage.js';

const HEARTBEAT_MS = 50;

let cluster: TestCluster;
afterEach(() => cluster.end());

async function start(...ids: NodeId[]): Promise<void> {
  for (const id of ids) await cluster.transport(id).start();
  for (const id of ids) await cluster.member(id).node.start();
  await cluster.clock.settle();
}

const roles = (): string[] => cluster.members.map(({ node }) => node.status().role);

async function expectImmediateWrite(): Promise<void> {
  const outcome = watch(cluster.member('1').node.propose('a'));
  await cluster.clock.settle();
  expect(outcome.end).toBe('done');
}

describe.each(clusterKinds)('with $name', ({ testCluster }) => {
  test('a new node that cannot have peers accepts a write without waiting for a timer', async () => {
    cluster = testCluster({ ids: ['1'], transport: () => ({ standalone: true }) });
    await start('1');
    await expectImmediateWrite();
  });

  test('a restarted sole voter accepts a write without waiting for a timer', async () => {
    cluster = testCluster({ ids: ['1'] });
    await cluster.elect();
    for (let restarts = 0; restarts < 2; restarts++) {
      await (await cluster.recreate('1')).node.start();
      await expectImmediateWrite();
    }
  });

  test.each([1, 2])(
    'the first member of a cluster that has grown rejoins it after losing its disk and starting %i times',
    async (starts) => {
      cluster = testCluster({ ids: ['1'] });
      await (await cluster.recreate('1', { isNew: true })).node.start();
      const { node: first } = await cluster.elect();
      const others = [await cluster.join('2', { random: () => 0.3 }), await cluster.join('3')];
      watch(first.changeMembership({ add: ['2', '3'], addresses: { 2: '127.0.0.1:7002', 3: '127.0.0.1:7003' } }));
      await cluster.clock.advance(1000);
      await first.stop();
      await cluster.clock.until(() => others.some(({ node }) => node.status().role === 'leader'), 'failover');

      // The leader needs some time to reconnect, but less than an election timeout.
      cluster.network.partition(['1'], ['2', '3']);
      const storage = tappedStorage();
      for (let i = 0; i < starts; i++) {
        await (await cluster.recreate('1', {}, storage)).node.start();
        await cluster.clock.advance(2 * HEARTBEAT_MS);
        expect(roles()[0]).toBe('follower');
      }
      cluster.network.heal();
      await cluster.clock.advance(2000);
      const { clusterUuid, leaderId, commitIndex } = others[0]!.node.status();
      expect(cluster.member('1').node.status()).toMatchObject({ clusterUuid, leaderId, commitIndex });
    },
  );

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
});
