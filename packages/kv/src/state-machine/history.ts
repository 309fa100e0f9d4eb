import type { LogIndex } from '@raft/core';
import { fromBinary } from '../bytes.js';
import type { DetailedChange, KvChange, StoredChange } from '../types.js';
import { noLease, type Pair, type Stored } from './arena/record.js';
import { ByteQueue } from './byte-queue.js';
import {
  appendChange,
  changeBytesOf,
  changeHeaderBytes,
  type ChangeSummary,
  readChange,
  summaryAt,
} from './change-record.js';

export interface HistoryLimits {
  readonly maxChanges: number;
  /** Limit on the bytes of the keys, the values and their index. */
  readonly maxBytes: number;
}

export const defaultHistoryLimits: HistoryLimits = { maxChanges: 100_000, maxBytes: 64 * 1024 * 1024 };

/** The detailed changes that a snapshot is written from: all after the revision `after`, from `start` in `data`. */
export interface HistoryView {
  readonly after: LogIndex;
  readonly data: ByteQueue;
  readonly start: number;
}

/** The `count` changes without details that follow the revision `after`. Their keys and values have `dataBytes`. */
export interface PlainTail {
  readonly after: LogIndex;
  readonly count: number;
  readonly dataBytes: number;
  describe(nth: number): {
    revision: LogIndex;
    keyBytes: number;
    bytes: number;
    isDeletion: boolean;
    isEphemeral: boolean;
  };
  /** Copies the key and value of a change, which have `bytes`, to `out[to]`. */
  copyData(nth: number, bytes: number, out: Uint8Array, to: number): void;
}

/**
 * The fields of a change in the index. Its data starts at `startField` and ends where the next change starts. The data
 * is the key and the value, or the layout in change-record.ts for a detailed change.
 */
const revisionField = 0;
const startField = 1;
const keyLengthField = 2;
/** Holds the length of the value times `kinds`, plus the kind. */
const valueField = 3;
const fields = 4;

const deletionsPerBatch = 64;
const maxCopiedBytes = 64 * 1024;

const deletion = 0;
const put = 1;
const ephemeralPut = 2;
const kinds = 4;

/** What a change counts toward `maxBytes` besides its key and value. The index may be half empty. */
const overheadBytes = 2 * fields * Float64Array.BYTES_PER_ELEMENT;

/**
 * The store's most recent changes, in order. When over a limit, evicts the oldest, one whole revision at a time. Adding
 * a change copies its bytes once and retains no object.
 *
 * From command version 2 on, changes are detailed: they include the key's metadata and its previous record.
 */
export class History {
  readonly #limits: HistoryLimits;
  #data = new ByteQueue();
  /** A ring of `#count` changes that starts at the element `#head`. Its length is a power of two. */
  #index = new Float64Array(fields);
  #head = 0;
  #count = 0;
  #droppedTo: LogIndex;
  #latest: LogIndex;
  /** The bytes of the detailed changes in the latest revision. */
  #latestBytes = 0;
  /** The changes after this revision are detailed. */
  #detailedAfter: LogIndex = Infinity;

  /** Starts empty after `revision`. */
  constructor(revision: LogIndex, limits: HistoryLimits) {
    this.#limits = limits;
    this.#droppedTo = revision;
    this.#latest = revision;
  }

  /** Revision of the latest change, even if it was dropped; 0 before the first. */
  get latest(): LogIndex {
    return this.#latest;
  }

  /** The history has every change from this revision on. */
  get oldest(): LogIndex {
    return this.#droppedTo + 1;
  }

  /** The history has every change from this revision on, with details. Infinity before command version 2. */
  get oldestDetailed(): LogIndex {
    return Math.max(this.#droppedTo, this.#detailedAfter) + 1;
  }

  /** Whether to call {@link addDetailed} instead of {@link add}. */
  get isDetailed(): boolean {
    return this.#detailedAfter !== Infinity;
  }

  /** Allocated bytes. */
  get bytes(): number {
    return this.#data.allocatedBytes + this.#index.byteLength;
  }

  /** Makes all later changes detailed. */
  enableDetails(): void {
    this.#detailedAfter = Math.min(this.#detailedAfter, this.#latest);
  }

  /** `value` is undefined for a deletion. `isEphemeral` is true if the key now has a lease or a TTL. */
  add(
    revision: LogIndex,
    key: Uint8Array,
    keyStart: number,
    keyEnd: number,
    value: Uint8Array | undefined,
    valueStart: number,
    valueEnd: number,
    isEphemeral: boolean,
  ): void {
    const valueBytes = value === undefined ? 0 : valueEnd - valueStart;
    if (!this.#admit(revision, 1, keyEnd - keyStart + valueBytes)) return;
    this.#push(revision, keyEnd - keyStart, valueBytes, kindOf(value === undefined, isEphemeral));
    this.#data.append(key, keyStart, keyEnd);
    if (value !== undefined) this.#data.append(value, valueStart, valueEnd);
  }

  /** Call this before the map changes. `pair` is undefined for a deletion, and `previous` for a new key. */
  addDetailed(revision: LogIndex, pair: Pair | undefined, lease: LogIndex, previous: Stored | undefined): void {
    const subject = pair ?? previous!;
    const isDeletion = pair === undefined;
    if (revision !== this.#latest) this.#latestBytes = 0;
    // A small command can delete any amount of data, and a revision that does not fit would end every watch.
    const isTooLarge = isDeletion && this.#latestBytes + previous!.valueBytes > this.#limits.maxBytes / 2;
    const kept = isTooLarge ? undefined : previous;
    const bytes = changeBytesOf(subject, isDeletion, kept);
    this.#latestBytes += bytes;
    if (!this.#admit(revision, 1, bytes)) return;
    const valueBytes = isDeletion ? 0 : pair.valueEnd - pair.valueStart;
    this.#push(revision, subject.keyEnd - subject.keyStart, valueBytes, kindOf(isDeletion, lease !== noLease));
    appendChange(this.#data, revision, subject, isDeletion, lease, kept);
  }

  /** Adds a detailed change from a snapshot, whose writer may have had higher limits. */
  addEncoded(summary: ChangeSummary, source: Uint8Array, start: number): void {
    const { revision, keyBytes, valueBytes, bytes, isDeletion, lease } = summary;
    if (!this.#admit(revision, 1, bytes)) return;
    this.#push(revision, keyBytes, valueBytes, kindOf(isDeletion, lease !== noLease));
    this.#data.append(source, start, start + bytes);
  }

  /** Adds `count` deletions. Calls `keyAt` only for as long as the history can hold the whole revision. */
  addDeletions(revision: LogIndex, count: number, keyAt: (nth: number) => Stored): void {
    if (count > this.#limits.maxChanges) {
      this.#count = 0;
      this.#data.discard(this.#data.end);
      this.#latest = this.#droppedTo = revision;
    }
    for (let first = 0; first < count && revision !== this.#droppedTo; first += deletionsPerBatch) {
      const keys: Stored[] = [];
      for (let nth = first; nth < count && keys.length < deletionsPerBatch; nth++) keys.push(keyAt(nth));
      if (this.isDetailed) for (const key of keys) this.addDetailed(revision, undefined, noLease, key);
      else this.#addBatch(revision, keys);
    }
  }

  /**
   * Yields copies of the changes from `revision` on, which must be at least {@link oldest}, except the first `skip`. If
   * `needsValue` returns false for a key, its value is left empty. The history must not change during the iteration.
   */
  *from(
    revision: LogIndex,
    needsValue?: (key: string) => boolean,
    skip: number = 0,
  ): Generator<StoredChange, void, void> {
    for (let nth = this.#find(revision) + skip; nth < this.#count; nth++) {
      const key = this.#keyOf(nth);
      const kind = this.#kindOf(nth);
      let value: string | undefined;
      if (kind !== deletion) value = needsValue?.(key) === false ? '' : this.#valueOf(nth);
      const change = { revision: this.#field(nth, revisionField), key, value };
      yield kind === ephemeralPut ? { ...change, ephemeral: true } : change;
    }
  }

  /**
   * Like {@link from}, with details. `revision` must be at least {@link oldestDetailed}. A change whose key is not
   * selected has only its revision and key, so that the caller can bound its work.
   */
  *detailedFrom(
    revision: LogIndex,
    isSelected?: (key: string) => boolean,
    skip: number = 0,
  ): Generator<DetailedChange | StoredChange, void, void> {
    for (let nth = this.#find(revision) + skip; nth < this.#count; nth++) {
      const key = this.#keyOf(nth);
      if (isSelected?.(key) === false) yield { revision: this.#field(nth, revisionField), key, value: '' };
      else yield readChange(this.#data, this.#startOf(nth), key);
    }
  }

  /**
   * Yields the changes after `revision`, which must be at least `oldestDetailed - 1`, or undefined for each one that is
   * not selected. The `previous` of a key's first change is its record at `revision`, unless a large deletion has omitted
   * it. The history must not change during the iteration.
   */
  after(revision: LogIndex, isSelected: (key: string) => boolean): Iterable<DetailedChange | undefined> {
    return changesIn(this.#data, this.#startOf(this.#find(revision + 1)), isSelected);
  }

  /** Returns a version of {@link after} for these revisions that later changes and evictions do not affect. */
  freeze(revisions: readonly LogIndex[]): Pick<History, 'after'> {
    const starts = new Map(revisions.map((revision) => [revision, this.#startOf(this.#find(revision + 1))]));
    // A view keeps the queue from reusing its chunks.
    const data = revisions.length > 0 ? this.#data.view() : new ByteQueue();
    return { after: (revision, isSelected) => changesIn(data, starts.get(revision)!, isSelected) };
  }

  /** Returns the revision before the latest one, or the latest one itself if its changes exceed `maxBytes`. */
  beforeLatest(maxBytes: number): LogIndex {
    const first = this.#find(this.#latest);
    return this.#data.end - this.#startOf(first) > maxBytes ? this.#latest : this.#revisionBefore(first);
  }

  /**
   * Returns the changes after a revision, which must be at least `oldestDetailed - 1`, without copying them. Later changes
   * and evictions do not affect the view.
   */
  view(after: LogIndex): HistoryView {
    const start = this.#startOf(this.#find(after + 1));
    const { end } = this.#data;
    if (end - start > maxCopiedBytes) return { after, data: this.#data.view(), start };
    // Most snapshots have only the latest change. After a view, the queue would have to replace every one of its chunks.
    const [bytes, data] = [new Uint8Array(end - start), new ByteQueue()];
    this.#data.copy(start, end, bytes, 0);
    data.append(bytes, 0, bytes.length);
    return { after, data, start: 0 };
  }

  /** Returns a history that later changes and evictions do not affect, without copying the data. Do not add to it. */
  frozen(): History {
    const copy = new History(this.#droppedTo, this.#limits);
    copy.#data = this.#data.view();
    copy.#index = this.#index.slice();
    copy.#head = this.#head;
    copy.#count = this.#count;
    copy.#latest = this.#latest;
    copy.#detailedAfter = this.#detailedAfter;
    return copy;
  }

  /** Ends the use of a result of {@link frozen}. */
  close(): void {
    this.#data.close();
  }

  /**
   * Returns the latest whole revisions up to `last` without their details, for as long as they fit in `maxBytesAt` their
   * first revision. Each change needs `headerBytes` besides its key and value. The result is valid until the history changes.
   */
  plainTail(last: LogIndex, maxBytesAt: (revision: LogIndex) => number, headerBytes: number): PlainTail {
    const end = this.#find(last + 1);
    let first = end;
    let dataBytes = 0;
    for (let nth = end - 1, bytes = 0; nth >= 0; nth--) {
      bytes += this.#plainBytesOf(nth);
      if (bytes + (end - nth) * headerBytes > maxBytesAt(this.#field(nth, revisionField))) break;
      if (this.#revisionBefore(nth) === this.#field(nth, revisionField)) continue;
      first = nth;
      dataBytes = bytes;
    }
    return {
      after: this.#revisionBefore(first),
      count: end - first,
      dataBytes,
      describe: (nth) => ({
        revision: this.#field(first + nth, revisionField),
        keyBytes: this.#field(first + nth, keyLengthField),
        bytes: this.#plainBytesOf(first + nth),
        isDeletion: this.#kindOf(first + nth) === deletion,
        isEphemeral: this.#kindOf(first + nth) === ephemeralPut,
      }),
      copyData: (nth, bytes, out, to) => {
        const start = this.#keyStartOf(first + nth);
        this.#data.copy(start, start + bytes, out, to);
      },
    };
  }

  #keyOf(nth: number): string {
    const start = this.#keyStartOf(nth);
    return this.#data.read(start, start + this.#field(nth, keyLengthField));
  }

  #keyStartOf(nth: number): number {
    return this.#startOf(nth) + (this.#field(nth, revisionField) > this.#detailedAfter ? changeHeaderBytes : 0);
  }

  #valueOf(nth: number): string {
    const start = this.#keyStartOf(nth);
    return this.#data.read(start + this.#field(nth, keyLengthField), start + this.#plainBytesOf(nth));
  }

  /** The bytes of the key and the value. */
  #plainBytesOf(nth: number): number {
    return this.#field(nth, keyLengthField) + Math.floor(this.#field(nth, valueField) / kinds);
  }

  #kindOf(nth: number): number {
    return this.#field(nth, valueField) & (kinds - 1);
  }

  #revisionBefore(nth: number): LogIndex {
    return nth === 0 ? this.#droppedTo : this.#field(nth - 1, revisionField);
  }

  /** The keys are scattered in memory. Measuring them in a short loop first lets the CPU overlap the cache misses. */
  #addBatch(revision: LogIndex, keys: readonly Stored[]): void {
    let bytes = 0;
    for (let at = 0; at < keys.length; at++) bytes += keys[at]!.keyBytes;
    if (!this.#admit(revision, keys.length, bytes)) return;
    for (let at = 0; at < keys.length; at++) {
      const { bytes: key, keyStart, keyBytes } = keys[at]!;
      this.#push(revision, keyBytes, 0, deletion);
      this.#data.append(key, keyStart, keyStart + keyBytes);
    }
  }

  /** Frees space for changes. Returns false if their revision alone exceeds the limits, since a part of it is useless. */
  #admit(revision: LogIndex, changes: number, bytes: number): boolean {
    this.#latest = revision;
    this.#evictFor(revision, changes, bytes);
    return revision !== this.#droppedTo;
  }

  /** Indexes a change. The caller appends its data next. */
  #push(revision: LogIndex, keyBytes: number, valueBytes: number, kind: number): void {
    if (this.#count * fields === this.#index.length) this.#growIndex();
    const index = this.#index;
    const at = this.#elementOf(this.#count++);
    index[at + revisionField] = revision;
    index[at + startField] = this.#data.end;
    index[at + keyLengthField] = keyBytes;
    index[at + valueField] = valueBytes * kinds + kind;
  }

  /** Evicts until `changes` with a total of `bytes` fit. If they never do, their own revision is dropped too. */
  #evictFor(revision: LogIndex, changes: number, bytes: number): void {
    const { maxChanges, maxBytes } = this.#limits;
    while (
      this.#count + changes > maxChanges ||
      this.#data.end - this.#startOf(0) + bytes + (this.#count + changes) * overheadBytes > maxBytes
    ) {
      if (this.#count === 0) {
        this.#droppedTo = revision;
        return;
      }
      this.#droppedTo = this.#field(0, revisionField);
      do {
        this.#head = this.#elementOf(1);
        this.#count--;
      } while (this.#count > 0 && this.#field(0, revisionField) === this.#droppedTo);
      this.#data.discard(this.#startOf(0));
    }
  }

  #growIndex(): void {
    const full = this.#index;
    this.#index = new Float64Array(2 * full.length);
    this.#index.set(full.subarray(this.#head));
    this.#index.set(full.subarray(0, this.#head), full.length - this.#head);
    this.#head = 0;
  }

  /** Changes are numbered from 0 for the oldest. */
  #elementOf(nth: number): number {
    return (this.#head + nth * fields) & (this.#index.length - 1);
  }

  #field(nth: number, field: number): number {
    return this.#index[this.#elementOf(nth) + field]!;
  }

  #startOf(nth: number): number {
    return nth === this.#count ? this.#data.end : this.#field(nth, startField);
  }

  /** Binary search for the first change of at least this revision. */
  #find(revision: LogIndex): number {
    let low = 0;
    let high = this.#count;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.#field(middle, revisionField) < revision) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

function* changesIn(
  data: ByteQueue,
  start: number,
  isSelected: (key: string) => boolean,
): Generator<DetailedChange | undefined, void, void> {
  for (let at = start; at < data.end;) {
    const { keyBytes, bytes } = summaryAt(data, at);
    const key = data.read(at + changeHeaderBytes, at + changeHeaderBytes + keyBytes);
    yield isSelected(key) ? readChange(data, at, key) : undefined;
    at += bytes;
  }
}

function kindOf(isDeletion: boolean, isEphemeral: boolean): number {
  return isDeletion ? deletion : isEphemeral ? ephemeralPut : put;
}

export function changeOf({ key, value, revision, ephemeral }: StoredChange): KvChange {
  if (value === undefined) return { type: 'delete', key: fromBinary(key), revision };
  const change = { type: 'put', key: fromBinary(key), value: fromBinary(value), revision } as const;
  return ephemeral ? { ...change, ephemeral } : change;
}
