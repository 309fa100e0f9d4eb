// The cases for the key-value store. The baseline encodes and decodes a request as JSON, and copies the value into or out of a Map.
import { jsonShapes, range } from './inputs.mjs';
import { callsFor, patient, together } from './measuring.mjs';

/** @typedef {(survey: import('./measuring.mjs').Survey, kv: import('@raft/kv').KvClient, isFull?: boolean) => Promise<void>} Cases */

/** @type {Map<string, Buffer>} */
const map = new Map();
/** @type {(key: string) => string} */
const sent = (key) => JSON.parse(JSON.stringify({ key })).key;
/** @type {(key: string, value: Uint8Array | string) => void} */
const put = (key, value) => void map.set(sent(key), Buffer.from(value));
/** @param {string} key */
const get = (key) => Buffer.from(map.get(sent(key)) ?? '');

const small = Buffer.alloc(100, 7);
const ttlMs = 600_000;

/** @type {(kv: import('@raft/kv').KvClient, keys: string[]) => Promise<unknown>} */
const setAll = (kv, keys) => Promise.all(keys.map((key) => kv.set(key, small, patient)));
/** @param {string[]} keys */
const putAll = (keys) => keys.forEach((key) => put(key, small));

/**
 * Without `isFull`, it leaves out the cases whose cost does not depend on the interface.
 * @type {Cases}
 */
export async function kvCases(survey, kv, isFull = false) {
  await survey.warmUp(together(32, (at) => (at % 2 === 1 ? kv.set('k', small) : kv.get('k'))).ours);
  await singleKeyCases(survey, kv, isFull);
  if (isFull) await jsonCases(survey, kv);
  await manyKeyCases(survey, kv, isFull);
  await watchCases(survey, kv, isFull);
}

/** @type {Cases} */
async function singleKeyCases(survey, kv, isFull) {
  /** @type {(name: string, call: (value: Buffer) => unknown, baseline: (key: string, value: Buffer) => unknown) => Promise<void>} */
  const measureValue = (name, call, baseline) =>
    survey.measure(name, [256, 262_144], async (size) => {
      const value = Buffer.alloc(size, 7);
      put('k', value);
      await kv.set('k', value, patient);
      return { ...together(size > 1000 ? 2 : 32, () => call(value)), baseline: () => baseline('k', value) };
    });
  await measureValue('set N bytes', (value) => kv.set('k', value, patient), put);
  await measureValue('get N bytes', () => kv.get('k', patient), get);

  /** @type {[string, (key: string) => unknown][]} */
  const calls = [
    ['increment with a TTL', (key) => kv.increment(key, 1, { ttlMs })],
    ['increment', (key) => kv.increment(`plain-${key}`)],
    ['set with a TTL', (key) => kv.set(key, '1', { ttlMs })],
    ['expire', (key) => kv.expire(key, ttlMs)],
    ['ttl', (key) => kv.ttl(key)],
    ['set ifAbsent', (key) => kv.set(key, '1', { ifAbsent: true })],
    ['delete', (key) => kv.delete(key)],
    ['lock and unlock', (key) => kv.withLock(key, () => undefined)],
  ];
  for (const [name, call] of isFull ? calls : calls.slice(0, 1))
    await survey.measure(name, [1], () => ({
      ...together(32, (at) => call(`counter/${at}`)),
      baseline: () => put('c', get('c')),
    }));
}

/** @type {Cases} */
async function jsonCases(survey, kv) {
  const { sizes, rowOf } = jsonShapes.objects;
  const json = kv.json('json/');
  /** @param {unknown} value */
  const putJson = (value) => put('j', JSON.stringify(value));
  const getJson = () => JSON.parse(String(get('j')));
  /** @type {(name: string, call: (value: object) => unknown, baseline: (value: object) => unknown) => Promise<void>} */
  const measure = (name, call, baseline) =>
    survey.measure(`json.${name} of N objects`, sizes, async (size) => {
      const value = rowOf(size);
      putJson(value);
      await json.set('k', value);
      return { ...together(callsFor(value), () => call(value)), baseline: () => baseline(value) };
    });
  let n = 0;
  await measure('set', (value) => json.set('k', value), putJson);
  await measure('get', () => json.get('k'), getJson);
  await measure(
    'update',
    () => json.update('k', (old) => Object.assign({}, old, { n: ++n })),
    () => putJson(getJson()),
  );
}

/** @type {Cases} */
async function manyKeyCases(survey, kv, isFull) {
  const keys = range(10_000, (at) => `list/${String(at).padStart(5, '0')}`);
  await survey.measure('transaction of N sets', [2, 128], (size) => {
    const some = keys.slice(0, size);
    const success = some.map((key) => ({ set: key, value: small }));
    return { ...together(size > 10 ? 2 : 32, () => kv.transaction({ success })), baseline: () => putAll(some) };
  });

  for (let at = 0; at < keys.length; at += 1000) await setAll(kv, keys.slice(at, at + 1000));
  putAll(keys);
  await survey.measure('getMany of N keys', [2, 128], (size) => {
    const some = keys.slice(0, size);
    return { ...together(size > 10 ? 2 : 32, () => kv.getMany(some)), baseline: () => some.map(get) };
  });
  await survey.measure('list N keys', [10, 10_000], (limit) => ({
    ...together(limit > 10 ? 1 : 32, () => Array.fromAsync(kv.list('list/', { limit, ...patient }))),
    baseline: () => keys.slice(0, limit).map(get),
  }));
  if (!isFull) return;
  await survey.measure('mirror N keys', [100, 10_000], (size) => ({
    ours: async () => (await kv.mirror(size === 100 ? 'list/000' : 'list/')).close(),
    baseline: () => keys.slice(0, size).map(get),
  }));
  await survey.measure('set N keys, then deletePrefix', [10, 1000], (size) => {
    const some = range(size, (at) => `doomed/${at}`);
    return {
      ours: () => setAll(kv, some).then(() => kv.deletePrefix('doomed/')),
      baseline: () => [putAll(some), some.forEach((key) => map.delete(key))],
    };
  });
}

/** @type {Cases} */
async function watchCases(survey, kv, isFull) {
  /** @type {(name: string, selectionsOf: (keys: string[]) => ({ key: string } | { prefix: string })[]) => Promise<void>} */
  const measure = (name, selectionsOf) =>
    survey.measure(name, [10, 1000], async (size) => {
      const keys = range(size, (at) => `watched/${at}`);
      const controller = new AbortController();
      const { next: from } = await kv.changes({ prefix: 'watched/' }, 0);
      let missing = 0;
      let seen = Promise.withResolvers();
      const loops = selectionsOf(keys).map(async (selection) => {
        try {
          for await (const change of kv.watch(selection, { from, signal: controller.signal }))
            if (--missing === 0) seen.resolve(change);
        } catch (error) {
          if (!controller.signal.aborted) throw error;
        }
      });
      return {
        ours() {
          [missing, seen] = [size, Promise.withResolvers()];
          return Promise.all([seen.promise, setAll(kv, keys)]);
        },
        baseline: () => [putAll(keys), keys.forEach(get)],
        end() {
          controller.abort();
          return Promise.all(loops);
        },
      };
    });
  await measure('one watch of N changes', () => [{ prefix: 'watched/' }]);
  if (isFull) await measure('N watches of one change each', (keys) => keys.map((key) => ({ key })));
}
