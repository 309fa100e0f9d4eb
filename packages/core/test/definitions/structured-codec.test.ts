import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { findDifference } from '../../src/serializer/difference.js';
import { structuredCodec } from '../../src/index.js';
import { liveAndRestored, scripted } from './support.js';

const codec = structuredCodec();
const roundTrip = <T>(value: T): T => codec.decode(codec.encode(value)) as T;

test('any combination of the supported types is restored exactly', async () => {
  const text = fc.oneof(fc.string(), fc.constantFrom('__proto__', '\0Map', '\0bigint:1', '\x01', '\0#0', '\uD800'));
  const leaves = [fc.double(), text, fc.bigInt(), fc.date({ noInvalidDate: true }), fc.uint8Array()];
  const data = fc.anything({
    key: text,
    values: [...leaves, fc.constantFrom(null, undefined, -0, true)],
    withMap: true,
    withSet: true,
    withNullPrototype: true,
    withSparseArray: true,
  });
  await fc.assert(
    fc.property(data, (value) => {
      const twice = [value, value];
      assert.deepEqual(roundTrip(value), value);
      assert.equal(findDifference(twice, roundTrip(twice), 'value'), undefined);
    }),
    { numRuns: 300 },
  );
});

test('the encoding is stable', () => {
  const value = [new Map([[1n, new Set([new Date(5)])]]), Uint8Array.of(0, 255), Object.seal({ a: 1 })];
  const text = String.raw`[["\u0000Map","\u0000bigint:1",["\u0000Set",["\u0000Date",5]]],["\u0000bytes","AP8="],["\u0000sealed",{"a":1}]]`;
  expect(Buffer.from(codec.encode(value)).toString()).toBe(`\x01${text}`);
});

test('cycles through collections, locked objects, invalid dates and long byte arrays are preserved', () => {
  const map = new Map<unknown, unknown>();
  map.set(map, Object.freeze(new Set([map])));
  const locked = [Object.seal({ map }), Object.seal([]), Object.preventExtensions([1]), Object.freeze([map])];
  const value = [map, locked, new Date(Number.NaN), Uint8Array.from({ length: 20_000 }, (_, i) => i)];
  expect(findDifference(value, roundTrip(value), 'value')).toBeUndefined();
});

const bytes = new Uint8Array(4);

test.for<[string, unknown]>([
  ['state.it.get("a") is a RegExp, which structuredCodec cannot hold', new Map([['a', /a/]])],
  ['state.it is a Registry', new (class Registry extends Map {})()],
  ['state.it is a Set with other properties', Object.assign(new Set(), { limit: 1 })],
  ['convert it with new Uint8Array(bytes)', Buffer.from('a')],
  ['state.it[1] is a view of the same memory as state.it[0]', [bytes, bytes.subarray(1)]],
])('a snapshot fails: %s', async ([message, value]) => {
  await expect(liveAndRestored(value, codec)).rejects.toThrow(message);
});

test('arguments and results may have the supported types, and share nothing with the state', () => {
  const { machine, command, query } = scripted(codec);
  const result = command(
    (state, key: bigint, value: Uint8Array) => (state['it'] = new Map([[key, value]])),
    1n,
    Buffer.of(7),
  );
  const expected = new Map([[1n, Uint8Array.of(7)]]);
  assert.deepEqual(result, expected);
  assert.deepEqual(machine.resultCodec!.decode(machine.resultCodec!.encode(result)), expected);
  result.get(1n)!.fill(0);
  assert.deepEqual(
    query(({ it }) => it),
    expected,
  );
});
