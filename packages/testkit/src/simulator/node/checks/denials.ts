import type { LogIndex, NodeId, Term } from '@raft/core';
import type { Ledger } from '../../shared/ledger.js';
import { must } from '../../shared/violation.js';

/** Where a leader appended the entry of a call. */
export interface EntryPosition {
  readonly index: LogIndex;
  readonly term: Term;
}

/**
 * Checks that a node reports an appended entry as "not applied" only after the committed log rules it out.
 *
 * The end-of-run checks detect a false report only if the entry is actually committed later, which requires a rare
 * sequence of elections (paper, figure 8). This check fails on any premature report.
 */
export class Denials {
  readonly #ledger: Ledger;
  readonly #pending = new Map<NodeId, EntryPosition[]>();

  constructor(ledger: Ledger) {
    this.#ledger = ledger;
  }

  /** Records that a node has told its caller that this entry was not applied. */
  record(id: NodeId, position: EntryPosition): void {
    this.#pending.getOrInsert(id, []).push(position);
  }

  /** Checks the reports of a node. The ledger must already have what the node committed in the same step. */
  check(id: NodeId): void {
    const { committedIndex } = this.#ledger;
    const committedTerm = this.#ledger.committed(committedIndex)?.entry.term ?? 0;
    for (const { index, term } of this.#pending.get(id) ?? []) {
      // Terms never decrease along a log, so an entry cannot follow a committed one of a later term.
      must(
        index <= committedIndex || term < committedTerm,
        () => `${id} reports entry ${index}:${term} as not applied, but it can still be committed`,
      );
    }
    this.forget(id);
  }

  /** Discards the reports of a process that exited mid-step, because the ledger may be missing that step's commits. */
  forget(id: NodeId): void {
    this.#pending.delete(id);
  }
}
