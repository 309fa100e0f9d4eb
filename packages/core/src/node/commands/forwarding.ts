import type { Raft } from '../../consensus/raft.js';
import { UnknownOutcomeError } from '../../errors.js';
import type { RaftError } from '../../errors.js';
import type { ForwardedCommand, Message, ProposeResponse } from '../../messages.js';
import type { Term } from '../../types.js';
import { LeaderBackoff } from '../calls/leader-backoff.js';
import { validateSessionEntry } from '../sessions/entries.js';
import type { Proposal, ProposalBatch } from './proposal.js';

export interface ForwardingOptions {
  /** Maximum command bytes per message. A message always carries at least one command. */
  readonly maxMessageBytes: number;
  /** Maximum command bytes awaiting the leader's response. Further commands stay queued. */
  readonly maxInflightBytes: number;
  /** Backoff after the leader rejects commands, in milliseconds. */
  readonly retryDelayMs: number;
}

/**
 * Forwards a follower's commands to the leader, which responds with their log position or a rejection. A command is
 * never resent after a lost response, because it may already have been applied.
 */
export class Forwarding {
  readonly #options: ForwardingOptions;
  readonly #backoff: LeaderBackoff;
  readonly #batches = new Map<number, ProposalBatch>();
  #inflightBytes = 0;

  constructor(options: ForwardingOptions) {
    this.#options = options;
    this.#backoff = new LeaderBackoff(options.retryDelayMs);
  }

  /** Number of forwarded messages whose response a caller is waiting for. */
  get inflight(): number {
    return this.#batches.size;
  }

  get retryAt(): number {
    return this.#backoff.retryAt;
  }

  /** Backs off after a rejection. The backoff ends early if the leader changes. */
  rejected(raft: Raft, now: number): void {
    this.#backoff.rejected(raft, now);
  }

  /**
   * Sends commands from `queue` in order, up to the limits, and returns the ones sent. Sends nothing while no leader is
   * available.
   */
  send(raft: Raft, queue: Iterable<Proposal>, now: number): readonly Proposal[] {
    if (!this.#backoff.maySend(raft, now)) return [];
    const sent: Proposal[] = [];
    let message: Proposal[] = [];
    let bytes = 0;
    const sendMessage = (): boolean => {
      if (message.length === 0) return true;
      const id = raft.forward(message.map(commandOf), now);
      if (id === undefined) return false;
      const batch = { id, term: raft.term, proposals: message, pending: message.length };
      this.#batches.set(id, batch);
      for (const proposal of message) {
        proposal.state = 'forwarded';
        proposal.batch = batch;
      }
      sent.push(...message);
      this.#inflightBytes += bytes;
      message = [];
      bytes = 0;
      return true;
    };
    const { maxMessageBytes, maxInflightBytes } = this.#options;
    for (const proposal of queue) {
      const { length } = proposal.data;
      const inflight = this.#inflightBytes + bytes;
      if (inflight > 0 && inflight + length > maxInflightBytes) break;
      if (bytes + length > maxMessageBytes && !sendMessage()) return sent;
      message.push(proposal);
      bytes += length;
    }
    sendMessage();
    return sent;
  }

  /**
   * Removes and returns the proposals that a response refers to, in send order. Returns an empty list if the response
   * is stale or does not match a request from this node.
   */
  take({ id, term, accepted }: ProposeResponse): readonly Proposal[] {
    const batch = this.#batches.get(id);
    // Only the leader of the term in which the commands were sent can have appended any.
    if (batch === undefined || (accepted > 0 && batch.term !== term)) return [];
    this.#batches.delete(id);
    for (const proposal of batch.proposals) this.#release(proposal);
    return batch.proposals;
  }

  /** Abandons a proposal. A batch is dropped with its last waiting caller, because the response may never arrive. */
  drop(proposal: Proposal): void {
    this.#release(proposal);
    proposal.state = 'ended';
    const { batch } = proposal;
    if (batch !== undefined && --batch.pending === 0) this.#batches.delete(batch.id);
  }

  /** Fails batches sent in earlier terms, because a deposed leader may never respond. */
  failEarlierTerms(term: Term): void {
    for (const batch of this.#batches.values()) {
      if (batch.term === term) continue;
      this.#fail(batch, () => new UnknownOutcomeError('the leader changed after the command was forwarded'));
    }
  }

  stop(error: () => RaftError): void {
    for (const batch of this.#batches.values()) this.#fail(batch, error);
  }

  #fail({ id, proposals }: ProposalBatch, error: () => RaftError): void {
    this.#batches.delete(id);
    for (const proposal of proposals) {
      if (proposal.state !== 'forwarded') continue;
      this.drop(proposal);
      proposal.call.reject(error());
    }
  }

  #release({ state, data }: Proposal): void {
    if (state === 'forwarded') this.#inflightBytes -= data.length;
  }
}

const commandOf = ({ type, data }: Proposal): ForwardedCommand => ({ type, data });

/**
 * Returns the reason if a forwarded command is malformed. Such an entry must not reach the log, because every replica
 * would stop when it failed to decode it.
 */
export function validateForwarded(message: Message): string | undefined {
  if (message.type !== 'propose') return undefined;
  for (const { type, data } of message.commands) {
    const reason = validateSessionEntry(type, data);
    if (reason !== undefined) return reason;
  }
  return undefined;
}
