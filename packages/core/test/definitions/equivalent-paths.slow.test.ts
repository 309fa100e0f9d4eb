// Each fast path must give the same values, bytes and errors as the general code that it bypasses.
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { seed } from '../../../../tests/support/seed.js';
import { isLong } from '../../../../tests/support/tier.js';
import { formatOf } from '../../src/definitions/format.js';
import { rowFormatOf } from '../../src/definitions/tables/rows.js';
import { defineTables, structuredCodec } from '../../src/index.js';
import type { Codec } from '../../src/index.js';
import { deepEqual } from '../../src/serializer/deep-equal.js';
import { findDifference } from '../../src/serializer/difference.js';
import { Marker } from '../../src/serializer/marks.js';
import { copyPlain } from '../../src/serializer/plain.js';
import { unmark } from '../../src/serializer/unmark.js';
import { shortcutsOf } from '../../src/util/codec-shortcuts.js';
import { edited, edits, objectsOf, trees, twists } from './random-values.js';

const range = (length: number) => Array.from({ length }, (_, at) => at);

/** Each puts a value into an object that is large enough for the paths that depend on a size. */
const containers: ((value: unknown) => unknown)[] = [
  (value) => ({ list: [...range(64), value] }),
  (value) => ({ wide: Object.fromEntries([...range(1021).map((at) => [`k${at}`, at]), ['__proto__', value]]) }),
  (value) => ({ map: new Map<unknown, unknown>([...range(64).entries(), [value, 1]]) }),
];

/** `fc.anything` rarely makes a large value that needs no marks. */
const contents = fc.oneof(trees, fc.jsonValue({ maxDepth: 3 }));
const values = fc
  .tuple(
    contents,
    fc.oneof({ weight: 6, arbitrary: fc.constant((value: unknown) => value) }, fc.constantFrom(...containers)),
    fc.oneof(fc.constant([]), edits),
  )
  .map(([tree, contain, changes]) => edited(contain(tree), changes));

const samples = [
  { plain: { list: [1, 'two', { three: null }] } },
  { date: new Date(5), set: new Set([[1n]]), map: new Map([[{}, undefined]]), numbers: [Number.NaN, undefined] },
  // oxlint-disable-next-line no-sparse-arrays -- with one more property, this array has as many keys as one without a hole.
  { sparse: [1, , 3] },
];

/** Each twist of each object in the samples, because random edits would miss some of these. */
const examples = samples.flatMap((sample) =>
  range(objectsOf([sample]).size).flatMap((at) =>
    twists.map((twist): [unknown[]] => [edited(sample, [[twist, at, 2]])]),
  ),
);
examples.push([[{ bytes: new Uint8Array(300).fill(7), buffer: Buffer.from('text'), invalid: new Date(Number.NaN) }]]);

const runs = { seed, examples, numRuns: examples.length + (isLong ? 5000 : 300) };

function outcomeOf<Result>(run: () => Result): { result?: Result; error?: string } {
  try {
    return { result: run() };
  } catch (error) {
    return { error: String(error) };
  }
}

function expectSeparateCopy(expected: unknown, copy: unknown, original: unknown): void {
  expect(findDifference(expected, copy, 'value')).toBeUndefined();
  expect(objectsOf(copy).isDisjointFrom(objectsOf(original))).toBe(true);
}

describe.each([
  ['the default codec', false],
  ['structuredCodec', true],
])(`with %s (seed ${seed})`, (_, structured) => {
  const format = formatOf(structured ? structuredCodec() : undefined);
  const rows = rowFormatOf(format, !structured);
  const markedText = (value: unknown, types = format.types!) =>
    new Marker('it', structured ? 'initial' : 'call', types).stringify(value)!;

  test('the fast paths give the same texts, copies and errors as Marker', async () => {
    const paths = new Set<string>();
    const property = fc.property(values, (value) => {
      const expected = outcomeOf(() => markedText(value));
      expect(outcomeOf(() => format.text!(value, 'it'))).toEqual(outcomeOf(() => markedText(value, 'all')));
      const { result, error } = outcomeOf(() => format.copy(value, 'it'));
      expect(error).toBe(expected.error);
      if (error === undefined) expectSeparateCopy(unmark(expected.result!), result, value);
      const isFast = copyPlain(value, structured ? 'structured' : 'tree') !== undefined;
      paths.add(error === undefined ? (isFast ? 'fast' : 'slow') : 'error');
    });
    await fc.assert(property, runs);
    expect([...paths].toSorted()).toEqual(['error', 'fast', 'slow']);
  });

  test('a copy is copied and encoded again like any other value', async () => {
    const property = fc.property(values, (value) => {
      const { result: copy } = outcomeOf(() => format.copy(value, 'it'));
      expectSeparateCopy(copy, format.recopy!(copy), copy);
      if (copy !== undefined) expect([undefined, markedText(copy)]).toContain(format.plainText!(copy));
    });
    await fc.assert(property, runs);
  });

  test('a row that is copied on read has the same values, and shares the same objects', async () => {
    const property = fc.property(values, (value) => {
      const { result: row } = outcomeOf(() => rows.accept('a/b', { value }));
      if (row === undefined) return;
      const view = rows.copyOnRead(row);
      expect(objectsOf(view).isDisjointFrom(objectsOf(row))).toBe(true);
      // Cloning reads the getters, and keeps what they share.
      expect(findDifference(structuredClone(row), structuredClone(view), 'row')).toBeUndefined();
      expect(view).toEqual(row);
    });
    await fc.assert(property, runs);
  });

  test('a copy that is too deep for recursion is copied again', () => {
    const root: { next?: unknown; root?: unknown } = {};
    let last = root;
    for (let depth = 0; depth < 15_000; depth++) last = last.next = {};
    if (structured) last.root = root;
    expect(findDifference(root, format.recopy!(root), 'value')).toBeUndefined();
    expect(format.plainText!(root)).toBeUndefined();
  });
});

test(`a session keeps the same bytes for a result as the resultCodec has (seed ${seed})`, async () => {
  const resultCodec = defineTables({ version: 1, tables: {}, commands: {}, queries: {} })()
    .resultCodec as Codec<unknown>;
  const paths = new Set<string>();
  const property = fc.property(fc.oneof(values, fc.integer(), fc.double()), (value) => {
    const { result } = outcomeOf(() => formatOf(undefined).copy(value, 'it'));
    const bytes = shortcutsOf(resultCodec)!.encodeApplied!(result);
    if (bytes !== undefined) expect(bytes.toHex()).toBe(resultCodec.encode(result).toHex());
    paths.add(bytes === undefined ? 'codec' : bytes.length > 512 ? 'large' : 'small');
  });
  await fc.assert(property, { ...runs, examples: [...examples, [range(200)]] });
  expect([...paths].toSorted()).toEqual(['codec', 'large', 'small']);
});

/** The definition of `deepEqual`, for the types that the generators make. */
function isEqual(a: unknown, b: unknown, open: [unknown, unknown][] = []): boolean {
  if (Object.is(a, b) || open.some(([left, right]) => left === a && right === b)) return true;
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return false;
  if (Object.getPrototypeOf(a) !== Object.getPrototypeOf(b)) return false;
  if (a instanceof Uint8Array) return Buffer.compare(a, b as Uint8Array) === 0;
  const partsOf = (value: object): unknown[] => [
    ...Object.entries(value)
      .toSorted(([x], [y]) => (x < y ? -1 : 1))
      .flat(),
    ...(value instanceof Map ? [...value].flat() : value instanceof Set ? [...value] : []),
    Array.isArray(value) ? value.length : value instanceof Date ? value.getTime() : 0,
  ];
  const [left, right] = [partsOf(a), partsOf(b)];
  return left.length === right.length && left.every((part, at) => isEqual(part, right[at], [...open, [a, b]]));
}

test(`deepEqual follows its definition (seed ${seed})`, async () => {
  const results = new Set<boolean>();
  const property = fc.property(contents, edits, edits, (tree, shared, own) => {
    const [a, b] = [edited(tree, shared), edited(tree, [...shared, ...own])];
    const expected = isEqual(a, b);
    expect([deepEqual(a, b), deepEqual(b, a)]).toEqual([expected, expected]);
    results.add(expected);
  });
  await fc.assert(property, { seed, numRuns: isLong ? 5000 : 500 });
  expect(results.size).toBe(2);
});

test('deepEqual compares a shared object with each of its counterparts, and ignores the order of keys', () => {
  const shared = { n: 1, m: 2 };
  expect(deepEqual([shared, shared, shared], [{ m: 2, n: 1 }, { ...shared }, { ...shared }])).toBe(true);
  expect(deepEqual([shared, shared, shared], [{ ...shared }, { ...shared }, { n: 1, m: 3 }])).toBe(false);
});

test('deepEqual finds one changed byte at any position and alignment', () => {
  const bytes = new Uint8Array(310).subarray(3);
  const equalAfterChange = range(bytes.length).filter((at) => deepEqual(bytes, bytes.with(at, 1)));
  expect([deepEqual(bytes, bytes.slice()), equalAfterChange]).toEqual([true, []]);
});
