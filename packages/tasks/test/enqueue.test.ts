import { deserialize, serialize } from 'node:v8';
import { structuredCodec } from '@raft/core';
import { testStateMachine } from '@raft/testkit';
import { describe, expect, it } from 'vitest';
import { TaskError } from '../src/index.js';
import { type Any, DAY, define, fail, range, startQueue } from './support.js';

describe('enqueue', () => {
  it('commits with its command, and runs tasks of one millisecond in order', async () => {
    const { app, ended, run } = startQueue();
    await expect(app.propose(['addAndThrow'])).rejects.toThrow('changed my mind');
    await app.propose(['add', range(30)]);
    expect(await run()).toEqual(range(30));
    expect(await ended()).toEqual(range(30).map((n) => `done ${n}`));
    expect(await app.read(['stored'])).toEqual([]);
  });

  it('gives every attempt the same random UUID', async () => {
    const { add, app, run } = startQueue();
    const [id, other] = [await add('a'), await startQueue().add('a')];
    const seen: unknown[] = [];
    for (const _ of range(2)) {
      await run((_payload, context) => fail(seen.push([context.id, context.attempt])));
      await app.advance(DAY);
    }
    expect(seen).toEqual([1, 2].map((attempt) => [id, attempt]));
    expect(id).toMatch(/^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[\da-f]{4}-[\da-f]{12}$/);
    expect(other).not.toBe(id);
  });

  it('uses the virtual time for an immediate task', async () => {
    const { add, app, stats } = startQueue();
    await add('a');
    await app.advance(5000);
    expect(await stats()).toEqual({ ready: 1, oldestDueAt: app.now - 5000 });
  });

  it.each([
    ['a number', (ms: number) => ms],
    ['a Date', (ms: number) => new Date(ms)],
    ['an Instant', (ms: number) => (globalThis as Any).Temporal.Instant.fromEpochMilliseconds(ms)],
  ])('waits for a runAt that is %s', async (_name, convert) => {
    const { add, app, run } = startQueue();
    await add('a', { runAt: convert(app.now + DAY) });
    await app.advance(DAY - 1);
    expect(await run()).toEqual([]);
    await app.advance(1);
    expect(await run()).toEqual(['a']);
  });

  it.each<[Any, string]>([
    [{ delay: 5 }, 'unknown name delay'],
    [{ runAt: '2030-01-01' }, 'invalid runAt'],
    [{ runAt: null }, 'invalid runAt'],
    [{ runAt: 1_900_000_000 }, 'it is in 1970'],
    [{ runAt: 60_000 }, 'it is in 1970'],
    [{ serialKey: { id: 1 } }, 'must be strings'],
    [{ dedupeKey: 5 }, 'must be strings'],
  ])('refuses %j', async (options, message) => {
    await expect(startQueue().add('a', options)).rejects.toThrow(message);
  });

  it('refuses an unknown kind', async () => {
    await expect(startQueue().add('a', {}, 'toString')).rejects.toThrow('unknown task kind toString');
  });

  it.each([
    ['default', undefined],
    ['structured', structuredCodec()],
    ['custom', { encode: serialize, decode: deserialize }],
  ])('keeps the types of payloads and results with the %s codec', async (_name, codec) => {
    const { add, app, run } = startQueue({ definition: codec ? { codec } : {} });
    const payloads = [{ at: new Date(5), cents: 2n ** 70n, tags: new Set(['a']) }, null, 0, ''];
    for (const payload of payloads) await add(payload);
    expect(await run((payload) => payload)).toStrictEqual(payloads);
    expect((await app.read(['ended'])).map(({ outcome }) => outcome)).toStrictEqual(payloads);
  });

  it('refuses a payload that a claim could not return, and runs one just below the limit', async () => {
    const { add, run } = startQueue();
    await expect(add('x'.repeat(2 ** 20))).rejects.toThrow('a quarter of maxEntryBytes');
    await expect(add(JSON.parse('['.repeat(200) + ']'.repeat(200)))).rejects.toThrow('levels');
    await add('x'.repeat(2 ** 20 - 20));
    expect(await run()).toHaveLength(1);
  });

  it('throws at the limit of a kind, which includes its dead tasks', async () => {
    const { add, app, run } = startQueue({ options: { maxTasks: 3 } });
    await app.propose(['add', [1, 2]]);
    await run(() => fail(new TaskError('no', { retry: false })));
    await app.propose(['add', [1, 2, 3], {}, 'other']);
    const id = await add(3, { dedupeKey: 'k' });
    await expect(add(4)).rejects.toMatchObject({ cause: { code: 'RAFT_OVERLOADED' }, message: /maxTasks is 3/ });
    expect(await add(4, { dedupeKey: 'k' })).toBe(id);
    await app.propose(['cancelTasks', 'job']);
    await add(4);
  });
});

describe('a dedupe key', () => {
  it('matches only a task of its kind that has not started', async () => {
    const { add, app, claim, run } = startQueue();
    const id = await add('first', { dedupeKey: 'k' });
    expect(await add('second', { dedupeKey: 'k' })).toBe(id);
    expect(await add('other', { dedupeKey: 'k' }, 'other')).not.toBe(id);
    expect(await claim()).toMatchObject([{ payload: 'first' }]);
    const later = await add('during the run', { dedupeKey: 'k' });
    expect(await app.propose(['cancel', later])).toBe(true);
    await add('after a cancel', { dedupeKey: 'k' });
    expect(await run()).toEqual(['after a cancel']);
  });

  it.each([{}, { serialKey: 's' }])('keeps the earlier time, with %j', async (options) => {
    const { add, app, run } = startQueue();
    for (const days of [7, 2, 5]) await add(days, { ...options, dedupeKey: 'a', runAt: app.now + days * DAY });
    await add('now', { ...options, dedupeKey: 'b', runAt: app.now + DAY });
    await add('ignored', { ...options, dedupeKey: 'b' });
    expect(await run()).toEqual(['now']);
    await app.advance(2 * DAY - 1);
    expect(await run()).toEqual([]);
    await app.advance(1);
    expect(await run()).toEqual([7]);
    expect(await app.read(['stored'])).toEqual([]);
  });
});

/** Upgrades to a version whose clock differs by `ms`. No alarm runs. */
async function stepClock(before: Any, first: ReturnType<typeof define>, ms: number) {
  const { stateMachine, tasks } = define({ definition: { version: 2, previous: first.stateMachine } });
  // The next version starts at the time that `upgrade` reads.
  await before.advance(0);
  Object.defineProperty(before, 'now', { value: before.now + ms });
  return { after: await before.upgrade(stateMachine), tasks };
}

describe('a serial key', () => {
  const serialKey = 'ada';

  it('lets one task run at a time, across kinds, and does not affect similar keys', async () => {
    const { add, claim, stats } = startQueue();
    await add('first', { serialKey }, 'other');
    for (const key of [serialKey, 'ada1', 'ada"', '', '']) await add(key, { serialKey: key });
    expect((await claim()).map(({ payload }) => payload)).toEqual(['ada1', 'ada"', '']);
    expect(await stats()).toMatchObject({ running: 3, blocked: 2 });
  });

  it('orders tasks by their due time, and then by their enqueuing', async () => {
    const { add, app, run } = startQueue();
    await add('last', { serialKey, runAt: app.now + 2000 });
    await app.propose(['add', range(20), { serialKey, runAt: app.now + 1000 }]);
    await add('first', { serialKey });
    await add('second', { serialKey, runAt: app.now - DAY });
    await app.advance(2000);
    expect(await run()).toEqual(['first', 'second', ...range(20), 'last']);
  });

  it('stays with a task that is retrying, and passes on when the task is dead or canceled', async () => {
    const { add, app, ended, run } = startQueue({ options: { attempts: 2 } });
    const ids = await app.propose(['add', ['bad', 'canceled', 'good'], { serialKey }]);
    const handler = (payload: string) => payload === 'bad' && fail();
    expect(await run(handler)).toEqual(['bad']);
    await app.propose(['cancel', ids[1]!]);
    await app.advance(DAY);
    expect(await run(handler)).toEqual(['bad', 'good']);
    await add('newer', { serialKey });
    await app.propose(['retryTasks', 'job']);
    await run();
    expect(await ended()).toEqual(['dead bad', 'done good', 'done newer', 'done bad']);
  });

  it('does not let a new task pass one whose alarm is late', async () => {
    const first = define();
    const before = testStateMachine(first.stateMachine);
    const [id] = await before.propose(['add', ['late', 'also late'], { serialKey, runAt: before.now + 1000 }]);
    const { after, tasks } = await stepClock(before, first, 2000);
    expect(await after.read(['row', id])).toMatchObject({ state: 'delayed' });
    await after.propose(['add', ['new'], { serialKey }]);
    const started: unknown[] = [];
    await tasks.runReady(after, { job: (payload: unknown) => void started.push(payload) });
    expect(started).toEqual(['late', 'also late', 'new']);
  });

  it('does not let a task whose alarm is late pass one that was due earlier', async () => {
    const first = define();
    const before = testStateMachine(first.stateMachine);
    const [holder] = await before.propose(['add', ['canceled', 'blocked'], { serialKey }]);
    const [id] = await before.propose(['add', ['late'], { serialKey, runAt: before.now + 1000 }]);
    const { after, tasks } = await stepClock(before, first, 2000);
    expect(await after.read(['row', id])).toMatchObject({ state: 'delayed' });
    await after.propose(['cancel', holder]);
    const started: unknown[] = [];
    await tasks.runReady(after, { job: (payload: unknown) => void started.push(payload) });
    expect(started).toEqual(['blocked', 'late']);
  });

  it('keeps its order when the clock goes back', async () => {
    const first = define();
    const before = testStateMachine(first.stateMachine);
    await before.propose(['add', [1], { serialKey }]);
    await before.advance(1000);
    await before.propose(['add', [2, 3], { serialKey }]);
    const { after, tasks } = await stepClock(before, first, -DAY);
    const started: number[] = [];
    const job = async (n: number) => started.push(n) <= 2 && after.propose(['add', [n + 3], { serialKey }]);
    await tasks.runReady(after, { job });
    expect([after.now, started]).toEqual([before.now, [1, 2, 3, 4, 5]]);
  });

  it.each([
    ['has ended', []],
    ['is still due', ['due']],
  ])('orders new tasks by their times if the clock goes back, and an earlier task %s', async (_, earlier) => {
    const first = define();
    const before = testStateMachine(first.stateMachine);
    await before.propose(['add', ['ended'], { serialKey }]);
    await before.propose(['add', ['next week'], { serialKey, runAt: before.now + 7 * DAY }]);
    await first.tasks.runReady(before, { job() {} });
    await before.propose(['add', earlier, { serialKey }]);
    const { after, tasks } = await stepClock(before, first, -DAY);
    for (const delayMs of [2000, 3000, 1000, 0])
      await after.propose(['add', [delayMs], { serialKey, runAt: after.now + delayMs }]);
    await after.propose(['add', range(20), { serialKey, runAt: after.now + 4000 }]);
    const started: unknown[] = [];
    const job = (payload: unknown) => void started.push(payload);
    await tasks.runReady(after, { job });
    expect(started.splice(0)).toEqual([...earlier, 0]);
    await after.advance(4000);
    await tasks.runReady(after, { job });
    expect(started).toEqual([1000, 2000, 3000, ...range(20)]);
  });

  it('keeps a task that became due before the clock went back ahead of one with an earlier time', async () => {
    const first = define();
    const before = testStateMachine(first.stateMachine);
    await before.propose(['add', ['ready'], { serialKey }]);
    await before.propose(['add', ['delayed'], { serialKey, runAt: before.now + 1000 }]);
    await before.advance(1000);
    const { after, tasks } = await stepClock(before, first, -DAY);
    await after.propose(['add', ['earlier'], { serialKey, runAt: after.now + 1000 }]);
    await after.advance(2 * DAY);
    const started: unknown[] = [];
    await tasks.runReady(after, { job: (payload: unknown) => void started.push(payload) });
    expect(started).toEqual(['ready', 'delayed', 'earlier']);
  });
});

describe('after a command has deleted a row of tasks directly', () => {
  it('enqueues a new task with its dedupeKey', async () => {
    const queue = startQueue();
    await queue.app.propose(['deleteRow', await queue.add('deleted', { dedupeKey: 'k' })]);
    const id = await queue.add('new', { dedupeKey: 'k' });
    expect(await queue.add('duplicate', { dedupeKey: 'k' })).toBe(id);
    expect(await queue.run()).toEqual(['new']);
    expect(await queue.app.read(['stored'])).toEqual([]);
  });

  it.each([[[0]], [[1]], [[0, 1]], [[0, 1, 2]]])('frees its serialKey for the next task: rows %j', async (deleted) => {
    const queue = startQueue();
    const ids = await queue.app.propose(['add', [0, 1, 2], { serialKey: 'k' }]);
    for (const at of deleted) await queue.app.propose(['deleteRow', ids[at]!]);
    await queue.add(3, { serialKey: 'k' });
    expect(await queue.stats()).toMatchObject({ ready: 1 });
    expect(await queue.run()).toEqual([0, 1, 2, 3].filter((at) => !deleted.includes(at)));
    expect(await queue.app.read(['stored'])).toEqual([]);
  });
});
