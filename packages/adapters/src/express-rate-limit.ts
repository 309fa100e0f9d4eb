import { createHash } from 'node:crypto';
import { checkInteger } from '@raft/core/internal';
import { type AdapterKv, type AdapterOptions, resolveOptions } from './options.js';

export type { AdapterOptions };

export interface RateLimitCount {
  readonly totalHits: number;
  readonly resetTime: Date;
}

export interface RateLimitStore {
  readonly prefix: string;
  init(options: { readonly windowMs: number }): void;
  get(client: string): Promise<RateLimitCount | undefined>;
  increment(client: string): Promise<RateLimitCount>;
  decrement(client: string): Promise<void>;
  resetKey(client: string): Promise<void>;
  resetAll(): Promise<void>;
}

const maxClientLength = 256;

/** Creates a store for one express-rate-limit middleware, whose `passOnStoreError` decides what happens in an outage. */
export function rateLimitStore(kv: AdapterKv, options: AdapterOptions = {}): RateLimitStore {
  const { prefix, timeoutMs } = resolveOptions(kv, options, { name: 'rateLimitStore', defaultPrefix: 'rate/' });
  let windowMs = 60_000;
  // An oversized key would fail the call, so with `passOnStoreError`, a long user name would bypass the limit.
  // So would a `keyGenerator` that returns a missing header or a field of the body, which need not be a string.
  const keyOf = (client: string | number | object | undefined): string => {
    const name = typeof client === 'object' ? JSON.stringify(client) : String(client);
    return prefix + (name.length > maxClientLength ? createHash('sha256').update(name).digest('hex') : name);
  };
  const count = (totalHits: number, remainingMs = windowMs): RateLimitCount => ({
    totalHits,
    resetTime: new Date(Date.now() + (Number.isFinite(remainingMs) ? remainingMs : windowMs)),
  });
  return {
    prefix,
    init(limiter) {
      windowMs = checkInteger('windowMs', Math.ceil(limiter.windowMs), 1);
    },
    async get(client) {
      const key = keyOf(client);
      const [found, remainingMs] = await Promise.all([kv.get(key, { timeoutMs }), kv.ttl(key, { timeoutMs })]);
      return found && count(Math.max(0, Number(new TextDecoder().decode(found.value))), remainingMs);
    },
    async increment(client) {
      const { value, remainingMs } = await kv.increment(keyOf(client), 1, { ttlMs: windowMs, timeoutMs });
      // Refunds from an earlier window can make the counter negative, but the middleware requires a positive count.
      return count(Math.max(1, value), remainingMs);
    },
    async decrement(client) {
      const key = keyOf(client);
      const refund = { compare: [{ key, absent: false }], success: [{ increment: key, by: -1 }] };
      // The response has been sent, and some versions of the middleware would leave the rejection unhandled.
      await kv.transaction(refund, { timeoutMs }).catch((error: Error) => process.emitWarning(error));
    },
    async resetKey(client) {
      await kv.delete(keyOf(client), { timeoutMs });
    },
    async resetAll() {
      await kv.deletePrefix(prefix, { timeoutMs });
    },
  };
}
