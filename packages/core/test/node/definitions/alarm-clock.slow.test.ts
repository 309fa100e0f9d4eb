import { afterEach, describe, expect, test } from 'vitest';
import { defineObjects, defineStateMachine, defineTables, table } from '../../../src/index.js';
import type { Row } from '../../tables/support.js';
import { startTickets } from '../support/tickets.js';
import type { Tickets } from '../support/tickets.js';

let t: Tickets;
afterEach(() => t?.cluster.end());

const PERIOD_MS = 3000;
const nextPeriod = (time: number) => (Math.floor(time / PERIOD_MS) + 1) * PERIOD_MS;
const failing = () => t.node('1').status().stateMachineVersion?.failingAlarms;
const moved = expect.stringContaining('at must not read the clock');
const renew = (row: Row, now: number) => void (row.dueAt = nextPeriod(now));
let runs = 0;

const ofValue = (define: Row, replicate: string) => (at: Row) =>
  define({
    version: 1,
    replicate,
    initial: {},
    commands: { open: (state: Row) => renew(state, t.wallNow()) },
    queries: {},
    alarm: { at, run: (state: Row) => (runs++, renew(state, t.wallNow())) },
  });
const ofTable = (at: Row) =>
  defineTables({
    version: 1,
    tables: { a: table<Row>(), sooner: table<Row>() },
    commands: { open: (db, key: string) => [renew(db.a.set(key, {}), t.wallNow()), db.sooner.set(key, {})].length },
    queries: {},
    alarms: {
      a: { at, run: (_db, row) => (runs++, renew(row, t.wallNow())) },
      sooner: { at: () => 1_800_001_000_000, run() {} },
    },
  });

describe.each([
  ['a table', ofTable],
  ['an object', ofValue(defineObjects, 'rows')],
  ['a single state', ofValue(defineStateMachine, 'rows')],
  ['an object that logs commands', ofValue(defineObjects, 'commands')],
])('the alarm of %s', (_, define) => {
  async function start(at: (row: Row) => number | undefined): Promise<void> {
    runs = 0;
    t = await startTickets(
      define((row: Row) => row.dueAt && at(row)),
      ['1'],
    );
    await t.propose('1', 'open', 'x');
  }

  test.each<[string, (row: Row) => number | undefined, number]>([
    ['the next period', () => nextPeriod(t.wallNow()), PERIOD_MS + 100],
    ['only a future deadline', ({ dueAt }) => (dueAt > t.wallNow() ? dueAt : undefined), PERIOD_MS + 100],
    ['a time that is a month away', () => t.wallNow() + 30 * 86_400_000, 12_000],
  ])('is reported as failing if it reads the clock for %s', async (_case, at, withinMs) => {
    await start(at);
    await t.clock.advance(withinMs);
    expect([t.errors()[0], failing()]).toEqual([moved, 1]);
    await t.clock.advance(20_000);
    expect([runs, failing()]).toEqual([0, 1]);
  });

  test('is refused at the start if its source reads the clock, but not for a comment or a stored date', () => {
    const refused = [({ dueAt }: Row) => (dueAt <= Date.now() ? dueAt : undefined), () => new Date().setHours(24)];
    for (const at of refused) expect(define(at)).toThrow(/^alarms?(\.a)?\.at reads the clock/);
    // The test's compiler would drop a comment.
    const commented = Object.assign(() => 1, { toString: () => '() => 1 /* Date.now() */ // new Date()' });
    const accepted = [
      commented,
      ({ dueAt }: Row) => new Date(dueAt).getTime(),
      ({ day }: Row) => new Date(`${day}T00:00:00Z`).getTime(),
      ({ dueAt }: Row) => new Date().setTime(dueAt),
      ({ dueAt }: Row) => dueAt ?? expect.fail('pass Date.now() + ttl'),
    ];
    for (const at of accepted) expect(define(at)).not.toThrow();
  });

  test('is not reported if commands move its deadline just as it passes', async () => {
    await start(({ dueAt }) => dueAt);
    for (let period = 0; period < 8; period++) {
      await t.clock.advance(nextPeriod(t.wallNow()) - t.wallNow() - (period % 4));
      await t.propose('1', 'open', 'x');
    }
    await t.clock.advance(20_000);
    expect([runs > 5, t.errors(), failing() ?? 0]).toEqual([true, [], 0]);
  });
});
