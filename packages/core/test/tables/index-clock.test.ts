import { expect, test } from 'vitest';
import { defineTables, table } from '../../src/index.js';
import type { Row } from './support.js';

// The compiler's libraries for this target lack it.
declare const Temporal: Row;

const define = (tasks: Row, own: object = {}): Row =>
  defineTables({ version: 1, tables: { tasks }, commands: {}, queries: {}, ...own });
const overdue = table<Row>().index('overdue', ({ dueAt }) => dueAt < Date.now() && [dueAt]);
const byDay = table<Row>().index('byDay', ({ dueAt }) => [new Date(dueAt).toISOString().slice(0, 10)]);

test.each([
  ['overdue', overdue],
  ['age', table<Row>().unique('age', ({ year }) => [new Date().getFullYear() - year])],
  ['past', table<Row>().index('past', ({ at }) => at < Temporal.Now.instant().epochMilliseconds && [at])],
])('the index %s is refused, because it reads the clock', (name, tasks) => {
  expect(define(tasks)).toThrow(`the index tasks.${name} reads the clock`);
});

test('an index may convert a stored or fixed time', () => {
  const parsed = table<Row>().index('parsed', ({ day }) => [new Date(`${day}T00:00:00Z`).getTime()]);
  const recent = table<Row>().index('recent', ({ at }) => at >= new Date('2024-01-01').getTime() && [at]);
  for (const tasks of [byDay, parsed, recent]) expect(define(tasks)).not.toThrow();
});

test('a later version may correct an index', () => {
  expect(define(byDay, { version: 2, previous: define(overdue) })).not.toThrow();
});
