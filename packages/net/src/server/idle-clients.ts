import type { Clock } from '@raft/core';

/** Finds idle clients to evict. Scan results are cached, so a burst of new clients does not cause one scan each. */
export class IdleClients<Client extends { readonly idleMs: number }> {
  readonly #idleTimeoutMs: number;
  readonly #clock: Clock;
  /** The result of the last scan, sorted by ascending idle time. */
  #found: Client[] = [];
  #nextScanAt = -Infinity;

  constructor(idleTimeoutMs: number, clock: Clock) {
    this.#idleTimeoutMs = idleTimeoutMs;
    this.#clock = clock;
  }

  /** Returns the next client that has been idle for at least `idleTimeoutMs`, longest idle first. */
  next(clients: ReadonlySet<Client>): Client | undefined {
    const isIdle = (client: Client): boolean => clients.has(client) && client.idleMs >= this.#idleTimeoutMs;
    for (let client = this.#found.pop(); client !== undefined; client = this.#found.pop()) {
      if (isIdle(client)) return client;
    }
    const now = this.#clock.now();
    if (now < this.#nextScanAt) return undefined;
    this.#nextScanAt = now + this.#idleTimeoutMs / 100;
    this.#found = [...clients].filter(isIdle).toSorted((a, b) => a.idleMs - b.idleMs);
    return this.#found.pop();
  }
}
