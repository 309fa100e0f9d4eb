import { createNode } from '@raft/core';
import type { NodeId } from '@raft/core';
import { encodeSet, KvClient, kvService, KvStateMachine } from '@raft/kv';
import { memoryStorage } from '@raft/storage-memory';
import { grpcConnector, grpcTransport } from '@raft/transport-grpc';
import { tcpConnector, tcpTransport } from '@raft/transport-tcp';
import { test, vi } from 'vitest';
import { startLink } from '../../support/link.js';
import { skipStalls } from '../../support/stall-free-clock.js';
import { until } from '../../support/until.js';

// The tests mostly wait for their links.
vi.setConfig({ maxConcurrency: 8 });
skipStalls();

const transports = [
  { name: 'tcp', makeTransport: tcpTransport, makeConnector: tcpConnector },
  { name: 'grpc', makeTransport: grpcTransport, makeConnector: grpcConnector },
];
const speeds = [
  { megabits: 2, mib: 3 },
  { megabits: 8, mib: 8 },
  { megabits: 50, mib: 20 },
];
const patient = { timeoutMs: 120_000 };

test.concurrent.for(speeds.flatMap((speed) => transports.map((transport) => ({ ...speed, ...transport }))))(
  'a snapshot and a backup at $megabits Mbit/s cause no election or timeout: $name',
  { timeout: 240_000 },
  async ({ megabits, mib, makeTransport, makeConnector }, { expect, onTestFinished }) => {
    async function start(id: string) {
      // A window of backup chunks must wait for the connection, instead of exceeding this limit.
      const limits = { maxClientReplyBytes: 2 ** 20 };
      const transport = makeTransport({
        nodeId: id,
        clusterId: 'links',
        listen: '127.0.0.1:0',
        limits,
        onCall: (call) => serve(call),
      });
      await transport.start();
      const link = await startLink({ target: transport.address, roundTripMs: 150, bitsPerSecond: megabits * 1e6 });
      const node = createNode({
        id,
        bootstrap: id === '1' ? { 1: link.address } : undefined,
        retainedEntries: 0,
        storage: memoryStorage(),
        transport,
        stateMachine: new KvStateMachine(),
      });
      const serve = kvService(node);
      await node.start();
      onTestFinished(async () => {
        await node.stop();
        await transport.close();
        await link.close();
      });
      return { node, address: link.address };
    }
    const [leader, joiner] = [await start('1'), await start('2')];
    for (let at = 0; at < 4 * mib; at++) await leader.node.propose(encodeSet(`${at}`, new Uint8Array(2 ** 18)));
    await leader.node.snapshot(patient);
    const { term } = leader.node.status();
    await leader.node.changeMembership({ add: ['2'], addresses: { 2: joiner.address } }, patient);

    // The leader now needs the other voter, whose responses share the link with the backup.
    const client = new KvClient({ peers: [leader.address], connector: makeConnector() });
    const writer = new KvClient({ peers: [leader.address], connector: makeConnector() });
    onTestFinished(() => client.close());
    onTestFinished(() => writer.close());
    let bytes = 0;
    let isDownloading = true;
    async function download(): Promise<void> {
      for await (const chunk of client.backup()) bytes += chunk.length;
    }
    async function write(): Promise<void> {
      while (isDownloading) await writer.set('during', 'x');
    }
    await writer.set('before', 'x');
    await Promise.all([download().finally(() => (isDownloading = false)), write()]);
    expect(bytes).toBeGreaterThan(mib * 2 ** 20);
    expect(leader.node.status()).toMatchObject({ role: 'leader', term });
  },
);

test.concurrent.for(transports)(
  'a large value on a slow, high-latency link does not cause an election: $name',
  async ({ makeTransport }, { expect, onTestFinished }) => {
    const link = { roundTripMs: 200, bitsPerSecond: 8_000_000 };
    /** Takes more than two election timeouts to transfer over the link. */
    const valueBytes = 4_000_000;
    const electionTimeoutMs = { min: 1200, max: 1800 };
    const ids: readonly NodeId[] = ['1', '2', '3'];
    const endpoints = ids.map((nodeId) => makeTransport({ nodeId, clusterId: 'links', listen: '127.0.0.1:0' }));
    for (const transport of endpoints) await transport.start();
    const links = await Promise.all(endpoints.map((transport) => startLink({ target: transport.address })));
    const bootstrap = Object.fromEntries(ids.map((id, at) => [id, links[at]!.address]));
    const nodes = ids.map((id, at) =>
      createNode({
        id,
        bootstrap,
        electionTimeoutMs,
        maxEntryBytes: 2 * valueBytes,
        storage: memoryStorage(),
        transport: endpoints[at]!,
        stateMachine: new KvStateMachine(),
      }),
    );
    onTestFinished(async () => {
      await Promise.all(nodes.map((node) => node.stop()));
      await Promise.all(endpoints.map((transport) => transport.close()));
      await Promise.all(links.map((each) => each.close()));
    });
    for (const node of nodes) await node.start();
    const isLeader = (node: (typeof nodes)[number]): boolean => node.status().role === 'leader';
    await until(() => nodes.some(isLeader), 'a leader is elected');
    const leader = nodes.find(isLeader)!;
    await leader.propose(encodeSet('before', 'x'), { timeoutMs: 60_000 });
    const { term } = leader.status();

    for (const each of links) each.set(link);
    await leader.propose(encodeSet('large', new Uint8Array(valueBytes)), { timeoutMs: 60_000 });
    expect(nodes.map((node) => node.status().term)).toEqual([term, term, term]);
  },
);
