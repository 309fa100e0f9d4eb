import { InvalidArgumentError } from '../../../errors.js';
import { describeThrown } from '../../../util/thrown.js';
import { commonLength, compareKeys, compareRecord, recordOf, utf8LengthOf } from '../../keyed/records.js';
import { MIN_PAGES_TO_CACHE, RowCache } from '../../keyed/row-cache.js';
import { nameOf } from '../../keyed/row-ids.js';
import type { Encoded } from '../../keyed/snapshot.js';
import type { Row } from '../../keyed/sorted-map.js';
import { SortedPages } from '../../keyed/sorted-pages.js';
import type { Place } from '../../keyed/sorted-pages.js';
import { isWorthPacking, MAX_RECORD_LENGTH, SAMPLE_INTERVAL } from './packing.js';
import * as packed from './record-page.js';
import type { RecordPage, Records } from './record-page.js';
import { requireStackSpace } from '../stack.js';

/** A state is undefined for a placeholder of a `split` that has turned out to have no row (`migration.ts`). */
export interface TableRow extends Row<object | undefined> {
  /** Identifies the map that created this row, and how. After a migration, the maps of two versions share rows. */
  readonly origin?: symbol;
  /** Counts the uses since the last scan, up to `HOT`. A row that is being migrated has no count. */
  uses?: number;
}

/**
 * A scan leaves a row with this many uses unpacked, and one more use per scan then keeps it so. One use is not enough to begin with,
 * because random calls on a large table would then keep twice as many rows unpacked, and few of those are used again.
 */
const HOT = 2;

/** A map with this many pages packs a new row immediately. Otherwise, an import would fill the heap until the next scan. */
const MIN_PAGES_TO_PACK_NEW = 1024;

/** A number is a packed row (`record-page.ts`). It is flagged if `put` has stored the row. */
type Slot = TableRow | number;

/** A row that a scan has encoded, and its record. */
type Candidate = [row: TableRow, record: string];

/**
 * The rows of all tables, in one sorted key space. A stored state is never modified: a command works on a copy, which replaces the
 * state once nothing can fail.
 *
 * A small row that no call has used since the last snapshot or restore is packed: it is only its record, the bytes that a snapshot has
 * for it. The garbage collector does not see those, a restore need not parse it, and the next snapshot need not encode it. `use`
 * replaces a record with a row, and `scan` packs the row again unless it is hot. Neither changes the contents, so both write to shared pages too.
 */
export class PackedRows extends SortedPages<Slot> {
  /** The size of the rows that are too long to pack, as of the last restore or complete scan. Each scan encodes them again. */
  largeBytes = 0;
  readonly #written = Symbol('written');
  readonly #loaded = Symbol('loaded');
  #scans = 0;
  /** How many more new rows stay unpacked, because a recent one was not worth packing. */
  #unsampled = 0;
  /** Has only rows that are also in the pages, because `put` changes them in place. A restore or a bulk insert adds none. */
  #cache: RowCache<TableRow> | undefined;

  /** Takes the previous version's `items`. Rows that the new version would encode differently come as migrations, not as records. */
  static adopt(items: SortedPages<TableRow>): PackedRows {
    const pageOf = (rows: readonly TableRow[]): Slot[] => {
      const records = rows.find((row) => row instanceof RecordView)?.records;
      const slotOf = (row: TableRow): Slot =>
        row instanceof RecordView && row.records === records ? packed.unflagged(row.slot) : row;
      return packed.withRecords(rows.map(slotOf), records);
    };
    // The items may come from another copy of this package.
    return new PackedRows(new SortedPages(items).converted(pageOf));
  }

  protected override keyAt(slots: readonly Slot[], at: number): string {
    return viewAt(slots, at).key;
  }

  protected override isBelow(slots: readonly Slot[], at: number, key: string): boolean {
    const slot = slots[at]!;
    return typeof slot === 'number'
      ? compareRecord(packed.recordsOf(slots).bytes, packed.startOf(slot), key) < 0
      : slot.key < key;
  }

  protected override slice(slots: readonly Slot[], from: number, to: number): Slot[] {
    const page = packed.withRecords(slots.slice(from, to), packed.recordsOf(slots));
    // Half of a page must not keep the other half's records alive.
    if (page.length < slots.length) packed.compact(page, packed.usedBytesOf(page));
    return page;
  }

  protected override search(slots: readonly Slot[], key: string, low: string, high: string): number {
    let skipped: number | undefined;
    let at = 0;
    // This tries the end first, because a snapshot has its keys in order.
    for (let end = slots.length, middle = end - 1; at < end; middle = (at + end) >>> 1) {
      const slot = slots[middle]!;
      const order =
        typeof slot === 'number'
          ? compareRecord(
              packed.recordsOf(slots).bytes,
              packed.startOf(slot),
              key,
              (skipped ??= commonLength(low, high)),
            )
          : compareKeys(slot.key, key);
      if (order === 0) return middle;
      if (order < 0) at = middle + 1;
      else end = middle;
    }
    return ~at;
  }

  /** Returns a row for a call, and keeps it unpacked for later ones. */
  use(key: string): TableRow | undefined {
    const cached = this.#cache?.get(key);
    if (cached !== undefined) return used(cached);
    const { items, at, isFound } = this.locate(key);
    if (!isFound) return undefined;
    const row = this.#unpack(items, at, key);
    if (this.pageCount >= MIN_PAGES_TO_CACHE) (this.#cache ??= new RowCache()).add(row);
    return used(row);
  }

  /** Like `use`, for each row of a range. */
  useRange(low: string, high: string, reverse: boolean): Generator<TableRow> {
    return this.walk(low, high, reverse, (slots, at) => used(this.#unpack(slots, at)));
  }

  #unpack(slots: readonly Slot[], at: number, knownKey?: string): TableRow {
    const slot = slots[at]!;
    if (typeof slot !== 'number') return slot;
    const records = packed.recordsOf(slots);
    const key = knownKey ?? packed.keyAt(records, slot);
    const origin = packed.isFlagged(slot) ? this.#written : this.#loaded;
    return ((slots as Slot[])[at] = { key, state: parse(records, slot, key), origin, uses: 0 });
  }

  /** Returns a row for work that visits all of them, and leaves it packed. */
  peek(key: string): TableRow | undefined {
    const cached = this.#cache?.get(key);
    if (cached !== undefined) return cached;
    const { items, at, isFound } = this.locate(key);
    return isFound ? viewAt(items, at, key) : undefined;
  }

  /** Like `peek`, for each row of a range. */
  peekRange(low: string, high: string | undefined): Generator<TableRow> {
    return this.walk(low, high, false, viewAt);
  }

  /** A copy that leaves the rows packed. `put` may give a row a new state in place, so the copy preserves only the keys. */
  items(): SortedPages<TableRow> {
    return this.converted((slots) => slots.map((_, at) => viewAt(slots, at)));
  }

  /** Whether `put` has stored the row, and not a restore or the previous version. */
  isWritten(key: string): boolean {
    const slot = this.#cache?.get(key) ?? this.get(key);
    return typeof slot === 'number' ? packed.isFlagged(slot) : slot?.origin === this.#written;
  }

  /** Adds a row of a snapshot. */
  load(key: string, state: object): void {
    this.add({ key, state, origin: this.#loaded, uses: 0 });
  }

  /** Adds a row of a snapshot, and leaves it packed. */
  loadRecord(key: string, record: Uint8Array): void {
    this.#addRecord(this.locate(key), record, record.length, false);
  }

  #addRecord(place: Place<Slot>, record: Uint8Array | string, bytes: number, isWritten: boolean): boolean {
    const page = this.writable(place.page);
    // A page that grows at its end usually gets more rows soon.
    packed.reserve(page, bytes, place.at === page.length ? 2.1 : 1.25);
    return this.addAt(place, packed.append(page, record, isWritten));
  }

  /**
   * Adds or replaces a row, and returns true if it is new. An open scan keeps the old one, and so does another map. `textOf`
   * returns what a snapshot would have for the state, if that is text.
   */
  put(key: string, state: object, textOf?: (state: object) => string | undefined): boolean {
    const row: { state: object | undefined; origin?: symbol; uses?: number } | undefined = this.#cache?.get(key);
    if ((row?.origin === this.#written || row?.origin === this.#loaded) && this.#scans === 0) {
      // This needs no search, and leaves less garbage.
      row.state = state;
      row.origin = this.#written;
      return false;
    }
    this.#cache?.delete(key);
    const place = this.locate(key);
    if (!place.isFound && this.pageCount >= MIN_PAGES_TO_PACK_NEW && --this.#unsampled < 0) {
      const text = textOf?.(state);
      const record = text !== undefined && text.length < MAX_RECORD_LENGTH ? recordOf(key, text) : undefined;
      const bytes = record === undefined ? Infinity : utf8LengthOf(record);
      if (isWorthPacking(bytes, key, state)) return this.#addRecord(place, record!, bytes, true);
      this.#unsampled = SAMPLE_INTERVAL;
    }
    return this.addAt(place, { key, state, origin: this.#written, uses: row?.uses ?? 0 });
  }

  override delete(key: string): boolean {
    this.#cache?.delete(key);
    return super.delete(key);
  }

  /** Yields the rows as they were at the first `next`, and packs those for which `encode` returns a suitable text. */
  *scan(encode: (state: object) => Uint8Array | string): Generator<Encoded> {
    this.#scans++;
    let largeBytes = 0;
    try {
      for (const page of this.pages()) {
        const candidates: Candidate[] = [];
        for (let at = 0; at < page.length; at++) {
          const slot = page[at]!;
          if (typeof slot === 'number') {
            const { start, end, last } = packed.runAt(page, at);
            at = last;
            yield packed.recordsOf(page).bytes.subarray(start, end);
            continue;
          }
          // The caller may pause after each row, because reading its state may have run a slow migration.
          const value = slot.state && encode(slot.state);
          if (typeof value === 'string' && value.length < MAX_RECORD_LENGTH) {
            const record = recordOf(slot.key, value);
            candidates.push([slot, record]);
            yield record;
          } else {
            if (value !== undefined && value.length >= MAX_RECORD_LENGTH) largeBytes += value.length;
            yield [slot.key, value];
          }
        }
        // Writes since the start of the scan have gone to a copy of the page, which is the one to pack. If that has been split
        // since, some rows stay unpacked until the next scan.
        this.#pack((candidates.length > 0 ? this.locate(candidates[0]![0].key).items : page) as Slot[], candidates);
      }
      this.largeBytes = largeBytes;
    } finally {
      this.#scans--;
    }
  }

  /** Packs the rows that are worth it and still in the page, and frees the space of unused records. */
  #pack(page: RecordPage<TableRow>, candidates: readonly Candidate[]): void {
    const cold: Candidate[] = [];
    let bytes = 0;
    for (const [row, record] of candidates) {
      const length = utf8LengthOf(record);
      if (row.uses === HOT) row.uses--;
      else if (isWorthPacking(length, row.key, row.state!)) {
        cold.push([row, record]);
        bytes += length;
      }
    }
    if (bytes > 0) packed.reserve(page, bytes, 1);
    let from = 0;
    for (const [row, record] of cold) {
      const at = page.indexOf(row, from);
      if (at < 0) continue;
      this.#cache?.delete(row.key);
      page[(from = at)] = packed.append(page, record, row.origin === this.#written);
    }
    const usedBytes = packed.usedBytesOf(page);
    if (2 * usedBytes < (page.records?.bytes.length ?? 0)) packed.compact(page, usedBytes);
  }
}

function used(row: TableRow): TableRow {
  if (row.uses !== undefined && row.uses < HOT) row.uses++;
  return row;
}

/** Parses its record each time that the state is read. */
class RecordView implements TableRow {
  readonly key: string;
  readonly records: Records;
  readonly slot: number;

  constructor(records: Records, slot: number, key: string = packed.keyAt(records, slot)) {
    this.records = records;
    this.slot = slot;
    this.key = key;
  }

  get state(): object {
    return parse(this.records, this.slot, this.key);
  }
}

function viewAt(slots: readonly Slot[], at: number, knownKey?: string): TableRow {
  const slot = slots[at]!;
  return typeof slot === 'number' ? new RecordView(packed.recordsOf(slots), slot, knownKey) : slot;
}

/** A member that has the row unpacked would not fail, so this error must stop the node (`Transaction.failure`). */
function parse(records: Records, slot: number, key: string): object {
  try {
    return packed.valueAt(records, slot) as object;
  } catch (error) {
    requireStackSpace();
    throw new InvalidArgumentError(`cannot decode ${nameOf(key)} of the snapshot: ${describeThrown(error)}`);
  }
}
