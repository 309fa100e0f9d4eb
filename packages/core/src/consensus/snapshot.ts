import type { InstallSnapshot, InstallSnapshotResponse } from '../messages.js';
import type { LogIndex, NodeId, SnapshotMeta, Term } from '../types.js';
import { caughtUp, compact, requestSnapshot } from './compaction.js';
import { stepDown, recognizeLeader } from './election.js';
import { wakeGroup } from './extensions/availability/quiescence.js';
import { recordContact } from './extensions/safety/store-identity.js';
import { completeReads } from './read-index.js';
import { assertCommitted, updateMatchIndex } from './replication.js';
import type { RaftState } from './state.js';

export type SnapshotChunk = Pick<InstallSnapshot, 'snapshot' | 'streamId' | 'offset' | 'data' | 'checksum' | 'done'>;

/** The outcome of a received chunk. `to` and `term` are the sender's ID and term. */
export type WrittenChunk = Pick<InstallSnapshotResponse, 'streamId' | 'index' | 'offset' | 'outcome' | 'to' | 'term'>;

/** The stream ID of an unsolicited `refused` response, which requests a snapshot that covers its `index`. */
export const NO_STREAM = 0;

/** `unavailable`: the leader has no snapshot, and could not take one. */
export type SnapshotFailure = 'silent' | 'refused' | 'unavailable';

// InstallSnapshot RPC, receiver implementation (figure 13)

/** Step 1. The host writes the chunks (steps 2 to 5), and then calls `snapshotInstalled`. */
export function receiveInstallSnapshot(state: RaftState, message: InstallSnapshot): void {
  const { from: to, streamId, offset } = message;
  const { index } = message.snapshot;
  // 1. Reply immediately if term < currentTerm.
  if (message.term < state.currentTerm) {
    reply(state, { to, term: state.currentTerm, streamId, index, offset, outcome: 'refused' });
    return;
  }
  recognizeLeader(state, message);
  if (!state.isSwitchingCluster) assertSameHistory(state, message);
  // Indexes never decrease, so only a snapshot beyond its end can replace the log of another cluster.
  if (state.isSwitchingCluster && index <= state.log.lastIndex)
    reply(state, { to, term: state.currentTerm, streamId, index, offset, outcome: 'refused' });
  else if (index > state.log.commitIndex || requestedIndex(state) !== undefined)
    (state.rareEffects.chunks ??= []).push(message);
  else reply(state, { to, term: state.currentTerm, streamId, index, offset, outcome: 'installed' });
}

/**
 * The consistency check of AppendEntries, for entries that the leader has compacted. A majority that was restarted from
 * outdated disks elects a leader without some committed entries, and its snapshot would replace their last copy.
 *
 * The entry at `index` is committed on both nodes, so its terms are equal in a correct cluster (State Machine Safety).
 * If they are equal, so are all earlier entries (Log Matching). Nothing is concluded from a term that is not known.
 */
function assertSameHistory({ log }: RaftState, { from, snapshot, terms }: InstallSnapshot): void {
  const index = Math.min(log.commitIndex, snapshot.index);
  const run = terms?.findLast((each) => each.index <= index);
  if (run !== undefined) assertCommitted(log, from, index, run.term);
}

/** Steps 6 to 8. Called once the snapshot is durable and the state machine has been restored from it. */
export function snapshotInstalled(state: RaftState, meta: SnapshotMeta): void {
  const { log } = state;
  state.wantedSnapshot = undefined;
  if (meta.index <= (state.snapshot?.index ?? 0) && !state.needsSnapshot) return;
  state.needsSnapshot = false;
  state.snapshot = meta;
  state.compactionIndex = meta.index;
  if (log.termAt(meta.index) === meta.term) {
    // 6. If an existing log entry has the same index and term as the snapshot's last included entry, retain the entries
    //    that follow it. A node that has become leader in the meantime advances its own commit index.
    if (meta.index > log.commitIndex && !state.isLeader()) log.commitTo(meta.index);
    state.configurations.compact(meta.index);
    compact(state);
  } else if (meta.index > log.commitIndex) {
    // 7. Discard the entire log. Only a snapshot past the commit index can conflict, because committed entries match
    //    every snapshot. Drop uncommitted configurations first, so that the snapshot's configuration does not inherit
    //    their cluster UUID (`extensions/safety/cluster-uuid.ts`).
    // 8. Load the snapshot's cluster configuration.
    state.configurations.truncate(log.commitIndex + 1);
    log.reset({ index: meta.index, term: meta.term });
    state.configurations.reset({ index: meta.configurationIndex, configuration: meta.configuration });
    state.founding = undefined;
  }
  if (state.isFollower()) state.follower.agreedIndex = Math.max(state.follower.agreedIndex, meta.index);
}

export function chunkReceived(state: RaftState, chunk: WrittenChunk): void {
  if (state.isFollower() && state.leaderId === chunk.to && state.currentTerm === chunk.term) reply(state, chunk);
}

function reply(state: RaftState, chunk: WrittenChunk): void {
  const { follower, id: from, options } = state;
  const message: InstallSnapshotResponse = {
    type: 'installSnapshotResponse',
    from,
    round: follower?.receivedRound ?? 0,
    storeId: options.storeId,
    ...chunk,
  };
  if (chunk.outcome === 'installed') follower?.installedReplies.push(message);
  else state.messagesAfterHardState.push(message);
}

/** An `installed` response acknowledges the log up to the snapshot index, so it is held until that is durable too. */
export function sendInstalledReplies(state: RaftState): void {
  if (!state.isFollower() || state.follower.installedReplies.length === 0) return;
  const waiting: InstallSnapshotResponse[] = [];
  for (const message of state.follower.installedReplies) {
    if (message.index <= state.log.durableIndex) state.messagesAfterHardState.push(message);
    else waiting.push(message);
  }
  state.follower.installedReplies = waiting;
}

/** Handles an unreadable local snapshot. The node keeps its log and vote, and waits for a leader to send another. */
export function snapshotDamaged(state: RaftState): void {
  state.needsSnapshot = true;
  if (!state.isFollower()) stepDown(state, 'the snapshot is corrupt');
}

export function wantSnapshot(state: RaftState, wanted: RaftState['wantedSnapshot']): void {
  state.wantedSnapshot = wanted;
  if (wanted === undefined || !state.isFollower()) return;
  // A quiescent leader sends no heartbeat to respond to.
  state.follower.mustReply = true;
  wakeGroup(state);
}

/** The index that a snapshot must cover, if this node needs one regardless of its log. */
function requestedIndex({ currentTerm, needsSnapshot, snapshot, wantedSnapshot }: RaftState): LogIndex | undefined {
  if (wantedSnapshot?.term === currentTerm) return wantedSnapshot.index;
  return needsSnapshot ? (snapshot?.index ?? 0) : undefined;
}

/** Requests a snapshot in each heartbeat round, because the leader cannot otherwise tell that this node needs one. */
export function requestMissingSnapshot(state: RaftState): void {
  const { currentTerm: term, leaderId: to } = state;
  const index = requestedIndex(state);
  if (index === undefined || !state.isFollower() || !state.follower.mustReply || to === undefined) return;
  reply(state, { to, term, streamId: NO_STREAM, index, offset: 0, outcome: 'refused' });
}

// InstallSnapshot RPC, invoked by the leader

export function snapshotChunk(
  state: RaftState,
  to: NodeId,
  term: Term,
  chunk: SnapshotChunk,
): InstallSnapshot | undefined {
  const progress = state.leader?.progress.get(to);
  if (!state.isLeader() || state.currentTerm !== term || progress?.isStreaming !== true) return undefined;
  progress.streamId = chunk.streamId;
  // The host may have taken a newer snapshot for this follower. The entries before it must not count as a backlog.
  if (progress.keepsAfter !== undefined) progress.keepsAfter = Math.max(progress.keepsAfter, chunk.snapshot.index);
  progress.snapshotBytes = Math.max(progress.snapshotBytes, chunk.offset + chunk.data.length);
  const { clusterUuid, id: from } = state;
  const { round } = state.leader;
  const terms = state.log.termHistory(chunk.snapshot.index);
  return { type: 'installSnapshot', from, to, term, round, ...chunk, terms, clusterUuid };
}

export function receiveInstallSnapshotResponse(state: RaftState, message: InstallSnapshotResponse): void {
  const progress = state.leader?.progress.get(message.from);
  if (!state.isLeader() || message.term !== state.currentTerm || progress === undefined) return;
  recordContact(state, message.from, progress, message.storeId);
  progress.ackedRound = Math.max(progress.ackedRound, message.round);
  const isAccepted = message.outcome === 'continue' || message.outcome === 'installed';
  // A duplicate that arrives after the stream has ended is not progress.
  if (isAccepted && progress.isStreaming) progress.advancedAt = state.now;
  if (message.outcome === 'installed') {
    progress.snapshotsRefused = 0;
    // A snapshot contains only committed entries, which are all in this leader's log.
    updateMatchIndex(state, message.from, progress, message.index);
    // The log may have been compacted further in the meantime. A response to an earlier stream must not end this one.
    if (message.streamId === progress.streamId) {
      progress.isStreaming = false;
      // The follower lost only its snapshot and still has its log.
      if (progress.matchIndex >= state.log.firstIndex - 1) caughtUp(state, progress);
    }
  } else if (message.outcome === 'refused' && message.streamId === NO_STREAM && progress.state !== 'snapshot') {
    // The follower's log is intact, so replication continues during the transfer.
    wakeGroup(state);
    requestSnapshot(state, message.from, progress);
  }
  (state.rareEffects.snapshotAcks ??= []).push(message);
  completeReads(state);
}

/** Caps the backoff for a follower that rejects snapshots at 16 times the base delay. */
const MAX_DOUBLINGS = 4;

/** Handles an aborted snapshot stream. Stops retaining entries for the follower until the next attempt. */
export function snapshotFailed(state: RaftState, peer: NodeId, why: SnapshotFailure): void {
  const progress = state.leader?.progress.get(peer);
  if (progress?.isStreaming !== true) return;
  progress.isStreaming = false;
  progress.keepsAfter = undefined;
  if (why === 'unavailable' && state.options.avoidsReplay === true) {
    progress.mayReplay = true;
    progress.probe(progress.matchIndex + 1);
  }
  // Try the entry again, because its limit may have been raised.
  if (progress.skippedIndex > progress.matchIndex) progress.probe(progress.matchIndex + 1);
  progress.skippedIndex = 0;
  const doublings = why !== 'silent' ? Math.min(progress.snapshotsRefused++, MAX_DOUBLINGS) : 0;
  progress.snapshotAgainAt = state.now + state.options.electionTimeoutMs.max * 2 ** doublings;
  compact(state);
}
