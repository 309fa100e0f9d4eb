import { once } from 'node:events';
import { buffer } from 'node:stream/consumers';
import { createNode, type Transport } from '@raft/core';
import { encodeSet, type KvNode, KvStateMachine } from '@raft/kv';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { skipStalls } from '../../../tests/support/stall-free-clock.js';
import { memoryStorage } from '../../storage-memory/src/index.js';
import { memoryNetwork } from '../../transport-memory/src/index.js';
import type { EtcdServer } from '../src/index.js';
import { schema } from '../src/wire/schema.js';
import { Client, frame, post, serve } from './port-support.js';

type Member = KvNode & { start(): Promise<void>; stop(): Promise<void> };

skipStalls();

const key = Buffer.from('k');
const k = key.toString('base64');
const watch = frame(schema.WatchRequest, { createRequest: { ...schema.WatchCreateRequest.create(), key } });
const stopped = { code: 14, message: 'etcdserver: server stopped' };
const noLeader = { code: 14, message: 'etcdserver: no leader' };
const limits = { silenceTimeoutMs: 100 };

/** Three nodes that have not started. Node 3 never campaigns. */
function createCluster({ latestOfNode2 = 2, versions = {} } = {}) {
  const network = memoryNetwork();
  const transports: Transport[] = [];
  const machines = [new KvStateMachine(), new KvStateMachine(), new KvStateMachine()] as const;
  const nodes = machines.map((stateMachine, at) => {
    const id = `${at + 1}`;
    const transport = network.transport({ nodeId: id });
    transports.push(transport);
    const node = createNode({
      id,
      bootstrap: { 1: '1', 2: '2', 3: '3' },
      storage: memoryStorage(),
      transport,
      stateMachine,
      commandVersions: { ...stateMachine.commandVersions, latest: id === '2' ? latestOfNode2 : 2, ...versions },
      priority: id === '3' ? 0 : 1,
      logger: () => {},
    });
    onTestFinished(async () => node.stop());
    return node;
  }) as unknown as [Member, Member, Member];
  const start = async (): Promise<void> => {
    await Promise.all(transports.map(async (transport) => transport.start()));
    await Promise.all(nodes.map(async (node) => node.start()));
    await nodes[0].propose(encodeSet(key, key));
  };
  return { network, nodes, member: nodes[2], machine: machines[2], machines, start };
}

type Cluster = ReturnType<typeof createCluster>;

async function get(server: EtcdServer, path: string): Promise<[number, string]> {
  const response = await fetch(server.url + path);
  return [response.status, await response.text()];
}

const whenReady = async (server: EtcdServer): Promise<void> =>
  expect.poll(async () => get(server, '/readyz')).toEqual([200, 'ok\n']);

const requests = {
  leader: [
    ['kv/put', { key: k }],
    ['kv/range', { key: k }],
    ['kv/deleterange', { key: 'eA==' }],
    ['kv/txn', { success: [{ request_put: { key: k } }] }],
    ['kv/compaction', { revision: 0 }],
    ['lease/grant', { TTL: 100 }],
    ['lease/revoke', { ID: 1 }],
    ['lease/timetolive', { ID: 1 }],
    ['lease/leases', {}],
    ['lock/unlock', { key: 'eA==' }],
  ],
  local: [
    ['kv/range', { key: k, serializable: true }],
    ['watch', { create_request: { key: k } }],
  ],
  diagnostic: [
    ['maintenance/status', {}],
    ['maintenance/alarm', {}],
    ['cluster/member/list', {}],
  ],
} as const;

/** Reads only the first response, because a watch does not end. */
async function outcomeOf(server: EtcdServer, path: string, body: object): Promise<string> {
  const response = await fetch(`${server.url}/v3/${path}`, { method: 'POST', body: JSON.stringify(body) });
  const reader = response.body!.getReader();
  const text = Buffer.from((await reader.read()).value as Uint8Array).toString();
  await reader.cancel();
  if (text.includes('etcdserver: request timed out')) return 'waits';
  if (text.includes('etcdserver: server stopped')) return 'refused';
  return text.includes('"header"') || text.includes('lease not found') ? 'served' : text;
}

async function serving(cluster: Cluster, server: EtcdServer): Promise<void> {
  await cluster.start();
  await whenReady(server);
}

const states: Record<string, (cluster: Cluster, server: EtcdServer) => Promise<unknown>> = {
  starting: async () => {},
  'waiting for its first leader': async ({ member }) => member.start(),
  serving,
  async 'without a leader'(cluster, server) {
    await serving(cluster, server);
    cluster.network.isolate('3');
    await expect.poll(() => cluster.member.status().leaderId).toBeUndefined();
  },
  async removed(cluster, server) {
    await serving(cluster, server);
    await cluster.nodes[0].changeMembership({ remove: ['3'] });
    await expect.poll(() => cluster.member.status().removed).toBe(true);
  },
  async stopped(cluster, server) {
    await serving(cluster, server);
    await cluster.member.stop();
  },
};

describe('methods and health checks', () => {
  it.each([
    ['starting', 'waits', 'waits', 'waits', 503, 200],
    ['waiting for its first leader', 'waits', 'waits', 'served', 503, 200],
    ['serving', 'served', 'served', 'served', 200, 200],
    ['without a leader', 'waits', 'served', 'served', 503, 200],
    ['removed', 'refused', 'refused', 'refused', 503, 200],
    ['stopped', 'refused', 'refused', 'refused', 503, 503],
  ])('agree on a member that is %s', async (state, leader, local, diagnostic, ready, live) => {
    const cluster = createCluster();
    const server = await serve({ defaultTimeoutMs: leader === 'waits' ? 300 : 5000 }, cluster.member);
    await states[state]!(cluster, server);
    const rows = Object.entries({ leader, local, diagnostic }).flatMap(([kind, expected]) =>
      requests[kind as keyof typeof requests].map(([path, body]) => ({ path, body, expected })),
    );
    const actual = rows.map(async ({ path, body }) => [path, await outcomeOf(server, path, body)]);
    expect(await Promise.all(actual)).toEqual(rows.map(({ path, expected }) => [path, expected]));
    const localReady = local === 'served' ? 200 : 503;
    const probes = {
      '/health': ready,
      '/readyz': ready,
      '/livez': live,
      '/health?serializable=true': localReady,
      '/readyz?exclude=linearizable_read': localReady,
      '/readyz/serializable_read': localReady,
      '/readyz/unknown': 404,
    };
    for (const [path, status] of Object.entries(probes))
      expect([path, (await get(server, path))[0]]).toEqual([path, status]);
  });

  it('holds requests while the member starts and replays its log, and then serves them', async () => {
    const { member, machine, network, start } = createCluster();
    const server = await serve({}, member);
    const put = post(server, '/v3/kv/put', { key: 'eA==' });
    expect((await get(server, '/health'))[1]).toContain('this member is starting');
    let resume!: () => void;
    const resumed = new Promise<void>((resolve) => (resume = resolve));
    const apply = machine.apply.bind(machine);
    const slowApply = async (entries: Parameters<typeof apply>[0]) => resumed.then(() => apply(entries));
    const spy = vi.spyOn(machine, 'apply').mockImplementation(slowApply as never);
    const unblock = network.block(({ type, to }) => type === 'readIndexResponse' && to === '3');
    await start();
    unblock();
    await expect.poll(() => spy.mock.calls.length).toBeGreaterThan(0);
    const read = post(server, '/v3/kv/range', { key: k, serializable: true });
    expect((await get(server, '/health?serializable=true'))[1]).toContain('this member is catching up');
    resume();
    expect(await read).toMatchObject({ status: 200, body: { count: '1' } });
    expect(await put).toMatchObject({ status: 200 });
    expect((await get(server, '/livez?verbose'))[1]).toBe('[+]serializable_read ok\nok\n');
  });

  it('refuses new calls that require a leader, and ends open streams later', async () => {
    const cluster = createCluster();
    const server = await serve({ limits }, cluster.member);
    await serving(cluster, server);
    const client = new Client(server);
    const open = client.open('Watch/Watch', { hasleader: 'true' });
    open.stream.write(watch);
    await once(open.stream, 'data');
    const keepAlive = client.open('Lease/LeaseKeepAlive', { hasleader: 'true' });
    keepAlive.stream.write(frame(schema.LeaseRequest, { id: 1 }));
    await once(keepAlive.stream, 'data');
    const lock = async () => post(server, '/v3/lock/lock', { name: k }, { headers: { hasleader: 'true' } });
    const holder = (await lock()).body;
    const waiter = lock();
    const queue = { key: k, range_end: 'bA==' };
    await expect.poll(async () => (await post(server, '/v3/kv/range', queue)).body['count']).toBe('3');
    const observe = client.open('', { ':path': '/v3electionpb.Election/Observe', hasleader: 'true' });
    observe.stream.write(frame(schema.CampaignRequest, { name: key }));
    await once(observe.stream, 'data');
    cluster.network.isolate('3');
    await expect.poll(() => cluster.member.status().leaderId).toBeUndefined();
    expect((await post(server, '/v3/maintenance/status')).body).toMatchObject({ errors: [noLeader.message] });
    expect(await client.put(undefined, { hasleader: 'true' })).toEqual(noLeader);
    const late = client.open('Watch/Watch', { hasleader: 'true' });
    const onData = vi.fn<() => void>();
    late.stream.on('data', onData).write(watch);
    expect(await late.outcome).toEqual(noLeader);
    expect(onData).not.toHaveBeenCalled();
    for (const { outcome } of [open, keepAlive, observe]) expect(await outcome).toEqual(noLeader);
    // As in etcd, a unary call needs the leader only at its start, so the waiter keeps its place.
    cluster.network.heal();
    await post(server, '/v3/lock/unlock', { key: holder['key'] });
    expect(await waiter).toMatchObject({ status: 200 });
  });

  it('ends a stream that requires a leader on a learner that is cut off', async () => {
    const cluster = createCluster();
    const server = await serve({ limits }, cluster.member);
    await serving(cluster, server);
    await cluster.nodes[0].changeMembership({ learners: ['3'] });
    await expect.poll(() => cluster.member.status().role).toBe('learner');
    const open = new Client(server).open('Watch/Watch', { hasleader: 'true' });
    open.stream.write(watch);
    await once(open.stream, 'data');
    cluster.network.isolate('3');
    expect(await open.outcome).toEqual(noLeader);
  });

  it.each(['removed', 'stopped'])('ends the watches and gRPC connections of a member that is %s', async (state) => {
    const cluster = createCluster();
    const server = await serve({ limits }, cluster.member);
    await serving(cluster, server);
    const client = new Client(server);
    const closed = once(client.session, 'close');
    const { stream, outcome } = client.open('Watch/Watch');
    stream.write(watch);
    await once(stream, 'data');
    await (state === 'removed' ? cluster.nodes[0].changeMembership({ remove: ['3'] }) : cluster.member.stop());
    expect(await outcome).toEqual(stopped);
    stream.end();
    await closed;
    expect(await new Client(server).put()).toMatchObject({ code: -1 });
  });

  it('serves again after a removed member is added back', async () => {
    const cluster = createCluster();
    const server = await serve({}, cluster.member);
    await states['removed']!(cluster, server);
    await cluster.nodes[0].changeMembership({ add: ['3'], addresses: { 3: '3' } });
    await whenReady(server);
    expect(await new Client(server).put()).toMatchObject({ code: 0 });
  });
});

describe('command version 2', () => {
  it.each(['before', 'after'])(
    'is enabled without a request if a follower opens the port %s it starts',
    async (when) => {
      const { member, nodes, start } = createCluster();
      if (when === 'after') await start();
      const propose = vi.spyOn(member, 'propose').mockReturnValue(new Promise(() => {}));
      const server = await serve({}, member);
      if (when === 'before') await start();
      await expect.poll(() => nodes[0].status().commandVersion).toBe(2);
      propose.mockRestore();
      expect(await post(server, '/v3/maintenance/status')).toMatchObject({ status: 200 });
    },
  );

  it('fails requests and health checks while a member blocks it', async () => {
    const { member, start } = createCluster({ latestOfNode2: 1 });
    const server = await serve({}, member);
    await start();
    expect((await post(server, '/v3/kv/range', { key: k })).body).toMatchObject({ code: 9 });
    expect(await get(server, '/health')).toEqual([503, expect.stringContaining('command version 2')]);
    expect(await post(server, '/v3/maintenance/status')).toMatchObject({ status: 200 });
  });
});

it('makes the other members save their whole history if the port opens at command version 3', async () => {
  const { member, machines, start } = createCluster({ versions: { latest: 3, automatic: 3 } });
  await start();
  await expect.poll(() => member.status().commandVersion).toBe(3);
  for (const value of ['overwritten', 'previous', 'current']) await member.propose(encodeSet(key, Buffer.from(value)));
  const hasHistory = async (): Promise<boolean> => {
    const snapshot = await buffer(machines[0].snapshot());
    return snapshot.includes('overwritten');
  };
  await expect.poll(() => buffer(machines[0].snapshot()).then(String)).toContain('current');
  expect(await hasHistory()).toBe(false);
  await serve({}, member);
  await expect.poll(hasHistory).toBe(true);
});
