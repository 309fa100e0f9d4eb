import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { createNode, defineStateMachine, startNode } from '@raft/core';
import type { Transport, TransportOptions } from '@raft/core';
import { nodeService } from '@raft/service';
import { memoryStorage } from '@raft/storage-memory';
import { grpcTransport } from '@raft/transport-grpc';
import { memoryNetwork } from '@raft/transport-memory';
import { tcpTransport } from '@raft/transport-tcp';
import { describe, expect, it, onTestFinished } from 'vitest';
import { skipStalls } from '../../../tests/support/stall-free-clock.js';
import { freeBasePort } from '../../../tests/support/ports.js';
import { monitor } from '../src/index.js';
import type { StatusReport } from '../src/index.js';
import type { LiveReport } from '../src/live/report.js';
import { listen, request } from './support.js';

skipStalls();

const counter = defineStateMachine({
  initial: { count: 0 },
  commands: { add: (state, amount: number) => (state.count += amount) },
  queries: { count: (state) => state.count },
});

type MakeTransport = (options: TransportOptions) => Transport;
type Service = Parameters<typeof startNode>[0]['service'];

/** Starts three nodes, and monitors the leader. */
async function startCluster(transport: MakeTransport, service: Service, addressOf = (id: string) => id) {
  const bootstrap = Object.fromEntries(['1', '2', '3'].map((id) => [id, addressOf(id)]));
  const nodes = await Promise.all(
    Object.keys(bootstrap).map(async (id) =>
      startNode({ id, bootstrap, storage: memoryStorage(), transport, stateMachine: counter(), service }),
    ),
  );
  onTestFinished(async () => void (await Promise.all(nodes.map(async (node) => node.stop()))));
  await nodes[0]!.propose(['add', 1], { timeoutMs: 20_000 });
  const leader = nodes.find(({ id }) => id === nodes[0]!.status().leaderId)!;
  const follower = nodes.find((node) => node !== leader)!;
  return { leader, follower, address: await listen(monitor(leader, { tls: { expiresAt: Date.now() + 3_600_000 } })) };
}

/** Follows `/events` until a report satisfies `isWanted`. */
async function reportWhere(address: string, isWanted: (report: LiveReport) => boolean): Promise<LiveReport> {
  const response = await request(address, '/events');
  onTestFinished(() => void response.destroy());
  for await (const line of createInterface(response).on('error', () => {})) {
    const report = line === '' ? undefined : (JSON.parse(line.slice('data: '.length)) as LiveReport);
    if (report !== undefined && isWanted(report)) return report;
  }
  throw new Error('the stream ended');
}

const clusterToken = { tokens: ['a-cluster-token-for-tests'] };

describe.each<[string, MakeTransport]>([
  ['tcp', (options) => tcpTransport({ ...options, clusterToken })],
  ['grpc', (options) => grpcTransport({ ...options, clusterToken })],
])('over %s', (_, transport) => {
  async function loopback(): Promise<(id: string) => string> {
    const base = await freeBasePort();
    return (id) => `127.0.0.1:${base + Number(id) - 1}`;
  }

  it('shows every member without a client token, and notices one that stops', async () => {
    const service: Service = (node) => nodeService(node, { tokens: () => undefined });
    const { address, follower } = await startCluster(transport, service, await loopback());
    const { nodes } = await reportWhere(address, (report) => report.nodes.every(({ status }) => status?.sent?.length));
    expect(nodes.map(({ id }) => id)).toEqual(['1', '2', '3']);
    await follower.stop();
    const later = await reportWhere(address, (report) => report.nodes.some(({ isSilent }) => isSilent));
    expect(later.nodes.filter(({ isSilent }) => isSilent).map(({ id }) => id)).toEqual([follower.id]);
  });

  it("reports each member's role and last contact on a follower, until the member is removed", async () => {
    const service: Service = (node) => nodeService(node, { tokens: () => undefined });
    const { leader, follower } = await startCluster(transport, service, await loopback());
    const address = await listen(monitor(follower));
    const get = async (path: string): Promise<string> => (await fetch(`http://${address}${path}`)).text();
    const third = ['1', '2', '3'].find((id) => id !== leader.id && id !== follower.id)!;
    const members = async () => (JSON.parse(await get('/status')) as StatusReport).members;
    await expect
      .poll(members)
      .toEqual(
        expect.arrayContaining([
          expect.objectContaining({ id: leader.id, role: 'leader', lastContactMs: 0 }),
          expect.objectContaining({ id: third, role: 'voter', lastContactMs: expect.any(Number) as number }),
        ]),
      );
    const metrics = async (): Promise<string> => get('/metrics');
    await expect.poll(metrics).toContain(`raft_member_last_contact_seconds{member="${third}"}`);
    expect(await metrics()).toContain(`raft_member_role{member="${third}",role="voter"} 1`);
    await leader.changeMembership({ remove: [third] });
    await follower.barrier();
    expect(await metrics()).not.toContain(`member="${third}"`);
    await leader.stop();
    await expect.poll(members).toMatchObject([{ lastContactMs: null }, { lastContactMs: null }]);
  });

  it('does not report members without a service as down', async () => {
    const { address, follower } = await startCluster(transport, undefined, await loopback());
    const other = ({ nodes }: LiveReport) => nodes.find(({ id }) => id === follower.id)!;
    const report = await reportWhere(address, (each) => other(each).isSilent || other(each).unavailable !== undefined);
    expect(other(report)).toEqual({
      id: follower.id,
      isSilent: false,
      unavailable: expect.stringContaining('does not serve clients'),
    });
  });
});

it('exports every metric that the shipped alerts and dashboard use', async () => {
  const { address, leader } = await startCluster(memoryNetwork().transport, undefined);
  const shipped = ['alerts.yaml', 'dashboard.json']
    .map((name) => readFileSync(new URL(`../../../apps/server/deploy/prometheus/${name}`, import.meta.url), 'utf8'))
    .join('');
  // This node has no key-value store and no tables; kv-metrics.slow.test.ts and metrics.slow.test.ts cover those.
  const names = [...new Set(shipped.match(/\b(raft(?!_kv_|_table_)|nodejs|process)_\w+/g))];
  expect(names).toContain('raft_log_sync_seconds_bucket');
  const session = await leader.openSession();
  const missing = async (): Promise<string[]> => {
    await session.propose(['add', 1]);
    const text = await (await fetch(`http://${address}/metrics`)).text();
    // A histogram must also have observed something.
    const sample = (name: string) => (name.endsWith('_bucket') ? `^${name}\\{le="\\+Inf".* [1-9]` : `^${name}[ {]`);
    return names.filter((name) => !new RegExp(sample(name), 'm').test(text));
  };
  await expect.poll(missing).toEqual([]);
});

it("tracks the node's lifecycle and ends its streams when the node stops", async () => {
  const transport = memoryNetwork().transport({ nodeId: '1' });
  const node = createNode({
    id: '1',
    bootstrap: { 1: '1' },
    storage: memoryStorage(),
    transport,
    stateMachine: counter(),
  });
  const address = await listen(monitor(node));
  const codes = async () =>
    Promise.all(['/healthz', '/readyz', '/events'].map(async (path) => (await request(address, path)).statusCode));
  expect(await codes()).toEqual([503, 503, 200]);
  await transport.start();
  await node.start();
  await node.barrier();
  expect(await codes()).toEqual([200, 200, 200]);
  const events = await request(address, '/events');
  await node.stop();
  await events.toArray();
  expect(await codes()).toEqual([503, 503, 503]);
});

it('rejects invalid arguments', async () => {
  const transport = memoryNetwork().transport;
  const starting = startNode({
    id: '1',
    bootstrap: { 1: '1' },
    storage: memoryStorage(),
    transport,
    stateMachine: counter(),
  });
  await using node = await starting;
  expect(() => monitor(starting as never)).toThrow('cannot monitor this object');
  expect(() => monitor(node, { tokens: ['secret'] as never })).toThrow('invalid tokens');
  expect(() => monitor(node, { hosts: 'proxy' as never })).toThrow('invalid hosts');
  expect(() => monitor(node, { maxViewers: Number.NaN })).toThrow('invalid maxViewers');
});
