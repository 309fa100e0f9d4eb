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
} from '@raft/core/internal';
import type { BackupContents, BackupVisitor, StateHeader } from '../files/backup-file.js';
import { Digests } from '../files/digests.js';
import type { Backup } from '../files/format.js';
import { ByteMap } from './byte-map.js';
import { type AnyChange, changeOf } from './events.js';
import { decode, type Encoding, type Selection } from './selection.js';

const isSame = (a: Buffer | undefined, b: Uint8Array | undefined): boolean => (a && b ? a.equals(b) : a === b);

/** A copy of the selected rows, to which row entries are applied. It stays encoded, so a consumer can change what it gets. */
export class Rows {
  readonly time: LogTime = new LogTime();
  readonly #selection: Selection;
  readonly #bytes = new ByteMap();
  readonly #digests = new Digests();
  #contents!: BackupContents;
  #encoding!: Encoding;
  /** Set after a switch, which migrates all rows with the application's code. Only the rows that were written since are known. */
  #switched: { readonly encoding: Encoding; readonly written: Map<string, Encoding>; since: Set<string> } | undefined;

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
  ids(): string[] {
    return [...this.#bytes.keys()].filter((id) => this.#selection.selects(id)).sort();
  }

  /** The result is valid until the next `apply`. */
  bytesOf(id: string): Uint8Array | undefined {
    return this.#bytes.get(id);
  }

  get(id: string): object | undefined {
    const bytes = this.bytesOf(id);
    return bytes && (decode(this.#switched?.written.get(id) ?? this.#encoding, bytes) as object);
  }

  passTime(index: LogIndex, time: number): void {
    this.time.record(index, time);
    this.time.endBatch(index);
  }

  switchTo(version: number, encoding: string): void {
    const next = this.#selection.encodingOf(version, encoding);
    this.#switched = { encoding: next, written: this.#switched?.written ?? new Map(), since: new Set() };
  }

  /**
   * Returns the call and its selected changes. Returns undefined if it changes a row that the migration may have changed too, and
   * throws `RAFT_STORAGE_CORRUPT` if it does not fit the rows. In both cases, the rows stay as they were.
   */
  apply(
    index: LogIndex,
    data: Uint8Array,
  ): { readonly call: readonly unknown[]; readonly changes: AnyChange[] } | undefined {
    const switched = this.#switched;
    const encoding = switched?.encoding ?? this.#encoding;
    const entry = parseRowEntry(decode(encoding, data));
    const updates = entry?.writes
      .filter(({ id }) => this.#selection.keeps(id))
      .map((write) => this.#update(write, encoding));
    if (entry === undefined || !updates!.every((update) => update !== undefined)) {
      if (switched !== undefined) return undefined;
      throw new StorageError('RAFT_STORAGE_CORRUPT', `the entry at index ${index} does not fit the rows before it`);
    }
    const changes: AnyChange[] = [];
    for (const { id, before, after } of updates) {
      const bytes = after && encoding.format.encode(after, 'row');
      const oldBytes = this.#bytes.get(id);
      if (!isSame(oldBytes, bytes) && this.#selection.selects(id)) changes.push(changeOf(id, before, after));
      this.#digests.replace(id, oldBytes, bytes);
      this.#bytes.set(id, bytes);
      switched?.written.set(id, encoding);
      switched?.since.add(id);
    }
    return { call: entry.call, changes };
  }

  #update({ change, checksum, id }: RowWrite, { format }: Encoding): Update | undefined {
    const before = this.get(id);
    try {
      if (checksum !== undefined) {
        if (before === undefined || crc32(format.encode(before, 'row')) !== checksum) return undefined;
      } else if (isPatch(change) && this.#switched?.since.has(id) === false) return undefined;
      return { id, before, after: applyChange(before, change) as object | undefined };
    } catch (error) {
      // After a switch, the new codec may be unable to encode the old row.
      if (error instanceof PatchMismatchError || this.#switched !== undefined) return undefined;
      throw error;
    }
  }

  /** Whether the backup has exactly these rows, according to its digests. */
  matches({ tables, version }: Backup): boolean {
    const includes = (table: string, group: number): boolean => this.#selection.keepsGroup(table, group);
    return version === this.version && this.#digests.equals(Digests.decode(tables), includes);
  }

  /** The sorted ids of the selected rows that differ from those in `old`. A custom codec may encode equal rows differently. */
  idsChangedSince(old: Rows): string[] {
    const ids: string[] = [];
    for (const id of this.#bytes.keys()) {
      const oldBytes = old.#bytes.get(id);
      if (isSame(oldBytes, this.#bytes.get(id)) || !this.#selection.selects(id)) continue;
      if (oldBytes === undefined || !deepEqual(old.get(id), this.get(id))) ids.push(id);
    }
    for (const id of old.#bytes.keys())
      if (this.#bytes.get(id) === undefined && this.#selection.selects(id)) ids.push(id);
    return ids.sort();
  }
}

interface Update {
  readonly id: string;
  readonly before: object | undefined;
  readonly after: object | undefined;
}
