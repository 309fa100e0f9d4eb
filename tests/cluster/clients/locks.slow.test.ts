import { setTimeout as sleep } from 'node:timers/promises';
import { startNode } from '@raft/core';
import { KvClient, kvService, KvStateMachine } from '@raft/kv';
import { memoryStorage } from '@raft/storage-memory';
import { grpcConnector, grpcTransport } from '@raft/transport-grpc';
import { tcpConnector, tcpTransport } from '@raft/transport-tcp';
import { expect, it, onTestFinished } from 'vitest';
import { stoppingLikeCrash } from '../../support/crash.js';
import { freeBasePort } from '../../support/ports.js';
import { until } from '../../support/until.js';
import { createProxy } from '../support/proxy.js';
import { skipStalls } from '../../support/stall-free-clock.js';

skipStalls();

const ttlMs = 4000;

it.each([
  ['tcp', tcpTransport, tcpConnector],
  ['grpc', grpcTransport, grpcConnector],
] as const)(
  'a lock and its queue survive a leader that hangs with open connections, over %s',
  async (_, transport, connector) => {
    const base = await freeBasePort();
    const ids = ['1', '2', '3'];
    const listenOf = (id: string): string => `127.0.0.1:${base + Number(id)}`;
    const proxies = await Promise.all(ids.map((id) => createProxy(() => listenOf(id))));
    const bootstrap = Object.fromEntries(ids.map((id, at) => [id, proxies[at]!.address]));
    const nodes = await Promise.all(
      ids.map((id) =>
        startNode({
          id,
          bootstrap,
          transport: stoppingLikeCrash(transport({ nodeId: id, clusterId: 'raft', listen: listenOf(id) })),
          storage: memoryStorage(),
          stateMachine: new KvStateMachine(),
          service: kvService,
          heartbeatIntervalMs: 50,
          electionTimeoutMs: { min: 300, max: 600 },
        }),
      ),
    );
    const connect = (): KvClient => new KvClient({ peers: bootstrap, connector: connector(), timeoutMs: 30_000 });
    const [holder, waiter] = [connect(), connect()];
    onTestFinished(async () => {
      holder.close();
      waiter.close();
      await Promise.all([...nodes.map((node) => node.stop()), ...proxies.map((proxy) => proxy.close())]);
    });
    const write = (client: KvClient, token: number) =>
      client.transaction({ compare: [{ lock: 'l', token }], success: [{ increment: 'writes' }] });

    let next: Promise<unknown> | undefined;
    await holder.withLock(
      'l',
      async ({ token, isHeld }) => {
        let hasWaiterRun = false;
        next = waiter.withLock(
          'l',
          async (context) => {
            hasWaiterRun = true;
            return [context.token > token, await write(holder, token), await write(waiter, context.token)];
          },
          { ttlMs },
        );
        const leaderAt = (): number => nodes.findIndex((node) => node.status().role === 'leader');
        await until(() => leaderAt() >= 0, 'a leader');
        // The stalled proxy keeps the clients' connections open, so they cannot tell that the node is gone.
        const at = leaderAt();
        proxies[at]!.set('stalled');
        await nodes[at]!.stop();
        // Only renewals through the new leader can keep the lock for this long.
        await sleep(ttlMs + 200);
        expect([isHeld(), hasWaiterRun]).toEqual([true, false]);
        expect(await write(holder, token)).toMatchObject({ succeeded: true });
      },
      { ttlMs },
    );
    expect(await next).toMatchObject([true, { succeeded: false }, { succeeded: true, results: [{ value: 2 }] }]);
    expect(await holder.leases().next()).toMatchObject({ done: true });
  },
);
