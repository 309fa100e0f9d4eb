import { describe, expect, it } from 'vitest';
import { listOnceRuns } from '../../kv/src/internal.js';
import { watch } from '../../kv/test/support/outcome.js';
import { parseSchedule } from '../src/schedule.js';
import { everySecond, hang, hourMs, noon, scene } from './cron-scene.js';
import { aborted } from '../../../tests/support/jobs.js';

describe('cron', () => {
  it('runs each time once on 30 skewed instances, with two writes per run and a bounded record', async () => {
    const { instance, advance, times, record } = await scene();
    const all = Array.from({ length: 30 }, (_, at) =>
      instance(`i${at}`, everySecond, { ttlMs: 10_000, skewMs: -at * 10 }),
    );
    await advance(5000);
    for (const { connection } of all) connection.sent.length = 0;
    await advance(20_000);
    expect(times()).toEqual(Array.from({ length: 25 }, (_, at) => at + 1));
    const sent = all.flatMap(({ connection }) => connection.sent);
    const others = new Set(['renewLeases', 'waitForLock', 'status', 'watch']);
    // The holder of a lock checks the cluster's history with local reads.
    expect(sent.filter(({ body, get }) => !others.has(body!) && get?.level?.local !== true)).toHaveLength(40);
    const { recent, claimed, totals, nextAt } = await record();
    expect([recent.length, claimed.length, totals.completed, nextAt]).toEqual([20, 1, 25, noon + 26_000]);
  });

  it('has a later instance take over an interrupted run', async () => {
    const { instance, advance, starts, record, sleep } = await scene();
    const first = instance('a', '1 0 12 * * *', { job: hang });
    await advance(1000);
    first.crash();
    await advance(5000);
    instance('b', '1 0 12 * * *', { job: () => sleep(300) });
    await advance(1000);
    expect(starts).toEqual(['a@1', 'b@1']);
    expect((await record()).recent).toMatchObject([
      { owner: 'a', outcome: 'interrupted', attempt: 1 },
      { owner: 'b', outcome: 'completed', attempt: 2, durationMs: 300 },
    ]);
  });

  it.each([
    ['skip', 1],
    ['retry', 5],
  ] as const)('with ifInterrupted %s, abandons and reports a run after %i crashes', async (ifInterrupted, crashes) => {
    const { instance, advance, starts, errors } = await scene();
    for (let round = 0; round < 7; round++) {
      const { crash } = instance('a', '1 0 12 * * *', { job: hang, ifInterrupted });
      await advance(4000);
      crash();
    }
    expect(starts).toHaveLength(crashes);
    expect(errors).toEqual([expect.stringContaining('was interrupted on a')]);
  });

  it('does not count shutdowns as crashes', async () => {
    const { cluster, instance, advance, starts, errors } = await scene();
    for (let round = 0; round < 7; round++) {
      const { stop, connection } = instance('a', '1 0 12 * * *', { job: hang });
      await advance(1000);
      if (round % 2 === 0) await cluster.run(stop());
      else await cluster.run(connection.client[Symbol.asyncDispose]());
    }
    expect([starts.length, errors, await cluster.leases()]).toEqual([7, [], []]);
  });

  it('retries a job that throws with a backoff, reports each error, and moves on', async () => {
    const { instance, advance, times, errors, record } = await scene();
    instance('a', '1,20 0 12 * * *', { retries: 2, job: () => Promise.reject(new Error('x'.repeat(999))) });
    await advance(19_900);
    const { recent } = await record();
    expect([times(), errors.length, recent[0]?.error?.length]).toEqual([[1, 1, 1, 20], 4, 200]);
    expect(recent.map(({ startedAt }) => Math.round((startedAt - noon) / 1000))).toEqual([1, 2, 4, 20]);
  });

  it.each([
    [{}, [2, 6, 12]],
    [{ overlap: true }, [2, 4, 6, 8, 10, 12]],
  ])('with %o, a slow job starts at %o', async (options, expected) => {
    const { instance, advance, times, sleep } = await scene();
    for (const owner of ['a', 'b']) instance(owner, '*/2 * * * * *', { ...options, job: () => sleep(5200) });
    await advance(12_500);
    expect(times()).toEqual(expected);
  });

  it.each([
    [true, ['b@36000']],
    [false, []],
  ])('with catchUp %s, makes up %o after downtime, and nothing on the first deploy', async (catchUp, expected) => {
    const { instance, advance, jump, starts, record } = await scene();
    const first = instance('a', '0 * * * *', { catchUp });
    await advance(1000);
    first.crash();
    jump(10.5 * hourMs);
    for (const skewMs of [0, -1000]) instance('b', '0 * * * *', { catchUp, skewMs });
    await advance(5000);
    const { nextAt, recent } = await record();
    expect([starts, nextAt, recent[0]?.skippedFrom]).toEqual([
      expected,
      noon + 11 * hourMs,
      catchUp ? noon + hourMs : undefined,
    ]);
  });

  it('continues after a clock was far ahead, and does not repeat the times that it ran', async () => {
    const { instance, advance, jump, times } = await scene();
    const { skew } = instance('a', everySecond);
    await advance(2000);
    skew.ms = hourMs;
    await advance(2000);
    skew.ms = 0;
    await advance(2000);
    jump(hourMs - 4000);
    await advance(5000);
    expect(times()).toEqual([1, 2, 3603, 3604, 5, 6, 3605, 3606, 3607]);
  });

  it('runs both patterns during a deploy, and does not make up times of the new one', async () => {
    const { instance, advance, starts, record } = await scene();
    const old = instance('old', '*/10 * * * * *');
    await advance(16_000);
    instance('new', '5,25,30,45 * * * * *');
    await advance(16_000);
    old.crash();
    await advance(20_000);
    expect(starts).toEqual(['old@10', 'old@20', 'new@25', expect.stringMatching(/@30$/), 'new@45']);
    expect((await record()).pattern).toBe('5,25,30,45 * * * * *');
  });

  it('aborts the run of a disconnected instance before another takes over, and recovers', async () => {
    const { instance, advance, starts } = await scene();
    let signal: AbortSignal | undefined;
    const wasAborted: unknown[] = [];
    const { connection } = instance('a', '1,20 * * * * *', { job: (context) => aborted((signal = context.signal)) });
    await advance(1000);
    const other = instance('b', '1,20 * * * * *', { job: () => wasAborted.push(signal?.aborted) });
    connection.setConnected(false);
    await advance(10_000);
    other.crash();
    connection.setConnected(true);
    await advance(10_000);
    expect([starts, wasAborted]).toEqual([['a@1', 'b@1', 'a@20'], [true]]);
  });

  it('runs a job once when responses to its writes are lost', async () => {
    const { instance, advance, times, record } = await scene();
    let writes = 0;
    instance('a', everySecond).connection.losesResponse = ({ body }) => body === 'transaction' && writes++ % 2 === 0;
    await advance(3400);
    expect([times(), (await record()).totals]).toEqual([[1, 2, 3], { completed: 3, failed: 0, interrupted: 0 }]);
  });

  it('reports an invalid record, and starts again once it is deleted', async () => {
    const { cluster, reader, instance, advance, starts, errors } = await scene();
    await cluster.run(reader.set('__cron/job', '{}'));
    instance('a', everySecond);
    await advance(2000);
    expect([starts, errors]).toEqual([[], [expect.stringContaining('is not a cron record')]]);
    await cluster.run(reader.delete('__cron/job'));
    await advance(2000);
    expect(starts).not.toEqual([]);
  });

  it('waits for a time that is more than 2^31 ms away', async () => {
    const { instance, advance, jump, times } = await scene();
    instance('a', '0 12 1 3 *');
    await advance(1000);
    expect(times()).toEqual([]);
    jump(59 * 24 * hourMs);
    await advance(15_000);
    expect(times()).toEqual([59 * 24 * 3600]);
  });
});

it.each([
  ['30 2 * * *', '2027-03-27T12:00Z', ['03-28T01:00', '03-29T00:30']],
  ['30 * * * *', '2027-03-28T00:00Z', ['03-28T00:30', '03-28T01:30']],
  ['30 2 * * *', '2027-10-30T12:00Z', ['10-31T00:30', '11-01T01:30']],
  ['30 * * * *', '2027-10-31T00:00Z', ['10-31T00:30', '10-31T01:30']],
])('%s in Paris, across the daylight-saving transition after %s', async (pattern, from, expected) => {
  const { instance, advance, jump, times } = await scene();
  jump(Date.parse(from) - noon);
  instance('a', pattern, { timezone: 'Europe/Paris' });
  const schedule = parseSchedule(pattern, 'Europe/Paris');
  const first = schedule.next(Date.parse(from))!;
  await advance(1000);
  for (const stepMs of [first - Date.parse(from), schedule.next(first)! - first]) {
    jump(stepMs);
    await advance(16_000);
  }
  expect(times().map((time) => new Date(noon + time * 1000).toISOString().slice(5, 16))).toEqual(expected);
});

it('once records who ran a job, and a failure without marking the job as done', async () => {
  const { cluster, sleep } = await scene();
  const { client } = cluster.connect({ owner: 'a' });
  watch(client.once('job', () => Promise.reject(new Error('boom')), { rememberMs: Infinity }));
  await cluster.advance(100);
  expect(await cluster.run(client.once('job', () => sleep(50), { rememberMs: Infinity }))).toMatchObject({ ran: true });
  const { items } = await cluster.run(
    listOnceRuns((prefix, after, limit) => client.listPage(prefix, { after, limit }), 9),
  );
  expect(items).toMatchObject([
    { name: 'job', record: { owner: 'a', outcome: 'completed', durationMs: 50 } },
    { name: 'job', record: { owner: 'a', outcome: 'failed', error: 'Error: boom' } },
  ]);
});
