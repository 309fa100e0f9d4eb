import { BusyMap } from '../../busy-map.js';
import type { Raft } from '../../consensus/raft.js';
import { CommandRejectedError, ProposalDroppedError, UnknownOutcomeError } from '../../errors.js';
import type { RaftError } from '../../errors.js';
import type { Entry, LogIndex, Term } from '../../types.js';
import { Rejection } from '../sessions/outcomes.js';
import type { Proposal } from './proposal.js';

/**
 * Tracks this node's proposals that were appended, locally or on the leader, but not yet applied. Entries are matched
 * by both index and term, because another leader may have replaced the entry at an index (paper, section 5.3).
 *
 * A proposal is reported as dropped only after a conflicting entry was applied, and is therefore committed. It is not
 * enough that a later leader uses the same index: that leader can fail before it replicates its entry, and a node that
 * still has the earlier entry can then be elected and commit it (paper, figure 8).
 */
export class LoggedProposals {
  readonly #byIndex = new BusyMap<LogIndex, Proposal>();
  /** Proposals from earlier terms whose index was reused. They are rare, so the main map avoids a set per index. */
  readonly #contested = new Map<LogIndex, Set<Proposal>>();
  #appliedTerm: Term = 0;

  add(proposal: Proposal, index: LogIndex, term: Term): void {
    const earlier = this.#byIndex.get(index);
    if (earlier !== undefined)
      this.#contested.set(index, (this.#contested.get(index) ?? new Set<Proposal>()).add(earlier));
    proposal.state = 'logged';
    proposal.index = index;
    proposal.term = term;
    this.#byIndex.set(index, proposal);
    const { onAppended } = proposal;
    // Run the callback in a microtask, so that an exception in it cannot abort the current step.
    if (onAppended !== undefined) queueMicrotask(() => onAppended(index));
  }

  delete(proposal: Proposal): void {
    const { index } = proposal;
    if (this.#byIndex.get(index) === proposal) return void this.#byIndex.delete(index);
    const contested = this.#contested.get(index);
    contested?.delete(proposal);
    if (contested?.size === 0) this.#contested.delete(index);
  }

  applied(entry: Entry, outcome: unknown): void {
    const proposal = this.#byIndex.get(entry.index);
    if (proposal !== undefined) this.#settle(proposal, entry, outcome);
    if (this.#contested.size === 0) return;
    for (const earlier of this.#contested.get(entry.index) ?? []) this.#settle(earlier, entry, outcome);
  }

  #settle(proposal: Proposal, { index, term }: Entry, outcome: unknown): void {
    this.delete(proposal);
    if (proposal.term !== term) proposal.call.reject(new ProposalDroppedError(index));
    else if (outcome instanceof Rejection) proposal.call.reject(outcome.error);
    else if (outcome instanceof CommandRejectedError) proposal.call.reject(outcome);
    else proposal.call.resolve(outcome);
  }

  /**
   * Drops proposals from earlier terms that follow the applied entry. Terms never decrease along the log, so these can
   * no longer be committed.
   */
  appliedTerm({ index: applied, term }: Entry): void {
    if (term <= this.#appliedTerm) return;
    this.#appliedTerm = term;
    for (const proposal of this.#all()) {
      if (proposal.index <= applied || proposal.term >= term) continue;
      this.delete(proposal);
      proposal.call.reject(new ProposalDroppedError(proposal.index));
    }
  }

  /** Fails proposals up to `appliedIndex`. A snapshot replaced their entries, so their outcomes are unknown here. */
  skippedTo(appliedIndex: LogIndex): void {
    for (const proposal of this.#all()) {
      if (proposal.index > appliedIndex) continue;
      this.delete(proposal);
      proposal.call.reject(new UnknownOutcomeError('this node installed a snapshot before it could apply the command'));
    }
  }

  /**
   * Fails the uncommitted proposals that this node appended, if it has lost leadership since. Their outcome depends on
   * the next leader.
   */
  failDeposed(raft: Raft): void {
    for (const proposal of this.#all()) {
      const stillLeads = raft.role === 'leader' && raft.term === proposal.term;
      if (!proposal.isOwn || stillLeads || proposal.index <= raft.commitIndex) continue;
      this.delete(proposal);
      proposal.call.reject(new UnknownOutcomeError('this node lost leadership'));
    }
  }

  stop(error: () => RaftError): void {
    for (const proposal of this.#all()) proposal.call.reject(error());
    this.#byIndex.clear();
    this.#contested.clear();
  }

  *#all(): Generator<Proposal, void, void> {
    for (const contested of this.#contested.values()) yield* contested;
    yield* this.#byIndex.values();
  }
}
