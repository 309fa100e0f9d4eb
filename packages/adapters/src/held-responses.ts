import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { deferEnd, noteStored, type SessionRequest } from './deferred-end.js';

/** In HTTP/2, other responses share the socket. Bun's responses bypass it. */
const canCork = (request: SessionRequest): boolean => request.httpVersionMajor !== 2 && !('bun' in process.versions);

/**
 * Holds a response back until its session is saved or destroyed. express-session withholds only the last byte, but a
 * browser follows a redirect as soon as it has the headers, so another instance would load the old session.
 */
export class HeldResponses {
  /** The latest write in flight. A save is listed by its request, and a deletion by session id, which is all it knows. */
  readonly #writes = new Map<unknown, Promise<void>>();
  readonly #attached = new WeakSet<ServerResponse>();

  /** Returns a function to call when the write has succeeded or failed. */
  startWrite(owner: SessionRequest | string | undefined): () => void {
    if (typeof owner === 'object' && owner?.res && !canCork(owner)) noteStored(owner, owner.session);
    const { promise: write, resolve } = Promise.withResolvers<void>();
    this.#writes.set(owner, write);
    return () => {
      if (this.#writes.get(owner) === write) this.#writes.delete(owner);
      resolve();
    };
  }

  /** Must be called after express-session has wrapped `end`, and before the next middleware runs. */
  attach(request: SessionRequest, loaded?: object): void {
    const response = request.res;
    if (!canCork(request)) noteStored(request, loaded);
    if (typeof response?.socket?.cork !== 'function' || this.#attached.has(response)) return;
    this.#attached.add(response);
    const pendingWrites = (): Promise<void>[] =>
      [request, request.sessionID ?? ''].flatMap((owner) => this.#writes.get(owner) ?? []);
    if (!canCork(request)) return deferEnd(request, response, pendingWrites);
    const [write, end] = [response.write.bind(response), response.end.bind(response)];
    let release: (() => void) | undefined;
    let hasEnded = false;
    const hold = (): void => void (release ??= response.socket ? holdSocket(response.socket) : undefined);
    const flush = (): void => {
      release?.();
      release = undefined;
    };

    // A later middleware, such as `compression`, can write a redirect's body before `end` starts the save.
    response.write = (...args: unknown[]) => {
      if (!hasEnded && response.statusCode >= 300 && response.statusCode < 400) hold();
      const hasCapacity = Reflect.apply(write, undefined, args) as boolean;
      // The writer may wait for `drain` or its callback before it calls `end`, and a held socket triggers neither.
      if (!hasEnded && (!hasCapacity || typeof args.at(-1) === 'function')) flush();
      return hasCapacity;
    };
    response.end = (...args: unknown[]) => {
      hasEnded = true;
      hold();
      try {
        return Reflect.apply(end, undefined, args) as ServerResponse;
      } finally {
        const writes = pendingWrites();
        if (writes.length === 0) flush();
        else void Promise.all(writes).then(flush);
      }
    };
  }
}

/** The sockets that have been held, and whether they are now. */
const isHeld = new WeakMap<Socket, boolean>();

/** Buffers a socket's output until the returned function is called. `cork` is not enough, because `response.end` undoes it. */
function holdSocket(socket: Socket): () => void {
  const release = (): void => {
    if (isHeld.get(socket) !== true) return;
    isHeld.set(socket, false);
    for (let corks = socket.writableCorked; corks > 0; corks--) socket.uncork();
  };
  if (!isHeld.has(socket)) {
    const [uncork, destroy] = [socket.uncork.bind(socket), socket.destroy.bind(socket)];
    socket.uncork = () => void (isHeld.get(socket) === true || uncork());
    // Express destroys the socket if a handler throws after it has responded. The client should still get that response.
    socket.destroy = (...args) => {
      release();
      return destroy(...args);
    };
  }
  isHeld.set(socket, true);
  socket.cork();
  return release;
}
