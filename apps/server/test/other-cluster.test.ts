import { ChannelError } from '@raft/core';
import type { Address, MemberIdentity } from '@raft/core';
import { expect, test } from 'vitest';
import { checkSameCluster } from '../src/node/other-cluster.js';

const directory = 'data';
const other = new ChannelError(
  'RAFT_CHANNEL_REFUSED',
  'it belongs to the cluster b, and this node to the cluster a',
  'no',
  { failure: 'otherCluster' },
);

/** Node 2 with data, of a cluster with the members 1 to 3; `answers`: who answers at which address. */
async function check(
  answers: Readonly<Record<Address, MemberIdentity | ChannelError>>,
  own: Parameters<typeof checkSameCluster>[1],
): Promise<void> {
  const probe = async (address: Address): Promise<ReadonlyMap<string, MemberIdentity>> => {
    const answer = answers[address] ?? new ChannelError('RAFT_CHANNEL_LOST', `nobody listens at ${address}`, 'no');
    if (answer instanceof ChannelError) throw answer;
    return new Map([['default', answer]]);
  };
  const peers = new Map(Object.entries({ 1: 'peer:1', 2: 'peer:2', 3: 'peer:3' }));
  await checkSameCluster({ probe }, own, { id: '2', directory, peers, timeoutMs: 10_000 });
}

const named = { clusterUuid: 'a', groupId: 'default', stores: { 1: 'a1', 2: 'a2', 3: 'a3' } };

test('data of another cluster are refused, also where that cluster is alive elsewhere', async () => {
  await expect(check({ 'peer:1': other, 'peer:3': other }, named)).rejects.toThrow('are of two clusters');
  const empty = { clusterUuid: '', storeId: 'new' };
  await expect(check({ 'peer:1': other, 'peer:3': empty }, named)).rejects.toThrow('are of two clusters');
  await check({ 'peer:1': other, 'peer:3': { clusterUuid: 'a', storeId: 'a3' } }, named);
  await check({}, named);
});

test('data of a cluster that has no UUID are recognized by the storage ids of its members', async () => {
  const unnamed = { ...named, clusterUuid: '' };
  const theirs = { 'peer:1': { clusterUuid: 'b', storeId: 'b1' }, 'peer:3': { clusterUuid: 'b', storeId: 'b3' } };
  await expect(check(theirs, unnamed)).rejects.toThrow(
    'peer:1 answers, but it belongs to the cluster b, and the data to one that an earlier version began. Name the',
  );
  // The cluster has its UUID since this node was stopped, and one of the members another disk.
  await check({ ...theirs, 'peer:3': { clusterUuid: 'b', storeId: 'a3' } }, unnamed);
  await check({ 'peer:1': { clusterUuid: '', storeId: 'x' } }, unnamed);
  await check(theirs, { clusterUuid: '', groupId: 'default', stores: {} });
});
