import type { ForwardedCommand, Message } from '../../../messages.js';
import type { LogIndex, NodeId } from '../../../types.js';
import { stepDown } from '../../election.js';
import { needsNoLease } from '../../lease.js';
import type { RaftState } from '../../state.js';
import { hasQuorumWithoutSelf } from '../../transfer.js';
import { stamp } from '../safety/cluster-uuid.js';
import { versionsFor } from '../safety/command-version.js';

// An entry cannot be split, so one that exceeds a transport limit blocks all later entries. Only the host can measure a
// message, in `node/commands/size-limits.ts`, and it chooses the remedy in `node/steps/driver.ts`.

/**
 * Returns the message that would carry only this command to a member: an AppendEntries from the leader, or a Propose from
 * a follower. `ahead` is the number of entries that the leader would append first.
 */
export function messageWith(state: RaftState, to: NodeId, { type, data }: ForwardedCommand, ahead: number): Message {
  const { id: from, currentTerm: term } = state;
  const stamped = (message: Message): Message => stamp(state, [message])[0]!;
  if (!state.isLeader()) {
    // The first request ID is random, and almost always as long as this one.
    const id = state.forwarding.nextRequestId ?? 2 ** 39;
    return stamped({ type: 'propose', from, to, term, id, commands: [{ type, data }] });
  }
  const prevLogIndex = state.log.lastIndex + ahead;
  const progress = state.leader.progress.get(to);
  return stamped({
    type: 'appendEntries',
    from,
    to,
    term,
    prevLogIndex,
    prevLogTerm: term,
    leaderCommit: prevLogIndex,
    round: state.leader.round + 1,
    entries: [{ index: prevLogIndex + 1, term, type, data }],
    quiesce: false,
    needsNoLease: needsNoLease(state),
    ...(progress && versionsFor(state, progress, false)),
  });
}

/** Sends the follower a snapshot in place of a committed entry that is too large to reach it. */
export function skipEntry(state: RaftState, peer: NodeId, index: LogIndex): void {
  const progress = state.leader?.progress.get(peer);
  if (progress === undefined || progress.state === 'snapshot') return;
  if (index <= progress.matchIndex || index > state.log.commitIndex) return;
  progress.skippedIndex = index;
  progress.needSnapshot();
}

/**
 * A leader can accept an entry that reaches no quorum, for example if a follower then restarts with a lower limit. Only
 * another leader can remove that entry. This node would win with its longer log, so it lets the others campaign first.
 */
export function abandonEntry(state: RaftState, index: LogIndex): void {
  if (!state.isLeader() || index <= state.log.commitIndex || !hasQuorumWithoutSelf(state)) return;
  stepDown(state, `entry ${index} is too large to reach a quorum`);
  state.electionDeadline += 4 * state.options.electionTimeoutMs.max;
}
