import type { HardState, LogBatch, LogIndex, Term, TermRun } from '@raft/core';
import { nextIndexAfter } from '@raft/core/internal';

/** The log metadata that a storage backend keeps in memory: hard state, index bounds and terms. */
export class LogBounds {
  hardState: HardState = { term: 0, votedFor: undefined, commitIndex: 0 };
  lastIndex: LogIndex = 0;
  /** The first run starts at the entry that precedes the log's first entry. */
  protected runs: TermRun[] = [{ index: 0, term: 0 }];

  get base(): TermRun {
    return this.runs[0]!;
  }

  get firstIndex(): LogIndex {
    return this.base.index + 1;
  }

  get terms(): readonly TermRun[] {
    return this.runs;
  }

  /** The last entry; in an empty log, the entry before the first one. */
  get last(): TermRun {
    return { index: this.lastIndex, term: this.runs.at(-1)!.term };
  }

  /** Term of an entry from `firstIndex − 1` to `lastIndex`. */
  termOf(index: LogIndex): Term {
    return this.runs.findLast((run) => run.index <= index)!.term;
  }

  /**
   * Returns the next index to append after the batch's reset and truncation. Throws {@link InvalidArgumentError} if
   * they are invalid for this log.
   */
  protected nextIndex(batch: Partial<LogBatch>): LogIndex {
    return nextIndexAfter(this, batch);
  }

  /** Applies a batch's hard state, reset and truncation, which precede its appends. The batch must be valid. */
  protected begin({ hardState, resetTo, truncateFrom }: Partial<LogBatch>): void {
    if (hardState) this.hardState = { ...hardState };
    if (resetTo) {
      this.lastIndex = resetTo.index;
      this.runs = [{ index: resetTo.index, term: resetTo.term }];
    }
    if (truncateFrom === undefined) return;
    this.lastIndex = truncateFrom - 1;
    while (this.runs.length > 1 && this.runs.at(-1)!.index >= truncateFrom) this.runs.pop();
  }
}
