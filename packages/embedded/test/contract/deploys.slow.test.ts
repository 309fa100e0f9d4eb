import type { CronContext } from '@raft/embedded';
import { describe, expect, it } from 'vitest';
import { aborted, manualJob } from '../../../../tests/support/jobs.js';
import { modes } from './modes.js';
import { everySecond, forever, lost, read, take, untilLogged, untilWaiting } from './support.js';

describe.each(modes({ alone: 'thread', mixed: 'plain', long: 'shared, thread, with rows' }))('$name', ({ start }) => {
  it.concurrent('close lets jobs finish, ends elections, waits and leases, and then rejects new work', async () => {
    await using cluster = await start({ closeGraceMs: forever });
    const { a, b } = cluster;
    await a.kv.set('instance', 'up', { lease: await a.kv.lease({ ttlMs: forever }) });
    const elected = await new Promise<AbortSignal>((resolve) => a.kv.whileLeader('e', ({ signal }) => resolve(signal)));
    await b.kv.lock('taken');
    const waiting = a.kv.lock('taken', { ttlMs: forever }).catch((error: unknown) => error);
    await untilWaiting(b, 'taken', 1);
    const outcome = await a.kv.once(
      'job',
      async () => {
        void a.close();
        await aborted(elected);
        await a.kv.set('checkpoint', 'saved');
      },
      { rememberMs: Infinity },
    );
    await a.close();
    expect([outcome, await waiting]).toMatchObject([{ ran: true }, { code: 'RAFT_ABORTED' }]);
    expect(await b.kv.locks()).toMatchObject([{ name: 'taken', waiters: 0 }]);
    expect(() => a.cron('late', everySecond, () => {})).toThrow('the cluster was closed');
    await expect(a.kv.get('checkpoint')).rejects.toMatchObject({ code: 'RAFT_ABORTED' });

    await a.stopMachine();
    const restarted = await cluster.start('a');
    expect([await read(restarted, 'instance'), await read(restarted, 'checkpoint')]).toEqual([undefined, 'saved']);
    expect(await restarted.kv.once('job', () => {}, { rememberMs: Infinity })).toEqual({ ran: false });
  });

  it.concurrent('close aborts jobs after closeGraceMs, and another instance repeats the cron run', async () => {
    await using cluster = await start({ closeGraceMs: 50 });
    const { a, c } = cluster;
    const { scheduledAt } = await new Promise<CronContext>((resolve) => {
      a.cron('job', everySecond, (run) => (resolve(run), aborted(run.signal)));
    });
    const call = a.kv.withLock('lock', ({ signal }) => (void a.close(), aborted(signal)), { ttlMs: forever });
    await expect(call).rejects.toMatchObject(lost);
    await untilLogged(a, 'job_still_running', ' 50 ms');
    expect(await new Promise((resolve) => c.cron('job', everySecond, resolve))).toMatchObject({
      scheduledAt,
      attempt: 2,
    });
    await c.kv.lock('lock');
  });

  it.concurrent('without a majority, a job is aborted and calls time out, but a mirror keeps its contents', async () => {
    await using cluster = await start();
    const { a, b, c } = cluster;
    await a.kv.set('flags/beta', 'on');
    const mirror = await a.kv.mirror('flags/');
    const manual = manualJob();
    a.kv.whileLeader('poller', manual.job, { ttlMs: 1000 });
    const { signal, isHeld } = await manual.started;
    manual.finish();
    await Promise.all([b.stopMachine(), c.stopMachine(), aborted(signal)]);
    expect([isHeld(), signal.reason, mirror.size]).toMatchObject([false, lost, 1]);
    await expect(a.kv.get('flags/beta', { timeoutMs: 100 })).rejects.toMatchObject({ code: 'RAFT_TIMEOUT' });
  });

  it.concurrent('a watch resumes on a member that joined after many writes', async () => {
    await using cluster = await start();
    const { kv } = cluster.b;
    for (let round = 0; round < 24; round++)
      await Promise.all(Array.from({ length: 500 }, () => kv.set('session', '', { timeoutMs: 60_000 })));
    const { revision } = await kv.set('order', '');
    const added = await cluster.start('d');
    expect(await take(added.kv.watch({ key: 'order' }, { from: revision }), 1)).toMatchObject([{ revision }]);
  });
});
