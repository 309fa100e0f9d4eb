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
   * Returns true once the change is complete, an error if it failed, or undefined while it is pending. A joint change
   * is complete once the final, non-joint configuration is committed (thesis, section 4.3).
   */
  outcome(raft: Raft): true | RaftError | undefined {
    const { configurationIndex, commitIndex, configuration } = raft;
    // Decide based on committed entries only. Even if another leader has overwritten the entry on this node, a node
    // that still has it can be elected and commit it (paper, figure 8). That becomes impossible once an entry from a
    // later term is committed at a lower index.
    if (commitIndex < this.index) {
      return (raft.termAt(commitIndex) ?? 0) > this.#term ? new ProposalDroppedError(this.index) : undefined;
    }
    const term = raft.termAt(this.index);
    if ((term ?? this.#term) !== this.#term) return new ProposalDroppedError(this.index);
    this.#isCommitted ||= term === this.#term;
    if (!this.#isCommitted)
      return new UnknownOutcomeError(
        'this node installed a snapshot before it learned whether the membership change was committed',
      );
    if (commitIndex < configurationIndex) return undefined;
    const isJoint = this.#joint && (configurationIndex === this.index || configuration.outgoing.length > 0);
    return isJoint ? undefined : true;
  }
}
