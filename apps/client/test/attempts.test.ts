import { grpcConnector, grpcTransport } from '@raft/transport-grpc';
import { tcpConnector, tcpTransport } from '@raft/transport-tcp';
import { expect, onTestFinished, test } from 'vitest';
import { Attempts } from '../src/connection/attempts.js';

test.each([
  ['grpc', grpcTransport, grpcConnector],
  ['tcp', tcpTransport, tcpConnector],
] as const)('a %s request can be withdrawn until the handshake completes', async (transport, listen, connector) => {
  const received: number[] = [];
  const server = listen({
    nodeId: '1',
    clusterId: 'c',
    listen: '127.0.0.1:0',
    onCall(call) {
      received.push(...call.payload);
      call.respond(call.payload);
    },
  });
  onTestFinished(() => server.close());
  await server.start();
  const attempts = new Attempts({ addresses: [server.address], transport }, connector());
  const channel = attempts.connect(server.address);
  onTestFinished(() => channel.close());

  const withdrawal = new AbortController();
  const withdrawn = channel.request(Uint8Array.of(1), { signal: withdrawal.signal });
  expect(channel.isConnected).toBe(false);
  withdrawal.abort();
  await expect(withdrawn).rejects.toMatchObject({ delivered: 'no' });
  expect(await attempts.explain('')).toContain('(did not respond)');
  await channel.request(Uint8Array.of(2));
  expect([channel.isConnected, received]).toEqual([true, [2]]);
});
