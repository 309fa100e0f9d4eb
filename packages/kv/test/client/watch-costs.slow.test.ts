import { NotLeaderError } from '@raft/core';
import { describe, expect, it } from 'vitest';
import type { KvChange, KvClient, WatchOptions } from '../../src/index.js';
import { encodeError } from '../../src/wire/response.js';
import { watch as follow } from '../support/outcome.js';
import { type Script, silent } from '../support/servers.js';
import { virtualCluster } from '../support/virtual-cluster.js';
import { world } from '../support/world.js';

const leaderless: Script = ({ raw }) => raw(encodeError(new NotLeaderError(undefined, undefined, 'no leader')));
const changed: Script = ({ answer }) =>
  answer({ watch: { changes: [{ key: Buffer.from('k'), value: Buffer.from('v'), revision: 1 }], nextRevision: 2 } });

const open = (client: KvClient, key: string, options?: WatchOptions) =>
  client.watch({ key }, { from: 1, ...options })[Symbol.asyncIterator]();

describe('without a leader', () => {
  it.each<[string, (client: KvClient, key: string) => Promise<unknown>]>([
    ['watches', (client, key) => open(client, key).next()],
    ['JSON watches', (client, key) => client.json(key).watch()[Symbol.asyncIterator]().next()],
    [
      'mirrors',
      (client, key) => new Promise((onChange, reject) => void client.mirror(key, { onChange }).catch(reject)),
    ],
    ['lock waiters', (client, key) => client.lock(key, { ttlMs: 120_000 })],
  ])('idle %s send few requests, and resume after the election', async (_, wait) => {
    const cluster = await virtualCluster();
    const { client, sent } = cluster.connect();
    const other = cluster.connect().client;
    const keys = Array.from({ length: 30 }, (_, at) => `${at}/`);
    const locks = await cluster.run(Promise.all(keys.map((key) => other.lock(key, { ttlMs: 120_000 }))));
    const outcomes = keys.map((key) => follow(wait(client, key)));
    await cluster.advance(100);
    const links = ['12', '21', '13', '31', '23', '32'];
    for (const [from, to] of links) cluster.network.cut(from!, to!);
    await cluster.advance(12_000);
    sent.length = 0;
    await cluster.advance(10_000);
    expect(sent.length).toBeLessThan(10 * keys.length);
    for (const [from, to] of links) cluster.network.heal(from!, to!);
    await cluster.run(Promise.all(keys.flatMap((key, at) => [other.set(key, '1'), locks[at]!.release()])));
    await cluster.advance(500);
    expect(outcomes.map(({ code }) => code)).toEqual(keys.map(() => 'done'));
  });

  it('watches move to the first server that has one, even if the watch that was retrying has ended', async () => {
    const { clock, servers, client } = world();
    for (const address of 'abc') servers.on(address, leaderless);
    const first = open(client, 'first');
    follow(first.next());
    await clock.advance(500);
    const others = ['x', 'y', 'z'].map((key) => follow(open(client, key).next()));
    await clock.advance(500);
    await first.return!();
    await clock.advance(500);
    servers.on('c', changed);
    await clock.advance(700);
    expect([clock.timers, ...others.map(({ code }) => code)]).toEqual([0, 'done', 'done', 'done']);
  });

  it.each(['k', 'other'])('a later watch of %s fails after its own timeout', async (key) => {
    const { clock, servers, client } = world({ peers: ['a'] });
    servers.on('a', leaderless);
    const first = follow(open(client, 'k', { timeoutMs: 8000 }).next());
    await clock.advance(3000);
    const second = follow(open(client, key, { timeoutMs: 8000 }).next());
    await clock.advance(4990);
    for (const outcome of [first, second]) {
      expect(outcome.settled).toBe(false);
      await clock.advance(20);
      expect(outcome.message).toMatch(/^timed out after 8000 ms: .*leader/);
      await clock.advance(2980);
    }
  });

  it('closing the client ends all watches', async () => {
    const { clock, servers, client } = world({ peers: ['a'] });
    servers.on('a', leaderless);
    const outcomes = ['x', 'y', 'y'].map((key) => follow(open(client, key).next()));
    await clock.advance(1000);
    client.close();
    await clock.advance(1);
    expect([clock.timers, ...new Set(outcomes.map(({ code }) => code))]).toEqual([0, 'RAFT_ABORTED']);
  });
});

describe('watches of one selection', () => {
  it('share a request once they have caught up, despite consumers that stall or modify changes', async () => {
    const cluster = await virtualCluster();
    const { client, sent } = cluster.connect();
    const seen: string[][] = [];
    async function consume(watch: AsyncIterable<KvChange>, values: string[]): Promise<void> {
      for await (const change of watch) {
        if (change.type !== 'put') continue;
        values.push(Buffer.concat([change.key, change.value]).toString());
        for (const bytes of [change.key, change.value]) bytes.fill(0);
        Object.assign(change, { type: 'delete' });
      }
    }
    const stalled = open(client, 'k');
    follow(stalled.next());
    for (let at = 0; at < 3; at++) {
      await cluster.run(client.set('k', `${at}`));
      const { revision } = await cluster.run(client.set('other', ''));
      follow(consume(client.watch({ key: 'k' }, { from: at === 2 ? 1 : revision + 1 }), (seen[at] = [])));
    }
    for (const value of '34') {
      sent.length = 0;
      await cluster.run(client.set('k', value));
      await cluster.advance(100);
    }
    expect(sent.filter(({ watch }) => watch)).toHaveLength(1);
    expect(seen.map((values) => values.join(' '))).toEqual(['k1 k2 k3 k4', 'k2 k3 k4', 'k0 k1 k2 k3 k4']);
    expect(String.fromCharCode(...(await cluster.run(stalled.next())).value.value)).toBe('1');
  });

  it('cancel their request only when the last one ends', async () => {
    const { clock, servers, client } = world();
    servers.on('a', silent);
    const controllers = [new AbortController(), new AbortController()];
    const outcomes = controllers.map(({ signal }) => follow(open(client, 'k', { signal }).next()));
    await clock.advance(1);
    for (const [at, controller] of controllers.entries()) {
      expect([servers.channels[0]!.inFlight, outcomes[at]!.settled]).toEqual([1, false]);
      controller.abort();
      await clock.advance(1);
      expect(outcomes[at]!.code).toBe('RAFT_ABORTED');
    }
    expect([servers.channels[0]!.inFlight, clock.timers]).toEqual([0, 0]);
  });

  it('do not share a request with a prefix, another revision or another timeout', async () => {
    const { clock, servers, client } = world();
    servers.on('a', silent);
    for (const options of [{}, { from: 2 }, { timeoutMs: 50_000 }]) follow(open(client, 'k', options).next());
    follow(client.watch({ prefix: 'k' }, { from: 1 })[Symbol.asyncIterator]().next());
    await clock.advance(1);
    expect(servers.asked).toHaveLength(4);
    client.close();
  });
});

describe('idle watches of different keys', () => {
  async function setUp() {
    const cluster = await virtualCluster(undefined, undefined, 16);
    const watcher = cluster.connect();
    const writer = cluster.connect().client;
    const keys = Array.from({ length: 30 }, (_, at) => `k${at}`);
    const watches = keys.map((key) => watcher.client.watch({ key }, { timeoutMs: 40_000 }));
    const changes = watches.map((watch) => watch[Symbol.asyncIterator]().next());
    for (const change of changes) follow(change);
    await cluster.advance(100);
    /** Overflows the history. A server cannot skip a gap that has deletions. */
    async function churn(): Promise<number> {
      for (let round = 0; round < 20; round++) {
        await cluster.run(Promise.all([writer.set('other', ''), writer.delete('other')]));
        await cluster.advance(100);
      }
      const { revision } = await cluster.run(writer.set('other', ''));
      await cluster.advance(510);
      return revision;
    }
    return { cluster, watcher, writer, keys, watches, changes, churn };
  }

  it('advance together with one request', async () => {
    const { watcher, watches, churn } = await setUp();
    watcher.sent.length = 0;
    const revision = await churn();
    expect(new Set(watches.map(({ next }) => next))).toEqual(new Set([revision + 1]));
    expect(watcher.sent.filter(({ watch }) => watch).length).toBeLessThanOrEqual(6);
  });

  it('survive a failover after their first revision has left the history', async () => {
    const { cluster, writer, keys, changes, churn } = await setUp();
    await churn();
    cluster.network.cut('client-0', '1');
    cluster.network.cut('1', 'client-0');
    const missed = await cluster.run(writer.set(keys.at(-1)!, ''));
    expect((await cluster.run(changes.at(-1)!)).value.revision).toBe(missed.revision);
    await cluster.advance(5000);
    for (const [at, key] of keys.slice(0, -1).entries()) {
      const { revision } = await cluster.run(writer.set(key, ''));
      expect((await cluster.run(changes[at]!)).value.revision).toBe(revision);
    }
  });

  it('resume from the reported revision only if it was reported for them, and merge when they meet', async () => {
    const { clock, servers, client } = world();
    for (const address of 'ab') servers.on(address, silent);
    for (const key of ['oldest', 'unlisted', 'idle']) follow(open(client, key).next());
    follow(open(client, 'idle', { from: 2 }).next());
    await clock.advance(1);
    const idlePollIds = servers.asked.slice(2).map(({ request }) => request.watch!.pollId!);
    servers.asked[0]!.answer({ watch: { nextRevision: 9, idlePollIds } });
    await clock.advance(1);
    servers.channels[0]!.close();
    await clock.advance(1);
    const resent = servers.asked.filter(({ address }) => address === 'b').map(({ request }) => request.watch!);
    expect(resent.map(({ key, fromRevision }) => `${Buffer.from(key!).toString()} ${fromRevision}`)).toEqual([
      'unlisted 1',
      'idle 9',
      'oldest 9',
    ]);
    client.close();
  });
});
