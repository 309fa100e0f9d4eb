import type { CronContext } from '@raft/embedded';
import { beforeAll, describe, expect, it, vi } from 'vitest';
import { manualJob } from '../../../../tests/support/jobs.js';
import { type Instance, modes } from './modes.js';
import { everySecond, forever, increasing, invalid, untilLogged, untilWaiting } from './support.js';

describe.each(modes({ alone: 'connectCluster', mixed: 'shared', long: 'thread, with rows' }))('$name', ({ start }) => {
  let a: Instance, b: Instance, c: Instance;
  beforeAll(async () => ({ a, b, c } = await start()).close);

  describe.concurrent('once', () => {
    it('runs one of several concurrent callers, and again after its record is deleted', async () => {
      let runs = 0;
      const call = ({ kv }: Instance) => kv.once('many', () => ++runs, { rememberMs: Infinity });
      const results = await Promise.all([a, b, c, a].map(call));
      expect(results.filter(({ ran }) => ran)).toEqual([{ ran: true, result: 1 }]);
      await b.kv.delete('__once/many');
      expect([await call(a), await call(c)]).toEqual([{ ran: true, result: 2 }, { ran: false }]);
    });

    it('requires rememberMs, and does not run the job without it', async () => {
      const job = vi.fn<() => void>();
      const error = { ...invalid, message: expect.stringContaining('once requires rememberMs') };
      // @ts-expect-error -- The options are required.
      await expect(a.kv.once('unspecified', job)).rejects.toMatchObject(error);
      // @ts-expect-error -- So is `rememberMs`.
      await expect(b.kv.once('unspecified', job, { ifInterrupted: 'skip' })).rejects.toMatchObject(error);
      expect(job).not.toHaveBeenCalled();
    });

    it('keeps a record forever with Infinity, or after it is written again without a TTL', async () => {
      await a.kv.once('permanent', () => {}, { rememberMs: Infinity });
      expect(await b.kv.ttl('__once/permanent')).toBe(Infinity);
      await c.kv.once('kept', () => {}, { rememberMs: forever });
      const { value, revision } = (await a.kv.get('__once/kept'))!;
      await a.kv.set('__once/kept', value, { ifRevision: revision });
      expect(await b.kv.ttl('__once/kept')).toBe(Infinity);
      expect(await b.kv.once('kept', () => {}, { rememberMs: Infinity })).toEqual({ ran: false });
    });

    it('runs again after rememberMs', async () => {
      await a.kv.once('forgotten', () => {}, { rememberMs: 100 });
      await vi.waitFor(async () =>
        expect(await b.kv.once('forgotten', () => {}, { rememberMs: Infinity })).toMatchObject({ ran: true }),
      );
    });

    for (const ifInterrupted of ['retry', 'skip'] as const) {
      it(`rejects with the job's error, and then follows ifInterrupted: ${ifInterrupted}`, async () => {
        const call = a.kv.once(ifInterrupted, () => Promise.reject(new Error('broken')), {
          rememberMs: Infinity,
          ifInterrupted,
        });
        await expect(call).rejects.toThrow('broken');
        expect(await c.kv.once(ifInterrupted, () => {}, { rememberMs: Infinity })).toMatchObject({
          ran: ifInterrupted === 'retry',
        });
      });
    }
  });

  describe.concurrent('kv.whileLeader', () => {
    it('keeps leading after the job returns, and hands over when it is stopped', async () => {
      const first = manualJob();
      const stop = a.kv.whileLeader('poller', first.job);
      const { signal, isHeld } = await first.started;
      first.finish();
      const wasAborted = new Promise((resolve) => c.kv.whileLeader('poller', () => resolve(signal.aborted)));
      await untilWaiting(b, 'poller', 1);
      expect(isHeld()).toBe(true);
      await stop();
      expect([await wasAborted, first.runs.length]).toEqual([true, 1]);
    });
  });

  describe.concurrent('cron', () => {
    it('starts each scheduled time on one instance', async () => {
      const times: number[] = [];
      const jobs = [a, b, c].map(({ cron }) =>
        cron('each', everySecond, ({ scheduledAt }) => times.push(+scheduledAt)),
      );
      await vi.waitFor(() => expect(times.length).toBeGreaterThan(1));
      await Promise.all(jobs.map(({ stop }) => stop()));
      expect(times).toEqual(increasing(times).filter((time) => time % 1000 === 0));
    });

    it('reports a run that throws, and retries it with the same scheduled time', async () => {
      const [runs, onError] = [[] as CronContext[], vi.fn()];
      a.cron('throws', everySecond, (run) => runs.push(run) === 1 && Promise.reject(new Error('broken')), { onError });
      await vi.waitFor(() => expect(runs.length).toBeGreaterThan(1));
      expect(runs[1]).toMatchObject({ attempt: 2, scheduledAt: runs[0]!.scheduledAt });
      expect(onError.mock.calls).toEqual([[new Error('broken')]]);
    });

    it('stop waits for the run in progress, which is recorded under its owner', async () => {
      const manual = manualJob();
      const { stop } = a.cron('stopped', everySecond, manual.job);
      const { isHeld } = await manual.started;
      const stopping = stop();
      await a.kv.set('stopped', '');
      expect(isHeld()).toBe(true);
      manual.finish();
      await stopping;
      const record = await b.kv.json('__cron/').get('stopped');
      expect(record?.value).toMatchObject({ running: [], recent: [{ owner: 'a', outcome: 'completed' }] });
    });

    it('runNow adds one run, on any instance that has the job', async () => {
      const [leapDay, job] = ['0 0 29 2 *', vi.fn()];
      const { runNow, stop } = a.cron('manual', leapDay, job);
      await runNow();
      await vi.waitFor(() => expect(job).toHaveBeenCalledOnce());
      await stop();
      const [run] = await Promise.all([new Promise((resolve) => c.cron('manual', leapDay, resolve)), runNow()]);
      expect([run, job.mock.calls.length]).toMatchObject([{ attempt: 1 }, 1]);
    });

    it('remove retires the job on all instances', async () => {
      await new Promise((resolve) => a.cron('retired', everySecond, resolve));
      await c.cron('retired', everySecond, () => {}).remove();
      await untilLogged(a, 'job_removed', 'retired');
    });

    it('throws for invalid arguments', () => {
      const job = (): void => {};
      for (const pattern of ['', '* * *', '61 * * * *', '0 0 30 2 *', '2030-01-01T00:00:00'])
        expect(() => a.cron('a', pattern, job)).toThrow(/^invalid cron pattern/);
      expect(() => a.cron('a', everySecond, job, { timezone: 'Paris' })).toThrow(/^invalid timezone "Paris"/);
      for (const name of [
        'timeZone',
        'timezone',
        'ifInterrupted',
        'retries',
        'runTimeoutMs',
        'overlap',
        'catchUp',
        'ttlMs',
        'onError',
      ])
        expect(() => a.cron('a', everySecond, job, { [name]: -1 })).toThrow(name);
      expect(() => a.cron('', everySecond, job)).toThrow('name');
      expect(() => a.cron('a', 5 as never, job)).toThrow('pattern');
      expect(() => a.cron('a', everySecond, undefined as never)).toThrow('job');
    });
  });
});
