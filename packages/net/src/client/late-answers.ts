type Handler = (answer: Uint8Array) => void;

/** The requests of one connection that have timed out, but whose answers are still of use to the caller. */
export class LateAnswers {
  readonly #requests = new Map<number, { readonly until: number; readonly handler: Handler }>();

  /** Passes an answer that comes before `until` to `handler`. Both times are milliseconds on one clock. */
  expect(id: number, until: number, now: number, handler: Handler): void {
    // The oldest are first, so those that no answer has removed leave here.
    for (const [oldId, old] of this.#requests) {
      if (old.until > now) break;
      this.#requests.delete(oldId);
    }
    if (until > now) this.#requests.set(id, { until, handler });
  }

  receive(id: number, answer: Uint8Array): void {
    const request = this.#requests.get(id);
    this.#requests.delete(id);
    request?.handler(answer);
  }

  /** The connection has closed. */
  clear(): void {
    this.#requests.clear();
  }
}
