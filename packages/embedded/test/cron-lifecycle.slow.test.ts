import { describe, expect, it } from 'vitest';
import { listCronJobs } from '../../kv/src/internal.js';
import { everySecond, hang, hourMs, noon, scene } from './cron-scene.js';

const daily = '2 0 12 * * *';
/** Longer than a new cluster delays its locks. */
const newClusterDelayMs = 13_000;

describe('a lost cron record', () => {
  it.each(['deleted', 'reverted', 'gone with the cluster'])('does not repeat a run when it is %s', async (loss) => {
    const { cluster, reader, instance, advance, times, record } = await scene();
    const [runner] = [instance('a', daily), instance('b', daily, { skewMs: -1000 })];
    await advance(1000);
    const early = (await cluster.run(reader.get('__cron/job')))!.value;
    await advance(2000);
    // The instance that is left has only watched the run.
    runner.crash();
    if (loss === 'deleted') await cluster.run(reader.delete('__cron/job'));
    else if (loss === 'reverted') await cluster.run(reader.set('__cron/job', early));
    else await cluster.restartEmpty();
    await advance(newClusterDelayMs);
    expect(times()).toEqual([2]);
    expect(await record()).toMatchObject({ claimed: [[noon + 2000, noon + 2000]], nextAt: noon + 2000 + 24 * hourMs });
  });

  it('neither interrupts nor repeats the runs in progress', async () => {
    const { cluster, reader, instance, advance, times, record, sleep } = await scene();
    for (const owner of ['a', 'b']) instance(owner, '1,2 0 12 * * *', { overlap: true, job: () => sleep(2500) });
    await advance(2000);
    await cluster.run(reader.delete('__cron/job'));
    await advance(4000);
    expect([times(), (await record()).totals]).toEqual([[1, 2], { completed: 2, failed: 0, interrupted: 0 }]);
  });

  it('still repeats the run that the loss of the cluster interrupted', async () => {
    const { cluster, instance, advance, times } = await scene();
    instance('a', daily, { job: (context) => context.attempt > 1 || hang(context) });
    await advance(2000);
    await cluster.restartEmpty();
    await advance(newClusterDelayMs);
    expect(times()).toEqual([2, 2]);
  });
});

describe('removing a cron job', () => {
  it('stops it on all instances until it is registered again, and makes up nothing', async () => {
    const { cluster, reader, instance, advance, times } = await scene();
    const listed = async () =>
      (await cluster.run(listCronJobs((prefix, after) => reader.listPage(prefix, { after }), 9))).items.length;
    const old = instance('old', everySecond);
    await advance(2000);
    await cluster.run(instance('new', everySecond).remove());
    await advance(3000);
    expect([times(), await listed(), await cluster.leases()]).toEqual([[1, 2], 0, []]);
    expect(old.connection.warnings).toEqual([expect.stringContaining('"job" was removed')]);

    const rolledBack = instance('rolled back', everySecond);
    await advance(200);
    await cluster.run(rolledBack.stop());
    await advance(1900);
    expect([times(), await listed()]).toEqual([[1, 2, 6, 7], 1]);
  });

  it('can be awaited by the job itself, which can then outlast the grace period', async () => {
    const { cluster, instance, advance, times, record, sleep } = await scene();
    const job = (): Promise<void> => handle.remove().then(() => sleep(2000));
    const handle = instance('a', everySecond, { job: ({ signal }) => job().then(() => signal.throwIfAborted()) });
    await advance(3000);
    expect(await record()).toMatchObject({ removed: true, running: [], totals: { completed: 1 } });
    await advance(2000);
    expect([times(), await cluster.leases()]).toEqual([[1], []]);
  });

  it('lets a run on another instance finish, and remembers it after a rollback', async () => {
    const { cluster, instance, advance, times, record, sleep } = await scene();
    const old = instance('old', daily, { job: () => sleep(1000) });
    await advance(2000);
    await cluster.run(instance('new', daily).remove());
    await advance(1000);
    expect(await record()).toMatchObject({ removed: true, running: [], totals: { completed: 1 } });
    old.crash();
    instance('slow clock', daily, { skewMs: -3000 });
    await advance(4000);
    expect([times(), (await record()).removed]).toEqual([[2], undefined]);
  });
});

describe('a skipped cron run', () => {
  it.each([true, false])('is logged and recorded after downtime, with catchUp %s', async (catchUp) => {
    const { instance, advance, jump, record } = await scene();
    const first = instance('a', '0 * * * *', { catchUp });
    await advance(500);
    first.crash();
    jump(2.5 * hourMs);
    const { connection } = instance('b', '0 * * * *', { catchUp });
    await advance(500);
    expect(connection.warnings).toEqual([expect.stringContaining('skipped its runs from 2030-01-01T13:00:00.000Z')]);
    expect((await record()).skipped?.[0]).toBe(noon + hourMs);
  });

  it('is logged if an earlier run held it back', async () => {
    const { instance, advance, times, sleep } = await scene();
    const { connection } = instance('a', everySecond, { job: () => sleep(2200) });
    await advance(3000);
    expect([times(), connection.warnings[1]]).toEqual([[1, 3], expect.stringMatching(/from \S+:02.000Z until/)]);
  });

  it('is logged if a run of another pattern overtook it', async () => {
    const { instance, advance, starts, sleep } = await scene();
    instance('old', '1,3 0 12 * * *', { job: () => sleep(2200) });
    await advance(700);
    const { connection } = instance('new', '2 0 12 * * *');
    await advance(6000);
    expect(starts).toEqual(['old@1', 'old@3']);
    expect(connection.warnings).toEqual([expect.stringContaining('skipped the run at 2030-01-01T12:00:02.000Z')]);
  });
});

it('warns of a cron name that is registered twice, but not of one that replaces a stopped job', async () => {
  const { instance } = await scene();
  const { connection, register, stop } = instance('a', daily);
  void stop();
  register();
  expect(connection.warnings).toEqual([]);
  register();
  expect(connection.warnings).toEqual([expect.stringContaining('"job" is registered twice')]);
});

describe('many cron jobs', () => {
  it('need no requests while idle, and fewer than four log entries per run', async () => {
    const { cluster, reader, instance, advance, starts, sleep } = await scene();
    const count = 100;
    const all = ['a', 'b', 'c'].map((owner) => instance(owner, '20 0 12 * * *', { ttlMs: 10_000 }));
    for (const { register } of all) {
      for (let at = 1; at < count; at++) register({ name: `job ${at}`, ttlMs: 10_000, job: () => sleep(1500) });
    }
    await advance(2000);
    const index = async () => (await cluster.run(reader.set('probe', ''))).revision;
    const before = await index();
    for (const { connection } of all) connection.sent.length = 0;
    await advance(17_000);
    expect(all.flatMap(({ connection }) => connection.sent).length).toBeLessThan(count / 2);
    await advance(4000);
    expect([starts.length, await cluster.leases()]).toEqual([count, []]);
    expect(((await index()) - before) / count).toBeLessThan(4);
  });

  it('are refused beyond the limit', async () => {
    const { instance } = await scene();
    const { register, stop } = instance('a', daily);
    for (let at = 1; at < 20_000; at++) register({ name: `job ${at}` });
    expect(() => register({ name: 'extra' })).toThrow('"extra": the limit is 20000 jobs per instance');
    void stop();
    register({ name: 'extra' });
  });
});
