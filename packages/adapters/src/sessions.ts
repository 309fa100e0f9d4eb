import { OverloadedError } from '@raft/core';
import { checkInteger } from '@raft/core/internal';
import type { JsonStore } from '@raft/kv';
import { type AdapterKv, type AdapterOptions, resolveOptions } from './options.js';

export interface SessionStoreOptions extends AdapterOptions {
  /** How long an idle session lasts if its cookie has no expiration time. Default: one day. */
  readonly ttlMs?: number | undefined;
}

/** The fields of a session that the store reads. */
export interface WebSession {
  readonly cookie?: {
    readonly expires?: Date | string | null | undefined;
    readonly originalMaxAge?: number | null | undefined;
  };
  readonly __fastifySessionMetadata?: { readonly generation?: string };
}

interface SessionRecord {
  /** In Unix milliseconds. The key's TTL only frees the memory, because a TTL pauses while the cluster is down. */
  readonly expiresAt: number;
  readonly session: WebSession;
}

/** Each round of concurrent writes has one winner, so this is also how many requests can save a session at a time. */
const maxAttempts = 100;

/** Stores web sessions, independently of the framework. */
export class WebSessions {
  readonly #kv: AdapterKv;
  readonly #prefix: string;
  readonly #records: JsonStore<SessionRecord>;
  readonly #call: { readonly timeoutMs: number };
  readonly #ttlMs: number;

  constructor(kv: AdapterKv, options: SessionStoreOptions) {
    const { prefix, timeoutMs } = resolveOptions(kv, options, {
      name: 'sessionStore',
      defaultPrefix: 'session/',
      extraOptions: ['ttlMs'],
    });
    this.#kv = kv;
    this.#prefix = prefix;
    this.#records = kv.json(prefix);
    this.#call = { timeoutMs };
    this.#ttlMs = checkInteger('ttlMs', options.ttlMs ?? 86_400_000, 1);
  }

  async get(id: string): Promise<WebSession | null> {
    return (await this.#read(id))?.session ?? null;
  }

  async set(id: string, session: WebSession): Promise<void> {
    await this.#write(id, session);
  }

  /** Renews the stored session. The request's copy plays no part, because another request may have outdated it. */
  async touch(id: string): Promise<void> {
    const found = await this.#read(id);
    if (found === undefined) return;
    const { session, revision } = found;
    const maxAge = session.cookie?.originalMaxAge;
    const cookie = { ...session.cookie, ...(typeof maxAge === 'number' && { expires: new Date(Date.now() + maxAge) }) };
    // A conflict needs no retry: the other write has either renewed or destroyed the session.
    await this.#write(id, { ...session, cookie }, revision);
  }

  /** Replaces a session unless it has ended or was regenerated. @fastify/session defines the generation and the error code. */
  async compareAndSet(id: string, generation: string, session: WebSession): Promise<void> {
    for (let attempt = 0; attempt < maxAttempts; attempt++) {
      const found = await this.#read(id);
      if (found === undefined || (found.session['__fastifySessionMetadata']?.generation ?? id) !== generation)
        throw Object.assign(new Error('cannot save the session: it has ended or was regenerated'), { code: 'ENOENT' });
      if (await this.#write(id, session, found.revision)) return;
    }
    throw new OverloadedError(`cannot save the session: ${maxAttempts} conflicts with concurrent requests`);
  }

  async destroy(id: string): Promise<void> {
    await this.#records.delete(id, this.#call);
  }

  async clear(): Promise<void> {
    await this.#kv.deletePrefix(this.#prefix, this.#call);
  }

  async #read(id: string): Promise<{ session: WebSession; revision: number } | undefined> {
    const found = await this.#records.get(id, this.#call);
    return found !== undefined && found.value.expiresAt > Date.now()
      ? { session: found.value.session, revision: found.revision }
      : undefined;
  }

  /** Resolves with false if the key no longer has `revision`. */
  async #write(id: string, session: WebSession, revision?: number): Promise<boolean> {
    const now = Date.now();
    const expiresAt = new Date(session.cookie?.expires || now + this.#ttlMs).getTime();
    const key = this.#prefix + id;
    // Unlike kv.json, the frameworks expect dates and class instances to be converted silently.
    const value = JSON.stringify({ expiresAt, session } satisfies SessionRecord);
    const write = expiresAt <= now ? { delete: key } : { set: key, value, ttlMs: expiresAt - now };
    const compare = revision === undefined ? [] : [{ key, revision }];
    return (await this.#kv.transaction({ compare, success: [write] }, this.#call)).succeeded;
  }
}
