import { type AdapterKv, type AdapterOptions, resolveOptions } from './options.js';

export type { AdapterOptions };

export interface KeyvStore {
  readonly opts: object;
  /** Set by Keyv. */
  namespace?: string | undefined;
  /** Resolves with the serialized value. The types of Keyv require the type parameter. */
  get<Value = string>(key: string): Promise<Value | undefined>;
  set(key: string, value: string, ttlMs?: number): Promise<boolean>;
  delete(key: string): Promise<boolean>;
  clear(): Promise<void>;
  iterator(): AsyncGenerator<[key: string, value: string], void>;
  /** Required by Keyv. The store emits no events: a failed call rejects. */
  on(): KeyvStore;
}

/** Creates a store for one Keyv instance. Nothing is evicted, so give cached values a TTL. */
export function keyvStore(kv: AdapterKv, options: AdapterOptions = {}): KeyvStore {
  const { prefix, timeoutMs } = resolveOptions(kv, options, { name: 'keyvStore', defaultPrefix: 'keyv/' });
  const decoder = new TextDecoder();
  // Escape the namespace, so that clearing `a` does not clear `a/b`.
  const scope = (): string => `${prefix}${encodeURIComponent(store.namespace ?? '')}/`;
  // Without a `has` method, Keyv checks the deadline in the value, which holds even after the cluster was down.
  const store: KeyvStore = {
    // Keyv 5 enables iteration only for a fixed list of dialects, and 5.0 requires a URL.
    opts: { dialect: 'etcd', url: '' },
    async get<Value>(key: string) {
      const found = await kv.get(scope() + key, { timeoutMs });
      return found && (decoder.decode(found.value) as Value);
    },
    async set(key, value, ttl) {
      const ttlMs = typeof ttl === 'number' && ttl !== Infinity ? Math.max(1, Math.ceil(ttl)) : undefined;
      await kv.set(scope() + key, value, { ttlMs, timeoutMs });
      return true;
    },
    async delete(key) {
      return (await kv.delete(scope() + key, { timeoutMs })).existed;
    },
    async clear() {
      await kv.deletePrefix(scope(), { timeoutMs });
    },
    async *iterator() {
      const start = scope();
      for await (const { key, value } of kv.list(start, { timeoutMs }))
        yield [decoder.decode(key).slice(start.length), decoder.decode(value)];
    },
    on: () => store,
  };
  return store;
}
