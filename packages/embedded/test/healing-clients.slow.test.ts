import { setTimeout as sleep } from 'node:timers/promises';
import { defineStateMachine, type RaftError } from '@raft/core';
import type { HistoryGoneError, KvClient } from '@raft/kv';
import { expect, it, onTestFinished } from 'vitest';
import { skipStalls } from '../../../tests/support/stall-free-clock.js';
import { dividedVariants, isLong } from '../../../tests/support/tier.js';
import { connectCluster, joinCluster } from '../src/index.js';
import { aborted } from '../../../tests/support/jobs.js';
import { freePeers } from './support.js';

skipStalls();

const limits = { timeoutMs: 60_000 };
const patiently = { timeout: 60_000 };
const ttlMs = 2500;

const counter = defineStateMachine({
  initial: { count: 0 },
  commands: { add: (state) => ++state.count },
  queries: { count: (state) => state.count },
});

async function startInstance(discover: string[], listen: string) {
  const cluster = await joinCluster({ discover, listen, ephemeral: true, stateMachine: counter, logger() {} });
  onTestFinished(() => cluster.close());
  return cluster;
}

/**
 * Starts three instances and a remote client. `loseMajority` replaces all instances but `survivor` with empty ones, and
 * resolves with the old cluster's last index.
 */
async function startCluster(survivorRole: string) {
  const discover = Object.values(await freePeers(3));
  const all = await Promise.all(discover.map((listen) => startInstance(discover, listen)));
  await Promise.all(all.map(({ ready }) => ready()));
  await expect.poll(() => all.map(({ node }) => node.status().membership.voters.length), patiently).toEqual([3, 3, 3]);
  const survivor = all.find(({ node }) => node.status().role === survivorRole)!;
  const remote = await connectCluster({ discover, logger() {} });
  onTestFinished(remote.close);
  async function loseMajority(): Promise<number> {
    const { clusterUuid } = survivor.node.status();
    const lost = all.filter((one) => one !== survivor);
    await Promise.all(lost.map(({ node }) => node.stop()));
    const lastIndex = Math.max(...all.map(({ node }) => node.status().lastIndex));
    await Promise.all(lost.map((one) => startInstance(discover, discover[all.indexOf(one)]!)));
    await expect.poll(() => survivor.node.status().clusterUuid, patiently).not.toBe(clusterUuid);
    return lastIndex;
  }
  return { survivor, remote, loseMajority };
}

/** Starts one of everything that outlives a call. Returns a function that checks them after the cluster has healed. */
async function useClient({ kv, cron }: Awaited<ReturnType<typeof connectCluster>>, name: string) {
  const { revision } = await kv.set(`${name}/kept`, 'before');
  await kv.once(name, () => {}, { rememberMs: Infinity, ttlMs });
  const mirror = await kv.mirror(`${name}/`);
  const gap = (async () => {
    for await (const _ of kv.watch({ key: `${name}/watched` }));
  })().catch((error: unknown) => error as HistoryGoneError);
  const held = await kv.lock(name, { ttlMs: 3_600_000 });
  const contended = await kv.lock(`${name}/contended`, { ttlMs });
  const waiter = kv.withLock(`${name}/contended`, () => contended.signal.aborted, { ttlMs });
  const tokens = { leader: 0, cron: 0 };
  kv.whileLeader(`${name}/leader`, ({ token }) => void (tokens.leader = token), { ttlMs });
  cron(name, '* * * * * *', ({ token }) => void (tokens.cron = token), { ttlMs });
  await expect.poll(() => Math.min(tokens.leader, tokens.cron), patiently).toBeGreaterThan(0);

  return async (oldLastIndex: number): Promise<void> => {
    await aborted(held.signal);
    expect(await waiter).toBe(true);
    await expect.poll(() => Math.min(tokens.leader, tokens.cron), patiently).toBeGreaterThan(oldLastIndex);
    expect(await kv.once(name, () => {}, { rememberMs: Infinity })).toEqual({ ran: false });
    // The holder has stopped, so its TTL of an hour no longer matters.
    expect(await kv.withLock(name, () => 'ran', { ttlMs, ...limits })).toBe('ran');
    await expect(kv.lock(name, { ttlMs: 60_000, timeoutMs: 2000 })).rejects.toThrow('whose holder may be running');
    expect(await kv.get(`${name}/kept`)).toMatchObject({ revision });

    const { code, oldest } = (await gap)!;
    expect(code).toBe('RAFT_HISTORY_GONE');
    const resumed = kv.watch({ key: `${name}/watched` }, { from: oldest })[Symbol.asyncIterator]();
    const write = await kv.set(`${name}/watched`, 'after');
    expect((await resumed.next()).value).toMatchObject({ revision: write.revision });
    await mirror.waitFor(write.revision, limits);
    expect([...mirror]).toHaveLength(2);
  };
}

/** Calls `write` in several loops until `stop` is called, which resolves with bounds for the number of applied calls. */
function keepWriting(write: () => Promise<unknown>): () => Promise<{ acknowledged: number; unknown: number }> {
  const counts = { acknowledged: 0, unknown: 0 };
  const stopping = new AbortController();
  const loops = Array.from({ length: 4 }, async () => {
    while (!stopping.signal.aborted) {
      await write().then(
        () => counts.acknowledged++,
        (error: RaftError) => (counts.unknown += Number(error.maybeDone)),
      );
      // Unthrottled writers would use most of this test's CPU time.
      if (!isLong) await sleep(20);
    }
  });
  return async () => {
    stopping.abort();
    await Promise.all(loops);
    return counts;
  };
}

it.each(dividedVariants(['follower', 'leader']))(
  'clients and jobs carry on when a cluster heals from its %s',
  async (role) => {
    const { survivor, remote, loseMajority } = await startCluster(role);
    const checks = await Promise.all([useClient(survivor, 'embedded'), useClient(remote, 'remote')]);
    await survivor.app.propose(['add'], limits);
    const increment = (kv: KvClient, key: string) => () => kv.increment(key, 1, limits);
    const stops = [
      keepWriting(increment(survivor.kv, 'a')),
      keepWriting(increment(remote.kv, 'b')),
      keepWriting(() => survivor.app.propose(['add'], limits)),
    ];
    await expect.poll(() => remote.kv.get('b'), patiently).toBeDefined();

    const oldLastIndex = await loseMajority();
    const [a, b, app] = await Promise.all(stops.map((stop) => stop()));
    const count = async (key: string) => Number(Buffer.from((await remote.kv.get(key, limits))!.value).toString());
    // An acknowledged write may be lost, but a write that was reported as not applied must be absent.
    expect(await count('a')).toBeLessThanOrEqual(a!.acknowledged + a!.unknown);
    expect(await count('b')).toBeLessThanOrEqual(b!.acknowledged + b!.unknown);
    const total = await survivor.app.propose(['add'], limits);
    expect(total).toBeGreaterThanOrEqual(2);
    expect(total - 2).toBeLessThanOrEqual(app!.acknowledged + app!.unknown);
    await Promise.all(checks.map((check) => check(oldLastIndex)));
  },
);
