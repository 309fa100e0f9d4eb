import type { AppendEntriesResponse, RequestVoteResponse } from '../../../messages.js';
import type { Configuration, NodeId } from '../../../types.js';
import { isVoter } from '../../configuration.js';
import { majorityValue } from '../../quorum.js';
import type { Candidate, RaftState } from '../../state.js';
import type { StoreStatus } from '../helpers/state.js';

// A cluster's first configuration has no store IDs, and a node can keep that configuration for any length of time if it
// is down. Such a node cannot tell whether a voter has lost its disk, so it relies on the voter to say so. A store is
// verified if any of these holds:
//
// - A configuration records it. A leader records an unverified store only after it has committed an entry without
//   relying on that store, which voids whatever an earlier store may have promised (`readmission.ts`).
// - It founded the cluster. The other founders had seen no election by then, so no earlier store can have voted or
//   acknowledged anything (`founding.ts`).
// - The node ID was generated with the store, so there is no earlier store.
//
// Any other store may have replaced a lost one, so it counts only if all voters agree. The voters that kept their disks
// are then among them. Without this exception, a cluster that restarts before it has recorded its stores would be stuck.
// This rule also affects a founder that starts late, or that restarts just after the first election.

/** A storage backend without store IDs is assumed to be as stable as in the paper. */
export function isUnverified(state: RaftState, id: NodeId, storeId: string): boolean {
  return !state.configuration.stores[id] && storeId !== '' && state.verifiedStores.get(id) !== storeId;
}

/** Called at startup. Leaders have term 2 or higher, so a node with a lower term has written its own configuration. */
export function verifyOwnStore(state: RaftState, hasUniqueId: boolean): void {
  const isFounder = state.currentTerm <= 1 && state.configurations.latest.configuration.voters.length > 1;
  if (isFounder || hasUniqueId) state.verifiedStores.set(state.id, state.options.storeId);
}

/** The field with which a response admits that its store is not verified. */
export function ownVerification(state: RaftState): { readonly unverified: true } | undefined {
  const { configuration, id, options, verifiedStores } = state;
  const verified = configuration.stores[id] || verifiedStores.get(id);
  return options.storeId === '' || verified === options.storeId ? undefined : { unverified: true };
}

export function recordVerification(state: RaftState, message: RequestVoteResponse | AppendEntriesResponse): void {
  const { from, storeId, unverified } = message;
  if (unverified !== true && !state.configuration.stores[from] && isVoter(state.configuration, from))
    state.verifiedStores.set(from, storeId);
}

/** Called once the candidate has a majority. */
export function hasVerifiedVotes({ candidate: { stores, votes }, configuration }: Candidate): boolean {
  if (![...stores.values()].includes('unverified')) return true;
  const voteOf = (id: NodeId): number => (votes.get(id) === true ? 1 : 0);
  return verifiedValue(configuration, voteOf, (id) => stores.get(id) ?? 'unverified') > 0;
}

/** Like `quorumValue`, but a quorum is a majority of verified stores, or else all voters that are not known to be wiped. */
export function verifiedValue(
  { voters, outgoing }: Configuration,
  valueOf: (id: NodeId) => number,
  statusOf: (id: NodeId) => StoreStatus,
): number {
  function valueIn(ids: readonly NodeId[]): number {
    const ofVerified = majorityValue(ids, (id) =>
      statusOf(id) === 'verified' ? valueOf(id) : Number.NEGATIVE_INFINITY,
    );
    const remaining = ids.filter((id) => statusOf(id) !== 'wiped');
    return 2 * remaining.length > ids.length ? Math.max(ofVerified, Math.min(...remaining.map(valueOf))) : ofVerified;
  }
  return Math.min(valueIn(voters), valueIn(outgoing));
}
