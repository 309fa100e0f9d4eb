import type { Raft } from '../../consensus/raft.js';
import { ProposalDroppedError, UnknownOutcomeError } from '../../errors.js';
import type { RaftError } from '../../errors.js';
import { realTime } from '../../util/real-time.js';
import { EntryType } from '../../types.js';
import type { Entry, LogIndex, Term } from '../../types.js';
import type { Proposal } from './proposal.js';

/**
 * A batch with more entries than this has ended because the node is busy, not because they are slow or large. The rest of
 * a proposal then follows in a few milliseconds, and a service gains nothing from responding twice.
 */
const MAX_SLOW_ENTRIES = 128;

/** See `RowLog.withDetails`. */
export type WithDetails = (result: unknown, unstored: Uint8Array) => unknown;

/** Consecutive commands of a proposal that were appended at consecutive indexes. It shrinks as they are applied. */
class LoggedRange {
  readonly proposal: Proposal;
  /** The position of the first command in the proposal, and its log index. */
  position: number;
  index: LogIndex;
  count: number;
  readonly term: Term;
  /** Whether this node appended the commands, as the leader of `term`. */
  readonly isOwn: boolean;

  constructor(proposal: Proposal, count: number, index: LogIndex, term: Term, isOwn: boolean) {
    this.proposal = proposal;
    this.position = proposal.next;
    this.index = index;
    this.count = count;
    this.term = term;
    this.isOwn = isOwn;
  }

  /** Fails the first `count` commands. */
  fail(error: unknown, count: number = this.count): void {
    this.proposal.fail(this.position, this.position + count, error);
    this.#shift(count);
  }

  /** Records the outcome of the first command. */
  settle(outcome: unknown): void {
    this.proposal.settle(this.position, outcome);
    this.#shift(1);
  }

  #shift(count: number): void {
    this.position += count;
    this.index += count;
    this.count -= count;
  }
}

/**
 * Tracks this node's proposals that were appended, locally or on the leader, but not yet applied. Entries are matched
 * by both index and term, because another leader may have replaced the entry at an index (paper, section 5.3).
 *
 * A proposal is reported as dropped only after a conflicting entry was applied, and is therefore committed. It is not
 * enough that a later leader uses the same index: that leader can fail before it replicates its entry, and a node that
 * still has the earlier entry can then be elected and commit it (paper, figure 8). Ranges from different terms can
 * therefore overlap.
 */
export class LoggedProposals {
  /** Sorted by index. New ranges almost always belong at the end, and applied ranges leave from the front. */
  #ranges: LoggedRange[] = [];
  #abandoned = 0;
  #appliedTerm: Term = 0;
  readonly #withDetails: WithDetails;

  constructor(withDetails: WithDetails) {
    this.#withDetails = withDetails;
  }

  /** Records that the next `count` commands of the proposal were appended, starting at `index`. */
  add(proposal: Proposal, count: number, index: LogIndex, term: Term, isOwn: boolean): void {
    // `SessionProposals` finds the outcomes of retried commands.
    if (proposal.pool === undefined) this.#insert(new LoggedRange(proposal, count, index, term, isOwn));
    proposal.next += count;
    proposal.lastIndex = index + count - 1;
    proposal.lastTerm = term;
    proposal.isOwn ||= isOwn;
    if (proposal.onAppended !== undefined) reportAppended(proposal.onAppended, index, count);
  }

  #insert(range: LoggedRange): void {
    const ranges = this.#ranges;
    let at = ranges.length;
    for (; at > 0 && (ranges[at - 1] as LoggedRange).index > range.index; at--)
      ranges[at] = ranges[at - 1] as LoggedRange;
    ranges[at] = range;
  }

  /** Called when a caller stops waiting. Removes the ranges of such callers in bulk, so that no call has to search. */
  abandoned(): void {
    if (2 * ++this.#abandoned > this.#ranges.length) this.#sweep();
  }

  /** `outcomes` has one element for each command or session entry in `entries`, which are consecutive. */
  applied(entries: readonly Entry[], outcomes: readonly unknown[]): void {
    const last = entries.at(-1);
    if (last === undefined) return;
    if (this.#ranges.length > 0) this.#settle(entries, outcomesByEntry(entries, outcomes));
    if (last.term <= this.#appliedTerm) return;
    this.#appliedTerm = last.term;
    // Terms never decrease along the log, so later entries from earlier terms can no longer be committed.
    this.#failEach(({ index, term }) => (term < last.term ? new ProposalDroppedError(index) : undefined));
  }

  #settle(entries: readonly Entry[], outcomes: readonly unknown[]): void {
    const first = (entries[0] as Entry).index;
    if ((this.#ranges[0] as LoggedRange).index < first) this.skippedTo(first - 1);
    const ranges = this.#ranges;
    const end = first + entries.length;
    let kept = 0;
    let seen = 0;
    for (; seen < ranges.length && (ranges[seen] as LoggedRange).index < end; seen++) {
      const range = ranges[seen] as LoggedRange;
      if (range.proposal.hasEnded) continue;
      while (range.count > 0 && range.index < end) {
        const at = range.index - first;
        const { term, unstored } = entries[at] as Entry;
        // No log contains an entry without the entries before it, so one conflict decides the rest of the range.
        if (term !== range.term) range.fail(new ProposalDroppedError(range.index));
        else range.settle(unstored === undefined ? outcomes[at] : this.#withDetails(outcomes[at], unstored));
      }
      if (range.count > 0) ranges[kept++] = range;
      if (entries.length <= MAX_SLOW_ENTRIES) range.proposal.reportProgress();
    }
    ranges.splice(kept, seen - kept);
  }

  get isEmpty(): boolean {
    return this.#ranges.length === 0;
  }

  /** Fails commands up to `appliedIndex`. A snapshot replaced their entries, so their outcomes are unknown here. */
  skippedTo(appliedIndex: LogIndex): void {
    for (const range of this.#ranges) {
      if (range.index > appliedIndex) break;
      const skipped = Math.min(range.count, appliedIndex + 1 - range.index);
      range.fail(new UnknownOutcomeError('this node installed a snapshot before it could apply the command'), skipped);
    }
    this.#sweep();
  }

  /**
   * Fails the uncommitted commands that this node appended, if it has lost leadership since. Their outcome depends on
   * the next leader. The committed part of a range still gets its results.
   */
  failDeposed(raft: Raft): void {
    for (const range of this.#ranges) {
      const stillLeads = raft.role === 'leader' && raft.term === range.term;
      const committed = Math.max(0, raft.commitIndex + 1 - range.index);
      if (!range.isOwn || stillLeads || committed >= range.count) continue;
      const { proposal, position, count } = range;
      proposal.fail(position + committed, position + count, new UnknownOutcomeError('this node lost leadership'));
      range.count = committed;
    }
    this.#sweep();
  }

  stop(error: () => RaftError): void {
    this.#failEach(error);
  }

  #failEach(errorOf: (range: LoggedRange) => RaftError | undefined): void {
    for (const range of this.#ranges) {
      const error = errorOf(range);
      if (error !== undefined) range.fail(error);
    }
    this.#sweep();
  }

  #sweep(): void {
    this.#ranges = this.#ranges.filter(({ count, proposal }) => count > 0 && !proposal.hasEnded);
    this.#abandoned = 0;
  }
}

/** Runs the callback in microtasks, so that an exception in it cannot abort the current step. */
function reportAppended(onAppended: (index: LogIndex) => void, first: LogIndex, count: number): void {
  for (let index = first; index < first + count; index++) realTime.queueMicrotask(() => onAppended(index));
}

/** Inserts a gap for each entry that has no outcome, such as a configuration. */
export function outcomesByEntry(entries: readonly Entry[], outcomes: readonly unknown[]): readonly unknown[] {
  if (outcomes.length === entries.length) return outcomes;
  let next = 0;
  return entries.map(({ type }) => {
    const hasOutcome = type === EntryType.command || type === EntryType.sessionCommand || type === EntryType.session;
    return hasOutcome ? outcomes[next++] : undefined;
  });
}
