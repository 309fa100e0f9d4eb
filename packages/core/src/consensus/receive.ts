import type { Message, Propose } from '../messages.js';
import { followLaterTerm, receiveRequestVote, receiveRequestVoteResponse } from './election.js';
import { isFromOtherCluster } from './extensions/safety/cluster-uuid.js';
import { recordInitialVersions } from './extensions/safety/command-version.js';
import { admitPropose, receivePropose } from './extensions/safety/forwarding.js';
import { detectCluster, receiveWhileFounding } from './extensions/safety/founding.js';
import { detectShortTimeout } from './extensions/availability/mixed-heartbeats.js';
import { memberReturned } from './extensions/availability/quiescence.js';
import { detectFormerLeader } from './extensions/availability/slow-runs.js';
import { recordVerification } from './extensions/safety/unverified-stores.js';
import { isEarlyPoll, isLateProbeResponse, wakeForMessage } from './extensions/availability/wake-up.js';
import { receiveReadIndex, receiveReadIndexResponse } from './read-index.js';
import { receiveAppendEntries, receiveAppendEntriesResponse } from './replication.js';
import { receiveInstallSnapshot, receiveInstallSnapshotResponse } from './snapshot.js';
import type { RaftState } from './state.js';
import { receiveTimeoutNow } from './transfer.js';

/** Every message enters here. As in figure 2, a higher term takes effect before the message's own rule runs. */
export function receiveMessage(state: RaftState, message: Message): void {
  if (screenMessage(state, message) === 'done') return;
  if (message.term > state.currentTerm && followLaterTerm(state, message)) return;
  dispatch(state, message);
  wakeForMessage(state, message);
}

/** The part of `receiveMessage` that precedes appending the commands. See `Raft.admitForwarded`. */
export function admitForwarded(state: RaftState, message: Propose): boolean {
  if (screenMessage(state, message) === 'done') return false;
  const isAdmitted = admitPropose(state, message);
  wakeForMessage(state, message);
  return isAdmitted;
}

function dispatch(state: RaftState, message: Message): void {
  switch (message.type) {
    case 'requestVote':
      return receiveRequestVote(state, message);
    case 'requestVoteResponse':
      return receiveRequestVoteResponse(state, message);
    case 'appendEntries':
      return receiveAppendEntries(state, message);
    case 'appendEntriesResponse':
      return receiveAppendEntriesResponse(state, message);
    case 'installSnapshot':
      return receiveInstallSnapshot(state, message);
    case 'installSnapshotResponse':
      return receiveInstallSnapshotResponse(state, message);
    case 'timeoutNow':
      return receiveTimeoutNow(state, message);
    case 'readIndex':
      return receiveReadIndex(state, message);
    case 'readIndexResponse':
      return receiveReadIndexResponse(state, message);
    case 'propose':
      return receivePropose(state, message);
    case 'proposeResponse':
      (state.rareEffects.forwarded ??= []).push(message);
  }
}

/**
 * The paper assumes that the cluster already exists, that every message belongs to it, and that no server loses its
 * disk or goes quiescent. This function lets the extensions handle the other cases, so you can skip it on a first
 * reading. Returns `done` if the message was dropped or fully handled.
 */
function screenMessage(state: RaftState, message: Message): 'done' | 'continue' {
  if (message.to !== state.id || message.from === state.id || isFromOtherCluster(state, message)) return 'done';
  if (message.type === 'requestVote' && isEarlyPoll(state, message)) {
    receiveRequestVote(state, message);
    return 'done';
  }
  if (isLateProbeResponse(state, message)) return 'done';
  memberReturned(state, message.from);
  if (state.founding !== undefined) detectCluster(state.founding, message);
  if (message.type === 'requestVoteResponse') {
    // The request may be from before this node lost its disk.
    if ((message.candidateStoreId ?? state.options.storeId) !== state.options.storeId) return 'done';
    recordVerification(state, message);
    state.absentFounders.delete(message.from);
  }
  if (message.type === 'requestVote') detectShortTimeout(state, message);
  if (message.type === 'requestVote') detectFormerLeader(state, message);
  if (message.type === 'requestVote' || message.type === 'requestVoteResponse') recordInitialVersions(state, message);
  return state.founding !== undefined && receiveWhileFounding(state, state.founding, message) ? 'done' : 'continue';
}
