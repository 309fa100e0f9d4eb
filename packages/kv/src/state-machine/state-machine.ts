import type { Applied, Codec, LogIndex, StateMachine } from '@raft/core';
import { fromBinary, toBinary } from '../bytes.js';
import { type CommandSpans, parseCommand } from '../wire/command.js';
import { Expirations } from './expirations.js';
import { changeOf, defaultHistoryLimits, History, type HistoryLimits } from './history.js';
import { KvMap } from './map.js';
import type { KvMemory } from './memory.js';
import { resultCodec } from './result-codec.js';
import { readSnapshot, writeSnapshot } from './snapshot.js';
import { sumOf } from './unreported.js';
import type {
  KvAnswer,
  KvChange,
  KvItem,
  KvPage,
  KvQuery,
  KvResult,
  KvSelection,
  KvValue,
  Stored,
  StoredChange,
} from '../types.js';

/** Maximum items, and key and value bytes, per page of keys or changes. A page can always hold at least one item. */
const maxPageItems = 1000;
export const maxPageBytes: number = 1024 * 1024;

export interface KvStateMachineOptions {
  /** Maximum number of changes kept for watches. Default 100,000. */
  readonly maxHistoryChanges?: number | undefined;
  /** Memory limit of the history in bytes, including values that are still in the store. Default 64 MiB. */
  readonly maxHistoryBytes?: number | undefined;
  /** Tracks the store's size and fails the node before the process runs out of memory. Default: none. */
  readonly memory?: KvMemory | undefined;
}

/**
 * The replicated key-value store. Commands are serialized kv.proto Command messages from `encodeSet`, `encodeDelete` or
 * `encodeCompareAndSet`. All data lives in the JavaScript heap, so `--max-old-space-size` must exceed its total size.
 */
export class KvStateMachine implements StateMachine<Uint8Array, KvResult, KvQuery, KvAnswer> {
  readonly resultCodec: Codec<KvResult> = resultCodec;
  /** @internal */
  readonly expirations: Expirations = new Expirations();
  readonly #historyLimits: HistoryLimits;
  readonly #memory: KvMemory | undefined;
  #map = new KvMap();
  #history: History;
  /** Number of snapshots being read. */
  #readers = 0;

  constructor(options: KvStateMachineOptions = {}) {
    this.#historyLimits = {
      maxChanges: options.maxHistoryChanges ?? defaultHistoryLimits.maxChanges,
      maxBytes: options.maxHistoryBytes ?? defaultHistoryLimits.maxBytes,
    };
    this.#history = new History(0, this.#historyLimits);
    this.#memory = options.memory;
  }

  /** Number of keys in the store. */
  get size(): number {
    return this.#map.size;
  }

  apply(entries: readonly Applied<Uint8Array>[]): readonly KvResult[] {
    const results = entries.map((entry) => this.#applyOne(entry.command, entry.index));
    this.#hold(this.#map);
    return results;
  }

  query(query: KvQuery): KvAnswer {
    if (query.type === 'list') return { type: 'list', ...this.#list(query) };
    if (query.type === 'changes') return this.#changes(query);
    if (query.type !== 'get') throw new Error(`unsupported query ${query.type}`);
    const stored = this.#map.find(query.key, 0, query.key.length);
    if (stored !== undefined && query.maxBytes !== undefined && stored.value.length > query.maxBytes) {
      return { type: 'get', found: undefined, leftOutBytes: stored.value.length };
    }
    if (query.visit === undefined) return { type: 'get', found: stored && valueOf(stored) };
    if (stored !== undefined) query.visit(stored.value, stored.revision);
    return { type: 'get', found: undefined };
  }

  /** Yields the state as of this call. Tree pages are copied on write, so nothing is copied up front. */
  snapshot(): AsyncIterable<Uint8Array> {
    const { latest } = this.#history;
    return this.#read(writeSnapshot(this.#map.view(latest), latest));
  }

  /**
   * Replaces the state and clears the history, so watches see only later changes. If the stream is truncated or
   * corrupt, throws {@link StorageError} `RAFT_STORAGE_CORRUPT` and leaves the store empty.
   */
  async restore(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    // Release the old map first, since two may not fit in memory. The node does not read until the restore succeeds.
    this.#map = new KvMap();
    this.#history = new History(0, this.#historyLimits);
    const map = new KvMap();
    const latest = await readSnapshot(chunks, (key, value, revision) => {
      map.add(key, value, revision);
      if (map.size % 1024 === 0 || key.length + value.length > 1024) this.#hold(map);
    });
    this.#hold(map);
    this.#map = map;
    this.#history = new History(latest, this.#historyLimits);
  }

  /**
   * Drops the history up to `index`, because it lacks the changes that the old cluster made after its backup. Snapshots
   * record where the history ends, so every replica rejects a watch from an earlier revision.
   */
  recovered(index: LogIndex): void {
    this.#history = new History(index, this.#historyLimits);
  }

  async *#read(snapshot: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    this.#readers++;
    try {
      yield* snapshot;
    } finally {
      this.#readers--;
      try {
        // Report the freed memory now. While writes are rejected, there may be no next command to do it.
        this.#hold(this.#map);
      } catch {
        // The snapshot is valid even if the store is too large. The next command reports that error.
      }
    }
  }

  #hold(map: KvMap): void {
    const bytes = map.bytes + this.#history.bytes;
    const unreported = sumOf(map.unreported, this.#history.unreported);
    if (this.#readers === 0) this.#memory?.hold(bytes, unreported);
    else this.#memory?.hold(bytes + map.dropped.bytes, sumOf(unreported, map.dropped.unreported));
  }

  #applyOne(bytes: Uint8Array, index: LogIndex): KvResult {
    let command: CommandSpans;
    try {
      command = parseCommand(bytes);
    } catch {
      // Return a result instead of throwing. Every replica fails to parse the command, so they stay consistent.
      return { type: 'malformed' };
    }
    const current = this.#map.find(bytes, command.keyStart, command.keyEnd);
    if (command.type === 'delete') {
      if (current !== undefined) {
        this.#map.delete(current);
        this.#history.add(index, current.key, undefined);
      }
      return { type: 'delete', existed: current !== undefined, revision: index };
    }
    if (command.type === 'compareAndSet' && !isExpected(current, command, bytes)) {
      return { type: 'compareAndSet', swapped: false, current: current && valueOf(current) };
    }
    const key = current?.key ?? toBinary(bytes, command.keyStart, command.keyEnd);
    const value = toBinary(bytes, command.valueStart, command.valueEnd);
    if (current === undefined) this.#map.add(key, value, index);
    else this.#map.update(current, value, index);
    this.#history.add(index, key, value);
    if (command.type === 'set') return { type: 'set', revision: index };
    return { type: 'compareAndSet', swapped: true, revision: index };
  }

  #list(query: KvQuery & { type: 'list' }): KvPage {
    const prefix = toBinary(query.prefix);
    const after = query.after === undefined ? undefined : toBinary(query.after);
    const limit = Math.min(query.limit ?? maxPageItems, maxPageItems);
    const items: KvItem[] = [];
    let bytes = 0;
    for (const [key, stored] of this.#map.entries(after !== undefined && after > prefix ? after : prefix)) {
      if (key === after) continue;
      if (!key.startsWith(prefix)) break;
      bytes += key.length + stored.value.length;
      if (items.length >= limit || (items.length > 0 && bytes > maxPageBytes)) return { items, more: true };
      items.push({ key: fromBinary(key), ...valueOf(stored) });
    }
    return { items, more: false };
  }

  /** Never splits the changes of one revision. */
  #changes({ select, from, visit }: KvQuery & { type: 'changes' }): KvAnswer {
    const { oldest, latest } = this.#history;
    const next = Math.max(from, latest + 1);
    if (from === 0) return { type: 'changes', changes: [], next, more: false };
    if (from < oldest) return { type: 'forgotten', oldest };
    if (visit !== undefined) return this.#visit(from, visit);
    const isSelected = selector(select);
    const changes: KvChange[] = [];
    let bytes = 0;
    for (const change of this.#history.from(from)) {
      if (!isSelected(change.key)) continue;
      const isFull = changes.length >= maxPageItems || bytes > maxPageBytes;
      if (isFull && change.revision !== changes.at(-1)?.revision) {
        return { type: 'changes', changes, next: change.revision, more: true };
      }
      bytes += change.key.length + (change.value?.length ?? 0);
      changes.push(changeOf(change));
    }
    return { type: 'changes', changes, next, more: false };
  }

  #visit(from: LogIndex, visit: (change: StoredChange) => boolean): KvAnswer {
    let lastRevision: LogIndex | undefined;
    for (const change of this.#history.from(from)) {
      const { revision } = change;
      if (lastRevision !== undefined && revision > lastRevision) {
        return { type: 'changes', changes: [], next: revision, more: true };
      }
      if (!visit(change)) lastRevision = revision;
    }
    return { type: 'changes', changes: [], next: this.#history.latest + 1, more: false };
  }
}

function selector(select: KvSelection | undefined): (key: string) => boolean {
  if (select === undefined) return () => true;
  if ('key' in select) {
    const wanted = toBinary(select.key);
    return (key) => key === wanted;
  }
  const prefix = toBinary(select.prefix);
  return (key) => key.startsWith(prefix);
}

function valueOf(stored: Stored): KvValue {
  return { value: fromBinary(stored.value), revision: stored.revision };
}

function isExpected(current: Stored | undefined, command: CommandSpans, bytes: Uint8Array): boolean {
  const expected = command.expected!;
  if (expected.type === 'absent') return current === undefined;
  if (current === undefined) return false;
  if (expected.type === 'revision') return current.revision === expected.revision;
  return current.value === toBinary(bytes, expected.start, expected.end);
}
