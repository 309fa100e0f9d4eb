/** The window stays between 256 KiB and 16 MiB. */
const minBytes = 256 * 1024;
const initialBytes = 1024 * 1024;
const maxBytes = 16 * 1024 * 1024;

/** Milliseconds that a client's own commands may add to twice the latency of an idle cluster. */
const toleratedDelayMs = 100;

/**
 * Limits the bytes of a client's commands in flight to what the cluster can commit promptly.
 *
 * The connection, a follower's queue and the leader's log are all FIFO, so a lease renewal waits behind every command in
 * flight. No fixed limit suits both a fast cluster and a slow one. The window therefore follows the latency, as
 * delay-based congestion control does: it doubles with each round trip while it is full and commands are fast, and
 * halves while they are slow. The rest of a burst waits in the client, where renewals pass it.
 */
export class ByteWindow {
  #limit = initialBytes;
  #inFlight = 0;
  /** The estimated latency without a queue. */
  #idleMs = Number.POSITIVE_INFINITY;

  /** A command that is larger than the window is sent on its own. */
  fits(bytes: number): boolean {
    return this.#inFlight === 0 || this.#inFlight + bytes <= this.#limit;
  }

  /** Returns the bytes that are ahead of the new commands. */
  add(bytes: number): number {
    this.#inFlight += bytes;
    return this.#inFlight - bytes;
  }

  /** `latencyMs` is undefined if the commands failed, which says nothing about the queues. */
  remove(bytes: number, bytesAhead: number, latencyMs: number | undefined): void {
    const isFull = 2 * this.#inFlight > this.#limit;
    this.#inFlight -= bytes;
    if (latencyMs === undefined) return;
    this.#idleMs = Math.min(this.#idleMs, latencyMs);
    // A command that was slow with hardly anything ahead of it shows that the cluster itself has become slower.
    if (bytesAhead < minBytes && this.#limit === minBytes) this.#idleMs = latencyMs;
    if (latencyMs > 2 * this.#idleMs + toleratedDelayMs) this.#limit = Math.max(minBytes, this.#limit - bytes / 2);
    else if (isFull) this.#limit = Math.min(maxBytes, this.#limit + bytes);
  }
}
