import { StorageError } from '@raft/core';
import { guard, guardLogger, logFailure } from '@raft/core/internal';

/**
 * Stops the storage backend at its first error. A failed write may be partially on disk, and retrying a failed fsync
 * may succeed even though the data is lost. Nothing is written or acknowledged after such an error.
 */
export class FailStop {
  #error: StorageError | undefined;
  readonly #onFailure: (error: StorageError) => void;

  constructor(onFailure: (error: StorageError) => void) {
    // Callers must get the storage error, even if reporting it fails.
    this.#onFailure = guard(onFailure, logFailure(guardLogger(undefined), 'onFailure'));
  }

  get error(): StorageError | undefined {
    return this.#error;
  }

  /** Throws the first error, if there was one. */
  check(): void {
    if (this.#error) throw this.#error;
  }

  /**
   * Records the first error and returns it on this and all later calls. Converts `RAFT_STORAGE_FULL` to
   * `RAFT_STORAGE_IO`, so that the caller does not assume that freeing disk space is enough to continue.
   */
  fail(error: StorageError): StorageError {
    if (!this.#error) {
      const { code, message } = error;
      this.#error =
        code === 'RAFT_STORAGE_FULL' ? new StorageError('RAFT_STORAGE_IO', message, { cause: error }) : error;
      this.#onFailure(this.#error);
    }
    return this.#error;
  }
}
