// A client sends commands faster than it can receive their results, on each kind of connection.
import { connect } from 'node:net';
import { basename, join } from 'node:path';
import { type CallHandler, type Connector, startNode } from '@raft/core';
import { KvClient, kvService, KvStateMachine } from '@raft/kv';
import { memoryStorage } from '@raft/storage-memory';
import { grpcConnector, grpcTransport } from '@raft/transport-grpc';
import { memoryNetwork } from '@raft/transport-memory';
import { tcpConnector, tcpTransport } from '@raft/transport-tcp';
import { serveSocket, socketConnector } from '@raft/transport-tcp/internal';
import { describe, expect, onTestFinished, test } from 'vitest';
import { temporaryDirectory } from '../../support/cleanup.js';
import { skipStalls } from '../../support/stall-free-clock.js';
import { shareOf } from '../../support/tier.js';

skipStalls();

type Listen = (onCall: CallHandler) => Promise<{ address: string; connector: Connector }>;

function network(create: typeof tcpTransport | typeof grpcTransport, connector: Connector): Listen {
  return async (onCall) => {
    const transport = create({ nodeId: '1', clusterId: 'large', listen: '127.0.0.1:0', onCall });
    onTestFinished(() => transport.close());
    await transport.start();
    return { address: transport.address, connector };
  };
}

const localSocket: Listen = async (onCall) => {
  const directory = temporaryDirectory();
  const path = process.platform === 'win32' ? `\\\\.\\pipe\\${basename(directory)}` : join(directory, 'socket');
  const server = await serveSocket({ listen: (listener) => listener.listen(path), onCall, logger() {} });
  onTestFinished(() => server.close());
  return { address: 'local:1', connector: socketConnector(() => connect(path)) };
};

const value = new Uint8Array(512 * 1024);

const connections: [name: string, listen: Listen][] = [
  ['tcp', network(tcpTransport, tcpConnector({ clusterId: 'large' }))],
  ['grpc', network(grpcTransport, grpcConnector({ clusterId: 'large' }))],
  ['local socket', localSocket],
];
const writes: [name: string, write: (client: KvClient) => Promise<unknown>][] = [
  ['conditional sets', (client) => client.set('large', 'other', { ifAbsent: true })],
  ['compare-and-sets', (client) => client.compareAndSet('large', { absent: true }, 'other')],
];

describe.each(connections)('%s', (name, listen) => {
  const names = connections.map(([each]) => each);
  test.each(shareOf(name, names, writes))(
    'holds at most 8 MiB of the results of %s, and keeps later writes in order',
    async (_name, write) => {
      const node = await startNode({
        id: '1',
        bootstrap: { 1: '1' },
        storage: memoryStorage(),
        transport: memoryNetwork().transport,
        stateMachine: new KvStateMachine(),
      });
      onTestFinished(() => node.stop());
      const serve = kvService(node);
      let firstIndex = Infinity;
      let sent = 0;
      let mostHeld = 0;
      const { address, connector } = await listen((call) => {
        const respond = call.respond.bind(call);
        call.respond = (payload) => {
          if (payload.length > value.length)
            mostHeld = Math.max(mostHeld, node.status().appliedIndex - firstIndex - sent++);
          respond(payload);
        };
        serve(call);
      });
      const client = new KvClient({ peers: [address], connector, refreshMs: 0, timeoutMs: 60_000 });
      onTestFinished(() => client.close());
      firstIndex = (await client.set('large', value)).revision;

      const pending = Array.from({ length: 48 }, () => write(client));
      await Promise.all([...pending, client.delete('large')]);
      expect(sent).toBe(48);
      // The delete can be among the applied commands.
      expect(mostHeld).toBeLessThanOrEqual(16 + 1);
    },
  );
});
