import { createNode } from '@raft/core';
import type { NodeId } from '@raft/core';
import { encodeSet, KvStateMachine } from '@raft/kv';
import { memoryStorage } from '@raft/storage-memory';
import { grpcTransport } from '@raft/transport-grpc';
import { tcpTransport } from '@raft/transport-tcp';
import { test } from 'vitest';
import { startLink } from '../../support/link.js';
import { stallFreeClock } from '../../support/stall-free-clock.js';
import { until } from '../../support/until.js';

const link = { roundTripMs: 200, bitsPerSecond: 8_000_000 };
/** Takes more than two election timeouts to transfer over the link. */
const valueBytes = 4_000_000;
const electionTimeoutMs = { min: 1200, max: 1800 };

test.concurrent.for([
  { name: 'tcp', makeTransport: tcpTransport },
  { name: 'grpc', makeTransport: grpcTransport },
])(
  'a large value on a slow, high-latency link does not cause an election: $name',
  async ({ makeTransport }, { expect, onTestFinished }) => {
    const ids: readonly NodeId[] = ['1', '2', '3'];
    const transports = ids.map((nodeId) => makeTransport({ nodeId, clusterId: 'links', listen: '127.0.0.1:0' }));
    for (const transport of transports) await transport.start();
    const links = await Promise.all(transports.map((transport) => startLink({ target: transport.address })));
    const bootstrap = Object.fromEntries(ids.map((id, at) => [id, links[at]!.address]));
    const clock = stallFreeClock();
    const nodes = ids.map((id, at) =>
      createNode({
        id,
        bootstrap,
        clock,
        electionTimeoutMs,
        maxEntryBytes: 2 * valueBytes,
        storage: memoryStorage(),
        transport: transports[at]!,
        stateMachine: new KvStateMachine(),
      }),
    );
    onTestFinished(async () => {
      await Promise.all(nodes.map((node) => node.stop()));
      await Promise.all(transports.map((transport) => transport.close()));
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
