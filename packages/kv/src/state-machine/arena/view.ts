import type { LogIndex } from '@raft/core';
import { Arena } from './arena.js';
import type { LiveMap } from './frozen-map.js';
import { OrderedIndex } from './ordered-index.js';
import { PagedArray } from './paged-array.js';
import type { Handle, Stored } from './record.js';

/** Bounds the work of one `read`, even if it only skips keys that were added after the view was taken. */
const maxStepsPerRead = 4096;

/**
 * Reads the map as it was at one revision, once and in key order, while the map keeps changing.
 *
 * The view walks the live map and skips records that are newer than it. Before the map overwrites or deletes a record
 * that the view has yet to read, the view saves a copy, which it later merges into the walk and then frees. So a view
 * holds only the old records ahead of it, and compaction does not need to know about views.
 */
export class MapView {
  /** The number of keys in the view. */
  readonly size: number;
  readonly #revision: LogIndex;
  readonly #source: LiveMap;
  readonly #saved = new Arena();
  readonly #savedOrder = new OrderedIndex(this.#saved);
  /** For each saved copy, the handle that the record had in the map. */
  readonly #handles = new PagedArray();
  /** Every key below this one has been read. */
  #position: Uint8Array = new Uint8Array(0);
  #remaining: number;

  constructor(source: LiveMap, size: number, revision: LogIndex) {
    this.size = size;
    this.#remaining = size;
    this.#revision = revision;
    this.#source = source;
  }

  get isDone(): boolean {
    return this.#remaining === 0;
  }

  get allocatedBytes(): number {
    return this.#saved.allocatedBytes + this.#savedOrder.allocatedBytes + this.#handles.allocatedBytes;
  }

  /** Called by the map before it overwrites or deletes a record. */
  preserve(stored: Stored): void {
    if (stored.revision > this.#revision || stored.compareKey(this.#position, 0, this.#position.length) < 0) return;
    if (this.#source.wasDeleted(stored)) return;
    // Pass the same shapes as a write does. Another one would make V8 recompile the write path into slower code.
    const { bytes, keyStart, keyEnd, valueStart, valueEnd, revision, createRevision, version, lease } = stored;
    const pair = { bytes, keyStart, keyEnd, valueStart, valueEnd };
    const copy = this.#saved.add(pair, { revision, createRevision, version, lease });
    this.#savedOrder.add(copy, pair);
    this.#handles.reserve(copy + 1);
    this.#handles.set(copy, stored.handle);
  }

  /**
   * Passes the next records to `visit`, which must not change the map. Stops when `visit` returns false, or earlier to
   * bound the time taken. Call it until {@link isDone}. `handle` is as of when the view was taken.
   */
  read(visit: (stored: Stored, handle: Handle) => boolean): void {
    const cursor = this.#source.seek(this.#position);
    let live = cursor.next();
    let wantsMore = true;
    for (let step = 0; !this.isDone; step++) {
      const saved = this.#savedOrder.first();
      const isSaved =
        saved !== undefined && (live === undefined || saved.compareKey(live.bytes, live.keyStart, live.keyEnd) < 0);
      const stored = isSaved ? saved : live;
      if (stored === undefined) throw new Error(`the view of the key-value store lost ${this.#remaining} keys`);
      if (!wantsMore || step === maxStepsPerRead) {
        this.#position = stored.bytes.slice(stored.keyStart, stored.keyEnd);
        return;
      }
      if (stored.revision <= this.#revision && (isSaved || !this.#source.wasDeleted(stored))) {
        this.#remaining--;
        wantsMore = visit(stored, isSaved ? this.#handles.get(stored.handle) : stored.handle);
      }
      if (isSaved) {
        this.#savedOrder.remove(stored);
        this.#saved.remove(stored);
      } else {
        live = cursor.next();
      }
    }
    this.close();
  }

  /** Stops saving records. A view that is not read to the end must be closed. */
  close(): void {
    this.#remaining = 0;
    this.#source.closed(this);
  }
}
