import { getEventListeners } from 'node:events';
import { Readable } from 'node:stream';
import { describe, expect, it } from 'vitest';
import type { KvClient } from '../../src/index.js';
import { watch as follow } from '../support/outcome.js';
import { type Asked, silent } from '../support/servers.js';
import { virtualCluster } from '../support/virtual-cluster.js';
import { world } from '../support/world.js';

// Vitest fails the run on any unhandled rejection, which several of these tests rely on.

type Open = (client: KvClient, signal: AbortSignal) => AsyncIterable<unknown>;

describe.each<[string, Open]>([
  ['a quiet watch', (client, signal) => client.watch({ key: 'k' }, { from: 1, signal })],
  ['a watch that has not started', (client, signal) => client.watch({ key: 'k' }, { signal })],
  ['list', (client, signal) => client.list('', { signal })],
  ['leases', (client, signal) => client.leases({ signal })],
])('the iterator of %s', (_, open) => {
  it.each(['return', 'throw', 'destroy'])('cancels its pending request on %s', async (how) => {
    const { clock, servers, client } = world();
    servers.on('a', silent);
    const { signal } = new AbortController();
    const iterator = open(client, signal)[Symbol.asyncIterator]();
    const stream = how === 'destroy' ? Readable.from({ [Symbol.asyncIterator]: () => iterator }).resume() : undefined;
    const next = stream ? undefined : follow(iterator.next());
    await clock.advance(1);
    expect(servers.channels[0]!.inFlight).toBe(1);
    stream?.destroy();
    const end = stream ? undefined : follow(how === 'return' ? iterator.return!() : iterator.throw!(new Error('mine')));
    await clock.advance(1);
    expect([servers.channels[0]!.inFlight, clock.timers, getEventListeners(signal, 'abort')]).toEqual([0, 0, []]);
    if (stream) return expect(stream.closed).toBe(true);
    expect(next!.value).toEqual({ done: true, value: undefined });
    expect(how === 'return' ? end!.code : end!.message).toBe(how === 'return' ? 'done' : 'mine');
  });
});

describe('a watch without from', () => {
  it('yields a write that precedes its first iteration, and none that precedes the call', async () => {
    const cluster = await virtualCluster();
    const { client } = cluster.connect();
    await cluster.run(client.set('k', 'before'));
    const watch = client.watch({ key: 'k' });
    const { revision } = await cluster.run(client.set('k', 'after'));
    expect((await cluster.run(watch[Symbol.asyncIterator]().next())).value).toMatchObject({ revision });
  });

  it.each<[string, (client: KvClient) => Promise<unknown>, boolean]>([
    ['set', (client) => client.set('k', 'v'), true],
    ['set', (client) => client.set('k', 'v'), false],
    ['revokeLease', (client) => client.revokeLease(3), false],
  ])('starts at a later %s that overtakes its first request', async (type, write, isAcknowledgedFirst) => {
    const { clock, servers, client } = world();
    const held: Asked[] = [];
    servers.on('a', (asked) => void held.push(asked));
    const watch = client.watch({ key: 'k' });
    follow(write(client));
    follow(watch[Symbol.asyncIterator]().next());
    await clock.advance(1);
    const responses = [
      () => held[0]!.answer({ watch: { nextRevision: 9 } }),
      () => held[1]!.answer({ [type]: { revision: 7 } }),
    ];
    for (const respond of isAcknowledgedFirst ? responses.toReversed() : responses) {
      respond();
      await clock.advance(1);
    }
    expect(held[2]!.request.watch!.fromRevision).toBe(7);
    client.close();
  });

  it.each(['responds', 'is silent'])('holds nothing if it is never iterated and the server %s', async (how) => {
    const { clock, servers, client } = world();
    servers.on('a', how === 'responds' ? ({ answer }) => answer({ watch: { nextRevision: 9 } }) : silent);
    const { signal } = new AbortController();
    const watch = client.watch({ key: 'k' }, { timeoutMs: 500, signal });
    await clock.advance(how === 'responds' ? 200 : 600);
    expect([servers.channels[0]!.inFlight, clock.timers, getEventListeners(signal, 'abort')]).toEqual([0, 0, []]);
    if (how === 'responds') return expect([watch.next, servers.asked.length]).toEqual([9, 1]);
    // Starting now would silently skip the writes since the call.
    await expect(watch[Symbol.asyncIterator]().next()).rejects.toMatchObject({ code: 'RAFT_TIMEOUT' });
  });
});

it('neither counts running watches and mirrors toward maxInFlight, nor ends them at that limit', async () => {
  const cluster = await virtualCluster();
  const connection = cluster.connect({ maxInFlight: 1 });
  const { client, warnings } = connection;
  const mirror = await cluster.run(client.mirror('k'));
  const iterator = client.watch({ key: 'k' }, { from: mirror.revision + 1 })[Symbol.asyncIterator]();
  const first = follow(iterator.next());
  await cluster.run(client.set('k', '1'));
  connection.losesResponse = ({ body }) => body === 'get';
  follow(client.get('k'));
  const second = follow(iterator.next());
  const { revision } = await cluster.run(cluster.connect().client.set('k', '2'));
  await cluster.advance(10);
  expect([first.code, second.code, mirror.revision, warnings]).toEqual(['done', 'done', revision, []]);
});

describe.each<[string, () => unknown]>([
  [
    'throws',
    () => {
      throw new Error('broken');
    },
  ],
  ['rejects', () => Promise.reject(new Error('broken'))],
  ['rejects with an object that has no string form', () => Promise.reject(Object.create(null))],
])('a callback that %s', (_, callback) => {
  it("is logged if it is a mirror's, and the mirror keeps updating", async () => {
    const cluster = await virtualCluster();
    const { client, warnings } = cluster.connect();
    const plain = await cluster.run(client.mirror('k', { onChange: callback }));
    const handled = await cluster.run(client.mirror('k', { onChange: callback, onError: callback }));
    await cluster.run(client.set('k1', 'v'));
    await cluster.run(client.set('k2', 'v'));
    await cluster.advance(10);
    expect([plain.size, handled.size]).toEqual([2, 2]);
    expect(warnings.filter((message) => message.startsWith('error in a mirror'))).toHaveLength(2);
    expect(warnings.filter((message) => message === 'onError threw an error')).toHaveLength(2);
  });

  it("is logged if it is an election's, and the job is restarted", async () => {
    const cluster = await virtualCluster();
    const { client, warnings } = cluster.connect();
    client.whileLeader('plain', callback);
    client.whileLeader('handled', callback, { onError: callback });
    await cluster.advance(150);
    expect(warnings.filter((message) => message.startsWith('whileLeader failed'))).toHaveLength(2);
    expect(warnings.filter((message) => message === 'onError threw an error')).toHaveLength(2);
  });
});

it('a watch leaves no poll behind when a server responds after the failover', async () => {
  const { clock, servers, client } = world({ peers: ['a'] });
  const held: Asked[] = [];
  servers.on('a', (asked) => void held.push(asked));
  const iterator = client.watch({ key: 'k' }, { from: 1, timeoutMs: 4000 })[Symbol.asyncIterator]();
  follow(iterator.next());
  await clock.advance(2500);
  expect(held).toHaveLength(2);
  held[0]!.answer({ watch: { nextRevision: 9 } });
  await clock.advance(1);
  expect(servers.channels[0]!.inFlight).toBe(1);
  client.close();
});
