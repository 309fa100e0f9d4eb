import { type Channel, startNode } from '@raft/core';
import { KvClient, kvService, KvStateMachine } from '@raft/kv';
import { kvV1 } from '@raft/proto';
import { memoryStorage } from '@raft/storage-memory';
import { grpcConnector, grpcTransport } from '@raft/transport-grpc';
import { tcpConnector, tcpTransport } from '@raft/transport-tcp';
import { describe, expect, it, onTestFinished } from 'vitest';
import { freeBasePort } from '../../support/ports.js';
import { skipStalls } from '../../support/stall-free-clock.js';

skipStalls();

async function ask(channel: Channel, request: kvV1.Request.$Properties): Promise<kvV1.Response> {
  const timeoutMs = 60_000;
  return kvV1.Response.decode(
    await channel.request(kvV1.Request.encode({ ...request, timeoutMs }).finish(), { timeoutMs }),
  );
}

describe.each([
  ['tcp', tcpTransport, tcpConnector],
  ['grpc', grpcTransport, grpcConnector],
] as const)('a %s connection', (_, transport, connector) => {
  it('serves the calls that its watches and lock requests wait for', async () => {
    const listen = `127.0.0.1:${await freeBasePort()}`;
    const node = await startNode({
      id: '1',
      bootstrap: { 1: listen },
      transport: transport({ nodeId: '1', clusterId: 'raft', listen, limits: { maxClientRequests: 8 } }),
      storage: memoryStorage(),
      stateMachine: new KvStateMachine(),
      service: kvService,
    });
    const client = new KvClient({ peers: { 1: listen }, connector: connector(), timeoutMs: 30_000 });
    const channel = connector().connect(listen);
    onTestFinished(async () => {
      client.close();
      channel.close();
      await node.stop();
    });
    await Promise.all(Array.from({ length: 20 }, () => client.withLock('other', () => client.increment('count'))));

    const key = Buffer.from('k');
    const grant = async () => (await ask(channel, { grantLease: { ttlMs: 60_000, lock: key } })).grantLease!.id!;
    const [holder, next] = [await grant(), await grant()];
    const wait = (lease: number) => ask(channel, { waitForLock: { lease, waitMs: 60_000 } });
    const waits = Array.from({ length: 7 }, () => wait(next));
    const overloaded = { error: { code: 'RAFT_OVERLOADED' } };
    const holds = { waitForLock: { holdsLock: true } };
    expect(await wait(next)).toMatchObject(overloaded);
    expect(await ask(channel, { watch: { key, fromRevision: next, waitMs: 60_000 } })).toMatchObject(overloaded);
    expect(await wait(holder)).toMatchObject(holds);
    await ask(channel, { revokeLease: { id: holder } });
    for (const response of await Promise.all(waits)) expect(response).toMatchObject(holds);
    expect((await ask(channel, { watch: { key, fromRevision: next, waitMs: 1 } })).error).toBeFalsy();
  });
});
