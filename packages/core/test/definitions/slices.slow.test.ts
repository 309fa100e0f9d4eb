import * as fc from 'fast-check';
import { expect, onTestFinished, test, vi } from 'vitest';
import { seed } from '../../../../tests/support/seed.js';
import { isLong } from '../../../../tests/support/tier.js';
import { decodeJson, encodeJson } from '../../src/serializer/json.js';
import { describeValues, encodeInSlices, finish } from '../../src/serializer/slices.js';
import { edited, edits, trees } from './random-values.js';

const sliced = (state: unknown, structured = true, length?: number) =>
  Buffer.concat(finish(encodeInSlices(state, structured, length)));

function outcome(encode: () => Uint8Array): string {
  try {
    return Buffer.from(encode()).toString('latin1');
  } catch (error) {
    return `threw ${String(error)}`;
  }
}

test(`sliced and whole encodings have the same bytes and the same errors (seed ${seed})`, async () => {
  const kinds = new Set<string>();
  const property = fc.property(
    trees,
    edits,
    fc.boolean(),
    fc.integer({ min: 1, max: 40 }),
    (tree, changes, structured, length) => {
      const state = edited(tree, changes);
      const whole = outcome(() => encodeJson(state, 'state', 'state', structured));
      expect(outcome(() => sliced(state, structured, length))).toBe(whole);
      kinds.add(whole[0]!);
    },
  );
  await fc.assert(property, { seed, numRuns: isLong ? 5000 : 1000 });
  expect([...kinds].toSorted()).toEqual(['\0', '\x01', '[', 't']);
});

const entries = Array.from({ length: 30_000 }, (_, i) => [`key ${i}`, i] as const);

test.each<[string, () => unknown]>([
  ['an array', () => entries.flat()],
  ['an object', () => Object.freeze(Object.fromEntries(entries))],
  ['an object without a prototype', () => Object.setPrototypeOf(Object.fromEntries(entries), null)],
  ['a Map', () => new Map(entries)],
  ['a Set', () => new Set(entries.flat())],
  ['a string of surrogate pairs', () => `\0${'😀'.repeat(200_000)}\ud83d`],
  ['a string of marks', () => '\0'.repeat(400_000)],
  ['bytes', () => new Uint8Array(400_000).map((_, i) => i)],
])('slices %s at any depth', (_, make) => {
  const state = { a: [new Map([[1, { b: new Set([make()]) }]])] };
  expect([...encodeInSlices(state, true)].length).toBeGreaterThan(7);
  expect(sliced(state).equals(encodeJson(state, 'state', 'state', true))).toBe(true);
});

test('a small state takes one step', () => {
  expect(encodeInSlices(entries.slice(0, 1000), false).next().done).toBe(true);
});

test('rejects a state that could not be parsed as one string', () => {
  // Discard the output, which would take 512 MiB.
  const encode = vi.spyOn(TextEncoder.prototype, 'encode').mockReturnValue(new Uint8Array());
  onTestFinished(() => encode.mockRestore());
  const text = 'x'.repeat(2 ** 15);
  const state = Array.from({ length: 2 ** 14 }, () => text);
  expect(() => finish(encodeInSlices(state, false))).toThrow(
    'state is too large or too deeply nested to encode: Invalid string length',
  );
});

function valuesOf(state: unknown) {
  let text = '';
  finish(describeValues(state, (line) => (text += line)));
  return { text };
}

test(`the values of two states are equal if only their sharing differs (seed ${seed})`, async () => {
  const property = fc.property(trees, trees, (a, b) => {
    expect(valuesOf([a, b, a])).toEqual(valuesOf([a, b, decodeJson(sliced(a))]));
    expect(valuesOf([a, b, a]).text === valuesOf([a, b, b]).text).toBe(sliced(a).equals(sliced(b)));
  });
  await fc.assert(property, { seed, numRuns: 500 });
});

test('the values tell cycles apart, and sharing does not multiply the work', () => {
  const [a, b] = ['a', 'b'].map((name) => {
    const parent = { name, child: {} };
    return Object.assign(parent, { child: { parent } });
  });
  expect(valuesOf([a, b, a!.child]).text).not.toBe(valuesOf([a, b, b!.child]).text);
  let doubled: unknown[] = [];
  for (let depth = 0; depth < 100; depth++) doubled = [doubled, doubled];
  expect(valuesOf(doubled).text.length).toBeLessThan(2000);
});
