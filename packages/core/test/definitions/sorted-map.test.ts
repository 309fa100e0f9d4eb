import { expect, test } from 'vitest';
import { seed } from '../../../../tests/support/seed.js';
import { RowCache } from '../../src/definitions/keyed/row-cache.js';
import { SortedMap } from '../../src/definitions/keyed/sorted-map.js';
import { seededRandom } from '../../src/index.js';

// A smaller map has no cache.
const keys = Array.from({ length: 6000 }, (_, n) => `table/${n}`);

function cachedMap(): SortedMap<number> {
  const map = new SortedMap<number>();
  for (const key of keys) map.put(key, 0);
  for (const key of keys) map.get(key);
  return map;
}

test(`get finds the last write, with and without an open scan (seed ${seed})`, () => {
  const [map, model, random] = [cachedMap(), new Map(keys.map((key) => [key, 0])), seededRandom(seed)];
  const scan = map.scan(({ state }) => state);
  for (let step = 1; step < 18_000; step++) {
    if (step === 6000) scan.next();
    if (step === 12_000) scan.return(undefined);
    const [key, action] = [keys[Math.floor(random() * keys.length)]!, random()];
    if (action < 0.1) expect(map.delete(key)).toBe(model.delete(key));
    else if (action < 0.5) expect(map.put(key, step)).toBe(model.size < model.set(key, step).size);
    else expect(map.get(key)?.state).toBe(model.get(key));
  }
  expect(new Map([...map.values()].map(({ key, state }) => [key, state]))).toEqual(model);
});

test('a write does not affect an open scan', () => {
  const map = cachedMap();
  const scan = map.scan(({ state }) => state);
  scan.next();
  for (const key of keys) map.put(key, 1);
  expect(new Set([...scan].map(([, state]) => state))).toEqual(new Set([0]));
});

test('a write does not affect the map that the row was inherited from', () => {
  const old = cachedMap();
  const map = new SortedMap(old);
  for (const key of keys) map.put(key, map.get(key)!.state + 1);
  expect(keys.filter((key) => old.get(key)!.state !== 0 || map.get(key)!.state !== 1)).toEqual([]);
});

test('a row that has been read is found again without a search', () => {
  let keyReads = 0;
  const rowOf = (key: string) => ({
    state: 0,
    get key() {
      keyReads++;
      return key;
    },
  });
  const map = new SortedMap(keys.toSorted().map(rowOf));
  for (const key of keys) map.get(key);
  keyReads = 0;
  for (const key of keys) map.get(key);
  expect(keyReads).toBeLessThan(2 * keys.length);
});

test('the cache tells apart keys with the same hash', () => {
  const cache = new RowCache<{ key: string }>();
  cache.add({ key: 't/122789' });
  expect([cache.get('t/122789'), cache.get('t/339192')]).toEqual([{ key: 't/122789' }, undefined]);
});
