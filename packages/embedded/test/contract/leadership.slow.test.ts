import { AsyncLocalStorage } from 'node:async_hooks';
import type { JobContext } from '@raft/embedded';
import { beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { aborted, manualJob } from '../../../../tests/support/jobs.js';
import { type Instance, modes, type TestCluster } from './modes.js';
import { increasing, take, untilLogged } from './support.js';

const block = (ms: number) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);

describe.each(modes({ alone: 'shared, thread', mixed: 'plain', long: 'thread, with rows' }))(
  '$name',
  ({ start, shared = false, isClient = false }) => {
    let a: Instance, b: Instance, c: Instance, lead: TestCluster['lead'];
    beforeAll(async () => ({ a, b, c, lead } = await start()).close);

    it('a change of leader loses no lock, and neither repeats nor reorders a write or a change', async () => {
      const lock = await a.kv.lock('kept');
      const watch = a.kv.watch({ key: 'count' });
      const writes: Promise<{ value: number; revision: number }>[] = [];
      const writing = setInterval(() => writes.push(a.kv.increment('count', 1, { timeoutMs: 60_000 })), 1);
      onTestFinished(() => clearInterval(writing));
      for (const next of [a, c, b]) await lead(next);
      clearInterval(writing);
      const results = await Promise.all(writes);
      expect(results.map(({ value }) => value)).toEqual(results.map((_, at) => at + 1));
      expect(await take(watch, results.length)).toMatchObject(results.map(({ revision }) => ({ revision })));
      expect([lock.isHeld(), await b.kv.tryWithLock('kept', () => {})]).toEqual([true, { acquired: false }]);
    });

    it("calls to one server accept the instance's own address", async () => {
      const { addresses } = (await a.kv.status('a')).membership;
      for (const [id, { kv }] of Object.entries({ a, b })) {
        expect(await kv.status(addresses[id]!)).toMatchObject({ id });
        expect(await kv.configure(addresses[id]!)).toEqual(await kv.configure(id));
        expect(await kv.snapshot(addresses[id]!)).toHaveProperty('index');
      }
      const other = await a.kv.status(addresses['c']!).catch((error: unknown) => error);
      expect(other).toMatchObject(isClient ? { id: 'c' } : { code: 'RAFT_CHANNEL_REFUSED' });
    });

    describe('cluster.whileLeader', () => {
      beforeEach(({ skip }) => (isClient ? skip('a client is never the Raft leader') : lead(b)));

      it("aborts a job's signal before its successor starts, even if the application is busy", async () => {
        const runs: JobContext[] = [];
        const overlaps: number[] = [];
        const job = (run: JobContext): void => {
          if (runs.some(({ signal }) => !signal.aborted)) overlaps.push(runs.length);
          runs.push(run);
        };
        for (const { member } of [a, b]) onTestFinished(member.whileLeader(job));
        // With `shared`, the job moves the node of `a` to its worker.
        if (shared) await untilLogged(a, 'hosting');
        await lead(a);
        await vi.waitFor(() => expect(runs.at(-1)?.isHeld()).toBe(true));
        for (const leader of [a, b]) {
          const count = runs.length;
          const transfer = leader.kv.transferLeadership(leader === a ? 'b' : 'a');
          // A member in a thread receives the request, and acts on it during the block.
          await new Promise(setImmediate);
          block(300);
          await transfer;
          await vi.waitFor(() => expect(runs.length).toBeGreaterThan(count));
        }
        const tokens = runs.map(({ token }) => token);
        expect([overlaps, tokens]).toEqual([[], increasing(tokens)]);
      });

      it('logs a job that throws, aborts its signal and restarts it', async () => {
        const runs: JobContext[] = [];
        onTestFinished(b.member.whileLeader((run) => runs.push(run) === 1 && Promise.reject(new Error('broken'))));
        await vi.waitFor(() => expect(runs.map(({ signal }) => signal.aborted)).toEqual([true, false]));
        await untilLogged(b, 'job_failed', 'broken');
      });

      it('runs a job in the context of its registration, and logs no failure if it passes on its abort', async () => {
        const [tenant, seen] = [new AsyncLocalStorage<string>(), [] as unknown[]];
        const stop = tenant.run('acme', a.member.whileLeader, async ({ signal }) => {
          seen.push(tenant.getStore());
          signal.addEventListener('abort', () => seen.push(tenant.getStore()));
          await aborted(signal);
          signal.throwIfAborted();
        });
        await lead(a);
        await vi.waitFor(() => expect(seen).toHaveLength(1));
        await stop();
        expect([seen, a.logs.filter(({ event }) => event === 'job_failed')]).toEqual([['acme', 'acme'], []]);
      });

      it('returns a function that aborts the job and waits for it', async () => {
        const [manual, onStopped] = [manualJob(), vi.fn()];
        onTestFinished(() => manual.finish());
        const stop = b.member.whileLeader(manual.job);
        const { signal, isHeld } = await manual.started;
        const stopping = stop().then(onStopped);
        expect([signal.aborted, isHeld()]).toEqual([true, false]);
        await b.kv.set('cleanup', '');
        expect(onStopped).not.toHaveBeenCalled();
        manual.finish();
        await stopping;
      });

      it('throws for invalid arguments', () => {
        expect(() => Reflect.apply(a.member.whileLeader, undefined, [() => {}, {}])).toThrow('takes no options');
        expect(() => a.member.whileLeader('name' as never)).toThrow('job');
      });

      it('moves when the leader closes, after the job has cleaned up', async () => {
        await new Promise<void>((started) => {
          b.member.whileLeader(async ({ signal }) => {
            started();
            await aborted(signal);
            await b.kv.set('checkpoint', 'saved');
          });
        });
        const checkpoint = new Promise((resolve) => {
          for (const { member, kv } of [a, c]) member.whileLeader(() => resolve(kv.get('checkpoint')));
        });
        await b.close();
        expect(await checkpoint).toBeDefined();
        expect(() => b.member.whileLeader(() => {})).toThrow('the cluster was closed');
        await expect(b.member.ready()).rejects.toMatchObject({ code: 'RAFT_NODE_STOPPED' });
      });
    });
  },
);
