import { afterEach, expect, test } from 'vitest';
import type { NodeId } from '../../../src/index.js';
import { testCluster } from '../support/cluster.js';
import type { Member, TestCluster } from '../support/cluster.js';
import { watch } from '../support/outcome.js';
import { tappedStorage } from '../support/tapped-storage.js';
import type { TappedStorage } from '../support/tapped-storage.js';

let cluster: TestCluster;
afterEach(() => cluster.end());

const errors = (): string[] =>
  cluster.members.flatMap(({ log }) => log.filter(({ level }) => level === 'error').map(({ message }) => message));

async function copyStorage(id: NodeId): Promise<TappedStorage> {
  const { node, storage } = cluster.member(id);
  const { clusterId, groupId } = node.status();
  const copy = tappedStorage();
  await copy.open({ nodeId: id, clusterId, groupId });
  for (const batch of storage.appends) await copy.append(batch);
  await copy.close();
  return copy;
}

async function write({ node }: Member, count: number): Promise<void> {
  for (let done = 0; done < count; done++) watch(node.propose('a'));
  await cluster.clock.advance(100);
}

async function restart(id: NodeId, storage?: TappedStorage): Promise<void> {
  await (await cluster.recreate(id, {}, storage)).node.start();
}

test('the leader reports a member that returns with an older copy of its data, but not one that only restarts', async () => {
  cluster = testCluster();
  const leader = await cluster.elect();
  const copy = await copyStorage('3');
  await write(leader, 10);
  await restart('2');
  await restart('3', copy);
  await write(leader, 5);
  await cluster.clock.advance(1000);
  expect(errors()).toEqual([expect.stringMatching(/^node 3 has lost entries 3 to 12 .*reverted VM snapshot/)]);
  expect(cluster.member('3').node.status().appliedIndex).toBe(17);
});

test.each([0, 20])(
  'after two members were reverted and took %i writes, the third one stops a node with advice',
  async (writes) => {
    cluster = testCluster();
    const leader = await cluster.elect();
    const copies = [await copyStorage('2'), await copyStorage('3')];
    await write(leader, 10);
    cluster.network.isolate('1');
    await restart('2', copies[0]);
    await restart('3', copies[1]);
    await cluster.clock.advance(1000);
    await write(cluster.member('2'), writes);
    cluster.network.heal();
    await cluster.clock.advance(1000);
    expect(errors()[0]).toMatch(/stopped: .*a majority has lost its data.*reverted VM snapshots.*storage recover/);
  },
);

test.each(['stopped cleanly', 'crashed after an idle second'])(
  'the member with the last copy of a write keeps it if it %s',
  async (end) => {
    cluster = testCluster();
    const holder = await cluster.elect();
    const copies = [await copyStorage('2'), await copyStorage('3')];
    await write(holder, 1);
    const { lastIndex, term } = holder.node.status();
    cluster.network.isolate('1');
    await (end === 'stopped cleanly' ? holder.node.stop() : cluster.clock.advance(1000));
    const disk = await copyStorage('1');
    await holder.node.stop();
    await restart('2', copies[0]);
    await restart('3', copies[1]);
    await cluster.clock.advance(1000);
    await write(cluster.member('2'), 1);
    cluster.network.heal();
    await restart('1', disk);
    await cluster.clock.advance(1000);
    expect(errors()[0]).toMatch(/stopped: .*a majority has lost its data/);
    expect(disk.appends.flatMap(({ entries }) => entries).at(-1)).toMatchObject({ index: lastIndex, term });
  },
);
