import { StorageError } from '@raft/core';
import type { Entry, LogBatch, LogIndex, NodeId, Restored, SnapshotMeta, Storage, StorageIdentity } from '@raft/core';
import { joined } from '@raft/core/internal';
import type { StorageSuiteOptions } from '../../../storage-suite/index.js';
import type { StorageWorld } from '../../../storage-suite/world.js';
import { describe } from '../../../values.js';
import { messageOf, must, Violation } from '../../shared/violation.js';

/** The storage backend under test, described with the storage suite's options. */
export type OwnStorage = Pick<StorageSuiteOptions, 'open' | 'supports'>;

/** The state that a storage restores when it is opened, without the parts that differ between backends. */
type RestoredState = Omit<Restored, 'storeId' | 'repairs'>;

/**
 * Runs a storage under test beside a simulated disk. The storage gets every write that becomes durable on the disk, in
 * the same order, and every read, and must return the same data, also after a crash. The simulated disk alone
 * determines delays and failures.
 */
export class Mirror {
  readonly #id: NodeId;
  readonly #own: OwnStorage;
  readonly #violated: (error: unknown) => void;
  #world: StorageWorld | undefined;
  /** Undefined while the storage is closed. */
  #storage: Storage | undefined;
  /** Identity of the current data; undefined until the storage reports it. */
  #storeId: string | undefined;
  /** Whether the storage has crashed since it was last opened. */
  #hasCrashed = false;
  #work: Promise<void> = Promise.resolve();

  constructor(id: NodeId, own: OwnStorage, violated: (error: unknown) => void) {
    this.#id = id;
    this.#own = own;
    this.#violated = violated;
  }

  /** Resolves when all operations so far have finished. */
  idle(): Promise<void> {
    return this.#work;
  }

  open(identity: StorageIdentity, expected: RestoredState): void {
    this.#then('open', async () => {
      this.#world ??= await this.#own.open();
      const storage = this.#world.storage();
      const { storeId, hardState, firstIndex, lastIndex, terms, configurations, snapshot } =
        await storage.open(identity);
      this.#storage = storage;
      this.#compare('the store id', storeId, (this.#storeId ??= storeId));
      const found = { hardState, firstIndex, lastIndex, terms, configurations, snapshot };
      // A crash may undo a compaction that was not durable, so the log may begin earlier than expected.
      const isLonger = this.#hasCrashed && firstIndex < expected.firstIndex;
      this.#hasCrashed = false;
      this.#compare('the restored state', isLonger ? from(expected.firstIndex, found) : found, expected);
      if (isLonger) await storage.compact(expected.firstIndex - 1);
    });
  }

  append(batch: LogBatch): void {
    this.#use('append', (storage) => storage.append(batch));
  }

  compact(through: LogIndex): void {
    this.#use('compact', (storage) => storage.compact(through));
  }

  snapshot(meta: SnapshotMeta, chunks: readonly Uint8Array[]): void {
    this.#use('write a snapshot', async (storage) => {
      const writer = await storage.createSnapshot(meta);
      for (const chunk of chunks) await writer.write(chunk.slice());
      await writer.commit();
    });
  }

  /**
   * Compares a range of entries. `expected` is undefined if the first entry is compacted, which the storage must
   * report.
   */
  entries(from: LogIndex, to: LogIndex, maxBytes: number, expected: readonly Entry[] | undefined): void {
    this.#use('read entries', async (storage) => {
      const what = `entries ${from} to ${to} within ${maxBytes} bytes`;
      if (expected !== undefined) this.#compare(what, await storage.entries(from, to, maxBytes), expected);
      else
        await storage.entries(from, to, maxBytes).then(
          () => this.#compare(what, 'a successful read', 'RAFT_STORAGE_COMPACTED'),
          (error: unknown) => this.#compare(what, codeOf(error), 'RAFT_STORAGE_COMPACTED'),
        );
    });
  }

  compareSnapshot(meta: SnapshotMeta, chunks: readonly Uint8Array[]): void {
    this.#use('read the snapshot', async (storage) => {
      const reader = await storage.openSnapshot();
      must(reader !== undefined, () => `the storage of ${this.#id} has no snapshot`);
      const found: Uint8Array[] = [];
      for await (const chunk of reader.chunks()) found.push(chunk.slice());
      this.#compare('the snapshot', { meta: reader.meta, data: joined(found) }, { meta, data: joined(chunks) });
      await reader.close();
    });
  }

  close(): void {
    this.#then('close', async () => {
      const storage = this.#storage;
      this.#storage = undefined;
      await storage?.close();
    });
  }

  /** Simulates a power failure if the storage's test environment supports it, and closes the storage otherwise. */
  crash(): void {
    if (this.#own.supports?.crash !== true) return this.close();
    this.#then('crash', async () => {
      if (this.#storage !== undefined) await this.#world?.crash?.();
      this.#hasCrashed = true;
      this.#storage = undefined;
    });
  }

  /** Deletes all data of the storage. */
  wipe(): void {
    this.close();
    this.#then('dispose', async () => {
      const world = this.#world;
      this.#world = undefined;
      this.#storeId = undefined;
      await world?.dispose();
    });
  }

  #use(what: string, task: (storage: Storage) => Promise<void>): void {
    this.#then(what, async () => {
      const storage = this.#storage;
      must(storage !== undefined, () => 'the storage is not open');
      await task(storage);
    });
  }

  #then(what: string, task: () => Promise<void>): void {
    this.#work = this.#work.then(task).catch((error: unknown) => {
      const message = error instanceof Violation ? '' : `the storage of ${this.#id} cannot ${what}: `;
      this.#violated(new Violation(`${message}${messageOf(error)}`, { cause: error }));
    });
  }

  #compare(what: string, found: unknown, expected: unknown): void {
    must(
      describe(found) === describe(expected),
      () => `the storage of ${this.#id}: ${what} should be ${describe(expected)}, not ${describe(found)}`,
    );
  }
}

/** The restored state as it would be after a compaction up to `firstIndex`. */
function from(firstIndex: LogIndex, restored: RestoredState): RestoredState {
  const index = firstIndex - 1;
  const term = restored.terms.findLast((run) => run.index <= index)?.term ?? 0;
  return {
    ...restored,
    firstIndex,
    terms: [{ index, term }, ...restored.terms.filter((run) => run.index > index)],
    configurations: restored.configurations.filter((entry) => entry.index > index),
  };
}

const codeOf = (error: unknown): string => (error instanceof StorageError ? error.code : messageOf(error));
