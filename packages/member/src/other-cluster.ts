import { ChannelError } from '@raft/core';
import type { Address, NodeId, NodeStatus, Transport } from '@raft/core';
import { finishesWithin } from '@raft/core/internal';
import type { OptionNames } from './options.js';

export interface SameClusterOptions {
  readonly id: NodeId;
  readonly directory: string | undefined;
  readonly peers: Readonly<Record<NodeId, Address>>;
  readonly names: Pick<OptionNames, 'directory' | 'peers'>;
  /**
   * Time to wait for responses, in milliseconds. Should be less than the election timeout, because a lone node serves
   * no requests until then.
   */
  readonly timeoutMs: number;
}

type Own = Pick<NodeStatus, 'clusterUuid' | 'groupId' | 'stores'>;
type ProbeResult = 'same cluster' | 'none' | { readonly mismatch: string };

/**
 * Returns an error message if the data belongs to a different cluster than `peers`, because clients would find two
 * clusters at the same addresses. Nodes that do not respond in time are ignored. The check passes if any node belongs
 * to the same cluster as the data.
 */
export async function findOtherCluster(
  transport: Pick<Transport, 'probe'>,
  own: Own,
  { id, directory, peers, names, timeoutMs }: SameClusterOptions,
): Promise<string | undefined> {
  // Without a cluster UUID or store IDs, the data does not belong to any cluster yet.
  const hasCluster = own.clusterUuid !== '' || Object.keys(own.stores ?? {}).length > 0;
  if (transport.probe === undefined || !hasCluster || directory === undefined) return undefined;
  const others = Object.entries(peers).filter(([other]) => other !== id);
  const results = await Promise.all(
    others.map(async ([other, address]) => within(timeoutMs, probeMember(transport, own, other, address))),
  );
  const mismatch = results.find((probed) => typeof probed === 'object')?.mismatch;
  if (mismatch === undefined || results.includes('same cluster')) return undefined;
  return (
    `${names.directory} ${directory} and ${names.peers} belong to different clusters: ${mismatch}. ` +
    `Change ${names.directory} or ${names.peers} so that both refer to the same cluster`
  );
}

async function probeMember(
  transport: Pick<Transport, 'probe'>,
  own: Own,
  id: NodeId,
  address: Address,
): Promise<ProbeResult> {
  try {
    const found = (await transport.probe?.(address, id))?.get(own.groupId);
    // If the cluster has no UUID, identify its members by their store IDs.
    const recorded = own.stores?.[id] ?? '';
    const isNamed = found !== undefined && found.clusterUuid !== '';
    // An empty node belongs to no cluster. A member without a UUID is identified by its store ID.
    if (!isNamed) return recorded !== '' && found?.storeId === recorded ? 'same cluster' : 'none';
    if (own.clusterUuid !== '' || recorded === '' || found.storeId === recorded) return 'same cluster';
    const whose = `${address} belongs to cluster ${found.clusterUuid}`;
    return { mismatch: `${whose}, but the data belongs to a cluster created by an earlier version` };
  } catch (error) {
    const isMismatch = error instanceof ChannelError && error.failure === 'otherCluster';
    return isMismatch ? { mismatch: error.message } : 'none';
  }
}

async function within(timeoutMs: number, probed: Promise<ProbeResult>): Promise<ProbeResult> {
  return (await finishesWithin(probed, timeoutMs)) ? probed : 'none';
}
