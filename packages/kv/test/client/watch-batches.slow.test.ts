import { seededRandom } from '@raft/core';
import { describe, expect, it } from 'vitest';
import { seed } from '../../../../tests/support/seed.js';
import { isLong } from '../../../../tests/support/tier.js';
import { HistoryGoneError, type KvClient, type KvWatch } from '../../src/index.js';
import { encodeError } from '../../src/wire/response.js';
import { watch as follow } from '../support/outcome.js';
import { silent } from '../support/servers.js';
import { virtualCluster } from '../support/virtual-cluster.js';
import { world } from '../support/world.js';

const keysUpTo = (count: number) => Array.from({ length: count }, (_, at) => `k${at}`);
const setAll = (client: KvClient, keys: string[], value = '') =>
  client.transaction({ success: keys.map((key) => ({ set: key, value })) });

/** Collects the revisions of the changes, and awaits `pause` after each. */
function consume(watch: KvWatch, pause?: () => unknown) {
  const seen: number[] = [];
  const iterator = watch[Symbol.asyncIterator]();
  async function run(): Promise<void> {
    for await (const { revision } of iterator as AsyncGenerator<{ revision: number }>) {
      seen.push(revision);
      await pause?.();
    }
  }
  return { watch, seen, outcome: follow(run()), stop: () => iterator.return!() };
}

/** Returns watches whose keys have changed together, so that they poll in batches. */
async function batched(count: number, maxHistoryChanges?: number) {
  const cluster = await virtualCluster(undefined, undefined, maxHistoryChanges);
  const [watcher, writer] = [cluster.connect(), cluster.connect().client];
  const keys = keysUpTo(count);
  const consumers = keys.map((key) => consume(watcher.client.watch({ key })));
  async function write(keys: string[], value?: string): Promise<number> {
    const { revision } = await cluster.run(setAll(writer, keys, value));
    await cluster.advance(20);
    return revision;
  }
  await cluster.advance(20);
  await write(keys);
  for (const list of [watcher.sent, ...consumers.map(({ seen }) => seen)]) list.length = 0;
  /** The number of keys in each watch request since the last call. */
  const sizes = () => watcher.sent.splice(0).flatMap(({ watch }) => (watch ? [watch.keys!.length || 1] : []));
  return { cluster, watcher, writer, keys, consumers, write, sizes };
}

describe('watches of keys that change together', () => {
  it('share requests, and one change costs one request', async () => {
    const { keys, consumers, write, sizes } = await batched(40);
    const all = await write(keys);
    expect(sizes()).toEqual([16, 16, 8]);
    const one = await write(['k0']);
    expect(sizes()).toEqual([16]);
    expect(consumers.map(({ seen }) => seen)).toEqual(keys.map((key) => (key === 'k0' ? [all, one] : [all])));
  });

  it('poll a key with large results alone', async () => {
    const { write, sizes } = await batched(4);
    await write(['k0'], 'x'.repeat(40_000));
    expect(sizes().toSorted((a, b) => a - b)).toEqual([1, 3]);
  });

  it('advance while other keys change, and stay open while nothing does', async () => {
    const { cluster, consumers, write } = await batched(20);
    for (const key of ['k0', 'other']) {
      const revision = await write([key]);
      await cluster.advance(600);
      expect(new Set(consumers.map(({ watch }) => watch.next))).toEqual(new Set([revision + 1]));
    }
    await cluster.advance(70_000);
    expect(consumers.filter(({ outcome }) => outcome.settled)).toEqual([]);
  });

  it('fail after a gap in the history only if their own key has changed', async () => {
    const { cluster, watcher, consumers, write } = await batched(3, 8);
    watcher.setConnected(false);
    await write(['k1']);
    await cluster.advance(15_000);
    for (let count = 0; count < 20; count++) await write(['other']);
    watcher.setConnected(true);
    await cluster.advance(40_000);
    expect(consumers.map(({ outcome }) => outcome.code)).toEqual(['pending', 'RAFT_HISTORY_GONE', 'pending']);
    const revision = await write(['k0', 'k2']);
    expect(consumers.map(({ seen }) => seen)).toEqual([[revision], [], [revision]]);
  });

  it('fail when the cluster starts a new history', async () => {
    const { cluster, consumers } = await batched(3);
    await cluster.restartEmpty();
    await cluster.advance(20_000);
    expect(new Set(consumers.map(({ outcome }) => outcome.code))).toEqual(new Set(['RAFT_HISTORY_GONE']));
  });

  it(`yield exactly their changes despite slow consumers, ended watches and lost responses (seed ${seed})`, async () => {
    const random = seededRandom(seed);
    const below = (count: number) => Math.floor(random() * count);
    const cluster = await virtualCluster();
    const [watcher, writer] = [cluster.connect(), cluster.connect().client];
    watcher.losesResponse = () => below(20) === 0;
    const keys = keysUpTo(24);
    const written = new Map(keys.map((key) => [key, [] as number[]]));
    const paused: (() => void)[] = [];
    let isSlow = true;
    const pause = () => isSlow && below(5) === 0 && new Promise<void>((resume) => paused.push(resume));
    const open = (key: string) => ({ key, ...consume(watcher.client.watch({ key }, { from: 1 }), pause) });
    const consumers = [...keys, ...keys.slice(0, 8)].map(open);
    for (let step = 0; step < (isLong ? 1000 : 80); step++) {
      const share = random();
      const changed = keys.filter((_, at) => at === step % keys.length || random() < share);
      const { revision } = await cluster.run(setAll(writer, changed));
      for (const key of changed) written.get(key)!.push(revision);
      for (const resume of paused.splice(0, below(8))) resume();
      if (below(4) > 0) continue;
      const [ended] = consumers.splice(below(consumers.length), 1);
      void ended!.stop();
      consumers.push(open(ended!.key));
    }
    isSlow = false;
    for (const resume of paused) resume();
    await cluster.advance(15_000);
    expect(consumers.map(({ seen }) => seen)).toEqual(consumers.map(({ key }) => written.get(key)));
    expect(watcher.sent.some(({ watch }) => watch && watch.keys!.length > 1)).toBe(true);
  });
});

describe('a batch', () => {
  const change = (key: string, revision: number) => ({ key: Buffer.from(key), value: Buffer.from(''), revision });

  async function scripted() {
    const { clock, servers, client } = world({ peers: ['a'] });
    servers.on('a', silent);
    const keys = keysUpTo(3);
    const consumers = keys.map((key) => consume(client.watch({ key }, { from: 1, timeoutMs: 8000 })));
    await clock.advance(1);
    for (const [at, { answer }] of servers.asked.splice(0).entries())
      answer({ watch: { changes: [change(keys[at]!, 1)], nextRevision: 2 } });
    await clock.advance(1);
    expect(servers.asked).toHaveLength(1);
    return { clock, servers, client, consumers };
  }

  it('is canceled when its last watch ends', async () => {
    const { clock, servers, consumers } = await scripted();
    for (const { stop } of consumers) {
      expect(servers.channels[0]!.inFlight).toBe(1);
      await stop();
      await clock.advance(1);
    }
    expect([servers.channels[0]!.inFlight, clock.timers]).toEqual([0, 0]);
  });

  it('fails its watches after their timeout', async () => {
    const { clock, consumers } = await scripted();
    await clock.advance(8010);
    expect(new Set(consumers.map(({ outcome }) => outcome.code))).toEqual(new Set(['RAFT_TIMEOUT']));
  });

  it('splits up after a gap, so that the server decides for each key', async () => {
    const { clock, servers, client, consumers } = await scripted();
    servers.asked.pop()!.raw(encodeError(new HistoryGoneError(2, 9)));
    await clock.advance(1);
    expect(servers.asked.map(({ request: { watch } }) => Buffer.from(watch!.key!).toString())).toEqual(keysUpTo(3));
    expect(consumers.filter(({ outcome }) => outcome.settled)).toEqual([]);
    client.close();
  });
});
