import type { NodeId } from '@raft/core';
import type { Raft } from '@raft/core/consensus';
import { membersOf } from '../shared/ledger.js';
import type { SimulatedMember } from './member.js';

/** Returns why the healthy members have not converged, or undefined if they have. `broken` members never recover. */
export function disagreement(
  members: readonly SimulatedMember[],
  leader: SimulatedMember | undefined,
  broken: ReadonlySet<NodeId>,
): string | undefined {
  if (leader === undefined) return 'there is no leader';
  const { raft } = leader.host;
  if (broken.has(leader.id)) return `the leader ${leader.id} has a permanent fault`;
  const { configuration, commitIndex, configurationIndex } = raft;
  if (configuration.outgoing.length > 0 || configurationIndex > commitIndex)
    return `${leader.id} has a membership change in progress`;
  for (const id of raft.wipedMembers) if (!broken.has(id)) return `${id} has not been readmitted`;
  const refusal = raft.validateProposal(1);
  if (refusal !== undefined) return `${leader.id} rejects proposals: ${refusal}`;
  if (!configuration.voters.includes(leader.id)) return `the leader ${leader.id} is not a voter`;
  const named = membersOf(raft.configuration);
  for (const { id, host, reading, disk } of members) {
    if (broken.has(id) || !named.has(id) || isTakenForForeign(id, host.raft, raft)) continue;
    if (host.raft.leaderId !== leader.id) return `${id} follows ${host.raft.leaderId}, not ${leader.id}`;
    if (host.appliedIndex !== raft.lastIndex || host.raft.lastIndex !== raft.lastIndex)
      return `${id} has applied ${host.appliedIndex} of ${host.raft.lastIndex}, the leader has ${raft.lastIndex}`;
    if ((configuration.stores[id] ?? '') !== disk.storeId) return `the store id of ${id} is not recorded`;
    if (disk.unsynced.length > 0) return `${id} is still writing`;
    if (reading.size > 0) return `${id} has ${reading.size} pending reads`;
    const progress = raft.progress.get(id);
    if (progress === undefined) continue;
    const { state, inflightMessages, inflightBytes, matchIndex } = progress;
    if (inflightMessages > 0 || inflightBytes > 0) return `${inflightBytes} bytes are in flight to ${id}`;
    if (state !== 'replicate' || matchIndex !== raft.lastIndex) return `${id} matches up to ${matchIndex} (${state})`;
  }
  return undefined;
}

/**
 * The cluster began without a UUID, as it does if its first leader fails early, and the member was removed before it learned
 * the UUID. The leader no longer knows its storage, so the member treats its own cluster as a foreign one and must be wiped.
 */
export function isTakenForForeign(id: NodeId, member: Raft, leader: Raft): boolean {
  const isUnrecorded = leader.configuration.stores[id] === undefined;
  const isNamed =
    member.clusterUuid !== '' || member.configuration.clusterUuid !== undefined || leader.clusterUuid === '';
  return !isNamed && isUnrecorded && member.configuration.stores[id] !== undefined;
}
