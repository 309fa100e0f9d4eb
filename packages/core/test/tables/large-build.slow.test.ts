import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { seed } from '../../../../tests/support/seed.js';
import { defineTables, seededRandom, table } from '../../src/index.js';
import type { StateMachine } from '../../src/index.js';
import { traitsOf } from '../../src/internal.js';
import type { Row } from './support.js';

/** Enough to split many pages. */
const ROWS = 12_000;
const SIGNS = { up: 1, down: -1 };

test(`an index that is built under writes, emptied and refilled matches a model (seed ${seed})`, async () => {
  const commands = { put: (db: Row, key: string, n: number) => void (n < 0 ? db.a.delete(key) : db.a.set(key, { n })) };
  const first = defineTables({ version: 1, replicate: 'commands', tables: { a: table() }, commands, queries: {} });
  const a = table<Row>()
    .index('up', (row: Row) => [row.n])
    .index('down', (row: Row) => [-row.n]);
  const queries = { page: (db: Row, index: string, after?: string) => db.a.list({ index, after, limit: 5000 }) };
  const machine = defineTables({
    version: 2,
    previous: first,
    replicate: 'commands',
    tables: { a },
    commands,
    queries,
  })() as StateMachine<Row>;
  const { hosts, indexWaits, versions } = traitsOf(machine);
  const problems: string[] = [];
  let [now, index, writesDuringBuild] = [0, 0, 0];
  // Each reading of this clock takes time, so the build pauses often.
  const clock = { now: () => (now += 0.2), defer: setImmediate } as never;
  hosts!.add({
    clock,
    maxBlockMs: 100,
    fieldsMissing() {},
    paused() {},
    indexFailed: (_, text) => problems.push(text),
  });

  const random = seededRandom(seed);
  const below = (limit: number) => Math.floor(random() * limit);
  const model = new Map<string, number>();
  function put(key: string, n: number): void {
    void machine.apply([{ index: ++index, term: 1, command: ['put', key, n] }]);
    if (n < 0) model.delete(key);
    else model.set(key, n);
  }
  function expectModel(): void {
    for (const [name, sign] of Object.entries(SIGNS)) {
      const listed: string[] = [];
      for (let page: Row; page === undefined || page.next !== undefined;) {
        page = machine.query(['page', name, page?.next]);
        for (const { key, row } of page.items) listed.push(`${key}:${row.n}`);
      }
      const sorted = [...model].toSorted(([keyA, nA], [keyB, nB]) => sign * (nA - nB) || (keyA < keyB ? -1 : 1));
      expect(listed.join()).toBe(sorted.map((entry) => entry.join(':')).join());
    }
    expect(problems).toEqual([]);
  }

  versions!.switchTo(1, 'initial');
  for (let n = 0; n < ROWS; n++) put(`k${n}`, below(3));
  versions!.switchTo(2, 'migrate');
  // With only three values, rows often return to a position that they have left.
  for (; indexWaits!.isBuilding(); await nextTurn())
    for (let n = 0; n < 40; n++, writesDuringBuild++) put(`k${below(ROWS + 1000)}`, below(4) - 1);
  expect(writesDuringBuild).toBeGreaterThan(ROWS);
  expectModel();
  for (const key of model.keys()) if (below(500) > 0) put(key, -1);
  expectModel();
  for (let n = 0; n < 3000; n++) put(`k${below(ROWS)}`, below(3));
  expectModel();
});
