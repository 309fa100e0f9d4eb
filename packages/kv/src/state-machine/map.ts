import type { LogIndex } from '@raft/core';
import { fromBinary, toBinary } from '../bytes.js';
import type { KvValue } from '../types.js';
import { BTree } from './btree.js';
import { Unreported } from './unreported.js';

/** The `lease` of a key that does not expire. */
export const noLease = 0;
/** The `lease` of a key with a TTL. With this marker, writes to other keys never have to search `Expirations`. */
export const ownTtl = -1;

/** A key and its value as binary strings. It changes in place only if no snapshot shares it. */
export interface Stored {
  readonly key: string;
  value: string;
  revision: LogIndex;
  createRevision: LogIndex;
  version: number;
  /** The id of the key's lease, {@link noLease} or {@link ownTtl}. */
  lease: LogIndex;
}

/** The contents of the store, sorted by key in byte order. */
export type Tree = BTree<string, Stored>;

export function metadataOf({ revision, createRevision, version, lease }: Stored): Omit<KvValue, 'value'> {
  return lease > 0 ? { revision, createRevision, version, lease } : { revision, createRevision, version };
}

export function valueOf(stored: Stored): KvValue {
  const { revision, createRevision, version, lease } = stored;
  const value = fromBinary(stored.value);
  return lease > 0 ? { value, revision, createRevision, version, lease } : { value, revision, createRevision, version };
}

/** Heap overhead per key in bytes: two string headers, an object, and a tree slot. */
const overheadBytes = 147;

/** Maximum number of cache slots (under 1 MiB). The cache grows with the map. */
const maxSlots = 2 ** 16;

/**
 * Stores keys and values in a B-tree, for ordering and snapshots, behind a cache of recently used keys. A hit avoids
 * creating a key string and searching the tree. A full hash table would use more memory per key and block the event
 * loop on every resize.
 */
export class KvMap {
  readonly unreported: Unreported = new Unreported();
  /** Data removed from the map but still retained by the latest {@link view}. */
  dropped: { bytes: number; readonly unreported: Unreported } = { bytes: 0, unreported: new Unreported() };
  readonly #tree: Tree = new BTree<string, Stored>(undefined, (a, b) => (a < b ? -1 : a > b ? 1 : 0));
  /** A direct-mapped cache of items in the tree. A key evicts any other key in its slot. */
  #cache = emptySlots(16);
  /** Detects misses without loading the cached item, which in a large map is unlikely to be in the CPU cache. */
  #hashes = new Int32Array(16);
  #bytes = 0;
  /** Items up to this revision may be shared with a snapshot that is being read. */
  #sharedThrough: LogIndex = 0;

  get size(): number {
    return this.#tree.size;
  }

  /** Approximate memory use in bytes. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Looks up the key in `bytes[start, end)`. */
  find(bytes: Uint8Array, start: number, end: number): Stored | undefined {
    let hash = 0;
    for (let at = start; at < end; at++) hash = mix(hash, bytes[at]!);
    const slot = this.#slotOf(hash);
    const cached = this.#hashes[slot] === hash ? this.#cache[slot] : undefined;
    if (cached !== undefined && isKey(cached.key, bytes, start, end)) return cached;
    const stored = this.#tree.get(toBinary(bytes, start, end));
    if (stored !== undefined) this.#remember(hash, stored);
    return stored;
  }

  /** Looks up a key that is already a binary string. */
  get(key: string): Stored | undefined {
    return this.#tree.get(key);
  }

  /** Adds a key that the map does not have. */
  add(stored: Stored): void {
    const { key, value } = stored;
    this.#tree.set(key, stored);
    this.#bytes += key.length + value.length + overheadBytes;
    this.unreported.add(key.length);
    this.unreported.add(value.length);
    const slots = this.#cache.length;
    if (slots >= maxSlots || slots >= 4 * this.#tree.size) return;
    this.#cache = emptySlots(2 * slots);
    this.#hashes = new Int32Array(2 * slots);
  }

  /** Returns the updated item. No snapshot shares it, so the caller may change its metadata. */
  update(stored: Stored, value: string, revision: LogIndex): Stored {
    this.#bytes += value.length - stored.value.length;
    this.unreported.add(value.length);
    this.unreported.remove(stored.value.length);
    if (stored.revision > this.#sharedThrough) {
      stored.value = value;
      stored.revision = revision;
      return stored;
    }
    this.dropped.bytes += stored.value.length;
    this.dropped.unreported.add(stored.value.length);
    const { key, createRevision, version, lease } = stored;
    const copy = { key, value, revision, createRevision, version, lease };
    this.#tree.set(key, copy);
    this.#remember(hashOf(key), copy);
    return copy;
  }

  delete({ key, value, revision }: Stored): void {
    this.#tree.delete(key);
    this.#remember(hashOf(key), undefined);
    this.#bytes -= key.length + value.length + overheadBytes;
    this.unreported.remove(key.length);
    this.unreported.remove(value.length);
    if (revision > this.#sharedThrough) return;
    this.dropped.bytes += key.length + value.length + overheadBytes;
    this.dropped.unreported.add(key.length);
    this.dropped.unreported.add(value.length);
  }

  /** Iterates in key order, starting at `lowestKey`. */
  entries(lowestKey: string): Iterable<[string, Stored]> {
    return this.#tree.entries(lowestKey);
  }

  /** Returns a copy-on-write view of the current contents, whose latest revision is `latest`. */
  view(latest: LogIndex): Tree {
    this.#sharedThrough = latest;
    this.dropped = { bytes: 0, unreported: new Unreported() };
    return this.#tree.clone();
  }

  #remember(hash: number, stored: Stored | undefined): void {
    const slot = this.#slotOf(hash);
    this.#hashes[slot] = hash;
    this.#cache[slot] = stored;
  }

  #slotOf(hash: number): number {
    // Use the upper 16 bits, which are the best mixed.
    return (hash >>> 16) & (this.#cache.length - 1);
  }
}

function emptySlots(count: number): (Stored | undefined)[] {
  return Array<undefined>(count).fill(undefined);
}

/** One step of a multiplicative hash. Deliberate collisions cause only cache misses. */
function mix(hash: number, byte: number): number {
  return Math.imul(hash ^ byte, 0x9e3779b1);
}

function hashOf(key: string): number {
  let hash = 0;
  for (let at = 0; at < key.length; at++) hash = mix(hash, key.charCodeAt(at));
  return hash;
}

function isKey(key: string, bytes: Uint8Array, start: number, end: number): boolean {
  if (key.length !== end - start) return false;
  for (let at = 0; at < key.length; at++) if (key.charCodeAt(at) !== bytes[start + at]) return false;
  return true;
}
