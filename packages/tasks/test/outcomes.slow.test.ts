import { describe, expect, it } from 'vitest';
import { TaskError } from '../src/index.js';
import { type Any, DAY, define, fail, range, record, startQueue } from './support.js';

class Receipt {
  id = 1;
}

describe('a failed attempt', () => {
  it('is retried 20 times by default, with a jittered backoff from 1 s to 1 h', async () => {
    const { add, app, ended, run, stats } = startQueue();
    const id = await add('a');
    const shares = new Set<number>();
    for (const failures of range(19)) {
      expect(await run(() => fail())).toEqual(['a']);
      const waitMs = (await app.read(['row', id]))!.dueAt - app.now;
      shares.add(waitMs / Math.min(3_600_000, 1000 * 2 ** failures));
      await app.advance(waitMs - 1);
      expect(await run()).toEqual([]);
      await app.advance(1);
    }
    expect([Math.min(...shares) >= 0.5, Math.max(...shares) <= 1, shares.size > 10]).toEqual([true, true, true]);
    await run(() => fail());
    await app.advance(365 * DAY);
    expect([await stats(), await ended()]).toEqual([{ dead: 1 }, ['dead a']]);
  });

  it.each([Number.NaN, 0, -1])('uses no attempt with retryInMs, unless that is %d', async (retryInMs) => {
    const { add, app, run, stats } = startQueue({ options: { attempts: 1 } });
    await add('a');
    for (const _ of range(3)) {
      expect(await run(() => fail(new TaskError('429', { retryInMs: 60_000 })))).toEqual(['a']);
      await app.advance(59_999);
      expect(await stats()).toEqual({ retrying: 1 });
      await app.advance(1);
    }
    await run(() => fail(new TaskError('429', { retryInMs })));
    expect(await stats()).toEqual({ dead: 1 });
  });

  it.each([
    [new TaskError('card declined', { retry: false }), 'card declined'],
    [new Error('token hunter2', { cause: { code: 'ECONNRESET' } }), 'Error ECONNRESET'],
    [Object.assign(new TypeError('hunter2'), { code: 'token hunter2' }), 'TypeError'],
    ['hunter2', 'Error'],
    [null, 'Error'],
  ])('stores only the message of a TaskError: %s', async (error, stored) => {
    const { add, app, errors, run } = startQueue({ options: { attempts: error instanceof TaskError ? 20 : 1 } });
    await add('a');
    await run(() => fail(error));
    expect(await app.read(['ended'])).toEqual([{ as: 'dead', payload: 'a', outcome: stored }]);
    expect(JSON.stringify(await app.read(['stored']))).not.toContain('hunter2');
    expect(errors).toEqual([error]);
  });
});

describe('a follow-up', () => {
  it.each([
    ['throws', () => fail(new Error('a bug')), 'a bug'],
    ['returns a promise', () => Promise.reject(new Error('late')), 'returned a promise'],
    ['leaves an invalid row', (db: Any) => (db.ended.set('x', {}).n = Number.NaN), 'NaN'],
  ])('that %s is retried alone, with the stored result', async (_name, bug, message) => {
    let isFixed = false;
    const done = (db: Any, payload: string, result: unknown) => (
      record(db, 'done', payload, result),
      isFixed || bug(db)
    );
    const { add, app, errors, run, stats } = startQueue({ followUps: { done } });
    await add('a');
    await run(() => 'receipt');
    expect(errors).toMatchObject([{ message: expect.stringContaining(message) }]);
    await expect(app.advance(1)).rejects.toThrow(message);
    expect([await stats(), await run(), await app.read(['ended'])]).toEqual([{ finishing: 1 }, [], []]);
    isFixed = true;
    await app.advance(DAY);
    expect(await app.read(['ended'])).toEqual([{ as: 'done', payload: 'a', outcome: 'receipt' }]);
  });

  it('of a dead task is retried too', async () => {
    let isFixed = false;
    const { add, app, ended, run } = startQueue({
      followUps: { dead: (db: Any, payload: string) => (isFixed ? record(db, 'dead', payload) : fail()) },
    });
    await add('a');
    await run(() => fail(new TaskError('no', { retry: false })));
    isFixed = true;
    await app.advance(DAY);
    expect([await ended(), await run()]).toEqual([['dead a'], []]);
  });

  it('of a dead task cannot change the payload of its retry', async () => {
    const dead = (db: Any, payload: Any) => record(db, 'dead', payload.items.pop());
    const { add, app, ended, run } = startQueue({ followUps: { dead } });
    await add({ items: [1, 2] });
    await run(() => fail(new TaskError('no', { retry: false })));
    await app.propose(['retryTasks', 'job']);
    expect([await ended(), await run()]).toEqual([['dead 2'], [{ items: [1, 2] }]]);
    expect(await app.read(['stored'])).toEqual([]);
  });

  it('gets the time, and can enqueue', async () => {
    const queue = startQueue({
      followUps: {
        done(this: { now: number }, db: Any, n: number) {
          if (n === 1) queue.tasks.enqueue(db, 'job', this.now);
        },
      },
    });
    await queue.add(1);
    expect(await queue.run()).toEqual([1, queue.app.now]);
  });

  it('waits for a leader that has its kind', async () => {
    const { add, app, claim, stateMachine } = startQueue();
    await add('a');
    const [held] = await claim();
    const lacking = define({ kinds: ['other'], definition: { version: 2, previous: stateMachine } });
    const old = await app.upgrade(lacking.stateMachine);
    await old.propose([
      'syncTasks',
      { kinds: [], leaseMs: 0, reports: [{ ...held!, success: { result: 'receipt' } }] },
    ]);
    await expect(old.advance(1)).rejects.toThrow('lacks the task kind job');
    const fixed = await old.upgrade(
      define({ definition: { version: 3, previous: lacking.stateMachine } }).stateMachine,
    );
    await fixed.advance(DAY);
    expect(await fixed.read(['ended'])).toEqual([{ as: 'done', payload: 'a', outcome: 'receipt' }]);
  });
});

describe.each([
  ['a class instance', new Receipt(), true],
  ['too large', { text: 'x'.repeat(5 * 2 ** 20) }, true],
  ['an object with a getter that throws', Object.defineProperty({}, 'id', { get: fail, enumerable: true }), true],
  ['NaN', Number.NaN, false],
])('a result that is %s', (_name, result, isObject) => {
  it('is not needed without done', async () => {
    const { add, app, errors, run } = startQueue({ followUps: {} });
    await add('a');
    await run(() => result);
    expect([await app.read(['stored']), errors]).toEqual([[], []]);
  });

  it('lets a done that ignores it run, if it is an object', async () => {
    const { add, ended, run } = startQueue({ followUps: { done: (db: Any) => record(db, 'done', 'a') } });
    await add('a');
    await run(() => result);
    expect(await ended()).toEqual(isObject ? ['done a'] : []);
  });

  it('never reaches done as another value, and never repeats the work', async () => {
    const { add, app, ended, errors, run } = startQueue();
    const id = await add('a');
    await run(() => result);
    await expect(app.advance(DAY)).rejects.toThrow('its result could not be stored');
    expect(await app.propose(['retryTasks', 'job'])).toEqual({ changed: 0, remaining: 0 });
    await expect(app.propose(['retryTasks', id])).rejects.toThrow('its state is finishing');
    expect([await run(), await ended(), errors.length]).toEqual([[], [], 1]);
    await app.propose(['cancelTasks', id]);
    expect(await app.read(['stored'])).toEqual([]);
  });
});

describe('a report', () => {
  it.each([{ success: {} }, { error: 'down' }, {}])('takes effect once: %j', async (outcome) => {
    const { add, app, claim, sync } = startQueue();
    await add('a');
    const reports = [{ ...(await claim())[0], ...outcome }];
    const state = async () => [await app.read(['stored']), await app.read(['ended'])];
    await sync({ reports });
    await claim();
    const before = await state();
    await sync({ reports });
    expect(await state()).toEqual(before);
  });

  it.each([{ error: 'down' }, { success: { result: 'second' } }])(
    'of a success counts after the lease, once the next worker reports %j',
    async (outcome) => {
      const { app, claim, sync } = startQueue();
      await app.propose(['add', ['a', 'b'], { serialKey: 'k' }]);
      const [first] = await claim();
      await app.advance(1000);
      const [second] = await claim();
      await sync({ reports: [{ ...first, success: { result: 'first' } }] });
      expect(await claim()).toEqual([]);
      await sync({ reports: [{ ...second, ...outcome }] });
      expect([await app.read(['ended']), await claim()]).toMatchObject([
        [{ as: 'done', outcome: 'first' }],
        [{ payload: 'b' }],
      ]);
    },
  );

  it('of a success counts after the last attempt, so that no operator repeats the work', async () => {
    const { add, app, claim, ended, sync } = startQueue({ options: { attempts: 1 } });
    await add('a', { serialKey: 'k' });
    const [held] = await claim();
    await sync({ reports: [{ ...held, error: 'the attempt timed out' }] });
    for (const _ of range(2)) await sync({ reports: [{ ...held, success: {} }] });
    expect([await ended(), await app.read(['stored'])]).toEqual([['dead a', 'done a'], []]);
  });

  it('of a failure counts after the lease, so that a handler that blocks its worker runs out of attempts', async () => {
    const { add, app, claim, ended, sync } = startQueue({ options: { attempts: 2 } });
    await add('a');
    let [previous] = await claim();
    for (const _ of range(2)) {
      await app.advance(1000);
      const [next] = await claim();
      await sync({ reports: [{ ...previous, error: 'down' }] });
      previous = next;
    }
    await app.advance(1001);
    expect(await ended()).toEqual(['dead a']);
  });

  it('cannot renew or return the lease of another worker', async () => {
    const { add, app, claim, stats, sync } = startQueue();
    await add('a');
    const [first] = await claim();
    await app.advance(1000);
    await claim();
    expect(await sync({ renew: [first], reports: [first], release: first!.claim })).toMatchObject({
      renewed: ['lost'],
    });
    expect(await stats()).toEqual({ running: 1 });
  });
});

describe('an operator', () => {
  it('retries and cancels dead tasks in batches', async () => {
    const { app, claim, stats, sync } = startQueue({ options: { attempts: 1 }, followUps: {} });
    const ids = await app.propose(['add', range(1100)]);
    for (const _ of range(3)) await sync({ reports: (await claim(500)).map((held) => ({ ...held, error: 'down' })) });
    expect(await app.propose(['retryTasks', ids[0]!])).toEqual({ changed: 1, remaining: 0 });
    expect(await app.propose(['retryTasks', 'job'])).toEqual({ changed: 500, remaining: 599 });
    expect(await app.propose(['cancelTasks', 'job'])).toEqual({ changed: 500, remaining: 99 });
    expect(await app.propose(['cancelTasks', 'job', 'ready'])).toEqual({ changed: 500, remaining: 1 });
    expect(await stats()).toEqual({ ready: 1, dead: 99, oldestDueAt: app.now });
  });

  it('gives a task all its attempts again', async () => {
    const { add, app, run, stats } = startQueue({ options: { attempts: 2 } });
    const id = await add('a');
    for (const expected of [{ retrying: 1 }, { retrying: 1 }]) {
      await run(() => fail());
      expect(await stats()).toEqual(expected);
      await app.propose(['retryTasks', id]);
    }
  });

  it.each<[Any, string]>([
    [['retryTasks', 'jbo'], 'there is no task or kind "jbo"'],
    [['retryTasks'], 'the kind or the id of a task'],
    [['cancelTasks', 'job', 'done'], 'invalid state done: expected delayed, blocked'],
    [['cancelTasks', 'job', 'running'], 'cancel a running task by its id'],
  ])('gets an error for %j', async (call, message) => {
    await expect(startQueue().app.propose(call)).rejects.toThrow(message);
  });

  it('sees every kind, including those with a common prefix', async () => {
    const { add, app } = startQueue({ kinds: ['job', 'job2', 'a'] });
    await add(1, { runAt: app.now + DAY }, 'job2');
    await app.propose(['add', [1, 2], { serialKey: 'k' }]);
    expect(await app.read(['taskStats'])).toEqual({
      job: { ready: 1, blocked: 1, oldestDueAt: app.now },
      job2: { delayed: 1 },
    });
  });
});
