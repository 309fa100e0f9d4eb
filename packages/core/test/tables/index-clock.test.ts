import { expect, test } from 'vitest';
import { defineTables, table } from '../../src/index.js';
import type { Row } from './support.js';

const define = (tasks: Row, own: object = {}): Row =>
  defineTables({ version: 1, tables: { tasks }, commands: {}, queries: {}, ...own });
const overdue = table<Row>().index('overdue', ({ dueAt }) => dueAt < Date.now() && [dueAt]);
const byDay = table<Row>().index('byDay', ({ dueAt }) => [new Date(dueAt).toISOString().slice(0, 10)]);

test.each([
  ['overdue', overdue],
  ['age', table<Row>().unique('age', ({ year }) => [new Date().getFullYear() - year])],
])('the index %s is refused, because it reads the clock', (name, tasks) => {
  expect(define(tasks)).toThrow(`the index tasks.${name} reads the clock`);
});

test('an index may convert a stored time, and a later version may correct an index', () => {
  expect(define(byDay)).not.toThrow();
  expect(define(byDay, { version: 2, previous: define(overdue) })).not.toThrow();
});
