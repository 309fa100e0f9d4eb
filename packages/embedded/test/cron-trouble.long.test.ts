import { describe, expect, it } from 'vitest';
import { manualJob } from '../../../tests/support/jobs.js';
import { everySecond, hang, scene } from './cron-scene.js';

const once = '1 0 12 * * *';
const never = (): Promise<never> => new Promise(() => {});

describe('a hung cron run', () => {
  it.each([false, true])('is logged once when it holds up a scheduled time (lock lost: %s)', async (isLost) => {
    const { cluster, reader, instance, advance } = await scene();
    const { connection } = instance('a', '1,5,6 0 12 * * *', { job: never });
    await advance(1000);
    if (isLost) await cluster.run(reader.revokeLease((await cluster.leases())[0]!.id));
    await advance(3000);
    expect(connection.warnings).toEqual([]);
    await advance(4000);
    expect(connection.warnings).toEqual([
      expect.stringMatching(/its run at \S+:05.000Z: the run at \S+:01.000Z is still/),
    ]);
  });

  it.each([
    ['follows', hang, 300],
    ['ignores', never, 2300],
  ])('fails after runTimeoutMs and is retried, if it %s its signal', async (_, job, durationMs) => {
    const { instance, advance, record, errors } = await scene();
    instance('a', once, { runTimeoutMs: 300, job: (context) => context.attempt > 1 || job(context) });
    await advance(5000);
    expect((await record()).recent).toMatchObject([{ outcome: 'failed', durationMs }, { outcome: 'completed' }]);
    expect(errors).toEqual(['TimeoutError: the job timed out after 300 ms']);
  });

  it('is fenced off from its retry, which still waits for the backoff', async () => {
    const { instance, advance } = await scene();
    const tokens: number[] = [];
    instance('a', once, { runTimeoutMs: 300, job: ({ token }) => tokens.push(token) > 1 || never() });
    await advance(3700);
    expect(tokens).toHaveLength(1);
    await advance(700);
    expect(tokens[1]).toBeGreaterThan(tokens[0]!);
  });

  it('is logged when it holds up a requested run, which a removal then cancels', async () => {
    const { cluster, instance, advance, record } = await scene();
    const { connection, runNow, remove } = instance('a', once, { job: never });
    await advance(1000);
    await cluster.run(runNow());
    await advance(1100);
    expect(connection.warnings).toEqual([expect.stringContaining('cannot start its run')]);
    await cluster.run(remove());
    expect((await record()).running).toHaveLength(1);
  });

  it('is not logged while its instance stops', async () => {
    const { instance, advance } = await scene();
    const { connection, stop } = instance('a', everySecond, { job: never });
    await advance(700);
    void stop();
    await advance(3000);
    expect(connection.warnings).toEqual([]);
  });

  it('has its error reported even after its timeout', async () => {
    const { instance, advance, errors, sleep } = await scene();
    instance('a', once, { runTimeoutMs: 300, retries: 0, job: () => sleep(3000).then(() => JSON.parse('{')) });
    await advance(4000);
    expect(errors).toEqual([expect.stringContaining('TimeoutError'), expect.stringContaining('SyntaxError')]);
  });
});

it('reports once that a full store refuses the record of a finished run, and keeps trying', async () => {
  const { instance, advance, errors, record, sleep } = await scene();
  const { connection } = instance('a', once, { job: () => sleep(500) });
  await advance(700);
  let refusals = 5;
  connection.isRefused = ({ body }) => body === 'transaction' && refusals-- > 0;
  await advance(3000);
  expect([errors, (await record()).recent]).toMatchObject([
    [expect.stringContaining('full')],
    [{ outcome: 'completed' }],
  ]);
});

describe.each(['its own', 'another'])('a run whose job is removed on %s instance', (where) => {
  it.each(['failed', 'interrupted'])('is not retried by a new registration (outcome: %s)', async (outcome) => {
    const { cluster, instance, advance, starts, record } = await scene();
    const manual = manualJob();
    const a = instance('a', once, { job: manual.job, onError: undefined });
    await advance(700);
    await cluster.run((where === 'another' ? instance('b', once) : a).remove());
    if (outcome === 'failed') manual.fail(new Error('broken'));
    else a.crash();
    await advance(100);
    instance('c', once);
    await advance(3500);
    expect([starts, await record()]).toMatchObject([['a@1'], { running: [], recent: [{ outcome }] }]);
    expect(a.connection.warnings).not.toContainEqual(expect.stringContaining('retrying in'));
  });
});

describe('runNow', () => {
  it('adds one run per call, which waits for the run in progress and leaves the schedule alone', async () => {
    const { cluster, instance, advance, times, record, sleep } = await scene();
    instance('a', '1,6 0 12 * * *', { job: () => sleep(1000) });
    await advance(700);
    const { runNow } = instance('b', '1,6 0 12 * * *', { job: () => sleep(1000) });
    await cluster.run(Promise.all([runNow(), runNow()]));
    await advance(7000);
    const { recent } = await record();
    expect(times()).toEqual([1, 1.2, 1.201, 6]);
    expect(recent).toMatchObject(times().map(() => ({ attempt: 1, outcome: 'completed' })));
    expect(recent.map(({ startedAt }) => new Date(startedAt).getUTCSeconds())).toEqual([1, 2, 3, 6]);
  });

  it('starts next to a run in progress with overlap, although the clock of its caller is behind', async () => {
    const { cluster, instance, advance, times } = await scene();
    instance('a', '1,2 0 12 * * *', { job: hang, overlap: true });
    await advance(2000);
    await cluster.run(instance('b', '1,2 0 12 * * *', { skewMs: -1000 }).runNow());
    await advance(1100);
    expect(times()).toEqual([1, 2, 2.001]);
  });

  it('rejects after a removal, but works immediately after a new registration', async () => {
    const { cluster, instance, advance, starts } = await scene();
    const { remove, runNow, register } = instance('a', '0 0 * * *');
    await advance(100);
    await cluster.run(remove());
    await expect(cluster.run(runNow())).rejects.toThrow('it was removed');
    await cluster.run(register().runNow());
    await advance(1000);
    expect(starts).toHaveLength(1);
  });

  it('runs each of 50 concurrent calls from two instances, under its own time', async () => {
    const { cluster, instance, advance, times } = await scene();
    const jobs = ['a', 'b'].map((owner) => instance(owner, '0 0 * * *'));
    await cluster.run(Promise.all(Array.from({ length: 50 }, (_, at) => jobs[at % 2]!.runNow())));
    await advance(1000);
    expect([times().length, new Set(times()).size]).toEqual([50, 50]);
  });

  it('does not reuse the time of a run that has left the record', async () => {
    const { cluster, instance, advance, jump, times } = await scene();
    const { runNow } = instance('a', '0 0 * * *');
    for (let count = 0; count < 22; count++) await cluster.run(runNow());
    await advance(1000);
    jump(-1000);
    await cluster.run(runNow());
    await advance(1000);
    expect(new Set(times()).size).toBe(23);
  });

  it('does not report a burst of short runs as blocked', async () => {
    const { cluster, instance, advance, times } = await scene();
    const { runNow, connection } = instance('a', '0 0 * * *');
    await cluster.run(Promise.all(Array.from({ length: 10 }, () => runNow())));
    await advance(2000);
    expect([times().length, connection.warnings]).toEqual([10, []]);
  });

  it('rejects beyond 100 unfinished runs', async () => {
    const { cluster, instance } = await scene();
    const { runNow } = instance('a', everySecond, { job: hang });
    for (let count = 0; count < 100; count++) await cluster.run(runNow());
    await expect(cluster.run(runNow())).rejects.toMatchObject({ code: 'RAFT_OVERLOADED' });
  });
});
