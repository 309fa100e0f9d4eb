import { EntryType, InvalidArgumentError } from '@raft/core';
import { decodeConfiguration } from '@raft/core/consensus';
import type { Configuration, Entry, HardState, LogBatch, LogIndex, SnapshotMeta, Term, TermRun } from '@raft/core';

export interface StoredSnapshot {
  readonly meta: SnapshotMeta;
  readonly chunks: readonly Uint8Array[];
  /** A flipped bit in the snapshot, which every copy of it shares. */
  corruption?: Corruption | undefined;
}

export interface Corruption {
  /** Position of the corruption, as a fraction of the snapshot's size. */
  readonly at: number;
  /** Whether the storage backend detects the corruption on read. If not, it returns corrupt data. */
  readonly isSeen: boolean;
}

export const noMembers: Configuration = {
  voters: [],
  outgoing: [],
  learners: [],
  addresses: {},
  stores: {},
  returning: [],
};

/** The log, hard state and snapshot on a disk after some prefix of its writes. */
export class Content {
  hardState: HardState = { term: 0, votedFor: undefined, commitIndex: 0 };
  /** Index and term of the entry before the first one. */
  base: TermRun = { index: 0, term: 0 };
  entries: Entry[] = [];
  snapshot: StoredSnapshot | undefined;

  get lastIndex(): LogIndex {
    return this.base.index + this.entries.length;
  }

  entry(index: LogIndex): Entry | undefined {
    return this.entries[index - this.base.index - 1];
  }

  /** The term of an entry; undefined before the base and past the end. */
  termAt(index: LogIndex): Term | undefined {
    return index === this.base.index ? this.base.term : this.entry(index)?.term;
  }

  /** Reads at least one entry, then as many as fit in `maxBytes`. It stops at the first entry that the log lacks. */
  read(from: LogIndex, to: LogIndex, maxBytes: number): Entry[] {
    const found: Entry[] = [];
    let bytes = 0;
    for (let entry = this.entry(from); entry !== undefined && entry.index <= to; entry = this.entry(entry.index + 1)) {
      bytes += entry.data.length;
      if (found.length > 0 && bytes > maxBytes) break;
      found.push(entry);
    }
    return found;
  }

  /** Whether the log or the snapshot on this disk includes the entry. */
  holds(index: LogIndex, term: Term): boolean {
    return this.termAt(index) === term || (this.snapshot !== undefined && index <= this.snapshot.meta.index);
  }

  /** Throws {@link InvalidArgumentError}, and changes nothing, if the batch does not continue the log. */
  append({ hardState, resetTo, truncateFrom, entries }: LogBatch): void {
    const first = (resetTo ?? this.base).index + 1;
    let next = resetTo === undefined ? this.lastIndex + 1 : first;
    if (truncateFrom !== undefined) {
      if (truncateFrom < first || truncateFrom > next)
        throw new InvalidArgumentError(
          `cannot truncate from index ${truncateFrom}: the log contains entries ${first} to ${next - 1}`,
        );
      next = truncateFrom;
    }
    for (const { index } of entries)
      if (index !== next++) throw new InvalidArgumentError(`entry ${index} cannot follow ${next - 2}`);
    if (resetTo !== undefined) {
      this.base = resetTo;
      this.entries = [];
    }
    if (truncateFrom !== undefined) this.entries.length = truncateFrom - this.base.index - 1;
    for (const entry of entries) this.entries.push(entry);
    if (hardState !== undefined) this.hardState = hardState;
  }

  compact(through: LogIndex): void {
    if (through > this.lastIndex)
      throw new InvalidArgumentError(
        `cannot compact through index ${through}: the log ends at index ${this.lastIndex}`,
      );
    if (through <= this.base.index) return;
    const compacted = through - this.base.index;
    this.base = { index: through, term: (this.entries[compacted - 1] as Entry).term };
    this.entries = this.entries.slice(compacted);
  }

  terms(): TermRun[] {
    const runs = [this.base];
    for (const { index, term } of this.entries) if (runs.at(-1)?.term !== term) runs.push({ index, term });
    return runs;
  }

  configurations(): Entry[] {
    return this.entries.filter((entry) => entry.type === EntryType.configuration);
  }

  /** The latest configuration in the log or the snapshot. */
  configuration(): Configuration {
    const last = this.entries.findLast((entry) => entry.type === EntryType.configuration);
    if (last !== undefined) return decodeConfiguration(last.data);
    return this.snapshot?.meta.configuration ?? noMembers;
  }

  /** Returns an independent copy. */
  copy(): Content {
    const copy = new Content();
    copy.hardState = this.hardState;
    copy.base = this.base;
    copy.entries = [...this.entries];
    copy.snapshot = this.snapshot;
    return copy;
  }
}
