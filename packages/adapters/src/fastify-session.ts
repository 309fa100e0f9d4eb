import type { AdapterKv } from './options.js';
import { type SessionStoreOptions, warnOfFailure, WebSessions } from './sessions.js';

export type { AdapterKv, AdapterOptions } from './options.js';
export type { SessionStoreOptions } from './sessions.js';

// oxlint-disable-next-line typescript/no-explicit-any -- each framework and application declares its own session type
export type SessionCallback = (error: unknown, session?: any) => void;

export interface SessionStore {
  get(id: string, callback: SessionCallback): void;
  /**
   * Succeeds without a write if `session` was loaded from this store under `id`, and has ended since. To recreate such
   * a session, pass a copy.
   */
  set(id: string, session: object, callback?: SessionCallback): void;
  /** Fails with the code `ENOENT` if the session has ended or has another generation. */
  compareAndSet(id: string, generation: string, session: object, callback?: SessionCallback): void;
  /** Renews the stored session, and saves a changed `maxAge`. It never changes the data or restores a session that has ended. */
  touch(id: string, session: object, callback?: SessionCallback): void;
  destroy(id: string, callback?: SessionCallback): void;
  /** Returns an array of all sessions, each with its `id`. */
  all(callback: SessionCallback): void;
  /** Counts the sessions, which takes reading all of them. */
  length(callback: SessionCallback): void;
  /** Destroys all sessions. */
  clear(callback?: SessionCallback): void;
}

/**
 * Creates a store for `@fastify/session` 11.2.2 or later. It does not need express-session. Await
 * `request.session.destroy()`, so that the response follows the logout. If the automatic save fails, Fastify responds
 * with an error.
 *
 * The cookie option `secure` defaults to true, which saves no session over HTTP. With `secure: 'auto'` behind a proxy
 * that terminates TLS, set Fastify's `trustProxy` to the proxy's addresses, or the cookie lacks the `Secure` attribute.
 */
export function sessionStore(kv: AdapterKv, options: SessionStoreOptions = {}): SessionStore {
  const sessions = new WebSessions(kv, options);
  return {
    get: (id, callback) => settle(sessions.get(id), callback),
    set: (id, session, callback) => settle(sessions.set(id, session), callback),
    compareAndSet: (id, generation, session, callback) =>
      settle(sessions.compareAndSet(id, generation, session), callback),
    touch: (id, session, callback) => settle(sessions.touch(id, session), callback),
    destroy: (id, callback) => settle(sessions.destroy(id), callback),
    all: (callback) => settle(sessions.all(), callback),
    length: (callback) => settle(sessions.length(), callback),
    clear: (callback) => settle(sessions.clear(), callback),
  };
}

function settle(call: Promise<unknown>, callback: SessionCallback = warnOfFailure): void {
  void call.then((result) => callback(null, result), callback);
}
