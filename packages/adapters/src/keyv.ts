import { escapeName, escapeUnit, unescapeName } from './keys.js';
import { type AdapterKv, type AdapterOptions, listItems, resolveOptions } from './options.js';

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

/**
 * Follows the namespace in the keys of Keyv 6. The first one in such a key always does, because it is escaped in a
 * namespace, and in a key without a namespace.
 */
const separator = '::';

/**
 * Creates a store for one Keyv instance. Nothing is evicted, so give cached values a TTL.
 *
 * It works with Keyv 5 and 6. Give each Keyv instance its own store, and its own `namespace` or `prefix`. The limit on
 * the size of a key includes its prefix and namespace.
 */
export function keyvStore(kv: AdapterKv, options: AdapterOptions = {}): KeyvStore {
  const { prefix, call } = resolveOptions(kv, options, { name: 'keyvStore', defaultPrefix: 'keyv/' });
  const decoder = new TextDecoder();
  let isKeyv6 = false;
  const scope = (): string => {
    const { namespace } = store;
    if (!namespace) return `${prefix}/`;
    // Earlier releases let Keyv 6 put the namespace into the key, and their values must stay readable.
    if (isKeyv6) return `${prefix}/${escapeName(namespace).replace(/:(?=:|$)/g, escapeUnit)}${separator}`;
    // Escape the namespace, so that clearing `a` does not clear `a/b`.
    return `${prefix}${encodeURIComponent(namespace)}/`;
  };
  const includesNamespaces = (): boolean => isKeyv6 && !store.namespace;
  const keyOf = (name: string): string =>
    scope() + (includesNamespaces() ? escapeName(name).replace(/:(?=:)/g, escapeUnit) : escapeName(name));
  const store: KeyvStore = {
    // Keyv 5 enables iteration only for a fixed list of dialects, and 5.0 requires a URL.
    opts: { dialect: 'etcd', url: '' },
    async get<Value>(key: string) {
      const found = await call((limits) => kv.get(keyOf(key), limits));
      return found && (decoder.decode(found.value) as Value);
    },
    async set(key, value, ttl) {
      const ttlMs = typeof ttl === 'number' && ttl !== Infinity ? Math.max(1, Math.ceil(ttl)) : undefined;
      await call((limits) => kv.set(keyOf(key), value, { ...limits, ttlMs }));
      return true;
    },
    async delete(key) {
      return (await call((limits) => kv.delete(keyOf(key), limits))).existed;
    },
    async clear() {
      if (includesNamespaces()) await deleteEach(store);
      else await call((limits) => kv.deletePrefix(scope(), limits));
    },
    async *iterator() {
      const start = scope();
      for await (const { key, value } of listItems(kv, start, call)) {
        const name = decoder.decode(key).slice(start.length);
        if (!includesNamespaces() || !name.includes(separator)) yield [unescapeName(name), decoder.decode(value)];
      }
    },
    on: () => store,
  };
  // Only Keyv 6 reads `capabilities`, and does so before it looks for methods.
  return Object.defineProperty(store, 'capabilities', {
    get(): undefined {
      isKeyv6 = true;
      Object.assign(store, keyv6Members(store));
      return undefined;
    },
  });
}

async function deleteEach(store: KeyvStore): Promise<void> {
  const keys: string[] = [];
  const flush = (): Promise<unknown> => Promise.all(keys.splice(0).map((key) => store.delete(key)));
  for await (const [key] of store.iterator()) if (keys.push(key) === maxConcurrent) await flush();
  await flush();
}

/**
 * Unless a store has all of these, Keyv 6 runs batches key by key and does not pass on its namespace. Keyv 5 must not see
 * them: it expects another result from `deleteMany`, and with `has`, it would not check the deadline in the value, which
 * holds even after the cluster was down.
 */
function keyv6Members(store: KeyvStore): object {
  const has = async (key: string): Promise<boolean> => (await store.get(key)) !== undefined;
  return {
    namespace: store.namespace,
    has,
    hasMany: (keys: string[]) => mapConcurrently(keys, has),
    getMany: (keys: string[]) => mapConcurrently(keys, (key) => store.get(key)),
    deleteMany: (keys: string[]) => mapConcurrently(keys, (key) => store.delete(key)),
    setMany: (entries: { key: string; value: string; ttl?: number }[]) =>
      mapConcurrently(entries, ({ key, value, ttl }) => store.set(key, value, ttl)),
  };
}

/** Keeps a large batch well below the client's `maxInFlight`. */
const maxConcurrent = 500;

async function mapConcurrently<Item, Result>(items: Item[], run: (item: Item) => Promise<Result>): Promise<Result[]> {
  const results: Result[] = [];
  for (let at = 0; at < items.length; at += maxConcurrent)
    results.push(...(await Promise.all(items.slice(at, at + maxConcurrent).map(run))));
  return results;
}
