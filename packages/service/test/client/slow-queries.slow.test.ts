import { describe, expect, it } from 'vitest';
import { SlowQueries } from '../../src/client/servers/slow-queries.js';
import { blockingCluster } from '../fakes/blocking-cluster.js';
import { watch } from '../fakes/outcome.js';

describe.each([
  { size: 3, seed: 1 },
  { size: 3, seed: 2 },
  { size: 5, seed: 3 },
])('with $size servers and seed $seed', (options) => {
  describe('a read that blocks its server', () => {
    it.each([1200, 2000])('returns the first result after %i ms, and runs at most twice', async (queryMs) => {
      const { clock, state, connected } = await blockingCluster(queryMs, options);
      const read = watch((await connected()).read(['report', 0]));
      await clock.advance(queryMs);
      expect(read.value).toBe(0);
      await clock.advance(5000);
      expect(state.runs).toBeLessThanOrEqual(2);
      expect(state.elections).toBeLessThanOrEqual(2);
    });

    it.each([1200, 3000])('causes no more elections when it is repeated among other calls (%i ms)', async (queryMs) => {
      const { clock, state, done, connected } = await blockingCluster(queryMs, options);
      const client = await connected();
      for (let page = 0; page < 6; page++) {
        if (page === 2) state.elections = state.runs = 0;
        const count = await done(client.propose(['add', 0], { timeoutMs: 20_000 }));
        const report = client.read(['report', page]);
        await clock.advance(10);
        expect(await done(Promise.all([report, client.read(['count'])]))).toEqual([count, count]);
        await clock.advance(4000);
      }
      expect(state).toMatchObject({ elections: 0, runs: 4 });
    });

    it('does not follow the writes of its client from leader to leader', async () => {
      const { clock, state, connected } = await blockingCluster(2000, options);
      const client = await connected();
      const read = watch(client.read(['report', 0]));
      for (let round = 0; round < 40; round++) {
        await clock.advance(100);
        watch(client.propose(['add', 0]));
      }
      expect([read.value, state.runs]).toEqual([0, 2]);
    });

    it('causes no more elections when it keeps throwing', async () => {
      const { clock, state, done, connected } = await blockingCluster(1200, options);
      const client = await connected();
      for (let round = 0; round < 5; round++) {
        if (round === 2) state.elections = 0;
        await done(client.propose(['add', 0]));
        await expect(done(client.read(['broken']))).rejects.toThrow('out of paper');
        await clock.advance(3000);
      }
      expect(state.elections).toBe(0);
    });

    it('leaves the cluster alone once each of several clients has run it', async () => {
      const { clock, state, done, connected } = await blockingCluster(1200, options);
      const clients = [await connected(), await connected(), await connected()];
      for (let round = 0; round < 6; round++) {
        if (round === 3) state.elections = 0;
        for (const client of clients) {
          expect(await done(client.read(['report', round]))).toBe(0);
          await clock.advance(2000);
        }
      }
      expect(state.elections).toBe(0);
    });
  });

  describe('a subscription that blocks its server', () => {
    it.each([1200, 3000])('gets its first result after %i ms, and then settles', async (queryMs) => {
      const { clock, state, connected } = await blockingCluster(queryMs, options);
      const seen: number[] = [];
      (await connected()).subscribe(['report', 0], (count) => seen.push(count));
      await clock.advance(queryMs);
      expect(seen).toEqual([0]);
      await clock.advance(25_000);
      expect(seen).toEqual([0]);
      expect(state.runs).toBeLessThanOrEqual(3);
      expect(state.elections).toBeLessThanOrEqual(3);
    });

    it.each([
      ['from the start', 1200, 1200],
      ['for longer than a follower trusts its leader', 3000, 3000],
      ['only in later runs', 0, 1200],
    ])('runs once per write, without elections, if it is slow %s', async (_, firstMs, laterMs) => {
      const { clock, state, done, connected } = await blockingCluster(firstMs, options);
      const client = await connected();
      const seen: number[] = [];
      client.subscribe(['report', 0], (count) => seen.push(count));
      await clock.advance(8000);
      state.queryMs = laterMs;
      for (let round = 0; round < 6; round++) {
        if (round === 2) state.elections = state.runs = 0;
        await done(client.propose(['add', 0]));
        await clock.advance(6000);
      }
      expect(seen).toEqual([0, 1, 2, 3, 4, 5, 6]);
      expect(state).toMatchObject({ elections: 0, runs: 4 });
    });

    it.each([
      ['stops running if its client has left', false],
      ['continues with the next poll', true],
    ])('after an election between two polls, %s', async (_, returns) => {
      const { clock, network, state, done, connected } = await blockingCluster(0, options);
      const inner = network.connector();
      let held: (() => void)[] | undefined;
      const connector = {
        connect(address: string) {
          const channel = inner.connect(address);
          const request: typeof channel.request = async (...sent) => {
            if (held !== undefined) await new Promise<void>((resolve) => held!.push(resolve));
            return channel.request(...sent);
          };
          return { closed: false, close: () => channel.close(), request };
        },
      };
      const [client, writer] = [await connected({ connector }), await connected()];
      const seen: number[] = [];
      client.subscribe(['report', 0], (count) => seen.push(count));
      await clock.advance(100);
      held = [];
      await done(writer.propose(['add', 0]));
      await done(writer.transferLeadership());
      await clock.advance(100);
      state.runs = 0;
      for (let round = 0; round < 5; round++) {
        await done(writer.propose(['add', 0]));
        await clock.advance(100);
      }
      if (!returns) return expect(state).toMatchObject({ elections: 1, runs: 1 });
      for (const release of held) release();
      held = undefined;
      await clock.advance(500);
      expect(seen.at(-1)).toBe(6);
    });

    it('waits at its server if that needs a while to find the next leader', async () => {
      const { clock, network, state, leader, connected } = await blockingCluster(1200, options);
      const first = leader();
      (await connected()).subscribe(['report', 0], () => {});
      await clock.advance(100);
      network.isolate(first);
      await clock.advance(4000);
      expect(state.runs).toBe(2);
      network.rejoin(first);
      await clock.advance(5000);
      expect(state.runs).toBe(3);
    });

    it('continues at a leader that steps down after a later run', async () => {
      const { clock, state, connected } = await blockingCluster(0, options);
      // Opening a session would cause a run without a new result.
      const [client, writer] = [await connected(), await connected({ sessions: false })];
      const seen: number[] = [];
      client.subscribe(['report', 0], (count) => seen.push(count));
      await clock.advance(100);
      state.queryMs = 3000;
      watch(writer.propose(['add', 0]));
      state.runs = 0;
      await clock.advance(10_000);
      // The new leader's first entry causes the second run.
      expect([seen, state.runs, state.elections]).toEqual([[0, 1], 2, 1]);
    });

    it('stays at its server when a poll expires during a run that does not change the result', async () => {
      const { clock, state, done, connected } = await blockingCluster(3000, options);
      const client = await connected();
      client.subscribe(['constant'], () => {});
      await clock.advance(10_000);
      state.elections = 0;
      for (let round = 0; round < 6; round++) {
        await done(client.propose(['add', 0]));
        await clock.advance(3500);
      }
      expect(state.elections).toBe(0);
    });

    it('causes no more elections while it polls a server that is at capacity', async () => {
      const { clock, state, done, connected } = await blockingCluster(1200, {
        ...options,
        service: { maxSubscriptions: 0 },
      });
      const client = await connected();
      const seen: number[] = [];
      client.subscribe(['report', 0], (count) => seen.push(count));
      await clock.advance(8000);
      state.elections = 0;
      await done(client.propose(['add', 0]));
      await clock.advance(10_000);
      expect([seen, state.elections]).toEqual([[0, 1], 0]);
    });

    it('settles in a client that knows only one address', async () => {
      const { clock, state, leader, connected } = await blockingCluster(3000, options);
      const seen: number[] = [];
      const client = await connected({ peers: [leader()], refreshMs: 0 });
      client.subscribe(['report', 0], (count) => seen.push(count));
      await clock.advance(25_000);
      expect([seen, state.runs, state.elections]).toEqual([[0], 2, 1]);
    });
  });

  it('a command that blocks every server is applied once, and returns the first result', async () => {
    const { clock, state, done, connected } = await blockingCluster(0, { ...options, replicate: 'commands' });
    const client = await connected();
    const write = watch(client.propose(['add', 2000]));
    await clock.advance(2000);
    expect(write.value).toBe(1);
    await clock.advance(8000);
    expect(await done(client.read(['count']))).toBe(1);
    // Each server applies the command, whatever the client does.
    expect(state.elections).toBeLessThanOrEqual(options.size);
  });
});

describe('a client leaves a paused leader as soon as there is another', () => {
  it('with the same query each time, although the leaders respond later', async () => {
    const { clock, state, done, leader, connected, pause } = await blockingCluster(0);
    const client = await connected();
    for (let round = 1; round <= 3; round++) {
      pause(leader(), 2400);
      const read = watch(client.read(['report', 0]));
      await clock.until(() => state.elections === round, 'the election');
      await clock.advance(100);
      expect(read.code).toBe('done');
      await clock.advance(3000);
      await done(client.read(['count']));
    }
  });

  it('with its other calls, although one of its queries is slow', async () => {
    const { clock, state, done, leader, connected, pause } = await blockingCluster(1200);
    const client = await connected();
    await done(client.read(['report', 0]));
    await clock.advance(3000);
    await done(client.propose(['add', 0]));
    state.elections = 0;
    pause(leader(), 4000);
    const calls = watch(Promise.all([client.read(['count']), client.propose(['add', 0])]));
    await clock.until(() => state.elections === 1, 'the election');
    await clock.advance(100);
    expect(calls.code).toBe('done');
  });

  it('with a query that is no longer slow', async () => {
    const { clock, state, done, leader, connected, pause } = await blockingCluster(1200);
    const client = await connected();
    await done(client.read(['report', 0]));
    state.queryMs = 0;
    await clock.advance(65_000);
    await done(client.read(['report', 0]));
    await done(client.propose(['add', 0]));
    state.elections = 0;
    pause(leader(), 4000);
    const read = watch(client.read(['report', 0]));
    await clock.until(() => state.elections === 1, 'the election');
    await clock.advance(100);
    expect(read.code).toBe('done');
  });
});

it.each(['read', 'subscription'])('a slow %s leaves a server that is cut off', async (kind) => {
  const { clock, network, done, leader, connected } = await blockingCluster(1200);
  const first = leader();
  const client = await connected();
  const seen: number[] = [];
  if (kind === 'read') await done(client.read(['report', 0]));
  else client.subscribe(['report', 0], (count) => seen.push(count));
  await clock.advance(8000);
  network.isolate(first);
  await done(client.propose(['add', 0]));
  if (kind === 'read') seen.push(await done(client.read(['report', 0])));
  await clock.advance(4000);
  expect(seen.at(-1)).toBe(1);
});

it('a slow query does not return to a server of a history that the client has left', () => {
  const queries = new SlowQueries();
  queries.ranSlowly('report', { address: 'a', historyId: 1, tookMs: 1000 }, 0);
  expect([1, 2].map((historyId) => queries.lastRun('report', historyId)?.address)).toEqual(['a', undefined]);
});

it('a client remembers a limited number of slow queries', () => {
  const queries = new SlowQueries();
  for (let at = 0; at <= 256; at++) queries.moved(String(at));
  expect(['0', '1', '256'].map((name) => queries.has(name))).toEqual([false, true, true]);
});
