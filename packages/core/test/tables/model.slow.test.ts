import { deserialize, serialize } from 'node:v8';
import { expect, onTestFinished, test } from 'vitest';
import { seed } from '../../../../tests/support/seed.js';
import { isLong } from '../../../../tests/support/tier.js';
import { seededRandom, structuredCodec, table } from '../../src/index.js';
import type { ListOptions } from '../../src/index.js';
import { startTickets } from '../node/support/tickets.js';
import { script, scripted } from './support.js';
import type { Db } from './support.js';

type Row = { tag: string; n: number; box: { count: number } };
type Part = string | number;

const WRONG_BOUND = 'but the rows of';
const texts = ['', 'a', 'a\0', 'a\0\0', 'a\u0001', 'ab', '/', '!', '\ud83d', '\uffff'];
const numbers = [-1e300, -2, -0.5, 0, 5e-324, 1, 2, 256, 2 ** 53];
const indexes: Record<string, (row: Row) => Part[] | false> = {
  byTag: (row) => row.n !== 1 && [row.tag, row.n],
  mixed: (row) => [row.n < 0 ? row.tag : row.n, row.box.count].slice(0, 1 + (row.box.count % 2)),
};

function comparePart(a: Part | undefined, b: Part | undefined): number {
  const rank = (part: unknown) => ['undefined', 'number', 'string'].indexOf(typeof part);
  return rank(a) - rank(b) || (a! < b! ? -1 : Number(a! > b!));
}

/** The types of the parts that follow `match`. */
const typesIn = (rows: Map<string, Row>, { index, match = [] }: ListOptions): string[] =>
  [...rows.values()].flatMap((row) => {
    const value = index !== undefined && indexes[index]!(row);
    const hasPart = value && value.length > match.length && match.every((part, at) => part === value[at]);
    return hasPart ? [typeof value[match.length]] : [];
  });

/** A table on a plain Map. Its cursor is the last row's sort value. Without `committed`, it accepts bounds of any type. */
function modelOf(rows: Map<string, Row>, committed: Map<string, Row> | undefined) {
  const compare = (a: Part[], b: Part[]) =>
    comparePart(a[0], b[0]) || comparePart(a[1], b[1]) || comparePart(a[2], b[2]);
  return {
    get: (key: string) => rows.get(key),
    set: (key: string, row: Row) => rows.set(key, structuredClone(row)).get(key),
    delete: (key: string) => rows.delete(key),
    list(options: ListOptions) {
      const { index, match = [], from, before, after, reverse, limit } = options;
      const types = typesIn(rows, options);
      for (const bound of [from, before].filter((each) => each !== undefined))
        if (committed && types.length > 0 && ![...types, ...typesIn(committed, options)].includes(typeof bound))
          throw new Error(WRONG_BOUND);
      const sign = reverse ? -1 : 1;
      const found = [...rows].flatMap(([key, row]) => {
        const value = index === undefined ? [key] : indexes[index]!(row);
        if (value === false || match.some((part, at) => part !== value[at])) return [];
        if (from !== undefined && comparePart(value[match.length], from as Part) < 0) return [];
        if (before !== undefined && comparePart(value[match.length], before as Part) >= 0) return [];
        const place = [value[0]!, value[1]!, key];
        return after !== undefined && sign * compare(place, after as never) <= 0 ? [] : [{ key, row, place }];
      });
      found.sort((a, b) => sign * compare(a.place, b.place));
      const items = found.slice(0, limit).map(({ key, row }) => ({ key, row }));
      return { items, next: found.length > limit ? found[limit - 1]!.place : undefined };
    },
  };
}

function generator(random: () => number) {
  const pick = <T>(values: readonly T[]): T => values[Math.floor(random() * values.length)]!;
  const maybe = <T>(value: T) => (random() < 0.3 ? value : undefined);
  const target = () => ({ name: pick(['a', 'a', 'ab'] as const), key: pick(texts) + pick(['', 'x', 'y']) });

  function listing(change?: Partial<Row>) {
    const { name } = target();
    const [order, bounds] = pick<[object, Part[]]>([
      [{}, texts],
      [{ index: 'byTag' }, texts],
      [{ index: 'byTag', match: [pick(texts)] }, numbers],
      [{ index: 'mixed' }, [...texts, ...numbers]],
      [{ index: 'mixed', match: [pick(numbers)] }, numbers],
    ]);
    const options = { ...order, from: maybe(pick(bounds)), before: maybe(pick(bounds)), reverse: random() < 0.5 };
    const [limit, maxPages] = [pick([1, 2, 5, 50]), pick([1, 1, 2, 8])];
    return (db: Db) => {
      const pages: string[] = [];
      let after: string | undefined;
      do {
        let page;
        try {
          page = db[name].list({ ...options, limit, after } as never);
        } catch (error) {
          if (String(error).includes(WRONG_BOUND)) return [...pages, WRONG_BOUND];
          throw error;
        }
        const { items, next } = page;
        pages.push(JSON.stringify([items, next === undefined]));
        if (change && items[0]) Object.assign(items[0].row, change).box.count++;
        after = next;
      } while (after !== undefined && pages.length < maxPages);
      return pages;
    };
  }

  function step(): (db: Db) => unknown {
    const { name, key } = target();
    const change = { tag: pick(texts), n: pick(numbers) };
    const set = (db: Db) => db[name].set(key, { ...change, box: { count: 0 } }).box.count++;
    return pick([
      set,
      set,
      (db: Db) => db[name].delete(key),
      (db: Db) => Object.assign(db[name].get(key) ?? {}, change).n,
      // This throws if the row is missing.
      (db: Db) => db[name].get(key).box.count++,
      listing(),
      listing(change),
    ]);
  }

  function query(): (db: Db) => unknown {
    const { name, key } = target();
    return random() < 0.8 ? listing() : (db) => JSON.stringify(db.ab.get(db[name].get(key)?.tag ?? '') ?? null);
  }

  function command() {
    const steps = Array.from({ length: pick([1, 1, 3, 8]) }, step);
    return (db: Db) => steps.map((each) => each(db));
  }

  return { command, query };
}

test.each([
  ['JSON', undefined, 500],
  ['structuredCodec', structuredCodec(), 100],
  ['a custom codec', { encode: serialize, decode: deserialize }, 100],
])(`commands, pages and subscriptions match a plain model: %s (seed ${seed})`, async (_, codec, commands) => {
  const rows = table<Row>().index('byTag', indexes['byTag']!).index('mixed', indexes['mixed']!);
  const release = scripted({ codec, tables: { a: rows, ab: rows } });
  const t = await startTickets(release, ['1']);
  onTestFinished(() => t.cluster.end());
  const next = generator(seededRandom(seed));
  let state = { a: new Map<string, Row>(), ab: new Map<string, Row>() };
  const dbOf = ({ a, ab } = state, committed: Partial<typeof state> = state) =>
    ({ a: modelOf(a, committed.a), ab: modelOf(ab, committed.ab) }) as unknown as Db;
  let rejected = 0;
  for (let round = 0; round < (commands / 50) * (isLong ? 6 : 1); round++) {
    const queries = Array.from({ length: 20 }, next.query);
    const results: unknown[] = [];
    for (const [at, query] of queries.entries()) t.node('1').subscribe(script(query), (value) => (results[at] = value));
    await t.clock.advance(100);
    for (let count = 0; count < 50; count++) {
      const [command, copy] = [next.command(), structuredClone(state)];
      let expected: unknown = 'RAFT_COMMAND_REJECTED';
      try {
        [expected, state] = [command(dbOf(copy)), copy];
      } catch {
        rejected++;
      }
      expect(await t.propose('1', ...script(command)).catch(({ code }) => code)).toEqual(expected);
      // A subscription can keep its result after the last row with a bound's type has gone.
      for (const [at, query] of queries.entries())
        expect([query(dbOf()), query(dbOf(state, {}))]).toContainEqual(results[at]);
    }
    await t.restart('1', release);
  }
  expect([rejected > 0, state.a.size > 0, t.errors()]).toEqual([true, true, []]);
});
