import type { ChangeOutcome } from '../../consensus/membership.js';
import type { Raft } from '../../consensus/raft.js';
import { ProposalDroppedError, UnknownOutcomeError } from '../../errors.js';
import type { RaftError } from '../../errors.js';
import type { LogIndex, Term } from '../../types.js';

/** Tracks a configuration entry that this node appended as leader. The next leader may complete the change. */
export class AppendedChange {
  readonly index: LogIndex;
  readonly #term: Term;
  readonly #joint: boolean;
  /** Whether the entry was observed as committed. This is remembered because compaction may remove the entry. */
  #isCommitted: boolean;

  constructor({ index, joint }: Extract<ChangeOutcome, { refusal: undefined }>, raft: Raft) {
    this.index = index;
    this.#joint = joint;
    this.#term = raft.termAt(index) ?? raft.term;
    // A no-op change does not append an entry. It reports the current configuration index.
    this.#isCommitted = index <= raft.commitIndex;
  }

  isCommitted(raft: Raft): boolean {
    return raft.commitIndex >= this.index && (raft.termAt(this.index) ?? this.#term) === this.#term;
  }

  /**
   * Returns true once the change is complete, an error when its entry was dropped, and undefined before. A joint change
   * is complete when a committed configuration without a joint phase has followed it (thesis, section 4.3).
   */
  outcome(raft: Raft): true | RaftError | undefined {
    const { configurationIndex, commitIndex, configuration } = raft;
    // Only committed entries decide. Another leader may have overwritten the entry here, but a node that still has it
    // can be elected and commit it (paper, figure 8). That ends once an entry of a later term is committed before it.
    if (commitIndex < this.index) {
      return (raft.termAt(commitIndex) ?? 0) > this.#term ? new ProposalDroppedError(this.index) : undefined;
    }
    const term = raft.termAt(this.index);
    if ((term ?? this.#term) !== this.#term) return new ProposalDroppedError(this.index);
    this.#isCommitted ||= term === this.#term;
    if (!this.#isCommitted) return new UnknownOutcomeError('a snapshot came in place of the change');
    if (commitIndex < configurationIndex) return undefined;
    const isJoint = this.#joint && (configurationIndex === this.index || configuration.outgoing.length > 0);
    return isJoint ? undefined : true;
  }
}
