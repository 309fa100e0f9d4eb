import type { LogIndex } from '@raft/core';
import { fromBinary } from '../../bytes.js';
import { Arena } from './arena.js';
import { type Cursor, OrderedIndex } from './ordered-index.js';
import type { Handle, Metadata, Pair, Stored } from './record.js';

/** What a frozen map or a view needs from the live map. All of it includes the records that have tombstones. */
export interface LiveMap {
  at(handle: Handle): Stored;
  find(bytes: Uint8Array, start: number, end: number): Stored | undefined;
  seek(lowestKey: Uint8Array): Cursor;
  /** Whether the record had a tombstone when the map was frozen. Not for newer records, which may reuse a handle. */
  wasDeleted(stored: Stored): boolean;
  /** Increases with every write. */
  generation(): number;
  closed(view: object): void;
}

/**
 * The map as it was at one revision, while the map keeps changing. Unlike a `MapView`, it can be read repeatedly and in
 * any order, so it keeps its copy of each overwritten or deleted record until it is closed.
 */
export class FrozenMap {
  readonly #live: LiveMap;
  readonly #revision: LogIndex;
  readonly #saved = new Arena();
  readonly #savedOrder = new OrderedIndex(this.#saved);
  /** Maps the handle that a record had in the live map to its copy. */
  readonly #copies = new Map<Handle, Handle>();
  /** Callers read several fields of one item in a row. */
  #last: { id: number; generation: number; stored: Stored } | undefined;

  constructor(live: LiveMap, revision: LogIndex) {
    this.#live = live;
    this.#revision = revision;
  }

  get allocatedBytes(): number {
    return this.#saved.allocatedBytes + this.#savedOrder.allocatedBytes;
  }

  /** Called by the map before it overwrites or deletes a record. */
  preserve(stored: Stored): void {
    if (!this.#includes(stored)) return;
    const copy = this.#saved.add(stored, stored);
    this.#savedOrder.add(copy, stored);
    this.#copies.set(stored.handle, copy);
  }

  find(bytes: Uint8Array, start: number, end: number): FrozenItem | undefined {
    const live = this.#live.find(bytes, start, end);
    if (live !== undefined && this.#includes(live)) return new FrozenItem(this, live.handle);
    const saved = this.#savedOrder.seek(bytes, start, end).next();
    return saved?.compareKey(bytes, start, end) === 0 ? new FrozenItem(this, -saved.handle) : undefined;
  }

  /**
   * Yields the first `count` items from the binary string `start` on, and null for each record that it skips, so that the
   * caller can pause. There must be that many items.
   */
  *scan(start: string, count: number): Generator<FrozenItem | null, undefined, void> {
    let previous: string | undefined;
    while (count > 0) {
      // A write invalidates the cursors, so seek again after one.
      const generation = this.#live.generation();
      const position = fromBinary(previous === undefined ? start : `${previous}\0`);
      const liveCursor = this.#live.seek(position);
      const savedCursor = this.#savedOrder.seek(position, 0, position.length);
      let live = liveCursor.next();
      let saved = savedCursor.next();
      while (count > 0 && generation === this.#live.generation()) {
        let item: FrozenItem | null = null;
        if (
          saved !== undefined &&
          (live === undefined || saved.compareKey(live.bytes, live.keyStart, live.keyEnd) <= 0)
        ) {
          item = new FrozenItem(this, -saved.handle);
          previous = saved.key;
          saved = savedCursor.next();
        } else {
          if (live === undefined) throw new Error(`the frozen key-value store lost ${count} keys`);
          if (this.#includes(live)) item = new FrozenItem(this, live.handle);
          previous = live.key;
          live = liveCursor.next();
        }
        if (item !== null) count--;
        yield item;
      }
    }
  }

  /** Returns the current location of a record. `id` is its handle in the live map, or the negated handle of its copy. */
  locate(id: number): Stored {
    const generation = this.#live.generation();
    if (this.#last?.id !== id || this.#last.generation !== generation) {
      const copy = id < 0 ? -id : this.#copies.get(id);
      this.#last = { id, generation, stored: copy === undefined ? this.#live.at(id) : this.#saved.get(copy) };
    }
    return this.#last.stored;
  }

  /** Stops saving records, which invalidates the items. */
  close(): void {
    this.#live.closed(this);
  }

  #includes(stored: Stored): boolean {
    return stored.revision <= this.#revision && !this.#live.wasDeleted(stored);
  }
}

/** A reference to a record that, unlike a `Stored`, stays valid when the map changes. */
class FrozenItem implements Pair, Metadata {
  readonly #map: FrozenMap;
  readonly #id: number;

  constructor(map: FrozenMap, id: number) {
    this.#map = map;
    this.#id = id;
  }

  get bytes(): Uint8Array {
    return this.#map.locate(this.#id).bytes;
  }

  get keyStart(): number {
    return this.#map.locate(this.#id).keyStart;
  }

  get keyEnd(): number {
    return this.#map.locate(this.#id).keyEnd;
  }

  get valueStart(): number {
    return this.#map.locate(this.#id).valueStart;
  }

  get valueEnd(): number {
    return this.#map.locate(this.#id).valueEnd;
  }

  get revision(): LogIndex {
    return this.#map.locate(this.#id).revision;
  }

  get createRevision(): LogIndex {
    return this.#map.locate(this.#id).createRevision;
  }

  get version(): number {
    return this.#map.locate(this.#id).version;
  }

  get lease(): LogIndex {
    return this.#map.locate(this.#id).lease;
  }
}
