import type { Logger, NodeStatus } from '@raft/core';
import type { FixedMembers, OptionNames } from './options.js';

/** Tells the operator if the stored membership overrides the flags or options. */
export function logMembershipMismatch(
  { peers, join }: FixedMembers,
  { membership, removed }: Pick<NodeStatus, 'membership' | 'removed'>,
  names: OptionNames,
  logger: Logger,
): void {
  const ids = [...new Set([...membership.voters, ...membership.outgoing, ...membership.learners])].toSorted();
  if (ids.length === 0) return;
  const members = listMembers(ids, membership.addresses);
  if (join) {
    const state = removed
      ? 'this node was removed from the cluster and is waiting to be added again'
      : 'resuming in the cluster that the stored data belongs to; joining another cluster requires an empty directory';
    return logger('info', `${names.join}: ${state}`, { membership: members });
  }
  const givenIds = Object.keys(peers).toSorted();
  const given = listMembers(givenIds, peers);
  if (given === members) return;
  const why = givenIds.join() === ids.join() ? 'has different addresses than' : 'differs from';
  logger(
    'info',
    `${names.peers} ${why} the stored membership; the stored membership determines the members, and its addresses are tried first`,
    { membership: members, peers: given },
  );
}

function listMembers(ids: readonly string[], addresses: FixedMembers['peers']): string {
  return ids.map((id) => `${id}=${addresses[id] ?? ''}`).join(',');
}
