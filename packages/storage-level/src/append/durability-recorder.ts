import type { Timer } from '@raft/core';
import { realTime } from '@raft/core/internal';
import type { FailStop } from '@raft/storage-common';
import type { SuperblockFile } from '../disk/superblock-file.js';
import { storageError } from '../errors.js';
import { superblockName } from '../format/layout.js';

/** The superblock is updated when the first of these limits is reached. */
const updateEveryMs = 1000;
const updateEveryWrites = 1000;
const updateEveryBytes = 4 * 1024 * 1024;

export interface DurabilityRecorderOptions {
  readonly path: string;
  readonly file: SuperblockFile;
  readonly failure: FailStop;
  /** The number of durable writes. */
  readonly writes: () => number;
}

/**
 * Updates the superblock's count of durable writes in the background. The per-write mark is exact but is not fsynced,
 * so after a power failure the superblock may not account for about the last second of writes.
 */
export class DurabilityRecorder {
  readonly #options: DurabilityRecorderOptions;
  #bytes = 0;
  #timer: Timer | undefined;
  #updating: Promise<void> | undefined;

  constructor(options: DurabilityRecorderOptions) {
    this.#options = options;
  }

  /** Must be called after each write. */
  written(bytes: number): void {
    const { writes, file } = this.#options;
    this.#bytes += bytes;
    if (writes() - file.superblock.writes >= updateEveryWrites || this.#bytes > updateEveryBytes) this.#start();
    else this.#timer ??= realTime.setTimeout(() => this.#start(), updateEveryMs, { ref: false });
  }

  #start(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    if (this.#updating) return;
    this.#bytes = 0;
    this.#updating = this.#update().finally(() => {
      this.#updating = undefined;
    });
  }

  async #update(): Promise<void> {
    const { file, writes, failure, path } = this.#options;
    try {
      await file.update({ writes: writes() });
    } catch (error) {
      // Tolerate a full disk, which only leaves the count too low. The other slot is intact, and the next update
      // overwrites the torn one.
      const { code } = error as NodeJS.ErrnoException;
      if (code !== 'ENOSPC' && code !== 'EDQUOT') failure.fail(storageError(error, `write ${path}/${superblockName}`));
    }
  }

  /** Records the final count, unless the storage backend has failed. No writes may follow. */
  async close(): Promise<void> {
    this.#timer?.cancel();
    await this.#updating;
    if (!this.#options.failure.error) await this.#update();
  }
}
