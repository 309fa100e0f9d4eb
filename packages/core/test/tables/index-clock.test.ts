import { expect, onTestFinished, test, vi } from 'vitest';
import { defineTables, table } from '../../src/index.js';
import { startRows } from './rows/support.js';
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
  ['template', table<Row>().index('template', ({ at }) => [`${Date.now() - at} ms`])],
  ['nested', table<Row>().index('nested', ({ at }) => [`it's ${[{ at }].map(() => `//${at}`)[0]} ${Date.now()}`])],
  ['past', table<Row>().index('past', ({ at }) => at < Temporal.Now.instant().epochMilliseconds && [at])],
])('the index %s is refused, because it reads the clock', (name, tasks) => {
  expect(define(tasks)).toThrow(`the index tasks.${name} reads the clock`);
});

test('an index may convert a stored or fixed time', () => {
  const parsed = table<Row>().index('parsed', ({ day }) => [new Date(`${day}T00:00:00Z`).getTime()]);
  const recent = table<Row>().index('recent', ({ at }) => at >= new Date('2024-01-01').getTime() && [at]);
  for (const tasks of [byDay, parsed, recent]) expect(define(tasks)).not.toThrow();
});

test('the text of a template literal is not code', () => {
  const text = table<Row>().index('text', ({ at }) => [
    `Date.now() \${Date.now()} \` ${at && `new Date()`} Date.now()`,
  ]);
  expect(define(text)).not.toThrow();
});

test('a later version may correct an index', () => {
  expect(define(byDay, { version: 2, previous: define(overdue) })).not.toThrow();
});

/** A test cannot change the time zone of a worker thread. */
function inZone(winter: number, summer: number): void {
  const spy = vi.spyOn(Date.prototype, 'getTimezoneOffset').mockImplementation(function (this: Date) {
    return this.getUTCMonth() < 3 ? winter : summer;
  });
  onTestFinished(() => spy.mockRestore());
}

const by = (of: (row: Row) => Row): Row => define(table<Row>().index('by', of));

test.each<[string, (row: Row) => Row]>([
  ['toDateString', ({ at }) => [at.toDateString()]],
  ['getMonth', ({ at }) => [at.getUTCFullYear(), at.getMonth()]],
  ['setHours', ({ at }) => [new Date(at).setHours(0, 0, 0, 0)]],
  ['toLocaleDateString', ({ at }) => [at.toLocaleDateString('sv')]],
  ['toLocaleTimeString', ({ at }) => [at.toLocaleTimeString('sv', { hour: '2-digit', minute: '2-digit' })]],
  ['getFullYear', ({ at }) => [`${at.getFullYear()}-Q1`]],
])('a node outside UTC refuses an index that calls %s, but a client does not', async (method, of) => {
  inZone(0, -60);
  expect(by(of)).not.toThrow();
  await expect(startRows(by(of), ['1'])).rejects.toThrow(
    new RegExp(`the index tasks.by calls ${method}, .*toZonedDateTimeISO`),
  );
});

test('a node in UTC accepts an index by the local day', async () => {
  inZone(0, 0);
  await (
    await startRows(
      by(({ at }) => [at.toDateString()]),
      ['1'],
    )
  ).expectHealthy();
});

test('a node outside UTC accepts an index that names its time zone', async () => {
  inZone(300, 240);
  const paris = { timeZone: 'Europe/Paris' };
  const named = by(({ at }) => [
    at.getUTCDate(),
    at.toLocaleDateString('sv', { timeZone: 'Europe/Paris' }),
    at.toLocaleDateString('en-CA', paris),
    at.toLocaleDateString('en-CA', { month: 'long', ...paris }),
    at.toTemporalInstant().toZonedDateTimeISO('Europe/Paris').toPlainDate(),
  ]);
  await (await startRows(named, ['1'])).expectHealthy();
});
