import { expect, test } from 'vitest';
import { fingerprint } from '../../src/serializer/fingerprint.js';
import { finish } from '../../src/serializer/slices.js';

const of = (value: unknown): number => finish(fingerprint(value));

class Money {
  readonly cents: number;
  constructor(cents: number) {
    this.cents = cents;
  }
}

test('different values have different fingerprints', () => {
  const primitives = [0, 1, '1', 1n, true, null, undefined, '', 'ab', 'ba'];
  const containers = [[], {}, [[]], [1, 2], [2, 1], [[1], 2], [[1, 2]], { a: 1 }, { b: 1 }, ['a', 1]];
  const instances = [1, 2].flatMap((n) => [
    new Date(n),
    new Map([[0, n]]),
    new Set([n]),
    Uint8Array.of(n),
    new Money(n),
  ]);
  const values = [...primitives, ...containers, ...instances];
  expect(new Set(values.map(of)).size).toBe(values.length);
});

test('sharing neither changes a fingerprint nor multiplies the work, and cycles end', () => {
  let [shared, tree]: unknown[] = [1, 1];
  for (let depth = 0; depth < 5; depth++)
    [shared, tree] = [
      [shared, shared],
      [tree, JSON.parse(JSON.stringify(tree))],
    ];
  expect(of(shared)).toBe(of(tree));
  for (let depth = 0; depth < 100; depth++) shared = [shared, shared];
  (shared as unknown[]).push(shared);
  expect(of(shared)).toBe(of(structuredClone(shared)));
});

test('the fingerprint of a value is fixed, because members of different releases compare it', () => {
  expect(of({ a: [1, 'b', null], c: new Map([[new Date(2), Uint8Array.of(3)]]) })).toBe(160_608_358);
});

test('long strings and byte arrays are hashed in slices', () => {
  for (const value of ['x'.repeat(2 ** 20), new Uint8Array(2 ** 20)])
    expect([...fingerprint({ value })]).toHaveLength(4);
});
