import { EntryType, InvalidArgumentError, StorageError } from '@raft/core';
import { checkNewSnapshot, warnOfMisspeltOptions } from '@raft/core/internal';
import type {
  Entry,
  HardState,
  LogBatch,
  LogIndex,
  Restored,
  SnapshotMeta,
  SnapshotReader,
  SnapshotWriter,
  Storage,
  StorageIdentity,
} from '@raft/core';
import { MemoryLog } from './memory-log.js';
import { memorySnapshotReader, memorySnapshotWriter } from './memory-snapshot.js';
import type { MemorySnapshot } from './memory-snapshot.js';

export interface MemoryStorageOptions {
  /**
   * The maximum log size in bytes, at least 1. Appends that would exceed it fail with `RAFT_STORAGE_FULL` until the log
   * is compacted, but terms and votes can still be written. The snapshot does not count toward the limit. Default: 1
   * GiB.
   */
  readonly maxBytes?: number | undefined;
}

/**
 * Creates an in-memory storage backend for tests, experiments and clusters that can afford to lose their data. Throws
 * {@link InvalidArgumentError} for invalid options.
 *
 * The data is lost when the process exits. It survives closing and reopening the same object, so a test can restart a
 * node. Each new object has a unique store ID, which lets the cluster detect that a restarted process has lost its log
 * and its vote. Such a node receives the log like a learner and cannot vote until it is readmitted.
 *
 * @example
 * ```ts
 * import { memoryStorage } from '@raft/storage-memory';
 *
 * const storage = memoryStorage(); // pass it to startNode
 * ```
 */
export function memoryStorage(options: MemoryStorageOptions = {}): Storage {
  warnOfMisspeltOptions(options, { maxBytes: true });
  const { maxBytes = 1024 * 1024 * 1024 } = options;
  if (!Number.isSafeInteger(maxBytes) || maxBytes < 1) {
    throw new InvalidArgumentError(`invalid maxBytes ${maxBytes}: must be a positive integer`);
  }
  return new MemoryStorage(maxBytes);
}

class MemoryStorage implements Storage {
  readonly volatile = true;
  readonly #storeId = crypto.randomUUID();
  readonly #log: MemoryLog;
  #identity: StorageIdentity | undefined;
  #hardState: HardState = { term: 0, votedFor: undefined, commitIndex: 0 };
  #snapshot: MemorySnapshot | undefined;
  #writing: SnapshotWriter | undefined;
  #open = false;
  /** Incremented by each `open`, which invalidates snapshot readers from earlier sessions. */
  #session = 0;

  constructor(maxBytes: number) {
    this.#log = new MemoryLog(maxBytes);
  }

  async open(identity: StorageIdentity): Promise<Restored> {
    if (this.#open) throw new StorageError('RAFT_STORAGE_IN_USE', 'the memory storage is already open; close it first');
    this.#identity ??= { ...identity };
    for (const key of ['clusterId', 'nodeId', 'groupId'] as const) {
      if (this.#identity[key] === identity[key]) continue;
      const message = `the storage belongs to ${key} ${this.#identity[key]}, not ${identity[key]}; use a separate storage for each node and group`;
      throw new StorageError('RAFT_STORAGE_IDENTITY', message);
    }
    this.#open = true;
    this.#session++;
    return {
      storeId: this.#storeId,
      hardState: this.#hardState,
      firstIndex: this.#log.firstIndex,
      lastIndex: this.#log.lastIndex,
      terms: this.#log.terms(),
      configurations: this.#log.entriesOfType(EntryType.configuration),
      snapshot: this.#snapshot?.meta,
      repairs: [],
    };
  }

  async append(batch: LogBatch): Promise<void> {
    this.#use();
    this.#log.apply(batch);
    if (batch.hardState) this.#hardState = { ...batch.hardState };
  }

  async entries(from: LogIndex, to: LogIndex, maxBytes: number): Promise<Entry[]> {
    this.#use();
    return this.#log.read(from, to, maxBytes);
  }

  async compact(through: LogIndex): Promise<void> {
    this.#use();
    this.#log.compact(through);
  }

  async createSnapshot(meta: SnapshotMeta): Promise<SnapshotWriter> {
    this.#use();
    checkNewSnapshot(meta.index, this.#snapshot?.meta.index ?? 0, this.#writing !== undefined);
    this.#writing = memorySnapshotWriter(meta, (snapshot) => {
      this.#writing = undefined;
      this.#snapshot = snapshot ?? this.#snapshot;
    });
    return this.#writing;
  }

  async openSnapshot(): Promise<SnapshotReader | undefined> {
    this.#use();
    const session = this.#session;
    return this.#snapshot && memorySnapshotReader(this.#snapshot, () => !this.#open || this.#session !== session);
  }

  async close(): Promise<void> {
    await this.#writing?.abort();
    this.#open = false;
  }

  #use(): void {
    if (!this.#open) throw new StorageError('RAFT_STORAGE_CLOSED', 'the memory storage is not open');
  }
}
