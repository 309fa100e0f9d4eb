import type { HardState, LogBatch, SnapshotMeta, Storage, StorageIdentity, TermRun } from '@raft/core';
import { memoryStorage } from './memory-storage.js';

/**
 * The record store behind {@link journaledStorage}. Each record is an object that `structuredClone` can copy, and must
 * be read back unchanged.
 */
export interface Journal {
  /** Resolves with all records, in order. Rejects while another process has the journal open. */
  open(): Promise<readonly unknown[]>;
  /**
   * Appends a record and resolves once it is durable. A crash before then may lose the record, but must not leave a
   * partial one.
   */
  append(record: unknown): Promise<void>;
  /**
   * Atomically replaces all records with a single one, and resolves once it is durable. After a crash, the journal
   * contains either the old records or the new one.
   */
  replace(record: unknown): Promise<void>;
  /** Idempotent, and safe to call after `open` has failed. */
  close(): Promise<void>;
}

/** The first record of a journal: a checkpoint of the full state. Every later record is a {@link LogBatch}. */
interface Checkpoint {
  readonly owner: StorageIdentity;
  readonly storeId: string;
  readonly snapshot?: { readonly meta: SnapshotMeta; readonly chunks: readonly Uint8Array[] } | undefined;
  readonly log: LogBatch;
}

/**
 * Creates a durable storage backend from a journal. All data is kept in memory and also written to the journal, which
 * the next `open` replays. Use it for logs and snapshots of a few megabytes, on platforms without a dedicated backend,
 * such as a browser's database.
 */
export function journaledStorage(journal: Journal): Storage {
  let memory = memoryStorage();
  let about: Pick<Checkpoint, 'owner' | 'storeId'>;
  let hardState: HardState | undefined;
  let base: TermRun = { index: 0, term: 0 };
  let last: Promise<unknown> = Promise.resolve();

  /** Serializes calls, so that no call observes data that is not durable yet. */
  function serialize<T>(call: () => Promise<T>): Promise<T> {
    const result = last.then(call);
    last = result.catch(() => {});
    return result;
  }

  /** Closes the storage if the write fails, because the contents of the journal are then unknown. */
  async function durably(write: Promise<void>): Promise<void> {
    try {
      await write;
    } catch (error) {
      await memory.close();
      throw error;
    }
  }

  async function apply(batch: LogBatch): Promise<void> {
    await memory.append(batch);
    hardState = batch.hardState ?? hardState;
    base = batch.resetTo ?? base;
  }

  async function restore(identity: StorageIdentity, records: readonly unknown[]): Promise<void> {
    const [first = { owner: identity, storeId: crypto.randomUUID(), log: { entries: [] } }, ...batches] = records;
    const { owner, storeId, snapshot, log } = first as Checkpoint;
    about = { owner, storeId };
    memory = memoryStorage();
    await memory.open(owner);
    if (snapshot !== undefined) {
      const writer = await memory.createSnapshot(snapshot.meta);
      for (const chunk of snapshot.chunks) await writer.write(chunk);
      await writer.commit();
    }
    for (const batch of [log, ...(batches as LogBatch[])]) await apply(batch);
    await memory.close();
  }

  async function writeCheckpoint(): Promise<void> {
    const reader = await memory.openSnapshot();
    const chunks: Uint8Array[] = [];
    for await (const chunk of reader?.chunks() ?? []) chunks.push(chunk);
    const snapshot = reader && { meta: reader.meta, chunks };
    const entries = await memory.entries(base.index + 1, Infinity, Infinity);
    await journal.replace({ ...about, snapshot, log: { hardState, resetTo: base, entries } } satisfies Checkpoint);
  }

  const storage: Storage = {
    async open(identity) {
      try {
        await restore(identity, await journal.open());
        const restored = await memory.open(identity); // rejects if the journal belongs to a different node
        await writeCheckpoint();
        return { ...restored, storeId: about.storeId };
      } catch (error) {
        await storage.close();
        throw error;
      }
    },
    append: (batch) =>
      serialize(async () => {
        await apply(batch);
        await durably(journal.append(batch));
      }),
    entries: (from, to, maxBytes) => serialize(() => memory.entries(from, to, maxBytes)),
    compact: (through) =>
      serialize(async () => {
        const [entry] = through > base.index ? await memory.entries(through, through, 0) : [];
        await memory.compact(through);
        if (entry === undefined) return;
        base = { index: entry.index, term: entry.term };
        await durably(writeCheckpoint());
      }),
    createSnapshot: (meta) =>
      serialize(async () => {
        const writer = await memory.createSnapshot(meta);
        const commit = (): Promise<void> => serialize(() => writer.commit().then(() => durably(writeCheckpoint())));
        return { ...writer, commit };
      }),
    openSnapshot: () => serialize(() => memory.openSnapshot()),
    close: () =>
      serialize(async () => {
        await memory.close();
        await journal.close();
      }),
  };
  return storage;
}
