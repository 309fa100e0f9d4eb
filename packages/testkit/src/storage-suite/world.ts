import assert from 'node:assert/strict';
import type { Configuration, Entry, LogBatch, Restored, SnapshotMeta, Storage, StorageIdentity } from '@raft/core';

/**
 * The test environment for one case, which owns the stored data. The author of the storage backend implements it and
 * declares its optional members in `supports`.
 */
export interface StorageWorld {
  /** Returns an unopened storage backend. Opening it restores the data that earlier instances in this world wrote. */
  storage(): Storage;
  /** Closes all storage instances and deletes the data. */
  dispose(): Promise<void>;
  /**
   * Required by `supports.crash`. Simulates a process crash or, preferably, a power failure that loses all unsynced
   * data. Writes in flight may or may not take effect. After a crash, the cases do not wait for earlier storage
   * instances.
   */
  crash?(): Promise<void>;
  /** Required by `supports.fullDisk`. Keeps the disk full until {@link StorageWorld.free} is called. */
  fill?(): Promise<void>;
  free?(): Promise<void>;
  /** Required by `supports.faultyDisk`. */
  readonly disk?: FaultyDisk;
  /**
   * Required by `supports.damage`. Corrupts one stored byte in the middle of the log entries or the snapshot data. It
   * is only called while the storage is closed.
   */
  damage?(part: DamagedPart): Promise<void>;
}

export type DamagedPart = 'log' | 'snapshot';

export type StorageWorldFactory = () => StorageWorld | Promise<StorageWorld>;

/** A disk with fault injection, shared by all storage instances in a world. */
export interface FaultyDisk {
  /** Number of operations of any kind since the last call of {@link FaultyDisk.failAt}. */
  readonly operations: number;
  /** Injects `fault` into the `at`-th operation after this call. With 0, no operation fails. */
  failAt(at: number, fault: DiskFault): void;
  /**
   * Resolves when a fault kills the process, after which its calls never settle. Each `failAt` creates a new promise.
   */
  killed(): Promise<void>;
}

/**
 * With a `for ever` fault, all later operations fail too. A `short write` succeeds but reports fewer bytes than
 * requested. A `kill` ends the process at the operation. A `torn write` does the same, but leaves the operation
 * partially done.
 */
export type DiskFault =
  | 'EIO once'
  | 'EIO for ever'
  | 'ENOSPC once'
  | 'ENOSPC for ever'
  | 'short write'
  | 'kill'
  | 'torn write';

/** The optional features of a world. Cases that need an unsupported feature are reported as skipped. */
export interface StorageAbilities {
  /** The storage is durable, and its world has `crash`. */
  readonly crash?: boolean;
  /**
   * The world has `fill` and `free`.
   *
   * Writes must then fail with `RAFT_STORAGE_FULL`, and change nothing.
   */
  readonly fullDisk?: boolean;
  /** The world has `crash` and a `disk`, and every run of a case performs the same disk operations. */
  readonly faultyDisk?: boolean;
  /**
   * The world has `damage`, and the storage detects corrupt data.
   *
   * It must report `RAFT_STORAGE_CORRUPT`, and never return incorrect data.
   */
  readonly damage?: boolean;
}

export interface StorageCase {
  readonly name: string;
  readonly needs?: keyof StorageAbilities;
  /** Throws an `AssertionError` if the storage backend violates its contract. `fresh` creates additional worlds. */
  run(world: StorageWorld, fresh: () => Promise<StorageWorld>): Promise<void>;
}

export const identity: StorageIdentity = { clusterId: 'c', nodeId: 'n1', groupId: 'g' };

/** Opens the world's storage for {@link identity}. */
export async function opened(world: StorageWorld): Promise<{ storage: Storage; restored: Restored }> {
  const storage = world.storage();
  return { storage, restored: await storage.open(identity) };
}

/** Opens the world's storage and stores a term, because a node writes no entry with a higher term than its own. */
export async function openedInTerm(
  world: StorageWorld,
  term: number,
): Promise<{ storage: Storage; restored: Restored }> {
  const result = await opened(world);
  await result.storage.append(batch([], inTerm(term)));
  return result;
}

/** The part of a batch that starts a term. */
export function inTerm(term: number): Pick<LogBatch, 'hardState'> {
  return { hardState: { term, votedFor: undefined, commitIndex: 0 } };
}

/** Closes a storage instance and opens a new one on the same data. */
export async function reopened(
  world: StorageWorld,
  storage: Storage,
): Promise<{ storage: Storage; restored: Restored }> {
  await storage.close();
  return opened(world);
}

/** Returns bytes that depend on their position and the seed, so that misplaced data is detected. */
export function pattern(bytes: number, seed: number): Uint8Array {
  const data = new Uint8Array(bytes);
  const period = Math.min(bytes, 65_536);
  for (let i = 0; i < period; i++) data[i] = (i * 31 + (i >> 8) + seed * 17) & 0xff;
  for (let done = period; done < bytes; done *= 2) data.copyWithin(done, 0, done);
  return data;
}

export function command(index: number, term: number, bytes = 20): Entry {
  return { index, term, type: 1, data: pattern(bytes, index + term * 7) };
}

export function commands(from: number, to: number, term: number, bytes = 20): Entry[] {
  return Array.from({ length: to - from + 1 }, (_, i) => command(from + i, term, bytes));
}

export function batch(entries: readonly Entry[], rest: Omit<LogBatch, 'entries'> = {}): LogBatch {
  return { ...rest, entries };
}

export function snapshotMeta(index: number, term = 3): SnapshotMeta {
  return { index, term, configuration: configuration('n1', 'n2', 'n3'), configurationIndex: Math.min(index, 2) };
}

export function configuration(...voters: string[]): Configuration {
  const addresses = Object.fromEntries(voters.map((id) => [id, `${id}.example:7000`]));
  return { voters, outgoing: [], learners: [], addresses, stores: {}, returning: [] };
}

export async function takeSnapshot(storage: Storage, index: number, chunks: readonly Uint8Array[]): Promise<void> {
  const writer = await storage.createSnapshot(snapshotMeta(index));
  for (const chunk of chunks) await writer.write(chunk);
  await writer.commit();
}

/** Stores a small snapshot, as a node does before it compacts or resets its log. */
export async function snapshotAt(storage: Storage, index: number, term: number): Promise<void> {
  const writer = await storage.createSnapshot(snapshotMeta(index, term));
  await writer.write(pattern(10, 1));
  await writer.commit();
}

/** Converts the data to plain arrays, because `deepEqual` distinguishes a Buffer from a Uint8Array. */
export function plain(entries: readonly Entry[]): unknown[] {
  return entries.map(({ index, term, type, data }) => ({ index, term, type, data: [...data] }));
}

/** Asserts that the log contains these entries. An empty list checks nothing. */
export async function assertLog(storage: Storage, expected: readonly Entry[]): Promise<void> {
  const first = expected[0];
  const last = expected.at(-1);
  if (!first || !last) return;
  const found: Entry[] = [];
  while (found.length < expected.length) {
    const next: number = first.index + found.length;
    const some = await storage.entries(next, last.index, 100_000);
    assert.ok(some.length > 0, `entries from ${next} are missing`);
    found.push(...some);
  }
  assertEntries(found, expected);
}

export function assertEntries(found: readonly Entry[], expected: readonly Entry[]): void {
  assert.equal(found.length, expected.length);
  for (const [i, entry] of expected.entries()) {
    const { index, term, type, data } = found[i]!;
    assert.deepEqual({ index, term, type }, { index: entry.index, term: entry.term, type: entry.type });
    assert.ok(Buffer.compare(data, entry.data) === 0, `entry ${index} has the wrong data`);
  }
}

/** Delays in event-loop iterations, used to start a concurrent call at different points of an operation. */
export const delays: readonly number[] = [0, 1, 3, 10, 30];

export async function waitIterations(count: number): Promise<void> {
  for (let i = 0; i < count; i++) await new Promise((resolve) => setImmediate(resolve));
}

/** Asserts that the promise rejects with this code. The failure message names `call`. */
export async function assertRejects(promise: Promise<unknown>, code: string, call = 'the call'): Promise<void> {
  const outcome = await promise.then(
    () => 'it resolved',
    (error: unknown) => {
      // Rethrow failed assertions, whose message is more useful than their code.
      if (error instanceof assert.AssertionError) throw error;
      return codeOf(error) === code ? undefined : `it rejected with code ${codeOf(error)}: ${String(error)}`;
    },
  );
  assert.ok(outcome === undefined, `${call} must reject with ${code}, but ${outcome}`);
}

export const codeOf = (error: unknown): string => String((error as { code?: unknown } | undefined)?.code);
