import type { FailStop } from '@raft/storage-common';
import { storageError } from '../errors.js';

/**
 * Gives LevelDB one write at a time, and none after a failed one. A failed write can leave half a record in LevelDB's log. LevelDB
 * would append later writes after it, and they would be lost: the next start takes the half record for damage.
 */
export class WriteTurns {
  readonly #failure: FailStop;
  #last: Promise<unknown> = Promise.resolve();
  #taken = 0;

  constructor(failure: FailStop) {
    this.#failure = failure;
  }

  /** The number of turns so far. */
  get taken(): number {
    return this.#taken;
  }

  /** `action` completes the sentence "cannot …". Throws the first error of any turn. */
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
