import { once } from 'node:events';
import { createServer as createHttpServer } from 'node:http';
import { createServer } from 'node:net';
import type { AddressInfo } from 'node:net';
import { defineStateMachine, startNode } from '@raft/core';
import type { Transport } from '@raft/core';
import { memoryStorage } from '@raft/storage-memory';
import { transportSuite } from '@raft/testkit';
import type { NodeOptions } from '@raft/testkit';
import { testSuite } from '@raft/testkit/vitest';
import { expect, onTestFinished, test } from 'vitest';
import { WebSocket } from 'ws';
import { silencer } from '../../tests/support/silenceable.js';
import { webSocketTransport } from './transport.ts';

async function unusedAddress(): Promise<string> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  server.close();
  await once(server, 'close');
  return `127.0.0.1:${port}`;
}

function open() {
  const started: Transport[] = [];
  const silent = silencer();
  return {
    unusedAddress,
    silence: silent.silence,
    async start({ address, silenceable, ...options }: NodeOptions) {
      const listen = address ?? (await unusedAddress());
      const transport = webSocketTransport({ clusterId: 'test', listen, ...options });
      await transport.start();
      started.push(transport);
      const node = { transport, address: listen };
      return silenceable === true ? silent.front(node) : node;
    },
    async dispose() {
      for (const transport of started) await transport.close();
      await silent.close();
    },
  };
}

testSuite(transportSuite({ name: 'WebSockets', open, supports: { clients: false } }));

test('does not throw for a malformed peer address', async () => {
  const world = open();
  const { transport } = await world.start({ nodeId: '1' });
  for (const address of ['', 'no port', 'a#b:1', 'x:99999', 'ws://a:1'])
    expect(() => transport.setPeers('g', new Map([['2', address]]))).not.toThrow();
  await world.dispose();
});

test('needs a token on a network address or a shared server', () => {
  const options = { nodeId: '1', clusterId: 'test', listen: '127.0.0.1:1' };
  expect(() => webSocketTransport({ ...options, listen: 'host:1' })).toThrow('clusterToken');
  expect(() => webSocketTransport({ ...options, server: createHttpServer() })).toThrow('clusterToken');
});

test('refuses a web page', async () => {
  const world = open();
  onTestFinished(() => world.dispose());
  const { address } = await world.start({ nodeId: '1' });
  await expect(once(new WebSocket(`ws://${address}/raft`, { origin: 'http://localhost' }), 'open')).rejects.toThrow(
    '401',
  );
});

test('shares the port of an HTTP server', async () => {
  const servers = [1, 2].map(() => createHttpServer((_, response) => response.end('hello')).listen(0, '127.0.0.1'));
  onTestFinished(() => servers.forEach((server) => server.close()));
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const addresses = servers.map((server) => `127.0.0.1:${(server.address() as AddressInfo).port}`);
  const counter = defineStateMachine({
    initial: { count: 0 },
    commands: { increment: (state) => ++state.count },
    queries: {},
  });
  const nodes = await Promise.all(
    servers.map((server, index) =>
      startNode({
        id: `${index}`,
        bootstrap: Object.fromEntries(addresses.entries()),
        transport: (options) =>
          webSocketTransport({ ...options, server, clusterToken: { tokens: ['the secret of this cluster'] } }),
        storage: memoryStorage(),
        stateMachine: counter,
      }),
    ),
  );
  for (const node of nodes) onTestFinished(() => node.stop());
  expect(await nodes[0]!.propose(['increment'], { timeoutMs: 60_000 })).toBe(1);
  expect(await (await fetch(`http://${addresses[0]}`)).text()).toBe('hello');
});
