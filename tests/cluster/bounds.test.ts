import { connect as connectHttp2 } from 'node:http2';
import { connect } from 'node:net';
import type { Socket } from 'node:net';
import type { Channel } from '@raft/core';
import { encodeCalls } from '@raft/proto';
import { parseAddress } from '@raft/net';
import type { ConnectionLimits, MutualTls, TokenOptions } from '@raft/net';
import { grpcConnector, grpcTransport } from '@raft/transport-grpc';
import { tcpConnector, tcpTransport } from '@raft/transport-tcp';
import { afterEach, describe, expect, test } from 'vitest';
import { until } from '../../packages/testkit/src/transport-suite/world.js';
import { pause } from './support/eventually.js';
import { makeAuthority } from '../support/certificates.js';
import { frame, helloFrame } from '../../packages/transport-tcp/test/support/raw.js';

const ends: (() => unknown)[] = [];
afterEach(async () => {
  for (const end of ends.splice(0).toReversed()) await end();
});

const kinds = {
  tcp: { make: tcpTransport, connector: tcpConnector },
  grpc: { make: grpcTransport, connector: grpcConnector },
};

/** A server that answers with what it is sent, and its log. */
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
  const stranger = async (): Promise<{ socket: Socket; isClosed: () => boolean }> => {
    const socket = connect(parseAddress(address));
    ends.push(() => socket.destroy());
    let isClosed = false;
    // The end shows only to those who read.
    socket.resume();
    socket.on('error', () => {}).on('close', () => (isClosed = true));
    await new Promise((resolve) => void socket.once('connect', resolve));
    return { socket, isClosed: () => isClosed };
  };
  return { transport, address, log, client, stranger };
}

const ask = (channel: Channel): Promise<Uint8Array> => channel.request(Uint8Array.of(7));

describe.each(['tcp', 'grpc'] as const)('%s', (kind) => {
  test('connections that say nothing take nobody’s place: the oldest is closed, with few lines in the log', async () => {
    const { client, stranger, log } = await serve(kind, { maxHandshakes: 3, maxClients: 2 });
    const silent: Awaited<ReturnType<typeof stranger>>[] = [];
    for (let i = 0; i < 20; i++) silent.push(await stranger());
    expect([...(await ask(client()))]).toEqual([7]);
    await until(() => silent.filter(({ isClosed }) => isClosed()).length >= 17, 'the oldest are closed');
    expect(silent.slice(0, 17).every(({ isClosed }) => isClosed())).toBe(true);
    expect(silent.at(-1)?.isClosed()).toBe(false);
    expect(log.filter((line) => line.includes('have not shaken hands')).length).toBeLessThan(4);
    expect(log[0]).toMatch(/^closed the silent connection from 127\.0\.0\.1:\d+: 3 newer ones have not shaken hands/);
  });

  test('with TLS, a connection that has shaken hands is not taken for a silent one', async () => {
    const tls = makeAuthority('bounds').issue('1');
    const { transport, client, stranger } = await serve(kind, { maxHandshakes: 2 }, { tls });
    await ask(client());
    const silent = [await stranger(), await stranger(), await stranger()];
    await until(() => silent[0]!.isClosed(), 'the oldest silent one is closed');
    expect(transport.stats().clients).toBe(1);
  });

  test('a connection that says nothing is closed when its handshake is overdue', async () => {
    const { stranger, log } = await serve(kind, { handshakeTimeoutMs: 50, peerTimeoutMs: 200 });
    await until((await stranger()).isClosed, 'it is closed');
    expect(log).toEqual([expect.stringContaining('no handshake within 50 ms')]);
  });

  test('a handshake beyond the limit of headers closes its connection', async () => {
    const { address, client, log } = await serve(kind, { maxHeaderBytes: 400 });
    const long = kinds[kind].connector({ clusterId: 'test' }).connect(address, { token: 't'.repeat(400) });
    ends.push(() => long.close());
    await expect(ask(long)).rejects.toMatchObject({ code: 'RAFT_CHANNEL_LOST' });
    await ask(client());
    expect(log).toEqual([expect.stringMatching(/^closed the connection .*: .*\b400\b/)]);
  });

  test('one address has a limit of its own where that is set', async () => {
    const { client, stranger, log } = await serve(kind, { maxConnectionsPerAddress: 3 });
    const first = client();
    await ask(first);
    // A client of gRPC looks who listens before it connects, so its last connection may still count for a moment.
    const strangers = [await stranger(), await stranger(), await stranger()];
    await until(() => strangers.some(({ isClosed }) => isClosed()), 'one is closed');
    expect(log[0]).toBe('refused a connection from 127.0.0.1: 3 are open from there');
    for (const { socket } of strangers) socket.destroy();
    expect([...(await ask(first))]).toEqual([7]);
    await answered(client());
  });

  test('an idle client makes room for a new one, and comes back when it asks again', async () => {
    const { client } = await serve(kind, {
      maxClients: 2,
      idleTimeoutMs: 50,
      silenceTimeoutMs: 200,
      peerTimeoutMs: 200,
    });
    const [idle, busy] = [client(), client()];
    await ask(idle);
    await ask(busy);
    const stop = keepAsking(busy);
    const late = client();
    await answered(late);
    await stop();
    await answered(idle);
  });

  const tokens = { isValidToken: (token: string) => token === 'valid' };

  test.each([undefined, 'wrong'])('a client with the token %s may send short requests only', async (token) => {
    const { client } = await serve(kind, {}, tokens);
    const stranger = client(token);
    expect(await stranger.request(new Uint8Array(65_000))).toHaveLength(65_000);
    await expect(stranger.request(new Uint8Array(66_000))).rejects.toMatchObject({ code: 'RAFT_CHANNEL_LOST' });
    expect(await client('valid').request(new Uint8Array(66_000))).toHaveLength(66_000);
  });

  test('a client that passes for a node may send short requests only, too', async () => {
    const { address } = await serve(kind, {}, tokens);
    const member = kinds[kind].connector({ clusterId: 'test', member: { nodeId: '2' } }).connect(address);
    ends.push(() => member.close());
    await ask(member);
    await expect(member.request(new Uint8Array(66_000))).rejects.toMatchObject({ code: 'RAFT_CHANNEL_LOST' });
  });

  test('a client without a valid token makes room at once, and takes no place from another', async () => {
    const { client } = await serve(kind, { maxClients: 1, idleTimeoutMs: 60_000 }, tokens);
    await ask(client());
    await expect(ask(client('wrong'))).rejects.toThrow('1 clients are connected');
    expect([...(await ask(client('valid')))]).toEqual([7]);
  });
});

/** Asks until there is an answer, for ten seconds at most. */
async function answered(channel: Channel, attempts = 500): Promise<void> {
  await ask(channel).catch(async (error: unknown) => {
    if (attempts === 0) throw error;
    await pause(20);
    await answered(channel, attempts - 1);
  });
}

/** Asks without a pause, and fails when an answer does not come. Returns the function that ends it. */
function keepAsking(channel: Channel): () => Promise<void> {
  let isDone = false;
  const asking = (async () => {
    while (!isDone) await ask(channel);
  })();
  return async () => {
    isDone = true;
    await asking;
  };
}

test('tcp: a client that sends half a request and nothing more is disconnected; an idle one is not', async () => {
  const { stranger, log } = await serve('tcp', { silenceTimeoutMs: 200 });
  const hello = helloFrame({ kind: 'client', nodeId: '', targetId: '' });
  const [half, idle] = [await stranger(), await stranger()];
  half.socket.write(Buffer.concat([hello, frame(4, new Uint8Array(1000)).subarray(0, 500)]));
  idle.socket.write(hello);
  await until(() => half.isClosed(), 'it is disconnected');
  expect(log).toEqual([expect.stringMatching(/a client.*the rest of a request did not come within 200 ms/)]);
  expect(idle.isClosed()).toBe(false);
});

test('tcp: a frame with too many calls closes its connection', async () => {
  const { stranger, log } = await serve('tcp', {});
  const { socket } = await stranger();
  socket.write(helloFrame({ kind: 'client', nodeId: '', targetId: '' }));
  socket.write(frame(4, Buffer.alloc(2 * 131_073, Uint8Array.of(0x0a, 0))));
  await until(() => log.length > 0, 'a line');
  expect(log).toEqual([expect.stringContaining('a batch has more than 131072 calls')]);
});

test('grpc: half a unary request is cancelled, and the connection lives on', async () => {
  const { address } = await serve('grpc', { silenceTimeoutMs: 200 });
  const session = connectHttp2(`http://${address}`);
  ends.push(() => session.destroy());
  const half = session.request({
    ':method': 'POST',
    ':path': '/grpc.health.v1.Health/Check',
    'content-type': 'application/grpc',
    te: 'trailers',
  });
  half.on('error', () => {});
  half.write(Buffer.from([0, 0, 0, 0, 9, 1]));
  await until(() => half.closed, 'it is cancelled');
  expect(half.rstCode).toBe(8);
  expect(session.closed).toBe(false);
});

describe.each(['tcp', 'grpc'] as const)('%s: the time for a frame', (kind) => {
  /** A client's stream after its handshake, and one call in the transport's framing. */
  async function open(limits: ConnectionLimits) {
    const { address, stranger, log } = await serve(kind, limits);
    const calls = encodeCalls([{ id: 1, payload: new Uint8Array(10_000), cancel: true }]);
    if (kind === 'tcp') {
      const { socket, isClosed } = await stranger();
      socket.write(helloFrame({ kind: 'client', nodeId: '', targetId: '' }));
      return { stream: socket, isClosed, log, message: frame(4, calls) };
    }
    const session = connectHttp2(`http://${address}`).on('error', () => {});
    ends.push(() => session.destroy());
    const stream = session.request({
      ':method': 'POST',
      ':path': '/kv.v1.KV/Pipeline',
      'content-type': 'application/grpc',
      te: 'trailers',
    });
    stream.on('error', () => {});
    const prefix = Buffer.alloc(5);
    prefix.writeUInt32BE(calls.length, 1);
    return { stream, isClosed: () => session.destroyed, log, message: Buffer.concat([prefix, calls]) };
  }
  // gRPC checks its connections a few times in each `peerTimeoutMs`.
  const limits = { frameTimeoutMs: 1000, peerTimeoutMs: 200 };

  test('ends one whose bytes come steadily, but too slowly', async () => {
    const { stream, isClosed, log, message } = await open(limits);
    for (let at = 0; at < 1000 && !isClosed(); at++) {
      stream.write(message.subarray(at, at + 1));
      await pause(10);
    }
    expect(log).toEqual([expect.stringMatching(/^closed the connection .* was not complete within 1000 ms$/)]);
  });

  test('begins anew with each, though the stream is always within one', async () => {
    const { stream, isClosed, log, message } = await open(limits);
    stream.write(message.subarray(0, 100));
    for (const end = performance.now() + 1500; performance.now() < end; await pause(10)) {
      stream.write(Buffer.concat([message.subarray(100), message.subarray(0, 100)]));
    }
    expect([log, isClosed()]).toEqual([[], false]);
  });
});
