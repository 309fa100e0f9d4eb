import { deserialize, serialize } from 'node:v8';
import { describe, expect, it } from 'vitest';
import { type Any, type AnyHandler, fail, never, range, record, startCluster } from './support.js';

const LEASE = 15_000;

describe.each(['a node', 'a client'])('a worker on %s', (via) => {
  it('makes no calls while it is idle, and starts a task without waiting', async () => {
    const { add, clock, work } = await startCluster(via);
    const starts: number[] = [];
    const worker = work(() => void starts.push(clock.now()));
    await clock.advance(2 * LEASE);
    expect(worker.calls).toBe(0);
    for (const n of range(5)) {
      await add([n]);
      const addedAt = clock.now();
      await clock.advance(1000);
      // A follower learns of the commit after a twentieth of the heartbeat interval.
      expect(starts[n]! - addedAt).toBeLessThanOrEqual(25);
    }
    await clock.advance(2 * LEASE);
    expect(worker.calls).toBe(10);
  });

  it('leaves new tasks to one idle worker, and takes over when that one is full or gone', async () => {
    const { add, clock, ended, stats, work } = await startCluster(via);
    const workers = range(8).map(() => work((payload) => payload === 'long' && never(), { concurrency: 1 }));
    for (const n of range(20)) await add([n]).then(() => clock.advance(1000));
    expect(workers.reduce((sum, { calls }) => sum + calls, 0)).toBeLessThanOrEqual(2 * 20 + 7);
    workers.find(({ calls }) => calls > 20)!.link = 'crashed';
    await add([20, 'long', 'long', 'long']);
    await clock.advance(500);
    expect([(await ended()).length, await stats()]).toEqual([21, { running: 3 }]);
  });

  it('claims and completes in batches, within its concurrency', async () => {
    const { add, clock, ended, work } = await startCluster(via);
    await add(range(300));
    let [starts, batch] = [0, Promise.withResolvers<void>()];
    const worker = work(() => (starts++, batch.promise), { concurrency: 100 });
    for (const expected of [100, 200, 300]) {
      await clock.advance(100);
      expect(starts).toBe(expected);
      batch.resolve();
      batch = Promise.withResolvers();
    }
    await clock.advance(100);
    expect([(await ended()).length, worker.calls]).toEqual([300, 4]);
  });

  it('lets its kinds take turns, and leaves other kinds alone', async () => {
    const { add, clock, done, leader, work } = await startCluster(via, { kinds: ['idle', 'job', 'other', 'foreign'] });
    for (const kind of ['job', 'other', 'foreign']) await add([kind, kind, kind], {}, kind);
    const starts: string[] = [];
    const handler = (kind: string) => void starts.push(kind);
    work({ idle: handler, job: handler, other: handler }, { concurrency: 1 });
    await clock.advance(1000);
    expect(starts).toEqual(['job', 'other', 'job', 'other', 'job', 'other']);
    expect(await done(leader.read(['taskStats']))).toMatchObject({ foreign: { ready: 3 } });
  });

  it('renews the lease of a long task', async () => {
    const { add, clock, ended, sleep, work } = await startCluster(via);
    let starts = 0;
    for (const _ of range(2)) work((_payload, { signal }) => (starts++, sleep(4 * LEASE, signal)));
    await add(['a']);
    await clock.advance(4 * LEASE + 1000);
    expect([await ended(), starts]).toEqual([['done a'], 1]);
  });

  it('aborts at 80% of an unrenewed lease, and another worker starts after the whole lease', async () => {
    const { add, clock, sleep, work } = await startCluster(via);
    await add(['a']);
    const times: number[] = [];
    const note = () => void times.push(clock.now());
    const first = work((_payload, { signal }) => (note(), sleep(10 * LEASE, signal).catch(() => fail(note()))));
    await clock.until(() => times.length === 1, 'the first start');
    first.link = 'cut';
    work(note);
    await clock.advance(2 * LEASE);
    expect(times.map((time) => Math.round((time - times[0]!) / 100) * 100)).toEqual([0, 0.8 * LEASE, LEASE]);
    expect(first.errors.map(({ message }) => message)).toEqual(['no response', 'the worker has lost its lease']);
  });

  it.each([true, false])('fails an attempt at its timeout (the handler ends: %s)', async (ends) => {
    const { add, clock, row, sleep, work } = await startCluster(via, { options: { attempts: 1, timeoutMs: 20_000 } });
    const [id] = await add(['a']);
    let signal!: AbortSignal;
    work((_payload, context) => ((signal = context.signal), ends ? sleep(1e6, signal) : never()));
    await clock.advance(19_900);
    expect(signal.aborted).toBe(false);
    await clock.advance(200);
    expect(signal.aborted).toBe(true);
    await clock.advance(ends ? 0 : LEASE);
    expect(await row(id!)).toMatchObject({ state: 'dead', error: 'the attempt timed out' });
  });

  it('aborts a canceled task, and runs done only if the handler still succeeds', async () => {
    const { add, clock, done, ended, leader, sleep, stats, work } = await startCluster(via);
    const ids = await add(['obeys', 'ignores']);
    work((payload, { signal }) => sleep(3 * LEASE, payload === 'obeys' ? signal : undefined));
    await clock.advance(100);
    for (const id of ids) expect(await done(leader.propose(['cancel', id]))).toBe(false);
    await clock.advance(3 * LEASE);
    expect([await ended(), await stats()]).toEqual([['done ignores'], undefined]);
  });

  it('stops claiming, waits for the grace period, and returns the rest without using an attempt', async () => {
    const { add, clock, done, ended, sleep, stats, work } = await startCluster(via, { options: { attempts: 1 } });
    await add([9000, 11_000]);
    const worker = work((ms, { signal }) => sleep(ms, signal));
    await clock.advance(100);
    const stopped = worker.stop();
    await add([0]);
    await done(stopped);
    expect([await ended(), await stats(), worker.errors]).toMatchObject([['done 9000'], { ready: 2 }, []]);
  });

  it.each(['up', 'cut'] as const)('stops within a lease if a handler hangs and the link is %s', async (link) => {
    const { add, clock, done, work } = await startCluster(via);
    await add(['a']);
    const worker = work(never);
    await clock.advance(100);
    worker.link = link;
    const from = clock.now();
    await done(worker.stop(0));
    expect(clock.now() - from).toBeLessThan(LEASE + 1200);
  });

  it('ends with an error when its node or client is closed', async () => {
    const { add, clock, close, work } = await startCluster(via);
    await add(['a']);
    let signal!: AbortSignal;
    const worker = work((_payload, context) => ((signal = context.signal), never()));
    await clock.advance(100);
    await close();
    await clock.advance(2 * LEASE);
    expect([signal.aborted, worker.calls]).toEqual([true, 2]);
    expect(worker.errors[0].code).toMatch(/^RAFT_(NODE_STOPPED|ABORTED)$/);
  });

  it('returns the tasks of a claim whose response it has missed', async () => {
    const { add, clock, ended, stats, work } = await startCluster(via);
    const worker = work(() => {});
    worker.link = 'deaf';
    await add(['a']);
    await clock.advance(1000);
    expect(await stats()).toMatchObject({ ready: 1 });
    worker.link = 'up';
    await clock.advance(2000);
    expect(await ended()).toEqual(['done a']);
  });

  it('completes the neighbors of a follow-up that throws, and repeats no work', async () => {
    const done = (db: Any, n: number) => (n === 3 ? fail() : record(db, 'done', n));
    const { add, clock, ended, stats, work } = await startCluster(via, { followUps: { done } });
    await add(range(25));
    const starts: number[] = [];
    const worker = work((n) => void starts.push(n));
    await clock.advance(2 * LEASE);
    expect([starts, (await ended()).length, await stats()]).toEqual([range(25), 24, { finishing: 1 }]);
    expect(worker.errors).toMatchObject([{ code: 'RAFT_COMMAND_REJECTED' }]);
  });

  it.each([
    ['default', {}],
    ['custom', { codec: { encode: serialize, decode: deserialize } }],
  ])('claims, renews and completes the largest payloads with the %s codec', async (_name, definition) => {
    const followUps = { done: (db: Any, text: string) => record(db, 'done', text.length) };
    const { add, clock, ended, sleep, work } = await startCluster(via, {
      definition,
      followUps,
      maxEntryBytes: 65_536,
    });
    for (const n of range(20)) await add(['x'.repeat(n % 3 === 0 ? 1 : 16_300)]);
    let starts = 0;
    const worker = work((text, { signal }) => (starts++, sleep(2 * LEASE, signal).then(() => text)), {
      concurrency: 20,
    });
    await clock.advance(2 * LEASE + 1000);
    expect([(await ended()).length, starts, worker.errors]).toEqual([20, 20, []]);
  });

  it('is not stopped by a result whose getter throws', async () => {
    const { add, clock, stats, work } = await startCluster(via, { followUps: {} });
    await add([1, 2]);
    work(() => Object.defineProperty({}, 'id', { get: fail, enumerable: true }), { concurrency: 1 });
    await clock.advance(1000);
    expect(await stats()).toBeUndefined();
  });

  it('counts the success of a handler that outlives its lease', async () => {
    const { add, clock, ended, sleep, work } = await startCluster(via);
    await add(['a']);
    const worker = work(async (_payload, { attempt }) => {
      if (attempt > 1) return fail();
      worker.link = 'cut';
      await sleep(LEASE + 1000);
      worker.link = 'up';
      return sleep(5000);
    });
    await clock.advance(2 * LEASE);
    expect(await ended()).toEqual(['done a']);
  });

  describe('with lost leases', () => {
    const leaseMs = 2000;

    it('does not count those that it reports', async () => {
      const { add, clock, sleep, stats, work } = await startCluster(via);
      await add(range(10));
      let running = 0;
      const worker = work((_payload, { signal }) => (running++, sleep(1e6, signal).finally(() => running--)), {
        leaseMs,
      });
      for (const _ of range(10)) {
        await clock.until(() => running === 10, 'all tasks run together', 500);
        expect(await stats()).toEqual({ running: 10 });
        worker.link = 'cut';
        await clock.advance(2 * leaseMs);
        worker.link = 'up';
      }
    });

    it('isolates and gives up a handler that always blocks it for longer than its lease', async () => {
      const { add, clock, ended, row, sleep, work } = await startCluster(via, { options: { attempts: 1 } });
      const [, id] = await add(['neighbor', 'blocker']);
      let blocks = 0;
      // The handler stalls only its worker: the timers are late, and no call is sent.
      let blockedUntil = 0;
      const later = (task: () => void) => () =>
        clock.now() < blockedUntil ? void clock.setTimer(blockedUntil, task) : task();
      const own = {
        now: () => clock.now(),
        defer: (task: () => void) => clock.defer(later(task)),
        setTimer: (at: number, task: () => void) => clock.setTimer(at, later(task)),
      };
      const handler: AnyHandler = (payload, { signal }) => {
        if (payload === 'blocker') [blocks, blockedUntil] = [blocks + 1, clock.now() + 1.5 * leaseMs];
        return sleep(2 * leaseMs, signal);
      };
      work(handler, { leaseMs, clock: own });
      await clock.advance(200_000);
      expect([(await ended()).toSorted(), blocks]).toEqual([['dead blocker', 'done neighbor'], 10 + 2 + 5]);
      expect(await row(id!)).toMatchObject({ error: expect.stringContaining('lease') });
    });

    it('reports a lease that is shorter than a call', async () => {
      const { add, clock, work } = await startCluster(via);
      await add(['a']);
      // This clock gains a millisecond at each reading.
      let drift = 0;
      const worker = work(() => {}, { leaseMs: 1, clock: { ...clock, now: () => clock.now() + drift++ } });
      await clock.advance(3000);
      expect([worker.errors[0].message, worker.calls < 20]).toEqual(['the worker has lost its lease', true]);
    });

    it('runs suspects alone, so that only the poison tasks die, each after seven crashes', async () => {
      const { add, clock, ended, sleep, work } = await startCluster(via);
      await add(['healthy', 'poison']);
      let crashes = 0;
      function spawn(): void {
        const handler: AnyHandler = async (payload) => {
          await sleep(payload === 'healthy' ? 3000 : 10);
          if (payload === 'healthy' || worker.link === 'crashed') return;
          worker.link = 'crashed';
          crashes++;
          void sleep(leaseMs + 100).then(spawn);
        };
        const worker = work(handler, { leaseMs });
      }
      spawn();
      for (const _ of range(2)) await clock.advance(2 * leaseMs).then(() => add(['poison']));
      await clock.advance(40 * leaseMs);
      expect((await ended()).toSorted()).toEqual(['dead poison', 'dead poison', 'dead poison', 'done healthy']);
      expect(crashes).toBeLessThanOrEqual(21);
      expect(crashes).toBeGreaterThanOrEqual(17);
    });

    it('makes space for a suspect although it is never idle, and then runs other tasks again', async () => {
      const { add, clock, sleep, work } = await startCluster(via);
      await add(['suspect', 'suspect'], {}, 'other');
      for (const _ of range(2)) {
        const worker = work({ other: () => ((worker.link = 'crashed'), never()) }, { leaseMs });
        await clock.advance(leaseMs - 100);
      }
      await clock.advance(1000);
      await add(range(200));
      const [running, log] = [new Set<unknown>(), [] as string[]];
      const handler: AnyHandler = async (payload) => {
        if (payload === 'suspect' || running.has('suspect')) log.push(`${payload} next to ${running.size}`);
        else if (log.at(-1) !== 'others') log.push('others');
        running.add(payload);
        await sleep(payload === 'suspect' ? 500 : 100 + payload);
        running.delete(payload);
      };
      work({ job: handler, other: handler }, { leaseMs });
      await clock.advance(10 * leaseMs);
      expect(log).toEqual(['suspect next to 0', 'others', 'suspect next to 0', 'others']);
    });
  });
});
