// Behavior of the connection layer in @raft/net that must be the same on both network transports.
import type { Call, Channel, Clock } from '@raft/core';
import type { ConnectionLimits, NetworkConnectorOptions } from '@raft/net';
import { grpcConnector, grpcTransport } from '@raft/transport-grpc';
import { tcpConnector, tcpTransport } from '@raft/transport-tcp';
import { describe, expect, onTestFinished, test } from 'vitest';
import { numbered, withData } from '../../../packages/testkit/src/transport-suite/world.js';
import * as grpc from '../../../packages/transport-grpc/test/support/raw.js';
import * as tcp from '../../../packages/transport-tcp/test/support/raw.js';
import { until } from '../../support/until.js';
import { virtualClock } from '../../support/virtual-clock.js';
import { createProxy } from '../support/proxy.js';
import { skipStalls } from '../../support/stall-free-clock.js';

skipStalls();

const probeHello = { kind: 'client', clusterId: 'test', nodeId: '', probe: true } as const;

/** `probe` sends a probe, leaves its side open, and returns whether the server has ended it. */
const transports = [
  {
    name: 'tcp',
    create: tcpTransport,
    connector: tcpConnector,
    async probe(address: string): Promise<() => boolean> {
      const { socket } = await tcp.rawConnect(address);
      onTestFinished(() => void socket.destroy());
      socket.write(tcp.helloFrame(probeHello));
      return () => socket.readableEnded;
    },
  },
  {
    name: 'grpc',
    create: grpcTransport,
    connector: grpcConnector,
    async probe(address: string): Promise<() => boolean> {
      const { stream } = grpc.rawStream(grpc.rawClient(address), grpc.callPath, grpc.hello(probeHello));
      return () => stream.readableEnded;
    },
  },
];

describe.each(transports)('$name', ({ create, connector, probe }) => {
  /** Creates a node that holds its calls until the test ends them. */
  function node(nodeId: string, options: { limits?: ConnectionLimits; clock?: Clock } = {}) {
    const calls: Call[] = [];
    const onCall = (call: Call): void => void calls.push(call);
    const transport = create({ nodeId, clusterId: 'test', listen: '127.0.0.1:0', onCall, ...options });
    onTestFinished(() => transport.close());
    return { transport, calls };
  }

  function connect(address: string, options: NetworkConnectorOptions = {}): Channel {
    const channel = connector(options).connect(address);
    onTestFinished(() => channel.close());
    return channel;
  }

  const request = new Uint8Array(1);

  test('returns the same rejection during the backoff that follows it, and logs one warning', async () => {
    const { transport } = node('1');
    await transport.start();
    const levels: string[] = [];
    // The clock does not advance, so the backoff never ends.
    const clock = virtualClock({ holdDeferred: true });
    const channel = connect(transport.address, { clusterId: 'other', clock, logger: (level) => levels.push(level) });
    const refusal = { code: 'RAFT_CHANNEL_REFUSED', delivered: 'no', message: expect.stringContaining('"other"') };
    await expect(channel.request(request)).rejects.toMatchObject(refusal);
    await expect(channel.request(request)).rejects.toMatchObject(refusal);
    expect(levels).toEqual(['warn']);
  });

  test('detects an unresponsive peer while messages to it are still being sent', async () => {
    const [one, two] = [node('1', { limits: { peerTimeoutMs: 600 } }).transport, node('2').transport];
    await Promise.all([one.start(), two.start()]);
    const proxy = await createProxy(() => two.address);
    onTestFinished(() => proxy.close());
    const isConnected = (): boolean => one.stats().peers['2']?.connected === true;
    one.setPeers('g', new Map([['2', proxy.address]]));
    await until(isConnected, 'the peer is connected');
    // A heartbeat and an entry, so that both connections keep sending.
    const messages = [numbered('1', '2', 1), withData('1', '2', 1, request)];
    const timer = setInterval(() => one.send('g', messages), 10);
    onTestFinished(() => clearInterval(timer));
    proxy.set('stalled');
    await until(() => !isConnected(), 'the connection is closed');
  });

  test('measures idle time from the last response, not from the request', async () => {
    const clock = virtualClock({ holdDeferred: true });
    const { transport, calls } = node('1', { clock, limits: { maxClients: 1, idleTimeoutMs: 100 } });
    await transport.start();
    const slow = connect(transport.address).request(request);
    await until(() => calls.length === 1, 'the call arrives');
    clock.advanceSync(200);
    calls[0]!.respond(request);
    await slow;
    await expect(connect(transport.address).request(request)).rejects.toMatchObject({ code: 'RAFT_CHANNEL_REFUSED' });
  });

  test('counts unsent errors toward backpressure, and names the server in them', async () => {
    const { transport, calls } = node('1');
    await transport.start();
    const channel = connect(transport.address);
    const [failed, held] = [channel.request(request).catch(String), channel.request(request)];
    await until(() => calls.length === 2, 'the calls arrive');
    let hasSpace = false;
    calls[0]!.fail('e'.repeat(100_000));
    calls[1]!.whenRoom!(1, () => {
      hasSpace = true;
      calls[1]!.respond(request);
    });
    expect(hasSpace).toBe(false);
    expect((await failed).slice(0, 100)).toContain(`refused by ${transport.address}: eee`);
    expect(await held).toHaveLength(1);
  });

  test('ends a probe after the reply, so that it cannot bypass maxClients', async () => {
    const { transport } = node('1');
    await transport.start();
    await until(await probe(transport.address), 'the server ends the probe');
    expect(transport.stats().clients).toBe(0);
  });

  test('rejects start if the transport is closed before it listens', async () => {
    const { transport } = node('1');
    const started = transport.start().catch((error: unknown) => error);
    await transport.close();
    expect(await started).toMatchObject({ code: 'RAFT_TRANSPORT' });
  });
});
