import type { Readable, Writable } from 'node:stream';

/** The two directions of one HTTP request, whatever its path and whether or not it is served. */
export interface HttpRequest {
  readonly input: Readable;
  readonly output: Writable;
  /** Frees the request without the client's cooperation. Over HTTP/1.1, this closes the connection. */
  abort(): void;
}

/**
 * The requests of one connection that still hold memory. A request outlives its call, or its refusal, until the client
 * has sent all of it and read all of the response.
 */
export class OpenRequests {
  /** For each request, when a check first found its response ended. */
  readonly #endedAt = new Map<HttpRequest, number | undefined>();

  get size(): number {
    return this.#endedAt.size;
  }

  add(request: HttpRequest): void {
    const { input, output } = request;
    this.#endedAt.set(request, undefined);
    let open = Object.is(input, output) ? 1 : 2;
    const closed = (): void => void (--open === 0 && this.#endedAt.delete(request));
    if (open === 2) input.on('close', closed);
    output.on('close', closed);
    // Data starts to flow on the next tick. It is discarded unless a call listens by then.
    input.resume();
  }

  /** Aborts the requests that are still open `timeoutMs` after the server ended their response. */
  check(now: number, timeoutMs: number): void {
    for (const [request, endedAt] of this.#endedAt) {
      if (!request.output.writableEnded) continue;
      if (endedAt === undefined) this.#endedAt.set(request, now);
      else if (now - endedAt >= timeoutMs) request.abort();
    }
  }
}
