import { ChannelError } from '@raft/core';
import type { Address, MemberIdentity } from '@raft/core';
import { expect, test } from 'vitest';
import { findOtherCluster } from '../src/other-cluster.js';

const directory = 'data';
const other = new ChannelError(
  'RAFT_CHANNEL_REFUSED',
  'it belongs to cluster b, but this node belongs to cluster a',
  'no',
  { failure: 'otherCluster' },
);

/** Runs the check for node 2 in a cluster of nodes 1 to 3. `responses` maps each address to its probe result. */
async function check(
  responses: Readonly<Record<Address, MemberIdentity | ChannelError>>,
  own: Parameters<typeof findOtherCluster>[1],
): Promise<void> {
  const probe = async (address: Address): Promise<ReadonlyMap<string, MemberIdentity>> => {
    const response =
      responses[address] ?? new ChannelError('RAFT_CHANNEL_LOST', `nothing is listening at ${address}`, 'no');
    if (response instanceof ChannelError) throw response;
    return new Map([['default', response]]);
  };
  const peers = { 1: 'peer:1', 2: 'peer:2', 3: 'peer:3' };
  const names = { directory: '--data', peers: '--peers' };
  const message = await findOtherCluster({ probe }, own, { id: '2', directory, peers, names, timeoutMs: 60_000 });
  if (message !== undefined) throw new Error(message);
}

const named = { clusterUuid: 'a', groupId: 'default', stores: { 1: 'a1', 2: 'a2', 3: 'a3' } };

test('rejects data from another cluster, even if that cluster is running elsewhere', async () => {
  await expect(check({ 'peer:1': other, 'peer:3': other }, named)).rejects.toThrow('belong to different clusters');
  const empty = { clusterUuid: '', storeId: 'new' };
  await expect(check({ 'peer:1': other, 'peer:3': empty }, named)).rejects.toThrow('belong to different clusters');
  await check({ 'peer:1': other, 'peer:3': { clusterUuid: 'a', storeId: 'a3' } }, named);
  await check({}, named);
});

test('identifies a cluster without a UUID by the storage IDs of its members', async () => {
  const unnamed = { ...named, clusterUuid: '' };
  const theirs = { 'peer:1': { clusterUuid: 'b', storeId: 'b1' }, 'peer:3': { clusterUuid: 'b', storeId: 'b3' } };
  await expect(check(theirs, unnamed)).rejects.toThrow(
    'peer:1 belongs to cluster b, but the data belongs to a cluster created by an earlier version. Change',
  );
  // The cluster got its UUID after this node stopped, and one member's disk was replaced.
  await check({ ...theirs, 'peer:3': { clusterUuid: 'b', storeId: 'a3' } }, unnamed);
  await check({ 'peer:1': { clusterUuid: '', storeId: 'x' } }, unnamed);
  await check(theirs, { clusterUuid: '', groupId: 'default', stores: {} });
});
