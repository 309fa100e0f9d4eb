import type { ForwardedCommand, InstallSnapshot, Message } from '../messages.js';
import { EntryType } from '../types.js';
import type { Entry, LogIndex, NodeId, SnapshotMeta, Term } from '../types.js';
import { assert } from './assert.js';
import { snapshotTaken } from './compaction.js';
import type { ChangeRejection, Effects, LoadRequest, ProposalRejection } from './effects.js';
import { followLaterTerm, ownVoteDurable, receiveRequestVote, receiveRequestVoteResponse } from './election.js';
import { recordApplyWait } from './extensions/apply-health.js';
import { isFromOtherCluster } from './extensions/cluster-uuid.js';
import { diskIsFull, writeAnswered } from './extensions/disk-health.js';
import { forward, receivePropose } from './extensions/forwarding.js';
import { receiveWhileFounding, startFounding } from './extensions/founding.js';
import { memberConnected, memberDisconnected, memberReturned, probeSoon, wakeGroup } from './extensions/quiescence.js';
import { finalHeartbeats, wakeForMessage } from './extensions/wake-up.js';
import { flush } from './flush.js';
import { appendEntry, validateProposal } from './leader.js';
import { changeMembership, previewMembership } from './membership.js';
import type { Change, ChangeOutcome, ChangePreview } from './membership.js';
import type { InitialState, RaftOptions, RaftSettings, ReadLevel } from './options.js';
import { read, receiveReadIndex, receiveReadIndexResponse } from './read-index.js';
import {
  advanceCommitIndex,
  entriesLoaded,
  receiveAppendEntries,
  receiveAppendEntriesResponse,
  releaseApplied,
} from './replication.js';
import {
  chunkReceived,
  receiveInstallSnapshot,
  receiveInstallSnapshotResponse,
  snapshotChunk,
  snapshotDamaged,
  snapshotFailed,
  snapshotInstalled,
} from './snapshot.js';
import type { SnapshotChunk, WrittenChunk } from './snapshot.js';
import { RaftState } from './state.js';
import { RaftStatus } from './status.js';
import { startTurn, tick } from './tick.js';
import { receiveTimeoutNow, transferAway, transferIfReady, transferLeadership } from './transfer.js';

/**
 * A server of a Raft group, as a pure state machine: it does no I/O, reads no clock and draws no random number of its
 * own. This file is its API and hands each event to the file that has the rule; `README.md` says which.
 *
 * The host, at each turn of its event loop:
 * 1. calls `wake`, before anything else;
 * 2. hands over all that has happened: `receive`, `persisted`, `entriesLoaded`, `propose`, `read`, …, and `tick` when
 *    `deadline` has passed;
 * 3. calls `flush` once and carries out the effects;
 * 4. applies the entries up to `applicableIndex`;
 * 5. comes back at `deadline` at the latest.
 *
 * `now` is in milliseconds on a monotonic clock. An exception means a broken invariant: the host must stop the node.
 */
export class Raft extends RaftStatus {
  constructor(options: RaftOptions, initial: InitialState, now: number) {
    super(new RaftState(options, initial, now));
    if (initial.founding !== undefined) startFounding(this.state, initial.founding);
  }

  // Events

  /**
   * Begins a turn. A turn that comes an election timeout too late ends a leadership, because the others may have
   * elected another leader. `wallNow` is in milliseconds of the wall clock: it shows a leader's lease the time that
   * `now` misses while the machine is suspended.
   */
  wake(now: number, wallNow: number = now): void {
    startTurn(this.state, now, wallNow);
  }

  /**
   * Changes settings of a running node. Leases go on by the smallest election timeout of the start, as other members
   * rely on that one: a leader's lasts no longer, and a voter keeps to it no shorter.
   */
  configure(settings: RaftSettings, now: number): void {
    this.#at(now).configure(settings);
  }

  receive(message: Message, now: number): void {
    const state = this.#at(now);
    if (message.to !== state.id || message.from === state.id || isFromOtherCluster(state, message)) return;
    memberReturned(state, message.from);
    if (state.founding !== undefined && receiveWhileFounding(state, state.founding, message)) return;
    if (message.term > state.currentTerm && followLaterTerm(state, message)) return;
    dispatch(state, message);
    wakeForMessage(state, message);
  }

  tick(now: number): void {
    tick(this.#at(now));
  }

  /** All writes up to `sequence` are durable, since `answeredAt`, which may be long before the host's turn. */
  persisted(sequence: number, now: number, answeredAt: number = now): void {
    const state = this.#at(now);
    state.persistedSequence = Math.max(state.persistedSequence, sequence);
    state.log.persisted(sequence);
    writeAnswered(state, sequence, answeredAt);
    if (state.isHardStateDurable) ownVoteDurable(state);
    if (state.isLeader()) advanceCommitIndex(state);
  }

  /**
   * The disk is full: it has rejected the write `sequence` and all after it, which count as never issued. Their
   * content is written again, votes and terms at once, entries every `diskRetryMs`.
   */
  storageFull(sequence: number, now: number): void {
    const state = this.#at(now);
    if (diskIsFull(state, sequence) && state.isLeader()) transferAway(state, { mustStepDown: false });
  }

  entriesLoaded(request: LoadRequest, entries: readonly Entry[], now: number): void {
    entriesLoaded(this.#at(now), request.peer, request.term, entries);
  }

  /** The host has applied the entries up to `index`. Without this call they stay in memory up to `cacheBytes`. */
  applied(index: LogIndex): void {
    releaseApplied(this.state, index);
  }

  /**
   * The host has been waiting since `since` for the state machine to finish one batch or one restore; Infinity if it is
   * not waiting. A host whose state machine is asynchronous calls this in every turn, and runs a turn when the wait
   * reaches the maximum election timeout.
   */
  applying(since: number, now: number): void {
    recordApplyWait(this.#at(now), since);
  }

  /** Returns the effects of all events since the last flush: one write, and at most a few messages for each peer. */
  flush(now: number): Effects {
    return flush(this.#at(now));
  }

  // Commands and reads

  /** Why a command of that many bytes cannot be proposed now; undefined if it can. */
  validateProposal(bytes: number): ProposalRejection | undefined {
    return validateProposal(this.state, bytes);
  }

  /**
   * Appends an entry, provided that `validateProposal` returns undefined. The command is committed if and only if the entry at
   * the returned index is committed with the present `term`.
   */
  propose(data: Uint8Array, now: number, type: EntryType = EntryType.command): LogIndex {
    const state = this.#at(now);
    assert(state.isLeader(), 'only a leader takes proposals');
    return appendEntry(state, type, data);
  }

  /**
   * Forwards commands from a follower to its leader. Returns the number of the request, which the answer among
   * `Effects.forwarded` carries in its `id`; the answer may never come. Undefined: no leader is known, and nothing was
   * sent.
   */
  forward(commands: readonly ForwardedCommand[], now: number): number | undefined {
    return forward(this.#atBusy(now), commands);
  }

  /**
   * Requests an index from which a read may be answered, on any node. The outcome comes among the effects; without an
   * index if the leadership ends before. `lease` needs no round of messages while the leader's lease lasts, and is
   * `linearizable` otherwise.
   */
  read(id: number, level: ReadLevel, now: number): void {
    read(this.#atBusy(now), id, level);
  }

  // Membership and leadership

  /** Begins a change of the membership, which ends by itself. `configuration` is in force meanwhile. */
  changeMembership(change: Change, now: number): ChangeOutcome {
    return changeMembership(this.#atBusy(now), change);
  }

  previewMembership(change: Change): ChangePreview | { readonly refusal: ChangeRejection } {
    return previewMembership(this.state, change);
  }

  /**
   * Transfers the leadership to `target`, or to the voter with the most entries. Returns why the transfer cannot begin.
   * Otherwise the outcome comes as `Effects.transfer`, within an election timeout or two, and proposals are refused
   * meanwhile.
   */
  transferLeadership(target: NodeId | undefined, now: number): ChangeRejection | undefined {
    return transferLeadership(this.#atBusy(now), target);
  }

  // Snapshots

  /** A snapshot of this node's state machine is in the storage. */
  snapshotTaken(meta: SnapshotMeta, now: number): void {
    snapshotTaken(this.#at(now), meta);
  }

  /**
   * The leader's snapshot is in the storage, and the state machine is restored from it. The next `Effects.write` drops
   * a log that conflicts with it. Call this before `chunkReceived` with `installed`.
   */
  snapshotInstalled(meta: SnapshotMeta, now: number): void {
    snapshotInstalled(this.#at(now), meta);
  }

  /** Answers a chunk among `Effects.chunks`: how much of its stream is written, or that the stream is aborted. */
  chunkReceived(chunk: WrittenChunk, now: number): void {
    chunkReceived(this.#at(now), chunk);
  }

  /**
   * The message that carries a chunk of the present snapshot to `peer`. Undefined: the stream that
   * `Effects.snapshotsToSend` requested in `term` has to end, because the leadership has ended or the follower no
   * longer needs it.
   */
  snapshotChunk(peer: NodeId, term: Term, chunk: SnapshotChunk): InstallSnapshot | undefined {
    return snapshotChunk(this.state, peer, term, chunk);
  }

  /**
   * The host has aborted the stream to `peer`. If the peer still needs a snapshot, the effects request another after
   * an election timeout, or after longer pauses if it is `refused` repeatedly.
   */
  snapshotFailed(peer: NodeId, now: number, why: 'silent' | 'refused' = 'silent'): void {
    snapshotFailed(this.#at(now), peer, why);
  }

  /** The stored snapshot cannot be read: this node requests another, and does not lead until it is installed. */
  snapshotDamaged(now: number): void {
    snapshotDamaged(this.#at(now));
  }

  /** This leader cannot make a snapshot that a follower needs, so another voter takes over if one can at once. */
  snapshotUnavailable(now: number): void {
    transferIfReady(this.#atBusy(now));
  }

  // Connections, and groups without anything to do

  /** The transport has lost the connection to `peer`, which may be the leader of a quiescent group. */
  peerDown(peer: NodeId, now: number): void {
    const state = this.#at(now);
    if (memberDisconnected(state, peer) && !state.isLeader()) wakeGroup(state);
  }

  peerUp(peer: NodeId, now: number): void {
    probeSoon(this.#at(now), peer);
  }

  /** Records a lost connection, also outside of a turn. Returns whether a turn has to follow that calls `peerDown`. */
  recordPeerDown(peer: NodeId): boolean {
    return memberDisconnected(this.state, peer);
  }

  /** Records a connection, also outside of a turn. Returns whether a turn has to follow that calls `peerUp`. */
  recordPeerUp(peer: NodeId): boolean {
    return memberConnected(this.state, peer);
  }

  /** Ends the group's quiescence, or postpones it, because a caller waits for a member. */
  wakeGroup(now: number): void {
    this.#atBusy(now);
  }

  /** While `isHeld`, `tick` does not do what `wakesAt` announces. Hosts with many groups wake them in turn. */
  hold(isHeld: boolean): void {
    this.state.quiescence.isHeld = isHeld;
  }

  /**
   * The last heartbeats of a leader that stops. Its followers may be quiescent already, and would not notice its end
   * otherwise. No other method may be called afterwards.
   */
  finalHeartbeats(now: number): readonly Message[] {
    return finalHeartbeats(this.#at(now));
  }

  // Former names

  /** @deprecated Use `validateProposal`. */
  refusal(bytes: number): ProposalRejection | undefined {
    return this.validateProposal(bytes);
  }

  /** @deprecated Use `snapshotChunk`. */
  snapshotPiece(peer: NodeId, term: Term, chunk: SnapshotChunk): InstallSnapshot | undefined {
    return this.snapshotChunk(peer, term, chunk);
  }

  /** @deprecated Use `recordPeerDown`. */
  noteDown(peer: NodeId): boolean {
    return this.recordPeerDown(peer);
  }

  /** @deprecated Use `recordPeerUp`. */
  noteUp(peer: NodeId): boolean {
    return this.recordPeerUp(peer);
  }

  /** @deprecated Use `wakeGroup`. */
  stir(now: number): void {
    this.wakeGroup(now);
  }

  /** @deprecated Use `finalHeartbeats`. */
  farewell(now: number): readonly Message[] {
    return this.finalHeartbeats(now);
  }

  #at(now: number): RaftState {
    this.state.now = Math.max(this.state.now, now);
    return this.state;
  }

  /** For events that end the group's quiescence. */
  #atBusy(now: number): RaftState {
    const state = this.#at(now);
    wakeGroup(state);
    return state;
  }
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
