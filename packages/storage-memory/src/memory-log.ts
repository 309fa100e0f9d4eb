import { StorageError } from '@raft/core';
import type { Entry, LogBatch, LogIndex, TermRun } from '@raft/core';
import { checkConsecutive, checkNotCompacted, compactionError, nextIndexAfter } from '@raft/core/internal';

/** An array-backed log. The first element is the entry after `#base`. */
export class MemoryLog {
  #base: TermRun = { index: 0, term: 0 };
  #entries: Entry[] = [];
  #bytes = 0;
  readonly #maxBytes: number;

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  get firstIndex(): LogIndex {
    return this.#base.index + 1;
  }

  get lastIndex(): LogIndex {
    return this.#base.index + this.#entries.length;
  }

  /**
   * Throws {@link InvalidArgumentError} if the batch is inconsistent with the log, and {@link StorageError}
   * `RAFT_STORAGE_FULL` if the log would exceed its size limit. In both cases the log is unchanged.
   */
  apply(batch: LogBatch): void {
    const { entries, resetTo, truncateFrom } = batch;
    let next = nextIndexAfter(this, batch);
    for (const { index } of entries) checkConsecutive(index, next++);
    const kept = resetTo ? 0 : (truncateFrom ?? this.lastIndex + 1) - this.firstIndex;
    const bytes = this.#bytes - bytesOf(this.#entries.slice(kept)) + bytesOf(entries);
    if (entries.length > 0 && bytes > this.#maxBytes) {
      const message = `the in-memory log is limited to ${this.#maxBytes} bytes; take a snapshot and compact the log, or raise maxBytes`;
      throw new StorageError('RAFT_STORAGE_FULL', message);
    }
    if (resetTo) this.#base = { index: resetTo.index, term: resetTo.term };
    this.#entries.length = kept;
    for (const entry of entries) this.#entries.push(entry);
    this.#bytes = bytes;
  }

  compact(through: LogIndex): void {
    if (through > this.lastIndex) throw compactionError(through, this.lastIndex);
    if (through < this.firstIndex) return;
    const removed = through - this.#base.index;
    this.#base = { index: through, term: this.#entries[removed - 1]!.term };
    this.#bytes -= bytesOf(this.#entries.slice(0, removed));
    this.#entries = this.#entries.slice(removed);
  }

  read(from: LogIndex, to: LogIndex, maxBytes: number): Entry[] {
    checkNotCompacted(from, this);
    const found: Entry[] = [];
    let bytes = 0;
    for (let index = from; index <= Math.min(to, this.lastIndex); index++) {
      const entry = this.#entries[index - this.firstIndex]!;
      bytes += entry.data.length;
      if (found.length > 0 && bytes > maxBytes) break;
      found.push(entry);
    }
    return found;
  }

  terms(): TermRun[] {
    const runs: TermRun[] = [this.#base];
    for (const { index, term } of this.#entries) if (runs.at(-1)!.term !== term) runs.push({ index, term });
    return runs;
  }

  entriesOfType(type: Entry['type']): Entry[] {
    return this.#entries.filter((entry) => entry.type === type);
  }
}

/** Estimates memory use, allowing 64 bytes of overhead per entry object. */
function bytesOf(entries: readonly Entry[]): number {
  return entries.reduce((sum, { data }) => sum + data.length + 64, 0);
}
