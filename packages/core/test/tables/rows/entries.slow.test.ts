import { describe, expect, test } from 'vitest';
import { seed } from '../../../../../tests/support/seed.js';
import { isLong } from '../../../../../tests/support/tier.js';
import { formatOf } from '../../../src/definitions/format.js';
import { applyChange } from '../../../src/definitions/tables/row-log/row-changes.js';
import { changeOf } from '../../../src/definitions/tables/row-log/row-diff.js';
import { rowFormatOf } from '../../../src/definitions/tables/rows.js';
import { seededRandom, structuredCodec } from '../../../src/index.js';
import { JsonWriter } from '../../../src/serializer/json-writer.js';
import type { Db, Row } from '../support.js';
import { rows, startRows } from './support.js';

const text = 'sixteen or more characters';

test('an entry has the call, the distance to the previous one, the reply and the changes', async () => {
  const commands = {
    put: (db: Db, key: string, row: Row) => void db.a.set(key, Object.assign(row, { n: 1 })),
    move: (db: Db, from: string, to: string) => [db.a.delete(from), ++db.a.get(to).n],
  };
  const t = await startRows(rows({ commands, logArguments: ['put', 'move'] }));
  const long = 'x'.repeat(300);
  const calls = [
    ['put', 'x', { text }],
    ['put', 'y', { long }],
    ['move', 'x', 'y'],
    ['put', 'é', { zero: -0 }],
  ];
  await t.run(t.node('1').proposeMany(calls as never));
  expect(t.entries()).toEqual([
    ['$rows', calls[0], 0, 0, 'a/x', [{ text, n: 1 }]],
    ['$rows', 'put', 1, 0, 'a/y', [{ long, n: 1 }]],
    ['$rows', calls[2], 1, { result: [true, 2] }, 'a/x', [], 'a/y', { n: 2 }],
    ['$rows', calls[3], 1, 0, 'a/é', [{ zero: -0, n: 1 }]],
  ]);
  await t.expectHealthy();
});

// Logs store these changes, so `applyChange` must read them forever.
test.each<[string, Row, Row, Row]>([
  ['a changed, an added and a removed property', { a: 1, b: 2, c: 3 }, { a: 1, b: 5, d: {} }, { b: 5, c: [], d: [{}] }],
  ['a nested property', { a: { b: 1, c: 2 } }, { a: { b: 1, c: 3 } }, { a: { c: 3 } }],
  ['an integer key', { 1: 0, 5: 0 }, { 1: 0, 3: 1, 5: 0 }, { 3: 1 }],
  ['a ring buffer', [1, 2, 3, 4], [2, 3, 4, 5], [0, 1, [], 4, 0, [5]]],
  ['an element', [0, { a: 1, b: 1 }], [0, { a: 1, b: 2 }], [1, 1, [{ b: 2 }]]],
  ['appended text', { text }, { text: `${text}!` }, { text: [26, 0, '!'] }],
  ['a surrogate pair', { t: `${text}😀` }, { t: `${text}😁` }, { t: [26, 2, '😁'] }],
  ['bytes', { b: new Uint8Array(20) }, { b: new Uint8Array(20).fill(1, 3, 4) }, { b: [3, 1, Uint8Array.of(1)] }],
  ['a Map', new Map([['k', 1]]), new Map([['k', 2]]), [0, 1, [[1, 1, [2]]]]],
  ['a Set', new Set([1, 2]), new Set([1, 2, 3]), [2, 0, [3]]],
  ['a new order', { a: 1, b: 2 }, { b: 2, a: 1 }, [{ b: 2, a: 1 }]],
])('the change for %s', (_, old, row, change) => {
  expect(applyChange(old, change)).toEqual(row);
  expect(changeOf(old, row, false)).toEqual(change);
});

function generator(isJson: boolean) {
  const random = seededRandom(seed);
  const below = (limit: number) => Math.floor(random() * limit);
  const pick = <T>(list: readonly T[]): T => list[below(list.length)]!;
  const times = <T>(limit: number, make: () => T) => Array.from({ length: below(limit) }, make);
  const key = () =>
    pick(['a', 'b', 'c', '', '0', '12', '007', '4294967294', '4294967295', '__proto__', 'toJSON', '\0']);
  const string = () =>
    times(below(2) ? 4 : 90, () => pick(['a', 'a', 'a', 'é', '😀', '😁', '"', '\\', '\0', '\ud83d'])).join('');
  const define = (object: object, name: string, value: unknown) =>
    Object.defineProperty(object, name, { value, writable: true, enumerable: true, configurable: true });
  const record = (depth: number): object =>
    times(6, key).reduce((all, name) => define(all, name, value(depth - 1)), below(12) ? {} : Object.create(null));
  function value(depth: number): unknown {
    const list = () => times(below(3) ? 4 : 14, () => value(depth - 1));
    const leaves = [() => below(3), () => below(3), random, string, () => pick([true, null, 1e21, below(9) ? 0 : -0])];
    const structured = [
      () => pick([undefined, Number.NaN, 5n, new Date(below(2))]),
      () => Uint8Array.from(times(50, () => below(2))),
      () => new Set(list()),
      () => new Map(list().map((each) => [value(0), each])),
    ];
    return pick<() => unknown>(
      depth <= 0 || below(3) === 0 ? leaves : [() => record(depth), list, ...(isJson ? [] : structured)],
    )();
  }
  function edited(old: Row): Row {
    if (typeof old === 'string')
      return old.slice(0, below(2) ? undefined : below(60)) + pick(['', 'a', '😁']) + old.slice(below(200));
    if (old instanceof Uint8Array) return Uint8Array.of(...old.slice(0, below(50)), 1, ...old.slice(below(50)));
    if (old instanceof Set) return new Set(editedList([...old]));
    if (old instanceof Map)
      return new Map([...old].flatMap(([k, v]) => (below(5) ? [[k, below(3) ? v : edited(v)]] : [])));
    if (Array.isArray(old)) return editedList(old);
    if (typeof old !== 'object' || old === null || old instanceof Date) return value(2);
    const entries = Object.entries(old).flatMap(([k, v]) => (below(8) ? [[k, below(3) ? v : edited(v)] as const] : []));
    if (below(3) === 0) entries.splice(below(7), 0, [key(), isJson || below(4) ? value(1) : entries[0]?.[1]]);
    if (below(9) === 0) entries.reverse();
    return entries.reduce((all, [k, v]) => define(all, k, v), Object.create(Object.getPrototypeOf(old)));
  }
  function editedList(old: unknown[]): unknown[] {
    const list = old.map((each) => (below(5) ? each : edited(each)));
    for (let left = below(3); left > 0; left--)
      list.splice(below(14), below(below(4) ? 2 : 12), ...times(3, () => value(1)));
    if (!isJson && below(20) === 0) list.length++;
    return list;
  }
  return { row: () => record(3), edited };
}

describe.each([
  ['JSON', undefined],
  ['structuredCodec', structuredCodec()],
])(`random rows with %s (seed ${seed})`, (_, codec) => {
  const isJson = codec === undefined;
  const format = formatOf(codec);
  const { accept, encode } = rowFormatOf(format, isJson);
  const rounds = isLong ? 20_000 : 600;

  test('have the same encoding after a change has been through the log', () => {
    const make = generator(isJson);
    let patches = 0;
    for (let round = 0; round < rounds; round++) {
      const old = accept('a/x', make.row());
      const row = accept('a/x', make.edited(old));
      const before = encode(old);
      const change = format.copy(changeOf(old, row, isJson), 'change');
      expect(encode(applyChange(old, change) as object)).toBe(encode(row));
      expect(encode(old)).toBe(before);
      patches += Number(!Array.isArray(change));
    }
    expect(patches).toBeGreaterThan(rounds / 5);
  });

  if (!isJson) return;
  test('get the bytes of the codec from JsonWriter, unless they need marks or do not fit', () => {
    const make = generator(true);
    const writer = new JsonWriter(300);
    let written = 0;
    for (let round = 0; round < rounds; round++) {
      const row = accept('a/x', make.row());
      const expected = format.encode(row, 'row');
      writer.reset();
      writer.value(row);
      const bytes = writer.finish();
      if (bytes === undefined) continue;
      expect(String(bytes)).toBe(String(expected));
      written++;
    }
    expect(written).toBeGreaterThan(rounds / 5);
  });
});
