import type { LogIndex } from '@raft/core';
import type { ControlRecord } from '../format/records.js';

/** A frame that begins with the entry `index`. */
export interface IndexPoint {
  readonly index: LogIndex;
  readonly segment: number;
  readonly offset: number;
  /** Whether a reader can scan from the previous point to this one: same segment, and no truncation in between. */
  readonly continues: boolean;
}

/** A run of consecutive entries in one segment. */
export interface Extent {
  readonly point: IndexPoint;
  /** The last requested entry that can be read by scanning forward from the point. */
  readonly through: LogIndex;
  /** The entries are within this many bytes of the point, or Infinity if only the end of the file bounds them. */
  readonly bytes: number;
}

/** Where a frame with entries was written: its first entry, and its offset in the segment. */
export type FramePlace = Pick<IndexPoint, 'index' | 'offset'>;

/** Minimum distance between index points, in bytes. */
const spacingBytes = 64 * 1024;

/**
 * Maps log indexes to file positions. Only some frames are indexed; a reader scans forward from the nearest preceding
 * point. A 10 GiB log needs 160,000 points.
 */
export class SparseIndex {
  #points: IndexPoint[] = [];
  /** Set after a truncation or reset, so that the next frame always gets its own index point. */
  #broken = true;
  #version = 0;
  /** The last segment that has received entries, and the lowest index that was written to it. */
  #newest = { segment: 0, lowest: 0 };

  /** Changes whenever entries are removed from the end of the log, and may be replaced. */
  get version(): number {
    return this.#version;
  }

  /** The first segment that holds an entry. */
  get firstSegment(): number | undefined {
    return this.#points[0]?.segment;
  }

  /** Whether an entry before `index` was written to `segment`, which must be the active one. */
  hasWrittenBefore(index: LogIndex, segment: number): boolean {
    return this.#newest.segment === segment && this.#newest.lowest < index;
  }

  /** Updates the index for a batch. `state` is the log after the batch, and `frames` are the batch's frames. */
  apply(
    { resetTo, truncateFrom, compactTo }: ControlRecord,
    state: { readonly firstIndex: LogIndex; readonly lastIndex: LogIndex },
    segment: number,
    frames: readonly FramePlace[],
  ): void {
    if (resetTo) this.#clear();
    if (truncateFrom !== undefined) this.#truncate(truncateFrom);
    for (const { index, offset } of frames) this.#add(index, segment, offset);
    if (compactTo) this.#compact(state.firstIndex, state.lastIndex);
  }

  #add(index: LogIndex, segment: number, offset: number): void {
    const last = this.#points.at(-1);
    const continues = !this.#broken && last?.segment === segment;
    if (continues && offset - last.offset < spacingBytes) return;
    this.#points.push({ index, segment, offset, continues });
    this.#broken = false;
    if (this.#newest.segment !== segment || index < this.#newest.lowest) this.#newest = { segment, lowest: index };
  }

  #truncate(from: LogIndex): void {
    while (this.#points.length > 0 && this.#points.at(-1)!.index >= from) this.#points.pop();
    this.#broken = true;
    this.#version++;
  }

  #clear(): void {
    this.#points = [];
    this.#broken = true;
    this.#version++;
  }

  #compact(first: LogIndex, last: LogIndex): void {
    if (first > last) return this.#clear();
    const keep = this.#position(first);
    if (keep > 0) this.#points.splice(0, keep);
  }

  /** The first extent of the entries `from` to `to`. */
  find(from: LogIndex, to: LogIndex): Extent | undefined {
    const position = this.#position(from);
    const point = this.#points[position];
    if (point === undefined) return undefined;
    let next = this.#points[position + 1];
    for (let i = position + 2; next?.continues === true && next.index <= to; i++) next = this.#points[i];
    const bytes = next?.segment === point.segment ? next.offset - point.offset : Number.POSITIVE_INFINITY;
    return { point, through: Math.min(to, (next?.index ?? Number.POSITIVE_INFINITY) - 1), bytes };
  }

  /** Position of the last point that is not after the entry; −1 when there is none. */
  #position(index: LogIndex): number {
    let low = 0;
    let high = this.#points.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#points[middle]!.index <= index) low = middle + 1;
      else high = middle;
    }
    return low - 1;
  }
}
