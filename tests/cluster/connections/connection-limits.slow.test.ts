import { connect as connectHttp2 } from 'node:http2';
import { connect } from 'node:net';
import type { Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { systemClock } from '@raft/core';
import type { Channel } from '@raft/core';
import { encodeCalls } from '@raft/proto/internal';
import { parseAddress } from '@raft/net/internal';
import type { ConnectionLimits, MutualTls, TokenOptions } from '@raft/net';
import { grpcConnector, grpcTransport } from '@raft/transport-grpc';
import { tcpConnector, tcpTransport } from '@raft/transport-tcp';
import { afterEach, describe, expect, test } from 'vitest';
import { makeAuthority } from '../../support/certificates.js';
import { frame, helloFrame } from '../../../packages/transport-tcp/test/support/raw.js';
import { skipStalls } from '../../support/stall-free-clock.js';
import { until } from '../../support/until.js';

skipStalls();

const ends: (() => unknown)[] = [];
afterEach(async () => {
  for (const end of ends.splice(0).toReversed()) await end();
});

const kinds = {
  tcp: { make: tcpTransport, connector: tcpConnector },
  grpc: { make: grpcTransport, connector: grpcConnector },
};

/** Starts an echo server and collects its warnings. */
async function serve(
  kind: keyof typeof kinds,
  limits: ConnectionLimits & { maxHeaderBytes?: number },
  { tls, ...tokens }: { tls?: MutualTls } & TokenOptions = {},
) {
  const secure = tls === undefined ? {} : { tls };
  const log: string[] = [];
  const transport = kinds[kind].make({
    nodeId: '1',
    clusterId: 'test',
    listen: '127.0.0.1:0',
    limits,
    ...secure,
    ...tokens,
    onCall: (call) => call.respond(call.payload),
    logger: (level, message) => void (level === 'warn' && log.push(message)),
  });
  ends.push(() => transport.close());
  await transport.start();
  const { address } = transport;
  const client = (token?: string): Channel => {
    const channel = kinds[kind].connector({ clusterId: 'test', ...secure }).connect(address, { token });
    ends.push(() => channel.close());
    return channel;
  };
  const rawClient = async (): Promise<{ socket: Socket; isClosed: () => boolean }> => {
    const socket = connect(parseAddress(address));
    ends.push(() => socket.destroy());
    let isClosed = false;
    // A socket reports the close only if it is being read.
    socket.resume();
    socket.on('error', () => {}).on('close', () => (isClosed = true));
    await new Promise((resolve) => void socket.once('connect', resolve));
    return { socket, isClosed: () => isClosed };
  };
  return { transport, address, log, client, rawClient };
}

const request = (channel: Channel): Promise<Uint8Array> => channel.request(Uint8Array.of(7));

describe.each(['tcp', 'grpc'] as const)('%s', (kind) => {
  test('silent connections do not block clients: the oldest are closed, with rate-limited logging', async () => {
    const { client, rawClient, log } = await serve(kind, { maxHandshakes: 3, maxClients: 2 });
    const silent: Awaited<ReturnType<typeof rawClient>>[] = [];
    for (let i = 0; i < 20; i++) silent.push(await rawClient());
    expect([...(await request(client()))]).toEqual([7]);
    await until(() => silent.filter(({ isClosed }) => isClosed()).length >= 17, 'the oldest are closed');
    expect(silent.slice(0, 17).every(({ isClosed }) => isClosed())).toBe(true);
    expect(silent.at(-1)?.isClosed()).toBe(false);
    expect(log.filter((line) => line.includes('too many pending handshakes')).length).toBeLessThan(4);
    expect(log[0]).toMatch(
      /^closed the connection from 127\.0\.0\.1:\d+: too many pending handshakes \(3 newer ones\)/,
    );
  });

  test('with TLS, an established connection does not count as a pending handshake', async () => {
    const tls = makeAuthority('bounds').issue('1');
    const { transport, client, rawClient } = await serve(kind, { maxHandshakes: 2 }, { tls });
    await request(client());
    const silent = [await rawClient(), await rawClient(), await rawClient()];
    await until(() => silent[0]!.isClosed(), 'the oldest silent one is closed');
    expect(transport.stats().clients).toBe(1);
  });

  test('a silent connection is closed at the handshake timeout', async () => {
    const { rawClient, log } = await serve(kind, { handshakeTimeoutMs: 50, peerTimeoutMs: 200 });
    await until((await rawClient()).isClosed, 'it is closed');
    expect(log).toEqual([expect.stringContaining('no handshake within 50 ms')]);
  });

  test('a handshake that exceeds maxHeaderBytes closes its connection', async () => {
    const { address, client, log } = await serve(kind, { maxHeaderBytes: 400 });
    const long = kinds[kind].connector({ clusterId: 'test' }).connect(address, { token: 't'.repeat(400) });
    ends.push(() => long.close());
    await expect(request(long)).rejects.toMatchObject({ code: 'RAFT_CHANNEL_LOST' });
    await request(client());
    expect(log).toEqual([expect.stringMatching(/^closed the connection .*: .*\b400\b/)]);
  });

  test('maxConnectionsPerAddress limits the connections from one address', async () => {
    const { client, rawClient, log } = await serve(kind, { maxConnectionsPerAddress: 3 });
    const first = client();
    await request(first);
    // A gRPC client probes the port before it connects, so the probe connection may still count for a moment.
    const rawClients = [await rawClient(), await rawClient(), await rawClient()];
    await until(() => rawClients.some(({ isClosed }) => isClosed()), 'one is closed');
    expect(log[0]).toBe('refused a connection from 127.0.0.1: too many connections from that address (3 open)');
    for (const { socket } of rawClients) socket.destroy();
    expect([...(await request(first))]).toEqual([7]);
    await requestUntilServed(client());
  });

  test('an idle client is evicted to admit a new one, and reconnects on its next request', async () => {
    const { client } = await serve(kind, {
      maxClients: 2,
      idleTimeoutMs: 50,
      silenceTimeoutMs: 200,
      peerTimeoutMs: 200,
    });
    const [idle, busy] = [client(), client()];
    await request(idle);
    await request(busy);
    const stop = keepRequesting(busy);
    const late = client();
    await requestUntilServed(late);
    await stop();
    await requestUntilServed(idle);
  });

  const tokens = { isValidToken: (token: string) => token === 'valid' };

  test.each([undefined, 'wrong'])('a client with the token %s can send only small requests', async (token) => {
    const { client } = await serve(kind, {}, tokens);
    const rawClient = client(token);
    expect(await rawClient.request(new Uint8Array(65_000))).toHaveLength(65_000);
    await expect(rawClient.request(new Uint8Array(66_000))).rejects.toMatchObject({ code: 'RAFT_CHANNEL_LOST' });
    expect(await client('valid').request(new Uint8Array(66_000))).toHaveLength(66_000);
  });

  test('a client that identifies as a node is also limited to small requests', async () => {
    const { address } = await serve(kind, {}, tokens);
    const member = kinds[kind].connector({ clusterId: 'test', member: { nodeId: '2' } }).connect(address);
    ends.push(() => member.close());
    await request(member);
    await expect(member.request(new Uint8Array(66_000))).rejects.toMatchObject({ code: 'RAFT_CHANNEL_LOST' });
  });

  test('an unauthenticated client is evicted immediately, and cannot evict another client', async () => {
    const { client } = await serve(kind, { maxClients: 1, idleTimeoutMs: 60_000 }, tokens);
    await request(client());
    await expect(request(client('wrong'))).rejects.toThrow('1 clients are connected');
    expect([...(await request(client('valid')))]).toEqual([7]);
  });
});

/** Retries a request until it succeeds, for about ten seconds at most. */
async function requestUntilServed(channel: Channel, attempts = 500): Promise<void> {
  await request(channel).catch(async (error: unknown) => {
    if (attempts === 0) throw error;
    await sleep(20);
    await requestUntilServed(channel, attempts - 1);
  });
}

/** Sends requests continuously. Returns a function that stops them, and rejects if one failed. */
function keepRequesting(channel: Channel): () => Promise<void> {
  let isDone = false;
  const requesting = (async () => {
    while (!isDone) await request(channel);
  })();
  return async () => {
    isDone = true;
    await requesting;
  };
}

test('tcp: a client that stalls mid-request is disconnected, but an idle one is not', async () => {
  const { rawClient, log } = await serve('tcp', { silenceTimeoutMs: 200 });
  const hello = helloFrame({ kind: 'client', nodeId: '', targetId: '' });
  const [half, idle] = [await rawClient(), await rawClient()];
  half.socket.write(Buffer.concat([hello, frame(4, new Uint8Array(1000)).subarray(0, 500)]));
  idle.socket.write(hello);
  await until(() => half.isClosed(), 'it is disconnected');
  expect(log).toEqual([expect.stringMatching(/a client.*the rest of a request did not arrive within 200 ms/)]);
  expect(idle.isClosed()).toBe(false);
});

test('tcp: a frame with too many calls closes its connection', async () => {
  const { rawClient, log } = await serve('tcp', {});
  const { socket } = await rawClient();
  socket.write(helloFrame({ kind: 'client', nodeId: '', targetId: '' }));
  socket.write(frame(4, Buffer.alloc(2 * 131_073, Uint8Array.of(0x0a, 0))));
  await until(() => log.length > 0, 'a log line');
  expect(log).toEqual([expect.stringContaining('a batch has more than 131072 calls')]);
});

test('grpc: an incomplete unary request is canceled, and the connection stays open', async () => {
  const { address } = await serve('grpc', { silenceTimeoutMs: 200 });
  const session = connectHttp2(`http://${address}`);
  ends.push(() => session.destroy());
  const half = session.request({
    ':method': 'POST',
    ':path': '/grpc.health.v1.Health/Check',
    'content-type': 'application/grpc',
    'user-agent': 'test',
    te: 'trailers',
  });
  half.on('error', () => {});
  half.write(Buffer.from([0, 0, 0, 0, 9, 1]));
  await until(() => half.closed, 'it is cancelled');
  expect(half.rstCode).toBe(8);
  expect(session.closed).toBe(false);
});

describe.each(['tcp', 'grpc'] as const)('%s: frameTimeoutMs', (kind) => {
  /** Opens a client stream, and returns it with one call encoded in the transport's framing. */
  async function open(limits: ConnectionLimits) {
    const { address, rawClient, log } = await serve(kind, limits);
    const calls = encodeCalls([{ id: 1, payload: new Uint8Array(10_000), cancel: true }]);
    if (kind === 'tcp') {
      const { socket, isClosed } = await rawClient();
      socket.write(helloFrame({ kind: 'client', nodeId: '', targetId: '' }));
      return { stream: socket, isClosed, log, message: frame(4, calls) };
    }
    const session = connectHttp2(`http://${address}`).on('error', () => {});
    ends.push(() => session.destroy());
    const stream = session.request({
      ':method': 'POST',
      ':path': '/kv.v1.KV/Pipeline',
      'content-type': 'application/grpc',
      'user-agent': 'test',
      te: 'trailers',
    });
    stream.on('error', () => {});
    const prefix = Buffer.alloc(5);
    prefix.writeUInt32BE(calls.length, 1);
    return { stream, isClosed: () => session.destroyed, log, message: Buffer.concat([prefix, calls]) };
  }
  // gRPC checks its connections a few times in each `peerTimeoutMs`.
  const limits = { frameTimeoutMs: 1000, peerTimeoutMs: 200 };

  test('closes the connection if a frame arrives steadily but too slowly', async () => {
    const { stream, isClosed, log, message } = await open(limits);
    for (let at = 0; at < 1000 && !isClosed(); at++) {
      stream.write(message.subarray(at, at + 1));
      await sleep(10);
    }
    expect(log).toEqual([expect.stringMatching(/^closed the connection .* was not complete within 1000 ms$/)]);
  });

  test('restarts for each frame, even if there is always a partial frame', async () => {
    const { stream, isClosed, log, message } = await open(limits);
    stream.write(message.subarray(0, 100));
    for (const end = systemClock().now() + 1500; systemClock().now() < end; await sleep(10)) {
      stream.write(Buffer.concat([message.subarray(100), message.subarray(0, 100)]));
    }
    expect([log, isClosed()]).toEqual([[], false]);
  });
});
