import { ChannelError } from '@raft/core';
import type { Address, NodeId, NodeStatus, Transport } from '@raft/core';
import { UsageError } from '../usage-error.js';

export interface SameClusterOptions {
  readonly id: NodeId;
  readonly directory: string;
  readonly peers: ReadonlyMap<NodeId, Address> | undefined;
  /**
   * Milliseconds to wait for answers. It should be below the election timeout, before which a node alone serves
   * nothing.
   */
  readonly timeoutMs: number;
}

type Own = Pick<NodeStatus, 'clusterUuid' | 'groupId' | 'stores'>;
type Answer = 'same cluster' | 'none' | { readonly mismatch: string };

/**
 * Throws {@link UsageError} if the data belong to another cluster than the nodes of `--peers`: clients would find two
 * clusters at the same addresses. Nodes without a timely answer do not count, and one of the data's own cluster is
 * enough.
 */
export async function checkSameCluster(
  transport: Pick<Transport, 'probe'>,
  own: Own,
  { id, directory, peers, timeoutMs }: SameClusterOptions,
): Promise<void> {
  // Without either the node has no data of a cluster yet.
  const hasCluster = own.clusterUuid !== '' || Object.keys(own.stores ?? {}).length > 0;
  if (transport.probe === undefined || peers === undefined || !hasCluster || directory === '') return;
  const others = [...peers].filter(([other]) => other !== id);
  const answers = await Promise.all(
    others.map(async ([other, address]) => within(timeoutMs, probeMember(transport, own, other, address))),
  );
  const mismatch = answers.find((answer) => typeof answer === 'object')?.mismatch;
  if (mismatch === undefined || answers.includes('same cluster')) return;
  throw new UsageError(
    `--data ${directory} and --peers are of two clusters: ${mismatch}. ` +
      'Name the directory that belongs to these nodes, or the nodes that belong to this directory',
  );
}

async function probeMember(
  transport: Pick<Transport, 'probe'>,
  own: Own,
  id: NodeId,
  address: Address,
): Promise<Answer> {
  try {
    const found = (await transport.probe?.(address, id))?.get(own.groupId);
    // Earlier versions began clusters without a UUID, whose members are known by their storages.
    const recorded = own.stores?.[id] ?? '';
    const isNamed = found !== undefined && found.clusterUuid !== '';
    // An empty node belongs to no cluster. A member that has no UUID yet is known by its storage.
    if (!isNamed) return recorded !== '' && found?.storeId === recorded ? 'same cluster' : 'none';
    if (own.clusterUuid !== '' || recorded === '' || found.storeId === recorded) return 'same cluster';
    const whose = `${address} answers, but it belongs to the cluster ${found.clusterUuid}`;
    return { mismatch: `${whose}, and the data to one that an earlier version began` };
  } catch (error) {
    const isMismatch = error instanceof ChannelError && error.failure === 'otherCluster';
    return isMismatch ? { mismatch: error.message } : 'none';
  }
}

async function within(timeoutMs: number, answer: Promise<Answer>): Promise<Answer> {
  let timer: NodeJS.Timeout | undefined;
  const timedOut = new Promise<Answer>((resolve) => (timer = setTimeout(() => resolve('none'), timeoutMs)));
  return Promise.race([answer, timedOut]).finally(() => clearTimeout(timer));
}
