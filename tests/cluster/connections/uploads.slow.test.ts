import { systemClock } from '@raft/core';
import { grpcConnector, grpcTransport } from '@raft/transport-grpc';
import { tcpConnector, tcpTransport } from '@raft/transport-tcp';
import type { Call } from '@raft/core';
import { describe, expect, onTestFinished, test } from 'vitest';
import { startLink } from '../../support/link.js';
import { freeBasePort } from '../../support/ports.js';
import { skipStalls } from '../../support/stall-free-clock.js';

skipStalls();

const limits = { silenceTimeoutMs: 1000, peerTimeoutMs: 1000 };
const megabyte = new Uint8Array(1_000_000);

describe.each([
  ['tcp', tcpTransport, tcpConnector],
  ['grpc', grpcTransport, grpcConnector],
] as const)('a large request over %s', (_, makeTransport, makeConnector) => {
  async function connect(maxServedBytes = Infinity) {
    const listen = `127.0.0.1:${await freeBasePort()}`;
    const onCall = (call: Call): void => {
      if (call.payload.length <= maxServedBytes) call.respond(call.payload.subarray(0, 1));
    };
    const transport = makeTransport({ nodeId: '1', clusterId: 'raft', listen, limits, onCall });
    await transport.start();
    const link = await startLink({ target: listen, bitsPerSecond: 5_000_000 });
    const channel = makeConnector({ limits }).connect(link.address);
    onTestFinished(async () => {
      channel.close();
      await link.close();
      await transport.close();
    });
    await channel.request(new Uint8Array(1));
    return { channel, link };
  }

  test('gets an extended deadline while the server reports progress, as does the request queued behind it', async () => {
    const { channel } = await connect();
    const options = { timeoutMs: 1200, receivingTimeoutMs: 30_000 };
    const responses = [channel.request(megabyte, options), channel.request(Uint8Array.of(7), options)];
    expect((await Promise.all(responses)).map(([first]) => first)).toEqual([0, 7]);
  });

  test('times out after the slowest plausible upload time if the server is alive but does not respond', async () => {
    const { channel } = await connect(1);
    const from = systemClock().now();
    const response = channel.request(new Uint8Array(33_000), { timeoutMs: 800, receivingTimeoutMs: 3_600_000 });
    await expect(response).rejects.toMatchObject({ code: 'RAFT_TIMEOUT' });
    expect(systemClock().now() - from).toBeLessThan(8000);
  });

  test('times out at its initial deadline if the server is silent', async () => {
    const { channel, link } = await connect();
    link.set({ roundTripMs: 60_000, bitsPerSecond: 5_000_000 });
    const response = channel.request(megabyte, { timeoutMs: 100, receivingTimeoutMs: 30_000 });
    await expect(response).rejects.toMatchObject({ code: 'RAFT_TIMEOUT' });
  });
});
