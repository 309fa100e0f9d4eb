import { StorageError } from '@raft/core';
import type {
  Entry,
  LogBatch,
  LogIndex,
  Restored,
  SnapshotMeta,
  SnapshotReader,
  SnapshotWriter,
  Storage,
  StorageIdentity,
} from '@raft/core';
import type { EventQueue } from '../../shared/event-queue.js';
import type { StoredSnapshot } from '../../shared/content.js';
import type { NodeDisk, DiskOperation, DiskWrite } from './disk.js';
import type { Process } from '../../shared/process.js';

export interface StorageWatcher {
  /** Called before the storage accepts or refuses the batch. */
  appending(batch: LogBatch): void;
  appended(batch: LogBatch): void;
  /** The storage rejected a batch because the disk is full. */
  refused(batch: LogBatch): void;
  /** The storage rejected a chunk of a snapshot because the disk is full. */
  snapshotRefused(): void;
  /** An operation failed because of an injected fault. */
  failed(operation: DiskOperation): void;
  compacting(): void;
  /** The corrupt part of a snapshot was read. */
  corruptionRead(): void;
}

/** The storage through which one process uses the simulated disk. */
export class SimulatedStorage implements Storage {
  readonly #disk: NodeDisk;
  readonly #process: Process;
  readonly #agenda: EventQueue;
  readonly #watcher: StorageWatcher | undefined;
  #state: 'new' | 'open' | 'broken' | 'closed' = 'new';
  /**
   * Number of rejected batches whose callers have not been notified yet. Later batches are rejected too, because they
   * would leave a gap in the log.
   */
  #refusals = 0;
  #writer: object | undefined;

  constructor(disk: NodeDisk, process: Process, agenda: EventQueue, watcher?: StorageWatcher) {
    this.#disk = disk;
    this.#process = process;
    this.#agenda = agenda;
    this.#watcher = watcher;
  }

  async open(identity: StorageIdentity): Promise<Restored> {
    if (this.#state === 'closed') this.#state = 'new';
    await this.#wait('open');
    if (this.#disk.owner !== undefined)
      throw new StorageError('RAFT_STORAGE_IN_USE', 'the disk is locked by another process');
    this.#disk.owner = this;
    this.#state = 'open';
    const { written, storeId } = this.#disk;
    const repairs = this.#disk.repairs;
    this.#disk.repairs = [];
    const restored = {
      hardState: written.hardState,
      firstIndex: written.base.index + 1,
      lastIndex: written.lastIndex,
      terms: written.terms(),
      configurations: written.configurations(),
      snapshot: written.snapshot?.meta,
    };
    this.#disk.mirror?.open(identity, restored);
    return { ...restored, storeId, repairs };
  }

  append(batch: LogBatch): Promise<void> {
    if (this.isOpen) this.#watcher?.appending(batch);
    const failure = this.#errorOf('append');
    if (failure !== undefined) return this.#later(() => Promise.reject(failure));
    if (this.#lacksSpaceFor(batch)) return this.#refuse(batch);
    this.#watcher?.appended(batch);
    return this.#write({
      canTear: true,
      apply: (content) => content.append(batch),
      mirror: (mirror) => mirror.append(batch),
    });
  }

  /** Returns the entries that are durable at the time of the call. */
  entries(from: LogIndex, to: LogIndex, maxBytes: number): Promise<Entry[]> {
    const failure = this.#errorOf('entries');
    const { durable } = this.#disk;
    const found = durable.read(from, to, maxBytes);
    const { index } = durable.base;
    if (failure === undefined) this.#disk.mirror?.entries(from, to, maxBytes, from <= index ? undefined : found);
    return this.#later(() => {
      if (failure !== undefined) throw failure;
      if (from <= index) throw new StorageError('RAFT_STORAGE_COMPACTED', `entry ${from} is compacted`);
      return found;
    });
  }

  compact(through: LogIndex): Promise<void> {
    this.#watcher?.compacting();
    const failure = this.#errorOf('compact');
    if (failure !== undefined) return this.#later(() => Promise.reject(failure));
    return this.#write({
      canTear: false,
      apply: (content) => content.compact(through),
      mirror: (mirror) => mirror.compact(through),
    });
  }

  async createSnapshot(meta: SnapshotMeta): Promise<SnapshotWriter> {
    if (this.#writer !== undefined)
      throw new StorageError('RAFT_STORAGE_IO', 'another snapshot is already being written');
    const chunks: Uint8Array[] = [];
    const writer: SnapshotWriter = {
      write: async (chunk) => {
        this.#checkWriter(writer);
        // The caller may reuse its buffer.
        chunks.push(chunk.slice());
        await this.#wait('write');
        if (!this.#disk.isFull) return;
        this.#watcher?.snapshotRefused();
        throw new StorageError('RAFT_STORAGE_FULL', 'cannot write a snapshot chunk: the disk is full');
      },
      commit: async () => {
        this.#checkWriter(writer);
        this.#writer = undefined;
        await this.#commit({ meta, chunks, corruption: this.#disk.nextCorruption });
      },
      abort: async () => {
        if (this.#writer === writer) this.#writer = undefined;
      },
    };
    this.#writer = writer;
    await this.#wait('createSnapshot');
    return writer;
  }

  async openSnapshot(): Promise<SnapshotReader | undefined> {
    await this.#wait('openSnapshot');
    const { snapshot } = this.#disk.durable;
    if (snapshot === undefined) return undefined;
    this.#disk.mirror?.compareSnapshot(snapshot.meta, snapshot.chunks);
    let isOpen = true;
    const wait = (): Promise<void> => {
      if (!isOpen) throw new StorageError('RAFT_STORAGE_CLOSED', 'the snapshot reader is closed');
      return this.#wait('read');
    };
    const size = snapshot.chunks.reduce((sum, chunk) => sum + chunk.length, 0);
    const asRead = (chunk: Uint8Array, at: number): Uint8Array => this.#asRead(snapshot, size, chunk, at);
    return {
      meta: snapshot.meta,
      size,
      async *chunks(offset = 0) {
        let at = 0;
        for (const chunk of snapshot.chunks) {
          if (offset < at + chunk.length) {
            await wait();
            yield asRead(chunk, at).slice(Math.max(0, offset - at));
          }
          at += chunk.length;
        }
      },
      async close() {
        isOpen = false;
      },
    };
  }

  #asRead({ corruption }: StoredSnapshot, size: number, chunk: Uint8Array, at: number): Uint8Array {
    const position = corruption === undefined ? -1 : Math.floor(corruption.at * size) - at;
    if (corruption === undefined || position < 0 || position >= chunk.length) return chunk;
    this.#watcher?.corruptionRead();
    if (corruption.isSeen)
      throw new StorageError('RAFT_STORAGE_CORRUPT', `the snapshot is corrupt at offset ${at + position}`);
    return chunk.map((byte, i) => (i === position ? byte ^ 1 : byte));
  }

  /** Resolves when all earlier writes are durable. */
  async close(): Promise<void> {
    const { isOpen } = this;
    const failure = isOpen ? this.#errorOf('close') : undefined;
    this.#state = 'closed';
    this.#writer = undefined;
    if (isOpen && failure === undefined)
      await this.#write({ canTear: false, apply: () => {}, mirror: (mirror) => mirror.close() });
    if (this.#disk.owner === this) this.#disk.owner = undefined;
    if (failure !== undefined) await this.#later(() => Promise.reject(failure));
  }

  get isOpen(): boolean {
    return this.#state === 'open' && this.#process.isAlive;
  }

  #lacksSpaceFor({ entries, truncateFrom, resetTo }: LogBatch): boolean {
    if (this.#refusals > 0) return true;
    if (!this.#disk.isFull) return false;
    const isSmall = entries.length === 0 && truncateFrom === undefined && resetTo === undefined;
    return !isSmall || !this.#disk.hasReserve;
  }

  /** Rejects the batch after all earlier writes have settled: appends settle in the order of their calls. */
  #refuse(batch: LogBatch): Promise<void> {
    this.#refusals++;
    this.#watcher?.refused(batch);
    return new Promise((_, reject) => {
      const settle = (): void => {
        this.#refusals--;
        reject(new StorageError('RAFT_STORAGE_FULL', 'the disk is full: free some space'));
      };
      this.#disk.write({ canTear: false, apply: () => {}, done: () => this.#process.run('arrival', settle) });
    });
  }

  #commit(snapshot: StoredSnapshot): Promise<void> {
    const failure = this.#errorOf('commit');
    if (failure !== undefined) return this.#later(() => Promise.reject(failure));
    return this.#write({
      canTear: true,
      apply: (content) => {
        content.snapshot = snapshot;
        this.#disk.nextCorruption = undefined;
      },
      mirror: (mirror) => mirror.snapshot(snapshot.meta, snapshot.chunks),
    });
  }

  /** Resolves when the write is durable. */
  #write(write: Omit<DiskWrite, 'done'>): Promise<void> {
    return new Promise((resolve) => this.#disk.write({ ...write, done: () => this.#process.run('arrival', resolve) }));
  }

  #checkWriter(writer: object): void {
    if (this.#writer !== writer) throw new StorageError('RAFT_STORAGE_CLOSED', 'the snapshot was committed or aborted');
  }

  /**
   * Returns the error of an operation that is not possible at the moment. An injected fault takes effect here and
   * breaks the storage.
   */
  #errorOf(operation: DiskOperation): StorageError | undefined {
    // A state machine that yields to the real event loop can resume after its process has crashed. Its node must not
    // reach the disk then.
    if (!this.#process.isAlive || this.#state === 'closed' || (this.#state === 'new' && operation !== 'open'))
      return new StorageError('RAFT_STORAGE_CLOSED', 'the storage is not open');
    if (this.#state === 'broken')
      return new StorageError('RAFT_STORAGE_IO', 'the storage is unusable after an I/O error');
    if (this.#disk.failing !== operation) return undefined;
    this.#disk.failing = undefined;
    this.#state = 'broken';
    this.#watcher?.failed(operation);
    return new StorageError('RAFT_STORAGE_IO', `simulated disk failure during ${operation}`);
  }

  #wait(operation: DiskOperation): Promise<void> {
    const failure = this.#errorOf(operation);
    return this.#later(() => {
      if (failure !== undefined) throw failure;
    });
  }

  /** Settles with the result of `answer` after the time that the disk needs for a read. */
  #later<T>(answer: () => T | Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      this.#agenda.after(this.#disk.delay(this.#disk.profile.readMs), () =>
        this.#process.run('arrival', () => {
          try {
            resolve(answer());
          } catch (error) {
            reject(error);
          }
        }),
      );
    });
  }
}
