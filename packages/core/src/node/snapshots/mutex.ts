/** A FIFO mutex. A storage backend can write only one snapshot at a time, whether taken locally or received. */
export class Mutex {
  #last: Promise<void> = Promise.resolve();

  /** Acquires the lock and resolves with a function that releases it. */
  lock(): Promise<() => void> {
    const before = this.#last;
    const { promise, resolve: unlock } = Promise.withResolvers<void>();
    this.#last = promise;
    return before.then(() => unlock);
  }
}
