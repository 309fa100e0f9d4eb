import session, { type Store } from 'express-session';
import type { SessionRequest } from './deferred-end.js';
import { sessionStore as plainStore, type SessionCallback, type SessionStore } from './fastify-session.js';
import { HeldResponses } from './held-responses.js';
import type { AdapterKv } from './options.js';
import { noteCopy, type SessionStoreOptions, warnOfFailure } from './sessions.js';

export type { SessionStore, SessionStoreOptions };

/**
 * Creates a store for express-session. `@fastify/session` accepts it too.
 *
 * A response waits until its session is saved or destroyed, except that a streamed response starts before the save. A
 * request that leaves its session unchanged only renews it, and never overwrites another request's save.
 *
 * On Bun and in HTTP/2, add `compression` before the session middleware, and log out with `destroy()` instead of
 * `unset: 'destroy'`. In HTTP/2, `writeHead` sends the headers immediately, so call it in the callback of
 * `request.session.save()`.
 */
export function sessionStore(kv: AdapterKv, options: SessionStoreOptions = {}): SessionStore & Store {
  // The middleware needs the methods of its base class, which is abstract only in the type declarations.
  const base = Reflect.construct(session.Store, []) as Store;
  const plain = plainStore(kv, options);
  const responses = new HeldResponses();
  base.createSession = (request, data) => {
    responses.attach(request, data);
    return noteCopy(data, session.Store.prototype.createSession.call(base, request, data));
  };
  // The middleware assigns `generate`, and calls it instead of `createSession` for a request without a stored session.
  let generate: ((request: SessionRequest) => void) | undefined;
  Object.defineProperty(base, 'generate', {
    configurable: true,
    get: () => generate,
    set(assigned: (request: SessionRequest) => void) {
      generate = (request) => {
        responses.attach(request);
        assigned.call(base, request);
      };
    },
  });

  function holding(
    owner: SessionRequest | string | undefined,
    callback: SessionCallback = warnOfFailure,
  ): SessionCallback {
    const release = responses.startWrite(owner);
    return (error) => {
      release();
      callback(error);
    };
  }

  const store: SessionStore = {
    ...plain,
    set: (id, data: { req?: SessionRequest }, callback) => plain.set(id, data, holding(data.req, callback)),
    destroy: (id, callback) => plain.destroy(id, holding(id, callback)),
  };
  return Object.assign(base, store);
}
