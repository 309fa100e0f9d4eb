import type { FailStop } from '@raft/storage-common';
import type { SuperblockFile } from '../disk/superblock-file.js';
import { storageError } from '../errors.js';
import { superblockName } from '../format/layout.js';

/** The superblock is updated after so much time, writes or bytes, whichever comes first. */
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
 * Keeps the superblock's count of durable writes up to date, in the background. The mark is exact but not synced. So after a loss of
 * power the superblock knows about all writes except those of the last second or so.
 */
export class DurabilityRecorder {
  readonly #options: DurabilityRecorderOptions;
  #bytes = 0;
  #timer: NodeJS.Timeout | undefined;
  #updating: Promise<void> | undefined;

  constructor(options: DurabilityRecorderOptions) {
    this.#options = options;
  }

  /** Must be called after each write. */
  written(bytes: number): void {
    const { writes, file } = this.#options;
    this.#bytes += bytes;
    if (writes() - file.writes >= updateEveryWrites || this.#bytes > updateEveryBytes) this.#start();
    else this.#timer ??= setTimeout(() => this.#start(), updateEveryMs).unref();
  }

  #start(): void {
    clearTimeout(this.#timer);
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
      await file.update(writes());
    } catch (error) {
      // On a full disk the count remains too low. The other slot is whole, and the next update overwrites the torn one.
      const { code } = error as NodeJS.ErrnoException;
      if (code !== 'ENOSPC' && code !== 'EDQUOT') failure.fail(storageError(error, `write ${path}/${superblockName}`));
    }
  }

  /** Records the final count, unless the storage has failed. Nothing may be written any more. */
  async close(): Promise<void> {
    clearTimeout(this.#timer);
    await this.#updating;
    if (!this.#options.failure.error) await this.#update();
  }
}
