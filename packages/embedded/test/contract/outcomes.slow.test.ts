import { AsyncLocalStorage } from 'node:async_hooks';
import type { CronContext, JobContext } from '@raft/embedded';
import { beforeAll, describe, expect, it, vi } from 'vitest';
import { aborted } from '../../../../tests/support/jobs.js';
import { type Instance, modes } from './modes.js';
import { everySecond, lockInfo, lost, untilLogged } from './support.js';

const broken = new Error('broken');
const fail = (): Promise<never> => Promise.reject(broken);
const options = { ttlMs: 4000 };

/** `lose` revokes the job's lock, of which its holder learns only at the next renewal. */
type Behavior = (context: JobContext, lose: () => Promise<unknown>) => unknown;

const behaviors: [string, 'completed' | 'failed' | 'interrupted', Behavior][] = [
  ['returns', 'completed', ({ signal, token, isHeld }) => [signal, token, isHeld()]],
  ['throws', 'failed', fail],
  ['loses its lock, having used no context', 'completed', (_, lose) => lose()],
  ['loses its lock, having taken the token', 'interrupted', ({ token }, lose) => lose().then(() => token)],
  ['loses its lock and throws', 'interrupted', (_, lose) => lose().then(fail)],
  ['loses its lock and follows its signal', 'interrupted', ({ signal }, lose) => lose().then(() => aborted(signal))],
  [
    'loses its lock and follows isHeld',
    'interrupted',
    ({ isHeld }, lose) => lose().then(() => vi.waitFor(() => expect(isHeld()).toBe(false))),
  ],
];

describe.each(modes({ alone: 'shared', mixed: 'thread', long: 'connectCluster' }))('$name', ({ start }) => {
  let a: Instance, b: Instance;
  beforeAll(async () => ({ a, b } = await start()).close);

  const firstAttempt = (name: string): Promise<unknown> =>
    vi.waitUntil(async () => (await b.kv.json<{ recent: unknown[] }>('__cron/').get(name))?.value.recent[0], {
      timeout: 60_000,
      interval: 200,
    });

  describe.concurrent.each(behaviors)('a job that %s: %s', (name, outcome, behavior) => {
    const losesLock = name.startsWith('loses');
    /** Only the first call has the behavior. */
    const jobUnder = (lock: string) =>
      vi.fn<(context: JobContext) => unknown>().mockImplementationOnce((context) => {
        return behavior(context, async () => b.kv.revokeLease((await lockInfo(b, lock))!.holders[0]!.token));
      });

    it('cron records that outcome', async () => {
      const { stop } = a.cron(name, everySecond, jobUnder(`__cron/${name}`), options);
      expect(await firstAttempt(name)).toMatchObject({ outcome, attempt: 1 });
      await stop();
    });

    it('once reports that outcome, and remembers only a completed run', async () => {
      const result = await a.kv
        .once(name, jobUnder(`__once/${name}`), { rememberMs: Infinity, ...options })
        .catch((error: unknown) => error);
      expect(result).toMatchObject({ completed: { ran: true }, failed: broken, interrupted: lost }[outcome]);
      expect(await b.kv.once(name, () => {}, { rememberMs: Infinity })).toMatchObject({ ran: outcome !== 'completed' });
    });

    it('withLock passes on the result or error, unless the lock was lost', async () => {
      const [result] = await Promise.allSettled([a.kv.withLock(name, jobUnder(name), options)]);
      expect(result).toMatchObject(
        name === 'returns' ? { status: 'fulfilled' } : { reason: losesLock ? lost : broken },
      );
    });

    it('kv.whileLeader reports an error, and restarts the job after an error or a loss', async () => {
      const [job, onError] = [jobUnder(`election ${name}`), vi.fn()];
      const stop = a.kv.whileLeader(`election ${name}`, job, { ...options, onError });
      await vi.waitFor(() => expect(job).toHaveBeenCalledTimes(name === 'returns' ? 1 : 2));
      expect(job.mock.calls[0]![0].signal.aborted).toBe(name !== 'returns');
      await stop();
      expect(onError.mock.calls).toEqual(name.endsWith('throws') ? [[broken]] : []);
    });
  });

  it.concurrent('a hung cron run fails after runTimeoutMs even if it ignores its signal', async () => {
    const job = vi.fn<(context: CronContext) => unknown>().mockReturnValueOnce(new Promise(() => {}));
    a.cron('hung', everySecond, job, { runTimeoutMs: 50, retries: 0 });
    expect(await firstAttempt('hung')).toMatchObject({ outcome: 'failed', error: expect.stringContaining('50 ms') });
    expect(job.mock.calls[0]![0].signal.reason).toMatchObject({ code: 'RAFT_TIMEOUT' });
    await untilLogged(a, 'job_failed', '"hung"');
  });

  it.concurrent('jobs, their abort listeners and onError run in the context of their registration', async () => {
    const tenant = new AsyncLocalStorage<string>();
    type Register = (job: (context: JobContext) => unknown, onError: () => void) => unknown;
    const kinds: Record<string, Register> = {
      cron: (job, onError) => b.cron('first tenant', everySecond, job, { onError }),
      otherCron: (job, onError) => b.cron('second tenant', everySecond, job, { onError }),
      election: (job, onError) => b.kv.whileLeader('third tenant', job, { onError }),
      once: (job, onError) => b.kv.once('tenant', job, { rememberMs: Infinity }).catch(onError),
      withLock: (job, onError) => b.kv.withLock('tenant', job).catch(onError),
    };
    const check = async ([name, register]: [string, Register]): Promise<void> => {
      const seen: unknown[] = [];
      const note = (): void => void seen.push(tenant.getStore());
      tenant.run(name, register, ({ signal }) => (note(), signal.addEventListener('abort', note), fail()), note);
      await vi.waitFor(() => expect(seen.length).toBeGreaterThan(2));
      expect(new Set(seen)).toEqual(new Set([name]));
    };
    await Promise.all(Object.entries(kinds).map(check));
  });
});
