import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { warnOfFailure } from './sessions.js';

/** `res` and `next` are missing outside Express, and in `store.load`. */
export interface SessionRequest {
  readonly sessionID?: string;
  readonly session?: { touch?(): unknown; save?(callback: (error: unknown) => void): unknown } | null;
  readonly httpVersionMajor?: number;
  readonly res?: ServerResponse | undefined;
  readonly next?: ((error: unknown) => void) | undefined;
}

/** The data of each request's session when it was last loaded or saved. */
const stored = new WeakMap<SessionRequest, string>();

/** Like express-session, does not count the cookie as data. */
function dataOf(session: object | null | undefined): string {
  try {
    return JSON.stringify({ ...session, cookie: undefined });
  } catch {
    // Saving the session reports the error.
    return '';
  }
}

export function noteStored(request: SessionRequest, session: object | null | undefined): void {
  stored.set(request, dataOf(session));
}

/**
 * Holds a response whose socket cannot be corked. express-session's `end` starts the save and sends the headers in one
 * step, so this saves a changed session first, and calls that `end` after the request's `pendingWrites`.
 */
export function deferEnd(
  request: SessionRequest,
  response: ServerResponse,
  pendingWrites: () => Promise<void>[],
): void {
  const end = response.end.bind(response);
  let isDeferred = false;
  response.end = (...args: unknown[]) => {
    if (isDeferred) return response;
    const { session, next = warnOfFailure } = request;
    let failure: unknown;
    const data = session && dataOf(session);
    const writes = pendingWrites();
    if (data && session.save && data !== stored.get(request)) {
      session.touch?.();
      // Wait for the callback, because a wrapper of the store can hide this save from `pendingWrites`.
      writes.push(new Promise((resolve) => void session.save?.(resolve)).then((error) => void (failure = error)));
    }
    if (writes.length === 0) return Reflect.apply(end, undefined, args) as ServerResponse;

    // Error handlers check `headersSent` before they respond again. Only in HTTP/2 does `writeHead` send anything.
    if (request.httpVersionMajor === 2)
      Object.defineProperty(response, 'headersSent', { value: true, configurable: true });
    else if (!response.headersSent) response.writeHead(response.statusCode);
    isDeferred = true;
    const sent = Promise.all(writes)
      .then(() => {
        Reflect.deleteProperty(response, 'headersSent');
        Reflect.apply(end, undefined, args);
        if (failure) setImmediate(next, failure);
      })
      .catch(next);
    if (request.httpVersionMajor !== 2 && response.socket) keepOpen(response.socket, sent);
    return response;
  };
}

/** Express destroys the socket if a handler throws after it has responded. The client should still get that response. */
function keepOpen(socket: Socket, until: Promise<void>): void {
  const { destroy } = socket;
  const restored = until.then(() => (socket.destroy = destroy));
  socket.destroy = (...args) => {
    void restored.then(() => setImmediate(() => destroy.apply(socket, args)));
    return socket;
  };
}
