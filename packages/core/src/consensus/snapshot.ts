import type { InstallSnapshot, InstallSnapshotResponse } from '../messages.js';
import type { NodeId, SnapshotMeta, Term } from '../types.js';
import { caughtUp, compact } from './compaction.js';
import { stepDown, recognizeLeader } from './election.js';
import { recordContact } from './extensions/store-identity.js';
import { completeReads } from './read-index.js';
import { updateMatchIndex } from './replication.js';
import type { RaftState } from './state.js';

export type SnapshotChunk = Pick<InstallSnapshot, 'snapshot' | 'streamId' | 'offset' | 'data' | 'checksum' | 'done'>;

/** The outcome of a received chunk: `to` and `term` are those of its sender. */
export type WrittenChunk = Pick<InstallSnapshotResponse, 'streamId' | 'index' | 'offset' | 'outcome' | 'to' | 'term'>;

/** The stream of a `refused` that answers no chunk: the follower requests a snapshot that covers its `index`. */
const NO_STREAM = 0;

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
  if (index > state.log.commitIndex || state.needsSnapshot) (state.rareEffects.chunks ??= []).push(message);
  else reply(state, { to, term: state.currentTerm, streamId, index, offset, outcome: 'installed' });
}

/** Steps 6 to 8: the snapshot is durable, and the state machine has its state. */
export function snapshotInstalled(state: RaftState, meta: SnapshotMeta): void {
  const { log } = state;
  if (meta.index <= (state.snapshot?.index ?? 0) && !state.needsSnapshot) return;
  state.needsSnapshot = false;
  state.snapshot = meta;
  if (log.termAt(meta.index) === meta.term) {
    // 6. If an existing log entry has the same index and term as the snapshot's last included entry, retain the entries
    //    that follow it. A node that leads by now finds out by itself what is committed.
    if (meta.index > log.commitIndex && !state.isLeader()) log.commitTo(meta.index);
    state.configurations.compact(meta.index);
    compact(state);
  } else if (meta.index > log.commitIndex) {
    // 7. Only a snapshot past the commit index can conflict, as committed entries agree with every snapshot.
    //    Discard the entire log, and first the configurations that it has not committed: the next one would inherit their
    //    cluster's UUID (`extensions/cluster-uuid.ts`). 8. Load the snapshot's cluster configuration.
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

/** `installed` acknowledges the log up to the snapshot's end, so it waits until that is durable too. */
export function sendInstalledReplies(state: RaftState): void {
  if (!state.isFollower() || state.follower.installedReplies.length === 0) return;
  const waiting: InstallSnapshotResponse[] = [];
  for (const message of state.follower.installedReplies) {
    if (message.index <= state.log.durableIndex) state.messagesAfterHardState.push(message);
    else waiting.push(message);
  }
  state.follower.installedReplies = waiting;
}

/** The own snapshot cannot be read. This node keeps its log and its vote, but does not lead without a snapshot. */
export function snapshotDamaged(state: RaftState): void {
  state.needsSnapshot = true;
  if (!state.isFollower()) stepDown(state, 'the snapshot is damaged');
}

/** The leader does not know that this node needs a snapshot. The request is repeated with each heartbeat round. */
export function requestMissingSnapshot(state: RaftState): void {
  const { currentTerm: term, leaderId: to, snapshot } = state;
  if (!state.needsSnapshot || !state.isFollower() || !state.follower.mustReply || to === undefined) return;
  reply(state, { to, term, streamId: NO_STREAM, index: snapshot?.index ?? 0, offset: 0, outcome: 'refused' });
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
  progress.snapshotBytes = Math.max(progress.snapshotBytes, chunk.offset + chunk.data.length);
  const { clusterUuid, id: from } = state;
  const { round } = state.leader;
  return { type: 'installSnapshot', from, to, term, round, ...chunk, clusterUuid };
}

export function receiveInstallSnapshotResponse(state: RaftState, message: InstallSnapshotResponse): void {
  const progress = state.leader?.progress.get(message.from);
  if (!state.isLeader() || message.term !== state.currentTerm || progress === undefined) return;
  recordContact(state, message.from, progress, message.storeId);
  progress.ackedRound = Math.max(progress.ackedRound, message.round);
  if (message.outcome === 'installed') {
    progress.snapshotsRefused = 0;
    // A snapshot holds committed entries only, and those are in this leader's log.
    updateMatchIndex(state, progress, message.index);
    // The log may be compacted further by now. An earlier stream's reply does not end this stream.
    if (progress.state === 'snapshot' && message.streamId === progress.streamId) {
      progress.isStreaming = false;
      // The follower has lost its snapshot only, not its log.
      if (progress.matchIndex >= state.log.firstIndex - 1) caughtUp(state, progress);
    }
  } else if (message.outcome === 'refused' && message.streamId === NO_STREAM && progress.state !== 'snapshot') {
    progress.needSnapshot();
  }
  (state.rareEffects.snapshotAcks ??= []).push(message);
  completeReads(state);
}

/** The longest pause before a follower that refuses is tried again is sixteen times the usual one. */
const MAX_DOUBLINGS = 4;

/** The host has aborted the stream to this follower, so its entries are not retained until the next attempt. */
export function snapshotFailed(state: RaftState, peer: NodeId, why: 'silent' | 'refused'): void {
  const progress = state.leader?.progress.get(peer);
  if (progress?.isStreaming !== true) return;
  progress.isStreaming = false;
  progress.keepsAfter = undefined;
  const doublings = why === 'refused' ? Math.min(progress.snapshotsRefused++, MAX_DOUBLINGS) : 0;
  progress.snapshotAgainAt = state.now + state.options.electionTimeoutMs.max * 2 ** doublings;
  compact(state);
}
