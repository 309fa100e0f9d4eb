import { AddressTable } from './addresses.js';
import {
  compareKeyAt,
  type Handle,
  type Metadata,
  type Pair,
  recordBytesOf,
  Segment,
  skipGaps,
  Stored,
  writeGap,
  writeRecord,
} from './record.js';
import { copySpan } from './spans.js';

const minSegmentBytes = 512;
const maxSegmentBytes = 1024 * 1024;
/** A larger record gets a dedicated segment, which is released with it. */
const maxSharedBytes = maxSegmentBytes / 32;

/** A segment is compacted once less than this fraction of it is live. */
const minLiveFraction = 3 / 4;
/** Bytes that compaction moves for each byte of new garbage. */
const compactionRate = 4;

/**
 * Stores records in segments. A new record is appended to the head segment; a replaced or removed one leaves a gap.
 *
 * Compaction moves the records of sparse segments to the head, a few with each write that creates garbage. Moving three
 * bytes out of such a segment reclaims at least one, so at a rate of four it keeps up with any workload, including one
 * that only deletes. Segments therefore take at most 4/3 of the live bytes, plus 3 MiB for the head, the segment being
 * compacted, and the spare.
 */
export class Arena {
  readonly #addresses = new AddressTable();
  readonly #segments: (Segment | undefined)[] = [];
  readonly #freeIds: number[] = [];
  #head: Segment | undefined;
  /** Where the next record goes in the head. */
  #top = 0;
  /** A released segment, kept so that steady churn does not depend on the garbage collector. */
  #spare: Segment | undefined;
  /** The segments to compact, oldest first. */
  readonly #sparse = new Set<Segment>();
  #compacting: Segment | undefined;
  /** No record remains before this offset in the segment being compacted. */
  #compactedTo = 0;
  /** Bytes that compaction has yet to move. Negative if it has moved more than it had to. */
  #debt = 0;
  #segmentBytes = 0;
  #liveBytes = 0;

  get allocatedBytes(): number {
    return this.#segmentBytes + (this.#spare?.bytes.length ?? 0) + this.#addresses.allocatedBytes;
  }

  /** The part of the allocated bytes that new records can use, now or after compaction. */
  get gapBytes(): number {
    return this.#segmentBytes + (this.#spare?.bytes.length ?? 0) - this.#liveBytes;
  }

  get highestHandle(): Handle {
    return this.#addresses.highest;
  }

  get(handle: Handle): Stored {
    return new Stored(this.#segments[this.#addresses.segmentId(handle)]!, this.#addresses.offset(handle));
  }

  compareKey(handle: Handle, bytes: Uint8Array, start: number, end: number): number {
    const segment = this.#segments[this.#addresses.segmentId(handle)]!;
    return compareKeyAt(segment, this.#addresses.offset(handle), bytes, start, end);
  }

  add(pair: Pair, metadata: Metadata): Handle {
    const handle = this.#addresses.acquire();
    const { segment, at } = this.#allocate(handle, recordBytesOf(pair, metadata));
    writeRecord(segment, at, handle, pair, metadata);
    this.#compact();
    return handle;
  }

  /** Overwrites the record in place if the new one fits. It keeps its handle either way. */
  replace(stored: Stored, pair: Pair, metadata: Metadata): void {
    const { segment, at, handle, recordBytes: oldBytes } = stored;
    const newBytes = recordBytesOf(pair, metadata);
    if (newBytes === oldBytes) {
      writeRecord(segment, at, handle, pair, metadata);
      return;
    }
    if (newBytes < oldBytes && oldBytes <= maxSharedBytes) {
      writeRecord(segment, at, handle, pair, metadata);
      this.#free(segment, at + newBytes, oldBytes - newBytes);
    } else {
      const moved = this.#allocate(handle, newBytes);
      writeRecord(moved.segment, moved.at, handle, pair, metadata);
      this.#free(segment, at, oldBytes);
    }
    this.#compact();
  }

  remove({ segment, at, handle, recordBytes }: Stored): void {
    this.#addresses.release(handle);
    this.#free(segment, at, recordBytes);
    this.#compact();
  }

  /** Reserves space for a record and points the handle to it. */
  #allocate(handle: Handle, length: number): Stored {
    let segment: Segment;
    let at = 0;
    if (length > maxSharedBytes) {
      segment = this.#open(length);
    } else {
      if (this.#head === undefined || this.#top + length > this.#head.bytes.length) this.#replaceHead(length);
      segment = this.#head!;
      at = this.#top;
      this.#top += length;
    }
    segment.liveBytes += length;
    this.#liveBytes += length;
    this.#addresses.set(handle, segment.id, at);
    return new Stored(segment, at);
  }

  /** Segments grow with the arena, so that a small store stays small. */
  #replaceHead(recordBytes: number): void {
    const previous = this.#head;
    const wanted = Math.max(minSegmentBytes, 8 * recordBytes, Math.ceil(this.#liveBytes / 8));
    this.#head = this.#open(Math.min(wanted, maxSegmentBytes));
    if (previous !== undefined) this.#noteGarbage(previous, previous.bytes.length - this.#top);
    this.#top = 0;
  }

  #free(segment: Segment, at: number, length: number): void {
    writeGap(segment, at, length);
    segment.liveBytes -= length;
    this.#liveBytes -= length;
    this.#noteGarbage(segment, length);
  }

  #noteGarbage(segment: Segment, length: number): void {
    if (segment !== this.#head) {
      if (segment.liveBytes === 0) {
        this.#release(segment);
        return;
      }
      if (segment.liveBytes < minLiveFraction * segment.bytes.length) this.#sparse.add(segment);
    }
    this.#debt += compactionRate * length;
  }

  #compact(): void {
    while (this.#debt > 0 && this.#sparse.size > 0) {
      if (this.#compacting === undefined) {
        [this.#compacting] = this.#sparse;
        this.#compactedTo = 0;
      }
      const segment = this.#compacting!;
      const { at, handle, recordBytes } = new Stored(segment, skipGaps(segment, this.#compactedTo));
      const moved = this.#allocate(handle, recordBytes);
      copySpan(segment.bytes, at, at + recordBytes, moved.bytes, moved.at);
      this.#compactedTo = at + recordBytes;
      this.#debt -= recordBytes;
      this.#liveBytes -= recordBytes;
      segment.liveBytes -= recordBytes;
      if (segment.liveBytes === 0) this.#release(segment);
    }
    // Debt must not build up while there is nothing to compact, or one later write would pay all of it.
    if (this.#sparse.size === 0) this.#debt = 0;
  }

  #open(length: number): Segment {
    const segment = this.#spare?.bytes.length === length ? this.#spare : new Segment(length);
    if (segment === this.#spare) this.#spare = undefined;
    segment.id = this.#freeIds.pop() ?? this.#segments.length;
    this.#segments[segment.id] = segment;
    this.#segmentBytes += length;
    return segment;
  }

  #release(segment: Segment): void {
    this.#segments[segment.id] = undefined;
    this.#freeIds.push(segment.id);
    this.#segmentBytes -= segment.bytes.length;
    this.#sparse.delete(segment);
    if (segment === this.#compacting) this.#compacting = undefined;
    // Only a large arena opens segments of the maximum size, so only a large one has use for a spare.
    if (this.#liveBytes < 8 * maxSegmentBytes) this.#spare = undefined;
    else if (segment.bytes.length === maxSegmentBytes) this.#spare = segment;
  }
}
