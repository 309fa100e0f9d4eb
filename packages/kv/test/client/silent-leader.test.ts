import type { Connector } from '@raft/core';
import { kvV1 } from '@raft/proto';
import { describe, expect, it } from 'vitest';
import { watch } from '../support/outcome.js';
import { virtualCluster } from '../support/virtual-cluster.js';

const ids = ['1', '2', '3'];

async function setUp() {
  const cluster = await virtualCluster();
  const leader = cluster.leaderId();
  const { client, sent } = cluster.connect({ peers: [leader, ...ids], refreshMs: 0 });
  await cluster.run(client.set('key', 'old'));
  const statusRequests = (): number => sent.filter(({ status }) => status).length;
  return { cluster, leader, client, sent, statusRequests };
}

describe('a client whose leader goes silent', () => {
  it('waits at the other servers without polling, and continues as soon as one is elected', async () => {
    const { cluster, leader, client, statusRequests } = await setUp();
    const changes = watch(client.watch({ key: 'key' })[Symbol.asyncIterator]().next());
    await cluster.advance(10);
    let isElectionBlocked = true;
    cluster.network.cut('client-0', leader);
    cluster.network.block(({ from, to }) =>
      isElectionBlocked ? ids.includes(from) && ids.includes(to) : from === leader || to === leader,
    );
    const calls = watch(Promise.all([client.set('key', 'new'), client.get('key')]));
    await cluster.advance(550);
    const before = statusRequests();
    await cluster.advance(500);
    expect([calls.settled, statusRequests()]).toEqual([false, before]);

    isElectionBlocked = false;
    const { client: observer } = cluster.connect();
    const others = ids.filter((id) => id !== leader);
    const hasLeader = async (): Promise<boolean> =>
      (await cluster.run(Promise.all(others.map((id) => observer.status(id))))).some(({ role }) => role === 'leader');
    while (!(await hasLeader())) await cluster.advance(5);
    await cluster.advance(10);
    expect([calls.code, changes.code]).toEqual(['done', 'done']);
  });
});

it('a client cancels its poll at the silent leader that it leaves', async () => {
  const cluster = await virtualCluster();
  const leader = cluster.leaderId();
  const inner = cluster.network.connector({ id: 'watcher' });
  let openAtLeader = 0;
  const connector: Connector = {
    connect(address) {
      const channel = inner.connect(address);
      if (address !== leader) return channel;
      const request = channel.request.bind(channel);
      channel.request = (payload, options) => {
        if (!kvV1.Request.decode(payload).watch) return request(payload, options);
        openAtLeader++;
        return request(payload, options).finally(() => openAtLeader--);
      };
      return channel;
    },
  };
  const { client } = cluster.connect({ peers: [leader, ...ids], refreshMs: 0, connector });
  await cluster.run(client.set('key', 'old'));
  watch(client.watch({ key: 'other' })[Symbol.asyncIterator]().next());
  await cluster.advance(10);
  expect(openAtLeader).toBe(1);
  cluster.network.cutOneWay(leader, 'watcher');
  cluster.network.block(({ from, to }) => from === leader || to === leader);
  await cluster.run(client.set('key', 'new'));
  expect(openAtLeader).toBe(0);
});

it('a client cancels the first request of a watch at the silent leader that it leaves', async () => {
  const cluster = await virtualCluster();
  const leader = cluster.leaderId();
  const inner = cluster.network.connector({ id: 'watcher' });
  const signals: (AbortSignal | undefined)[] = [];
  const connector: Connector = {
    connect(address) {
      const channel = inner.connect(address);
      const request = channel.request.bind(channel);
      channel.request = (payload, options) => {
        if (address === leader && kvV1.Request.decode(payload).watch) signals.push(options?.signal);
        return request(payload, options);
      };
      return channel;
    },
  };
  const { client } = cluster.connect({ peers: [leader, ...ids], refreshMs: 0, connector });
  await cluster.run(client.set('key', 'old'));
  cluster.network.cutOneWay(leader, 'watcher');
  cluster.network.block(({ from, to }) => from === leader || to === leader);
  watch(client.watch({ key: 'other' })[Symbol.asyncIterator]().next());
  await cluster.run(client.set('key', 'new'));
  expect(signals.map((signal) => signal?.aborted)).toEqual([true]);
});

it('a client does not check a server that holds its watches and lock waits', async () => {
  const { cluster, client, statusRequests } = await setUp();
  await cluster.run(client.lock('lock'));
  watch(client.lock('lock'));
  watch(client.watch({ key: 'key' })[Symbol.asyncIterator]().next());
  await cluster.advance(3000);
  expect(statusRequests()).toBe(0);
});
