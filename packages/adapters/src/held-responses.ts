import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';

/** `res` is missing outside Express, and in `store.load`. */
export interface SessionRequest {
  readonly sessionID?: string;
  readonly res?: ServerResponse | undefined;
}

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
    let resolve!: () => void;
    const write = new Promise<void>((settle) => (resolve = settle));
    this.#writes.set(owner, write);
    return () => {
      if (this.#writes.get(owner) === write) this.#writes.delete(owner);
      resolve();
    };
  }

  /** Must be called after express-session has wrapped `end`, and before the next middleware runs. */
  attach(request: SessionRequest): void {
    const response = request.res;
    if (typeof response?.socket?.cork !== 'function' || this.#attached.has(response)) return;
    this.#attached.add(response);
    const [write, end] = [response.write.bind(response), response.end.bind(response)];
    const pendingWrite = () => this.#writes.get(request.sessionID ?? '') ?? this.#writes.get(request);
    let corked: Socket | null = null;
    const cork = (): void => {
      if (corked === null) (corked = response.socket)?.cork();
    };
    const uncork = (): void => {
      corked?.uncork();
      corked = null;
    };
    const saveAndEnd = (args: unknown[]): ServerResponse => {
      cork();
      try {
        return Reflect.apply(end, undefined, args) as ServerResponse;
      } finally {
        const saving = pendingWrite();
        if (saving === undefined) uncork();
        else void saving.then(uncork);
      }
    };

    // A later middleware, such as `compression`, can write a redirect's body before `end` starts the save.
    response.write = (...args: unknown[]) => {
      if (response.statusCode >= 300 && response.statusCode < 400) cork();
      const hasCapacity = Reflect.apply(write, undefined, args) as boolean;
      // The writer now waits for `drain`, which a corked socket never emits.
      if (!hasCapacity) uncork();
      return hasCapacity;
    };
    response.end = (...args: unknown[]) => {
      const earlier = pendingWrite();
      if (earlier === undefined) return saveAndEnd(args);
      // The application has not waited for `save` or `destroy`. Node.js uncorks in `end`, so that call must wait.
      // `writeHead` sends nothing, but shows other handlers that the request has a response.
      if (!response.headersSent) response.writeHead(response.statusCode);
      earlier.then(() => saveAndEnd(args)).catch((error: Error) => response.destroy(error));
      return response;
    };
  }
}
