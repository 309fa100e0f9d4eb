import session, { type Store } from 'express-session';
import { sessionStore as plainStore, type SessionStore } from './fastify-session.js';
import type { AdapterKv } from './options.js';
import { noteCopy, type SessionStoreOptions } from './sessions.js';

export type { SessionStore, SessionStoreOptions };

/** Creates a store for express-session. `@fastify/session` accepts it too. */
export function sessionStore(kv: AdapterKv, options: SessionStoreOptions = {}): SessionStore & Store {
  // The middleware needs the methods of its base class, which is abstract only in the type declarations.
  const base = Reflect.construct(session.Store, []) as Store;
  base.createSession = (request, data) =>
    noteCopy(data, session.Store.prototype.createSession.call(base, request, data));
  return Object.assign(base, plainStore(kv, options));
}
