/** The part of a connection's limits that waiting calls may use. */
const share = 7 / 8;
/** Streams that renew leases get more, because a lock's holder depends on them. */
const urgentShare = 15 / 16;

/**
 * The calls of one connection that wait for other calls, such as watches and lock requests. If they could fill the
 * connection, the write or unlock that they wait for would never be read.
 *
 * Further ones fail with `RAFT_OVERLOADED`, which `KvClient` retries, for a watch until the call's timeout.
 */
export class WaitingCalls {
  readonly #maxCalls: number;
  readonly #maxBytes: number;
  readonly #requestBytes = new Map<object, number>();
  #bytes = 0;

  /** Takes the connection's limits for calls of all kinds. */
  constructor(maxCalls: number, maxBytes: number) {
    this.#maxCalls = maxCalls;
    this.#maxBytes = maxBytes;
  }

  /** Returns whether the call may wait. If so, it counts until {@link delete}. */
  admit(call: object, requestBytes: number, isUrgent = false): boolean {
    if (this.#requestBytes.has(call)) return true;
    const part = isUrgent ? urgentShare : share;
    if (this.#requestBytes.size + 1 > part * this.#maxCalls) return false;
    if (this.#bytes + requestBytes > part * this.#maxBytes) return false;
    this.#requestBytes.set(call, requestBytes);
    this.#bytes += requestBytes;
    return true;
  }

  delete(call: object): void {
    if (this.#requestBytes.size === 0) return;
    this.#bytes -= this.#requestBytes.get(call) ?? 0;
    this.#requestBytes.delete(call);
  }
}
