import type { Clock } from '@raft/core';

/** Finds clients that make room for new ones. A crowd of newcomers costs one scan of all clients, not one each. */
export class IdleClients<Client extends { readonly idleMs: number }> {
  readonly #idleTimeoutMs: number;
  readonly #clock: Clock;
  /** What the last scan has found, the client that has been idle for longest last. */
  #found: Client[] = [];
  #nextScanAt = -Infinity;

  constructor(idleTimeoutMs: number, clock: Clock) {
    this.#idleTimeoutMs = idleTimeoutMs;
    this.#clock = clock;
  }

  /** Returns each time another client that has been idle for `idleTimeoutMs` at least, the longest first. */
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
