import type { LogBatch, Storage } from '../../storage.js';
import type { Entry, LogIndex } from '../../types.js';

const MAX_BYTES = 32 * 1024 * 1024;
/** The memory that an element takes in addition to its bytes. */
const OVERHEAD_BYTES = 256;

/**
 * Keeps `Entry.unstored` away from the storage backend, and holds the most recent ones in memory instead. An entry that is read
 * back for a lagging follower is then complete again, and a session's retry can look up the details of its first attempt.
 *
 * A node applies only entries that it has written, so the element at an applied index always belongs to the committed entry.
 */
export class UnstoredParts {
  /** In log order. */
  readonly #parts = new Map<LogIndex, Uint8Array>();
  #bytes = 0;
  /** No element has a higher index. */
  #lastIndex: LogIndex = 0;

  get(index: LogIndex): Uint8Array | undefined {
    return this.#parts.get(index);
  }

  /** `storage` must be a plain object. `mayBeRetried` tells which elements are still needed once their entries are compacted. */
  wrap(storage: Storage, mayBeRetried: (index: LogIndex) => boolean): Storage {
    return {
      ...storage,
      append: (batch) => storage.append(this.#take(batch)),
      entries: (from, to, maxBytes) => {
        const read = storage.entries(from, to, maxBytes);
        return this.#parts.size === 0 ? read : read.then((entries) => entries.map((entry) => this.#complete(entry)));
      },
      compact: (through) => {
        this.#dropIf((index) => index <= through && !mayBeRetried(index));
        return storage.compact(through);
      },
    };
  }

  #take(batch: LogBatch): LogBatch {
    const { entries, resetTo, truncateFrom } = batch;
    // After a full disk, a batch can replace entries without a truncation, because the storage never had them.
    const replacedFrom = resetTo === undefined ? (truncateFrom ?? entries[0]?.index ?? Infinity) : 0;
    if (replacedFrom <= this.#lastIndex) this.#dropIf((index) => index >= replacedFrom);
    if (entries.every(({ unstored }) => unstored === undefined)) return batch;
    for (const { index, unstored } of entries) {
      if (unstored === undefined) continue;
      // A view would keep its whole network chunk in memory.
      this.#parts.set(index, new Uint8Array(unstored));
      this.#bytes += unstored.length + OVERHEAD_BYTES;
      this.#lastIndex = index;
    }
    // Evict many at a time, because each pass visits all elements.
    if (this.#bytes > MAX_BYTES) this.#dropIf(() => this.#bytes > 0.75 * MAX_BYTES);
    return { ...batch, entries: entries.map(({ index, term, type, data }) => ({ index, term, type, data })) };
  }

  #complete(entry: Entry): Entry {
    const unstored = this.#parts.get(entry.index);
    return unstored === undefined ? entry : { ...entry, unstored };
  }

  #dropIf(isDropped: (index: LogIndex) => boolean): void {
    this.#lastIndex = 0;
    for (const [index, { length }] of this.#parts) {
      if (isDropped(index)) {
        this.#parts.delete(index);
        this.#bytes -= length + OVERHEAD_BYTES;
      } else this.#lastIndex = index;
    }
  }
}
