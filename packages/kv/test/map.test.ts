import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { KvMap } from '../src/state-machine/map.js';

const metadata = { createRevision: 1, version: 2, lease: 3 };

it('keeps the key cache consistent with the tree, and leaves views unchanged', () => {
  // A small key space, so that keys are reused, collide in the cache, and share prefixes and suffixes.
  const someKey = fc.string({ unit: fc.constantFrom('\0', 'a', '\xff'), minLength: 1, maxLength: 3 });
  const someStep = fc.tuple(fc.constantFrom('set', 'set', 'set', 'get', 'delete', 'view'), someKey);
  const property = fc.property(fc.array(someStep, { minLength: 200, maxLength: 300 }), (steps) => {
    const map = new KvMap();
    const model = new Map<string, unknown>();
    const views = [];
    for (const [at, [action, key]] of steps.entries()) {
      const [value, revision] = [String(at), at + 1];
      const found = map.find(Buffer.from(`<${key}>`, 'latin1'), 1, 1 + key.length);
      expect(found).toEqual(model.get(key));
      if (action === 'view') views.push([map.view(at), new Map(model)] as const);
      if (action === 'delete' && model.delete(key)) map.delete(found!);
      if (action !== 'set') continue;
      if (found === undefined) map.add({ key, value, revision, ...metadata });
      else map.update(found, value, revision);
      model.set(key, { key, value, revision, ...metadata });
    }
    expect(new Map(map.entries(''))).toEqual(model);
    for (const [view, then] of views) expect(Object.fromEntries(view.entries())).toEqual(Object.fromEntries(then));
    for (const stored of new Map(map.entries('')).values()) map.delete(stored);
    expect([map.size, map.bytes]).toEqual([0, 0]);
  });
  fc.assert(property, { numRuns: 30 });
}, 30_000);

it('distinguishes keys with the same hash and length', () => {
  const keys = ['amtGzyu-', '2aEUrMA9'];
  const map = new KvMap();
  for (const key of keys) map.add({ key, value: key, revision: 1, ...metadata });
  expect(keys.map((key) => map.find(Buffer.from(key), 0, key.length)?.value)).toEqual(keys);
});
