import { guard, guardLogger, logFailure } from '@raft/core/internal';

type Handler = (response: Uint8Array) => void;

const onHandlerFailed = logFailure(guardLogger(undefined), 'onLateAnswer');

/** Tracks the timed-out requests of one connection whose responses the caller still wants. */
export class LateAnswers {
  readonly #requests = new Map<number, { readonly until: number; readonly handler: Handler }>();

  /**
   * Passes a response that arrives before `until` to `handler`. `until` and `now` are milliseconds on the same clock.
   */
  expect(id: number, until: number, now: number, handler: Handler): void {
    // Remove expired entries that never got a response. The map iterates oldest first.
    for (const [oldId, old] of this.#requests) {
      if (old.until > now) break;
      this.#requests.delete(oldId);
    }
    if (until > now) this.#requests.set(id, { until, handler: guard(handler, onHandlerFailed) });
  }

  receive(id: number, response: Uint8Array): void {
    const request = this.#requests.get(id);
    this.#requests.delete(id);
    request?.handler(response);
  }

  /** Call when the connection closes. */
  clear(): void {
    this.#requests.clear();
  }
}
