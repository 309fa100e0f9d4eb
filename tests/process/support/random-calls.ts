// Random calls of tables and objects. They are plain data, so that a failure can be shrunk and printed.
import * as fc from 'fast-check';
import type { IndexValue, TableWriter } from '@raft/core';

// oxlint-disable-next-line typescript/no-explicit-any -- these calls also store what the types would reject.
export type Row = any;
export type Db = Record<'a' | 'ab' | 'b', TableWriter<Row, Record<string, IndexValue>>>;

const nested = (depth: number): unknown => JSON.parse(`${'{"a":'.repeat(depth)}1${'}'.repeat(depth)}`);

/** Values at the edge of what a codec or an index accepts. */
const oddities: Record<string, () => unknown> = {
  undefined: () => undefined,
  null: () => null,
  negativeZero: () => -0,
  notANumber: () => Number.NaN,
  infinity: () => Infinity,
  bigint: () => 1n,
  function: () => Math.abs,
  date: () => new Date(5),
  map: () => new Map([['\0', new Set([{}])]]),
  bytes: () => Uint8Array.of(1, 2),
  array: () => [1, undefined, { a: undefined }],
  sparse: () => Object.assign([], { 2: 1 }),
  instance: () => new URLSearchParams(),
  frozen: () => Object.freeze({ a: [] }),
  noPrototype: () => Object.assign(Object.create(null), { a: 1 }),
  protoKey: () => JSON.parse('{"__proto__":{"a":1},"2":0,"1":0}'),
  toJSON: () => ({ toJSON: 1 }),
  getter: () => Object.defineProperty({}, 'a', { enumerable: true, get: () => 1 }),
  shared: () => ((one: object) => [one, one])({}),
  cycle: () => ((self: Row) => (self.self = self))({}),
  ...Object.fromEntries([98, 99, 100, 101].map((depth) => [`depth ${depth}`, () => nested(depth)])),
};

type Value = string | number | { oddity: string };
const valueOf = (value: Value): Row => (typeof value === 'object' ? oddities[value.oddity]!() : value);

const mostly = <A, B>(usual: fc.Arbitrary<A>, rare: fc.Arbitrary<B>, weight = 9) =>
  fc.oneof({ arbitrary: usual, weight }, { arbitrary: rare, weight: 1 });

const units = ['a', 'b', '/', '\0', '\0#0', '"', '\\', '\n', 'é', '中', '😀', '\ud800', '\udc00', '\uffff', '\ufffd'];
const text = fc.oneof(
  fc.constantFrom('', '1', '10', '__proto__', ...units),
  fc.string({ unit: fc.constantFrom(...units), maxLength: 3 }),
);
const number = mostly(fc.integer({ min: -2, max: 7 }), fc.constantFrom(0.5, 1e21, -1e-7));
const oddity = fc.record({ oddity: fc.constantFrom(...Object.keys(oddities)) });
const value = fc.oneof(text, number, oddity);
export const keys: fc.Arbitrary<string> = mostly(fc.constantFrom('a', 'b', '\0', '\ud800', 'é', 'filled 7'), text, 2);
const part = mostly(fc.oneof(text, number), oddity, 30);

const target = { table: mostly(fc.constant('a'), fc.constantFrom('ab', 'b'), 3), key: mostly(keys, oddity, 60) };
const row = fc.record({ n: mostly(number, value, 20), s: mostly(text, value, 20), extra: mostly(text, oddity, 5) });
const sometimes = <T>(arbitrary: fc.Arbitrary<T>) => mostly(fc.constant(undefined), arbitrary, 3);

const list = fc.record({
  kind: fc.constant('list'),
  table: target.table,
  index: mostly(fc.constantFrom(undefined, 'n', 'both', 'some'), fc.constant('unknown'), 50),
  match: sometimes(fc.array(part, { maxLength: 2 })),
  from: sometimes(part),
  before: sometimes(part),
  reverse: fc.boolean(),
  limit: mostly(fc.constantFrom(1, 2, 5, 40), fc.constantFrom(0, 1.5, 10_000, 10_001), 30),
  pages: fc.integer({ min: 1, max: 3 }),
  /** Continues the previous list, which may have had another index or range. */
  resumes: mostly(fc.constant(false), fc.boolean()),
  changesRows: mostly(fc.constant(false), fc.constant(true), 4),
});
const get = fc.record({ kind: fc.constant('get'), ...target });
const set = fc.record({ kind: fc.constant('set'), ...target, row: mostly(row, oddity, 30) });
const field = fc.constantFrom('n', 'n', 's', 'extra', 'tags', '\0', '\udc00');
const change = fc.record({ kind: fc.constant('change'), ...target, field, value: mostly(number, value, 3) });
const remove = fc.record({ kind: fc.constant('delete'), ...target });
const rare = fc.oneof(
  fc.record({ kind: fc.constant('throw') }),
  fc.record({ kind: fc.constant('copy'), ...target, to: keys }),
  fc.record({ kind: fc.constant('clear'), table: target.table, count: fc.nat(1500) }),
  fc.record({ kind: fc.constant('fill'), table: target.table, count: fc.nat(1500) }),
);

type ValueOf<Arbitrary> = Arbitrary extends fc.Arbitrary<infer T> ? T : never;
export type Operation = ValueOf<typeof list | typeof get | typeof set | typeof change | typeof remove | typeof rare>;

const some = (operation: fc.Arbitrary<Operation>) => fc.array(operation, { minLength: 1, maxLength: 4 });
export const writes: fc.Arbitrary<Operation[]> = some(mostly(fc.oneof(set, set, change, remove, get, list), rare));
export const reads: fc.Arbitrary<Operation[]> = some(mostly(fc.oneof(list, list, get), fc.oneof(set, change), 20));

function rowOf(source: ValueOf<typeof set>['row']): Row {
  if ('oddity' in source) return valueOf(source);
  return { n: valueOf(source.n), s: valueOf(source.s), extra: valueOf(source.extra), tags: [] };
}

export const filledRow = (at: number): Row => ({ n: (at * 7919) % 6, s: units[at % units.length], tags: [] });

function changeRow(found: Row, operation: ValueOf<typeof change>): Row {
  if (found === undefined) return undefined;
  if (operation.field === 'tags') found.tags.push(valueOf(operation.value));
  else found[operation.field] = valueOf(operation.value);
  return found;
}

/** `last` keeps a cursor between calls. */
export function runOnTables(db: Db, operation: Operation, last: { next?: string | undefined }): unknown {
  if (operation.kind === 'throw') throw new Error('from the command');
  const rows = db[operation.table];
  switch (operation.kind) {
    case 'get':
      return rows.get(valueOf(operation.key));
    case 'set':
      return rows.set(valueOf(operation.key), rowOf(operation.row));
    case 'change':
      return changeRow(rows.get(valueOf(operation.key)), operation);
    case 'delete':
      return rows.delete(valueOf(operation.key));
    case 'copy':
      return rows.set(operation.to, rows.get(valueOf(operation.key)) ?? filledRow(0));
    case 'fill':
      for (let at = 0; at < operation.count; at++) rows.set(`filled ${at}`, filledRow(at));
      return undefined;
    case 'clear':
      for (let at = 0; at < operation.count; at++) rows.delete(`filled ${at}`);
      return undefined;
    default:
      return listPages(rows, operation, last);
  }
}

function listPages(rows: Db['a'], operation: ValueOf<typeof list>, last: { next?: string | undefined }): unknown {
  const { index, match, from, before, reverse, limit } = operation;
  // Without an index, only string bounds are valid.
  const boundOf = (bound: Value | undefined) => (!index && typeof bound === 'number' ? `${bound}` : valueOf(bound!));
  const parts = match?.slice(0, index === 'both' ? 2 : 1).map(valueOf);
  const range = { index, match: index && parts, from: boundOf(from), before: boundOf(before), reverse, limit };
  if (!operation.resumes) last.next = undefined;
  const pages = [];
  do {
    const page = rows.list({ ...range, after: last.next } as never);
    if (operation.changesRows) for (const item of page.items) item.row.n++;
    last.next = page.next;
    pages.push(page);
  } while (last.next !== undefined && pages.length < operation.pages);
  return pages;
}

export function runOnObject(state: Row, operation: Operation): unknown {
  if (operation.kind === 'throw') throw new Error('from the command');
  if (operation.kind === 'set') return Object.assign(state, rowOf(operation.row));
  return operation.kind === 'change' ? changeRow(state, operation) : state;
}
