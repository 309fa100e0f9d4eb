import { InvalidArgumentError } from '../../../errors.js';
import { describeThrown } from '../../../util/thrown.js';
import { commonLength, compareKeys, compareRecord, keyInRecord, recordOf, valueInRecord } from '../../keyed/records.js';
import { MIN_PAGES_TO_CACHE, RowCache } from '../../keyed/row-cache.js';
import { nameOf } from '../../keyed/row-ids.js';
import type { Encoded } from '../../keyed/snapshot.js';
import type { Row } from '../../keyed/sorted-map.js';
import { SortedPages } from '../../keyed/sorted-pages.js';
import { isWorthPacking, MAX_RECORD_LENGTH } from './packing.js';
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

/** A string is a record. */
type Slot = TableRow | string;

/** Replaces the leading comma in the record of a row that `put` has stored. JSON escapes this character everywhere else. */
const WRITTEN = '\u0002';

/**
 * The rows of all tables, in one sorted key space. A stored state is never modified: a command works on a copy, which replaces the
 * state once nothing can fail.
 *
 * A small row that no call has used since the last snapshot or restore is packed: it is only its record, the text that a snapshot has
 * for it. That is one object for the garbage collector, a restore need not parse it, and the next snapshot need not encode it. `use`
 * replaces a record with a row, and `scan` packs the row again unless it is hot. Neither changes the contents, so both write to shared pages too.
 */
export class PackedRows extends SortedPages<Slot> {
  /** The size of the rows that are too long to pack, as of the last restore or complete scan. Each scan encodes them again. */
  largeBytes = 0;
  readonly #written = Symbol('written');
  readonly #loaded = Symbol('loaded');
  #scans = 0;
  /** Has only rows that are also in the pages, because `put` changes them in place. A restore or a bulk insert adds none. */
  #cache: RowCache<TableRow> | undefined;

  /** Takes the previous version's `items`. Rows that the new version would encode differently come as migrations, not as records. */
  static adopt(items: SortedPages<TableRow>): PackedRows {
    const unwritten = (record: string): string => (record[0] === WRITTEN ? withFirst(',', record) : record);
    const slotOf = (item: TableRow): Slot => (item instanceof RecordView ? unwritten(item.record) : item);
    return new PackedRows(items.converted((page) => page.map(slotOf)));
  }

  protected override keyOf(slot: Slot): string {
    return typeof slot === 'string' ? keyInRecord(slot) : slot.key;
  }

  protected override isBelow(slot: Slot, key: string): boolean {
    return typeof slot === 'string' ? compareRecord(slot, key) < 0 : slot.key < key;
  }

  protected override search(slots: readonly Slot[], key: string, low: string, high: string): number {
    let skipped: number | undefined;
    let at = 0;
    // This tries the end first, because a snapshot has its keys in order.
    for (let end = slots.length, middle = end - 1; at < end; middle = (at + end) >>> 1) {
      const slot = slots[middle]!;
      const order =
        typeof slot === 'string'
          ? compareRecord(slot, key, (skipped ??= commonLength(low, high)))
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
    const slot = items[at]!;
    const row = typeof slot === 'string' ? ((items as Slot[])[at] = this.#unpack(slot, key)) : slot;
    if (this.pageCount >= MIN_PAGES_TO_CACHE) (this.#cache ??= new RowCache()).add(row);
    return used(row);
  }

  /** Like `use`, for each row of a range. */
  useRange(low: string, high: string, reverse: boolean): Generator<TableRow> {
    const unpack = (slot: Slot): Slot => used(typeof slot === 'string' ? this.#unpack(slot, keyInRecord(slot)) : slot);
    return this.range(low, high, reverse, unpack) as Generator<TableRow>;
  }

  #unpack(record: string, key: string): TableRow {
    return { key, state: parse(record, key), origin: record[0] === WRITTEN ? this.#written : this.#loaded, uses: 0 };
  }

  /** Returns a row for work that visits all of them, and leaves it packed. */
  peek(key: string): TableRow | undefined {
    const slot = this.#cache?.get(key) ?? this.get(key);
    return typeof slot === 'string' ? new RecordView(slot, key) : slot;
  }

  /** A copy that leaves the rows packed. `put` may give a row a new state in place, so the copy preserves only the keys. */
  items(): SortedPages<TableRow> {
    return this.converted((page) => page.map(viewOf));
  }

  /** Whether `put` has stored the row, and not a restore or the previous version. */
  isWritten(key: string): boolean {
    const slot = this.#cache?.get(key) ?? this.get(key);
    return typeof slot === 'string' ? slot[0] === WRITTEN : slot?.origin === this.#written;
  }

  /** Adds a row of a snapshot, or its record. */
  load(key: string, row: object | string): void {
    this.add(typeof row === 'string' ? row : { key, state: row, origin: this.#loaded, uses: 0 }, key);
  }

  /** Adds or replaces a row, and returns true if it is new. An open scan keeps the old one, and so does another map. */
  put(key: string, state: object): boolean {
    const row: { state: object | undefined; origin?: symbol; uses?: number } | undefined = this.#cache?.get(key);
    if ((row?.origin === this.#written || row?.origin === this.#loaded) && this.#scans === 0) {
      // This needs no search, and leaves less garbage.
      row.state = state;
      row.origin = this.#written;
      return false;
    }
    this.#cache?.delete(key);
    return this.add({ key, state, origin: this.#written, uses: row?.uses ?? 0 }, key);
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
        const pack = this.#createPacker();
        let records = '';
        for (const slot of page) {
          if (typeof slot === 'string') {
            records += slot;
            continue;
          }
          const value = slot.state && encode(slot.state);
          if (typeof value === 'string' && value.length < MAX_RECORD_LENGTH) {
            records += pack(slot, value);
            // The caller may pause here, because reading the state may have run a slow migration.
            yield '';
          } else {
            if (records !== '') yield records.replaceAll(WRITTEN, ',');
            records = '';
            if (value !== undefined && value.length >= MAX_RECORD_LENGTH) largeBytes += value.length;
            yield [slot.key, value];
          }
        }
        yield records.replaceAll(WRITTEN, ',');
      }
      this.largeBytes = largeBytes;
    } finally {
      this.#scans--;
    }
  }

  /** Returns a function for the rows of one page, in order. It returns a row's record, and packs the row if that is worthwhile. */
  #createPacker(): (row: TableRow, value: string) => string {
    // Writes since the start of the scan have gone to a copy of the page, which is the one to pack. If that has been split or copied
    // again since, some rows stay unpacked until the next scan.
    let current: Slot[] | undefined;
    let from = 0;
    return (row, value) => {
      const { key, origin, state } = row;
      const record = recordOf(key, value);
      if (row.uses === HOT) {
        row.uses--;
        return record;
      }
      if (!isWorthPacking(record, key, state!)) return record;
      const packed = withFirst(origin === this.#written ? WRITTEN : ',', record);
      const at = (current ??= this.locate(key).items as Slot[]).indexOf(row, from);
      this.#cache?.delete(key);
      if (at >= 0) current[(from = at)] = packed;
      return packed;
    };
  }
}

function used(row: TableRow): TableRow {
  if (row.uses !== undefined && row.uses < HOT) row.uses++;
  return row;
}

/** Parses its record each time that the state is read. */
class RecordView implements TableRow {
  readonly key: string;
  readonly record: string;

  constructor(record: string, key: string) {
    this.key = key;
    this.record = record;
  }

  get state(): object {
    return parse(this.record, this.key);
  }
}

export const viewOf = (slot: Slot): TableRow =>
  typeof slot === 'string' ? new RecordView(slot, keyInRecord(slot)) : slot;

/** Unlike `+`, `join` creates a flat string, which needs a fraction of the memory. */
const withFirst = (first: string, record: string): string => [first, record.slice(1)].join('');

/** A member that has the row unpacked would not fail, so this error must stop the node (`Transaction.failure`). */
function parse(record: string, key: string): object {
  try {
    return valueInRecord(record) as object;
  } catch (error) {
    requireStackSpace();
    throw new InvalidArgumentError(`cannot decode ${nameOf(key)} of the snapshot: ${describeThrown(error)}`);
  }
}
