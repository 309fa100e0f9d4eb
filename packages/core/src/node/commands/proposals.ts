import type { Raft } from '../../consensus/raft.js';
import {
  AbortedError,
  OverloadedError,
  ProposalDroppedError,
  TimeoutError,
  UnknownOutcomeError,
} from '../../errors.js';
import type { NotLeaderError, RaftError } from '../../errors.js';
import type { ProposeResponse } from '../../messages.js';
import { EntryType } from '../../types.js';
import type { Entry, LogIndex, Term } from '../../types.js';
import type { ProposeOptions } from '../api.js';
import { diskFullError } from '../calls/errors.js';
import type { Expiry, PendingCall, PendingCalls } from '../calls/pending-calls.js';
import { unsupportedVersionError } from './command-versions.js';
import { Forwarding } from './forwarding.js';
import type { ForwardingOptions } from './forwarding.js';
import { LoadShedder } from './load-shedder.js';
import { LoggedProposals } from './logged-proposals.js';
import { Proposal } from './proposal.js';
import type { Payload } from './proposal.js';

export interface ProposalsOptions extends ForwardingOptions {
  readonly forward: boolean;
  readonly maxUncommittedBytes: number;
  isDiskFull(): boolean;
  /** Explains why no leader is known, or returns undefined if one is. */
  noLeader(): string | undefined;
  notLeader(): NotLeaderError;
}

/**
 * Tracks proposals from the call to the outcome. They are queued until the next step appends them to the local log or
 * forwards them to the leader.
 */
export class Proposals {
  readonly #calls: PendingCalls;
  readonly #options: ProposalsOptions;
  readonly #forwarding: Forwarding;
  readonly #logged = new LoggedProposals();
  readonly #shedder: LoadShedder;
  #queue = new Set<Proposal>();
  #queuedBytes = 0;
  /** The highest command version among the queued proposals that have not been checked yet. */
  #uncheckedVersion = 0;
  /** Whether the queue is waiting for the Raft core, in which case a backoff from forwarding does not apply. */
  #isHeld = false;

  constructor(calls: PendingCalls, options: ProposalsOptions) {
    this.#calls = calls;
    this.#options = options;
    this.#forwarding = new Forwarding(options);
    this.#shedder = new LoadShedder(calls.clock);
  }

  /** When to retry commands that the leader rejected, in milliseconds; Infinity if no retry is pending. */
  get retryAt(): number {
    return this.#queue.size === 0 || this.#isHeld ? Number.POSITIVE_INFINITY : this.#forwarding.retryAt;
  }

  add(payload: Payload, options: ProposeOptions, caller: PendingCall<unknown>): void {
    const { data, version } = payload;
    const shed = this.#shedder.check(options);
    if (shed !== undefined) return caller.reject(shed);
    const { maxUncommittedBytes } = this.#options;
    if (this.#queuedBytes > 0 && this.#queuedBytes + data.length > maxUncommittedBytes) {
      return caller.reject(
        overloaded(`the proposal queue is full with ${this.#queuedBytes} bytes`, maxUncommittedBytes),
      );
    }
    const proposal = new Proposal(payload, options.onAppended);
    if (version > this.#uncheckedVersion) this.#uncheckedVersion = version;
    proposal.call = this.#calls.add(caller, options, (why) => this.#expired(proposal, why));
    this.#queue.add(proposal);
    this.#queuedBytes += data.length;
  }

  /**
   * Appends or forwards the queued proposals; called once per step. They stay queued while there is no leader to
   * forward to, during a leadership transfer, or until the cluster's command version is known.
   */
  propose(raft: Raft, now: number): void {
    this.#shedder.step();
    this.#forwarding.failEarlierTerms(raft.term);
    this.#isHeld = false;
    if (this.#queue.size === 0) return;
    const isTooEarly = !this.#checkVersions(raft);
    if (raft.role === 'leader') this.#isHeld = isTooEarly || raft.validateProposal(0) === 'transferring';
    else this.#isHeld = isTooEarly && this.#options.forward;
    if (this.#isHeld) return;
    if (raft.role === 'leader') this.#append(raft, now);
    else if (this.#options.forward) this.#forward(raft, now);
    else for (const proposal of this.#takeQueue()) proposal.call.reject(this.#options.notLeader());
  }

  /**
   * Rejects the commands that some member may not support. Returns false if it is too early to tell. In that case the
   * whole queue waits, so that commands keep their order.
   */
  #checkVersions(raft: Raft): boolean {
    if (this.#uncheckedVersion === 0) return true;
    const inUse = raft.commandVersion;
    if (this.#uncheckedVersion > inUse) {
      const isKnown = raft.isCommandVersionKnown;
      for (const proposal of this.#queue) {
        if (proposal.version <= inUse) continue;
        if (!isKnown) return false;
        this.#queue.delete(proposal);
        this.#queuedBytes -= proposal.data.length;
        proposal.call.reject(unsupportedVersionError(proposal.version, inUse));
      }
    }
    this.#uncheckedVersion = 0;
    return true;
  }

  #append(raft: Raft, now: number): void {
    for (const proposal of this.#takeQueue()) {
      const rejection = raft.validateProposal(proposal.data.length);
      if (rejection === undefined) {
        proposal.isOwn = true;
        const index = raft.propose(proposal.data, now, proposal.type);
        this.#logged.add(proposal, index, raft.term);
        this.#shedder.appended(index, now);
      } else {
        this.#rejected(proposal, rejection);
      }
    }
  }

  #forward(raft: Raft, now: number): void {
    for (const proposal of this.#forwarding.send(raft, this.#queue, now)) {
      this.#queue.delete(proposal);
      this.#queuedBytes -= proposal.data.length;
    }
  }

  /** Handles the leader's responses to forwarded commands. */
  forwarded(responses: readonly ProposeResponse[], raft: Raft, now: number, appliedIndex: LogIndex): void {
    for (const response of responses) {
      const rejected: Proposal[] = [];
      for (const [position, proposal] of this.#forwarding.take(response).entries()) {
        if (proposal.state !== 'forwarded') continue;
        const index = response.index + position;
        if (position >= response.accepted) rejected.push(proposal);
        else if (index > appliedIndex) this.#logged.add(proposal, index, response.term);
        else proposal.call.reject(lateResponseError(index, response.term, raft.termAt(index)));
      }
      if (rejected.length === 0) continue;
      if (response.from === raft.leaderId) this.#forwarding.rejected(raft, now);
      for (const proposal of rejected) this.#rejected(proposal, response.refusal ?? 'notLeader');
    }
  }

  /** Fails or requeues a proposal that is known not to have been appended. */
  #rejected(proposal: Proposal, reason: NonNullable<ProposeResponse['refusal']>): void {
    switch (reason) {
      case 'overloaded':
        return proposal.call.reject(overloaded('too many uncommitted bytes', this.#options.maxUncommittedBytes));
      case 'diskFull':
        return proposal.call.reject(diskFullError());
      case 'notLeader':
      case 'transferring':
        // Requeue the command for the next leader.
        proposal.state = 'queued';
        this.#queue.add(proposal);
        this.#queuedBytes += proposal.data.length;
    }
  }

  #takeQueue(): Set<Proposal> {
    const queue = this.#queue;
    this.#queue = new Set();
    this.#queuedBytes = 0;
    return queue;
  }

  #expired(proposal: Proposal, why: Expiry): RaftError {
    const end = why === 'abort' ? 'the call was aborted' : 'the deadline passed';
    switch (proposal.state) {
      case 'queued':
        this.#queue.delete(proposal);
        this.#queuedBytes -= proposal.data.length;
        return why === 'abort'
          ? new AbortedError(`${end} before the command was proposed`)
          : new TimeoutError(
              `${end} before the command was proposed: ${this.#options.noLeader() ?? 'the leader is not accepting commands'}`,
            );
      case 'forwarded':
        this.#forwarding.drop(proposal);
        return new UnknownOutcomeError(`${end} before the leader responded`);
      case 'logged':
      case 'ended':
        this.#logged.delete(proposal);
        return new UnknownOutcomeError(
          proposal.isOwn && this.#options.isDiskFull() ? `the leader's disk is full, and ${end}` : end,
        );
    }
  }

  /**
   * Settles the calls whose entries were applied. `outcomes` has one element for each command or session entry in
   * `entries`, in order.
   */
  applied(entries: readonly Entry[], outcomes: readonly unknown[], now: number): void {
    let next = 0;
    for (const entry of entries) {
      const { type } = entry;
      const hasOutcome = type === EntryType.command || type === EntryType.sessionCommand || type === EntryType.session;
      this.#logged.applied(entry, hasOutcome ? outcomes[next++] : undefined);
    }
    const last = entries.at(-1);
    if (last === undefined) return;
    this.#logged.appliedTerm(last);
    this.#shedder.applied(last.index, now);
  }

  skippedTo(appliedIndex: LogIndex, now: number): void {
    this.#shedder.applied(appliedIndex, now);
    this.#logged.skippedTo(appliedIndex);
  }

  failDeposed(raft: Raft): void {
    this.#shedder.deposed();
    this.#logged.failDeposed(raft);
  }

  /** Rejects the calls whose commands may be in a log. `PendingCalls.stop` rejects the calls in the queue. */
  stop(error: () => RaftError): void {
    this.#logged.stop(error);
    this.#forwarding.stop(error);
    this.#queue.clear();
    this.#queuedBytes = 0;
  }
}

/** Returns the error for a response that arrived after `index` was applied here, when the result is already gone. */
function lateResponseError(index: LogIndex, term: Term, appliedTerm: Term | undefined): RaftError {
  // The term is undefined when the entry was compacted since.
  return appliedTerm === undefined || appliedTerm === term
    ? new UnknownOutcomeError(
        "the command's result is no longer available because the leader's response arrived too late",
      )
    : new ProposalDroppedError(index);
}

function overloaded(what: string, maxUncommittedBytes: number): OverloadedError {
  return new OverloadedError(`${what} (maxUncommittedBytes is ${maxUncommittedBytes}); try again later`);
}
