import type { Logger } from '@raft/core';
import { bindContext, deepEqual } from '@raft/core/internal';

export type Listener = (value: unknown, previous: unknown) => unknown;

/** A result that subscribers share. Listeners get copies, which they may modify. */
export interface SharedResult {
  readonly value: unknown;
  copy(): unknown;
}

/** Calls one listener, one call at a time. A slow listener skips to the latest result, and delays nobody else. */
export class Subscriber {
  readonly #listener: Listener;
  readonly #logger: Logger;
  readonly #isActive: () => boolean;
  #latest: SharedResult | undefined;
  #isBusy = false;

  constructor(listener: Listener, logger: Logger, isActive: () => boolean) {
    this.#listener = bindContext(listener);
    this.#logger = logger;
    this.#isActive = isActive;
  }

  /** Never rejects. */
  async offer(result: SharedResult): Promise<void> {
    let previous = this.#latest;
    this.#latest = result;
    if (this.#isBusy || result === previous) return;
    this.#isBusy = true;
    while (this.#isActive()) {
      const current = this.#latest;
      try {
        await this.#listener(current.copy(), previous?.copy());
      } catch (error) {
        this.#logger('error', 'a listener passed to subscribe threw an error', { event: 'callback_failed', error });
      }
      if (deepEqual(current.value, this.#latest.value)) break;
      previous = current;
    }
    this.#isBusy = false;
  }
}
