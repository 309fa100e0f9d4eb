import type { Configuration, NodeId } from '../types.js';

// Quorum calculations. During a membership change, `outgoing` holds the old voters, and elections and commits need a
// majority of both the old and the new voters (joint consensus, section 6). Otherwise, `outgoing` is empty and ignored.

export type VoteResult = 'won' | 'lost' | 'pending';

export function voteResult(configuration: Configuration, votes: ReadonlyMap<NodeId, boolean>): VoteResult {
  const incoming = majorityVote(configuration.voters, votes);
  const outgoing = majorityVote(configuration.outgoing, votes);
  if (incoming === 'lost' || outgoing === 'lost') return 'lost';
  return incoming === 'won' && outgoing === 'won' ? 'won' : 'pending';
}

function majorityVote(voters: readonly NodeId[], votes: ReadonlyMap<NodeId, boolean>): VoteResult {
  if (voters.length === 0) return 'won';
  const majority = (voters.length >> 1) + 1;
  let granted = 0;
  let pending = 0;
  for (const id of voters) {
    const vote = votes.get(id);
    if (vote === undefined) pending++;
    else if (vote) granted++;
  }
  if (granted >= majority) return 'won';
  return granted + pending >= majority ? 'pending' : 'lost';
}

/**
 * Returns the largest value that a quorum has reached. For match indexes, this is the last entry stored by a quorum.
 * For contact times, it is the latest time since which a quorum has responded.
 */
export function quorumValue(configuration: Configuration, valueOf: (id: NodeId) => number): number {
  return Math.min(majorityValue(configuration.voters, valueOf), majorityValue(configuration.outgoing, valueOf));
}

export function majorityValue(voters: readonly NodeId[], valueOf: (id: NodeId) => number): number {
  if (voters.length === 0) return Number.POSITIVE_INFINITY;
  // This runs for every acknowledgment. For so few values, insertion sort is much faster than Array.sort.
  const descending: number[] = [];
  for (const id of voters) {
    const value = valueOf(id);
    let at = descending.length;
    for (; at > 0 && (descending[at - 1] as number) < value; at--) descending[at] = descending[at - 1] as number;
    descending[at] = value;
  }
  return descending[voters.length >> 1] as number;
}
