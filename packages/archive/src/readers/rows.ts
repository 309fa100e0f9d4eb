import { type LogIndex, StorageError } from '@raft/core';
import {
  applyChange,
  crc32,
  deepEqual,
  isPatch,
  LogTime,
  parseRowEntry,
  PatchMismatchError,
  type RowWrite,
  tableOf,
} from '@raft/core/internal';
import type { BackupContents, BackupVisitor, StateHeader } from '../files/backup-file.js';
import { Digests } from '../files/digests.js';
import type { Backup } from '../files/format.js';
import { ByteMap } from './byte-map.js';
import { type AnyChange, changeOf } from './events.js';
import { forEachPaced } from './pace.js';
import { decode, type Encoding, type Selection } from './selection.js';

const isSame = (a: Buffer | undefined, b: Uint8Array | undefined): boolean => (a && b ? a.equals(b) : a === b);

/** A smaller row is encoded after each patch. */
const MIN_DECODED_BYTES = 1024;
/** The limit for the decoded rows together, by their approximate encoded size. A single row may exceed it. */
const MAX_DECODED_BYTES = 16 * 2 ** 20;

/** A copy of the selected rows, to which row entries are applied. It stays encoded, so a consumer can change what it gets. */
export class Rows {
  readonly time: LogTime = new LogTime();
  /** The selected tables that the applied entries have written to, each with the index of its last write. */
  readonly writtenTables: Map<string, LogIndex> = new Map();
  readonly #selection: Selection;
  readonly #bytes = new ByteMap();
  readonly #digests = new Digests();
  /** Large rows whose patches no consumer has seen, oldest first. Their bytes are outdated, so that a patch costs only its own size. */
  readonly #decoded = new Map<string, { row: object; size: number }>();
  #decodedSize = 0;
  #contents!: BackupContents;
  #encoding!: Encoding;
  /** Set after a switch, which migrates all rows with the application's code. Only the rows that were written since are known. */
  #switched: { readonly encoding: Encoding; readonly written: Map<string, Encoding> } | undefined;

  private constructor(selection: Selection) {
    this.#selection = selection;
  }

  static async load(read: (visitor: BackupVisitor) => Promise<BackupContents>, selection: Selection): Promise<Rows> {
    const rows = new Rows(selection);
    rows.#contents = await read({
      header({ encoding, time, version }: StateHeader) {
        rows.#encoding = selection.encodingOf(version, encoding);
        rows.time.restore(time);
      },
      row(id, bytes) {
        if (!selection.keeps(id)) return;
        rows.#bytes.set(id, bytes);
        rows.#digests.replace(id, undefined, bytes);
      },
    });
    return rows;
  }

  /** The backup that the rows were loaded from. */
  get contents(): BackupContents {
    return this.#contents;
  }

  /** Undefined between a switch and the next backup. */
  get version(): number | undefined {
    return this.#switched === undefined ? this.#encoding.version : undefined;
  }

  /** The ids of the selected rows, sorted. */
  async ids(): Promise<string[]> {
    const ids: string[] = [];
    await forEachPaced(this.#bytes.keys(), (id) => void (this.#selection.selects(id) && ids.push(id)));
    return ids;
  }

  /** The result is valid until the next `apply`. */
  bytesOf(id: string): Buffer | undefined {
    const bytes = this.#bytes.get(id);
    // Check the size first. Looking up a million ids in a `Map`, even an empty one, makes V8 pause for up to 60 ms.
    if (bytes === undefined || bytes.length < MIN_DECODED_BYTES || !this.#decoded.has(id)) return bytes;
    this.#encode(id);
    return this.#bytes.get(id);
  }

  get(id: string): object | undefined {
    return this.#decode(id, this.bytesOf(id));
  }

  passTime(index: LogIndex, time: number): void {
    this.time.record(index, time);
    this.time.endBatch(index);
  }

  switchTo(version: number, encoding: string): void {
    const next = this.#selection.encodingOf(version, encoding);
    this.#switched = { encoding: next, written: this.#switched?.written ?? new Map() };
  }

  /**
   * Returns the call, and if it `reports`, its selected changes. Returns undefined if it changes a row that the migration may have
   * changed too, and throws `RAFT_STORAGE_CORRUPT` if it does not fit the rows. In both cases, the rows stay as they were.
   */
  apply(
    index: LogIndex,
    data: Uint8Array,
    reports: boolean,
  ): { readonly call: readonly unknown[]; readonly changes: AnyChange[] } | undefined {
    const switched = this.#switched;
    const encoding = switched?.encoding ?? this.#encoding;
    const entry = parseRowEntry(decode(encoding, data));
    const updates = entry?.writes
      .filter(({ id }) => this.#selection.keeps(id))
      .map((write) => this.#update(write, encoding, reports && this.#selection.selects(write.id)));
    if (entry === undefined || !updates!.every((update) => update !== undefined)) {
      if (switched !== undefined) return undefined;
      throw new StorageError('RAFT_STORAGE_CORRUPT', `the entry at index ${index} does not fit the rows before it`);
    }
    const changes: AnyChange[] = [];
    for (const { id, oldBytes, before, after, use } of updates) {
      this.writtenTables.set(tableOf(id), index);
      if (use === 'keep') this.#keepDecoded(id, after!, oldBytes!.length, data.length / entry.writes.length);
      else {
        const bytes = after && encoding.format.encode(after, 'row');
        if (use === 'report' && !isSame(oldBytes, bytes)) changes.push(changeOf(id, before, after));
        this.#store(id, oldBytes, bytes);
        switched?.written.set(id, encoding);
      }
    }
    for (const id of this.#decoded.keys()) {
      if (this.#decodedSize <= MAX_DECODED_BYTES || this.#decoded.size === 1) break;
      this.#encode(id);
    }
    return { call: entry.call, changes };
  }

  #update({ change, checksum, id }: RowWrite, encoding: Encoding, isReported: boolean): Update | undefined {
    const [switched, patches] = [this.#switched, isPatch(change)];
    const mayKeep = patches && !isReported && switched === undefined;
    const oldBytes = mayKeep ? this.#bytes.get(id) : this.bytesOf(id);
    const use = isReported ? 'report' : mayKeep && (oldBytes?.length ?? 0) >= MIN_DECODED_BYTES ? 'keep' : 'store';
    const needsBefore = isReported || patches || checksum !== undefined;
    const before = needsBefore ? (this.#decoded.get(id)?.row ?? this.#decode(id, oldBytes)) : undefined;
    try {
      if (checksum !== undefined) {
        if (before === undefined || crc32(encoding.format.encode(before, 'row')) !== checksum) return undefined;
      } else if (patches && switched !== undefined && switched.written.get(id) !== encoding) return undefined;
      return { id, oldBytes, before, after: applyChange(before, change) as object | undefined, use };
    } catch (error) {
      // After a switch, the new codec may be unable to encode the old row.
      if (error instanceof PatchMismatchError || switched !== undefined) return undefined;
      throw error;
    }
  }

  #decode(id: string, bytes: Buffer | undefined): object | undefined {
    return bytes && (decode(this.#switched?.written.get(id) ?? this.#encoding, bytes) as object);
  }

  #store(id: string, oldBytes: Buffer | undefined, bytes: Uint8Array | undefined): void {
    this.#digests.replace(id, oldBytes, bytes);
    this.#bytes.set(id, bytes);
  }

  #keepDecoded(id: string, row: object, storedSize: number, growth: number): void {
    const oldSize = this.#decoded.get(id)?.size;
    const size = (oldSize ?? storedSize) + Math.ceil(growth);
    this.#decoded.set(id, { row, size });
    this.#decodedSize += size - (oldSize ?? 0);
  }

  /** Brings the bytes of a decoded row up to date. */
  #encode(id: string): void {
    const decoded = this.#decoded.get(id);
    if (decoded === undefined) return;
    this.#store(id, this.#bytes.get(id), this.#encoding.format.encode(decoded.row, 'row'));
    this.#decoded.delete(id);
    this.#decodedSize -= decoded.size;
  }

  /** Whether the backup has exactly these rows, according to its digests. */
  async matches({ tables, version }: Backup): Promise<boolean> {
    await forEachPaced(this.#decoded.keys(), (id) => this.#encode(id));
    const includes = (table: string, group: number): boolean => this.#selection.keepsGroup(table, group);
    return version === this.version && this.#digests.equals(Digests.decode(tables), includes);
  }

  /** The sorted ids of the selected rows that differ from those in `old`. A custom codec may encode equal rows differently. */
  async idsChangedSince(old: Rows): Promise<string[]> {
    const ids: string[] = [];
    await forEachPaced(union(old.#bytes.keys(), this.#bytes.keys()), (id) => {
      if (!this.#selection.selects(id)) return;
      const [before, after] = [old.bytesOf(id), this.bytesOf(id)];
      if (isSame(before, after)) return;
      if (!before || !after || !deepEqual(old.#decode(id, before), this.#decode(id, after))) ids.push(id);
    });
    return ids;
  }
}

interface Update {
  readonly id: string;
  readonly oldBytes: Buffer | undefined;
  readonly before: object | undefined;
  readonly after: object | undefined;
  /** `keep` leaves the row decoded. The others encode it, and `report` also hands `before` and `after` to a consumer. */
  readonly use: 'report' | 'store' | 'keep';
}

/** Merges two sorted sequences. */
function* union(first: Iterable<string>, second: Iterator<string, void>): Generator<string, void> {
  let other = second.next().value;
  for (const key of first) {
    for (; other !== undefined && other <= key; other = second.next().value) if (other !== key) yield other;
    yield key;
  }
  for (; other !== undefined; other = second.next().value) yield other;
}
