import type { FailStop } from '@raft/storage-common';
import { storageError } from '../errors.js';

/**
 * Serializes writes to LevelDB and rejects all writes after one fails. A failed write can leave a partial record in
 * LevelDB's WAL. Records appended after it would be lost, because recovery treats the partial record as corruption.
 */
export class WriteTurns {
  readonly #failure: FailStop;
  #last: Promise<unknown> = Promise.resolve();
  #taken = 0;

  constructor(failure: FailStop) {
    this.#failure = failure;
  }

  /** The number of writes submitted so far. */
  get taken(): number {
    return this.#taken;
  }

  /** Queues a write. `action` completes the sentence "cannot …". After a failure, rejects with the first error. */
  take(action: string, write: () => Promise<void>): Promise<void> {
    this.#taken++;
    const turn = this.#last.then(async () => {
      this.#failure.check();
      try {
        await write();
      } catch (error) {
        throw this.#failure.fail(storageError(error, action));
      }
    });
    this.#last = turn.catch(() => undefined);
    return turn;
  }
}
