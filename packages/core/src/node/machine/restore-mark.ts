import { StorageError } from '../../errors.js';
import type { LogBatch, Restored, Storage } from '../../storage.js';
import type { HardState } from '../../types.js';

/**
 * Records durably that an on-disk state is being restored. The state machine stores the snapshot's index before the node
 * can tell whether it has read the whole snapshot. If the node refuses the restore or crashes, the next start must not
 * trust that index.
 *
 * The mark is a stored commit index of 0 next to a snapshot. That needs nothing new from a storage backend, and is safe,
 * because the stored commit index may always be stale.
 */
export class RestoreMark {
  /** While this is set, every write of the hard state keeps the mark. */
  isSet = false;
  #storage!: Storage;
  /** The node's hard state, without the mark: the latest one that it has asked to write, and the latest durable one. */
  #latest!: HardState;
  #durable!: HardState;

  static isIn({ hardState, snapshot }: Restored): boolean {
    return snapshot !== undefined && hardState.commitIndex === 0;
  }

  /** Returns the storage that the node must use. */
  wrap(storage: Storage): Storage {
    this.#storage = storage;
    return {
      ...storage,
      open: async (...args) => {
        const restored = await storage.open(...args);
        this.#latest = this.#durable = restored.hardState;
        return restored;
      },
      append: (batch) => this.#append(batch),
    };
  }

  set(): Promise<void> {
    this.isSet = true;
    return this.#write();
  }

  async clear(): Promise<void> {
    if (!this.isSet) return;
    this.isSet = false;
    await this.#write();
  }

  async #write(): Promise<void> {
    // Any snapshot covers entry 1.
    const write = (): Promise<void> =>
      this.#append({ hardState: { ...this.#latest, commitIndex: Math.max(1, this.#latest.commitIndex) }, entries: [] });
    // A full disk accepts a hard state, unless it follows a batch that is about to be rejected.
    for (let attempts = 1; ; attempts++) {
      try {
        return await write();
      } catch (error) {
        if (attempts === 3 || !(error instanceof StorageError) || error.code !== 'RAFT_STORAGE_FULL') throw error;
      }
    }
  }

  #append(batch: LogBatch): Promise<void> {
    const { hardState } = batch;
    if (hardState === undefined) return this.#storage.append(batch);
    this.#latest = hardState;
    const written = this.#storage.append(
      this.isSet ? { ...batch, hardState: { ...hardState, commitIndex: 0 } } : batch,
    );
    written.then(
      () => (this.#durable = hardState),
      () => (this.#latest = this.#durable),
    );
    return written;
  }
}
