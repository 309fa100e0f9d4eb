import type { FailStop } from '@raft/storage-common';
import { storageError } from '../errors.js';

/**
 * Serializes writes to LevelDB and rejects all writes after one fails. A failed write can leave a partial record in
 * LevelDB's WAL. Records appended after it would be lost, because recovery treats the partial record as corruption.
 */
export class WriteQueue {
  readonly #failure: FailStop;
  #last: Promise<unknown> = Promise.resolve();
  #submitted = 0;

  constructor(failure: FailStop) {
    this.#failure = failure;
  }

  /** The number of writes submitted so far. */
  get submitted(): number {
    return this.#submitted;
  }

  /** Queues a write. `action` completes the sentence "cannot …". After a failure, rejects with the first error. */
  submit(action: string, write: () => Promise<void>): Promise<void> {
    this.#submitted++;
    const queued = this.#last.then(async () => {
      this.#failure.check();
      try {
        await write();
      } catch (error) {
        throw this.#failure.fail(storageError(error, action));
      }
    });
    this.#last = queued.catch(() => undefined);
    return queued;
  }
}
