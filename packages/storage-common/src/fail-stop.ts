import { StorageError } from '@raft/core';

/**
 * Ends the storage at its first error. After a failed write the disk may hold any part of it, and after a failed fsync a repeated
 * one may succeed although the data are lost. So nothing is written or acknowledged any more.
 */
export class FailStop {
  #error: StorageError | undefined;
  readonly #onFailure: (error: StorageError) => void;

  constructor(onFailure: (error: StorageError) => void) {
    this.#onFailure = onFailure;
  }

  get error(): StorageError | undefined {
    return this.#error;
  }

  /** Throws the first error, if there was one. */
  check(): void {
    if (this.#error) throw this.#error;
  }

  /**
   * Keeps the first error and returns it, also when called with later ones. `RAFT_STORAGE_FULL` becomes `RAFT_STORAGE_IO`: the
   * caller could otherwise believe that freeing some space is enough.
   */
  fail(error: StorageError): StorageError {
    if (!this.#error) {
      const { code, message } = error;
      this.#error =
        code === 'RAFT_STORAGE_FULL' ? new StorageError('RAFT_STORAGE_IO', message, { cause: error }) : error;
      try {
        this.#onFailure(this.#error);
      } catch {
        // An error of the logger must not replace this one, which every caller gets.
      }
    }
    return this.#error;
  }
}
