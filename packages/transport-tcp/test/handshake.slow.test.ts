import { ChannelError } from '@raft/core';
import { raftV1 } from '@raft/proto';
import type { Hello } from '@raft/proto/internal';
import { decodeHelloReply, encodeHello, PROTOCOL_VERSION, RELEASE } from '@raft/proto/internal';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { skipStalls } from '../../../tests/support/stall-free-clock.js';
import { until } from '../../../tests/support/until.js';
import { inbox, numbered, sendUntilReceived, turn } from '../../testkit/src/transport-suite/world.js';
import { FrameKind } from '../src/frame.js';
import { frame, helloFrame, logBook, rawConnect, rawServer } from './support/raw.js';
import type { LogBook, Raw } from './support/raw.js';
import { tcpWorld } from './support/world.js';
import type { TcpWorld } from './support/world.js';

skipStalls();

let world: TcpWorld;
let log: LogBook;

beforeEach(() => {
  world = tcpWorld();
  log = logBook();
});
afterEach(() => world.dispose());

const client = { kind: 'client', nodeId: '', targetId: '' } as const;

describe('a node accepts', () => {
  test.each<[string, Partial<Hello>]>([
    ['a peer of its cluster', {}],
    ['a client of its cluster', { ...client }],
    ['a client of any cluster', { ...client, clusterId: '' }],
    ['a client that expects this node', { ...client, targetId: '1' }],
  ])('%s', async (_, hello) => {
    const { address } = await world.start({ nodeId: '1', logger: log.logger });
    const remote = await rawConnect(address);
    remote.send(helloFrame(hello));
    await until(() => remote.frames.length === 1, 'a reply');
    expect(remote.frames[0]?.kind).toBe(FrameKind.helloReply);
    const reply = decodeHelloReply(remote.frames[0]!.payload);
    const forPeers = hello.kind === 'client' ? {} : { takesBulk: true, maxEnvelopeBytes: 64 * 2 ** 20 };
    expect(reply).toEqual({
      release: RELEASE,
      accepted: true,
      clusterId: 'test',
      nodeId: '1',
      reason: '',
      ...forPeers,
    });
    expect(log.lines).toEqual([]);
    remote.socket.destroy();
  });
});

describe('a node rejects and disconnects', () => {
  const versioned = frame(
    FrameKind.hello,
    raftV1.Hello.encode({
      version: 99,
      kind: raftV1.Hello.Kind.KIND_PEER,
      clusterId: 'test',
      nodeId: '9',
      targetId: '1',
    }).finish(),
  );
  // Version 1, kind 7.
  const kindless = frame(FrameKind.hello, Uint8Array.of(0x08, PROTOCOL_VERSION, 0x10, 7));
  test.each<[string, Buffer, RegExp]>([
    [
      'another cluster',
      helloFrame({ clusterId: 'other' }),
      /wrong cluster: expected "other", but this is cluster "test"/,
    ],
    ['a peer without a cluster', helloFrame({ clusterId: '' }), /wrong cluster: expected ""/],
    ['another cluster (client)', helloFrame({ ...client, clusterId: 'other' }), /wrong cluster: expected "other"/],
    ['another target', helloFrame({ targetId: '2' }), /wrong node: expected "2", but this is node "1"/],
    ['a peer without a target', helloFrame({ targetId: '' }), /wrong node: expected ""/],
    ['another target (client)', helloFrame({ ...client, targetId: '2' }), /wrong node: expected "2"/],
    ['its own node id', helloFrame({ nodeId: '1' }), /duplicate node ID "1"/],
    ['a peer without an id', helloFrame({ nodeId: '' }), /must send its node ID/],
    ['another protocol version', versioned, /unsupported protocol version 99: this node supports only version 1/],
    ['an unknown kind', kindless, /kind 7/],
    ['a malformed hello', frame(FrameKind.hello, Buffer.from('\u0008')), /malformed hello/],
  ])('%s', async (_, hello, reason) => {
    const { address } = await world.start({ nodeId: '1', logger: log.logger });
    const remote = await rawConnect(address);
    remote.send(hello);
    await remote.closed;
    const reply = decodeHelloReply(remote.frames[0]!.payload);
    expect(reply.accepted).toBe(false);
    expect(reply.reason).toMatch(reason);
    expect(log.lines.length).toBe(1);
    expect(log.lines[0]?.level).toBe('warn');
    expect(log.lines[0]?.message).toMatch(reason);
    expect(log.lines[0]?.message).toMatch(/^refused .* from 127\.0\.0\.1:\d+: /);
  });

  test('a connection without a handshake, after the timeout', async () => {
    const limits = { handshakeTimeoutMs: 50 };
    const { address } = await world.start({ nodeId: '1', logger: log.logger, limits });
    const remote = await rawConnect(address);
    await remote.closed;
    expect(remote.frames).toEqual([]);
    await until(() => log.at('warn').length > 0, 'a log line');
    expect(log.at('warn')).toEqual([
      expect.stringMatching(/an unidentified process from .*: no handshake within 50 ms/),
    ]);
  });

  test('clients beyond the limit, while peers are still accepted', async () => {
    const { address } = await world.start({ nodeId: '1', logger: log.logger, limits: { maxClients: 2 } });
    const connected = [await rawConnect(address), await rawConnect(address)];
    for (const each of connected) each.send(helloFrame(client));
    await until(() => connected.every((each) => each.frames.length === 1), 'two are accepted');
    const third = await rawConnect(address);
    third.send(helloFrame(client));
    await third.closed;
    expect(decodeHelloReply(third.frames[0]!.payload).reason).toMatch(/2 clients are connected/);
    const peer = await rawConnect(address);
    peer.send(helloFrame({}));
    await until(() => peer.frames.length === 1, 'the peer gets a reply');
    expect(decodeHelloReply(peer.frames[0]!.payload).accepted).toBe(true);
    connected[0]?.socket.destroy();
    await until(() => (world.lastTransport?.stats().clients ?? 0) === 1, 'the first client has disconnected');
    const fourth = await rawConnect(address);
    fourth.send(helloFrame(client));
    await until(() => fourth.frames.length === 1, 'the fourth gets a reply');
    expect(decodeHelloReply(fourth.frames[0]!.payload).accepted).toBe(true);
    for (const each of [...connected, peer, fourth]) each.socket.destroy();
  });

  test('connections beyond the limit, without a reason', async () => {
    const limits = { maxClients: 1, maxHandshakes: 2 };
    const { address } = await world.start({ nodeId: '1', logger: log.logger, limits });
    // The limit is one connection for the client, two for handshakes and 256 for peers.
    const crowd: Raw[] = [];
    for (let i = 0; i < 259; i++) {
      const peer = await rawConnect(address);
      peer.send(helloFrame({ nodeId: `peer-${i}` }));
      await until(() => peer.frames.length === 1, 'the handshake completes');
      crowd.push(peer);
    }
    const late = await rawConnect(address);
    await late.closed;
    expect(log.at('warn')).toEqual(['refused a connection: too many open connections (limit 259)']);
    for (const each of crowd) each.socket.destroy();
  });
});

describe('the connecting side', () => {
  test('sends only its Hello before the response, then the queued messages', async () => {
    const server = await rawServer({ nodeId: '2', reply: false });
    const { transport } = await world.start({ nodeId: '1' });
    transport.setPeers('g', new Map([['2', server.address]]));
    transport.send('g', [numbered('1', '2', 1)]);
    await until(() => server.hellos.length === 1, 'the hello');
    const { address } = transport;
    const hello = { kind: 'peer', clusterId: 'test', nodeId: '1', targetId: '2', version: 1, address };
    expect(server.hellos[0]).toEqual({ ...hello, release: RELEASE });
    for (let i = 0; i < 20; i += 1) {
      transport.send('g', [numbered('1', '2', 1)]);
      await turn();
    }
    expect(server.connections[0]?.frames.length).toBe(1);
    await server.close();
  });

  test.each([
    ['another cluster', { nodeId: '2', clusterId: 'other' }, /it belongs to cluster "other", not "test"/],
    ['another node', { nodeId: '3' }, /it is node "3", not "2"/],
  ])('rejects a handshake reply from %s', async (_, options, reason) => {
    const server = await rawServer(options);
    const { transport } = await world.start({ nodeId: '1', logger: log.logger });
    transport.setPeers('g', new Map([['2', server.address]]));
    transport.send('g', [numbered('1', '2', 1)]);
    await until(() => log.at('warn').length > 0, 'a log line');
    expect(log.at('warn')[0]).toMatch(/^refused by peer 2 at 127\.0\.0\.1:\d+: /);
    expect(log.at('warn')[0]).toMatch(reason);
    expect(transport.stats().peers['2']?.connected).toBe(false);
    await server.close();
    expect(server.connections.every(({ frames }) => frames.every(({ kind }) => kind === FrameKind.hello))).toBe(true);
  });

  test('says that a peer is too old, even if its absence would not be worth a warning', async () => {
    const server = await rawServer({ nodeId: '2', release: RELEASE - 2 });
    const { transport } = await world.start({ nodeId: '1', logger: log.logger });
    transport.setPeers('g', new Map([['2', server.address]]), undefined, () => true);
    await until(() => log.at('warn').length > 0, 'a log line');
    expect(log.at('warn')[0]).toContain('it is too old for a rolling upgrade');
    await server.close();
  });

  test('logs a rejection once per outage, not once per attempt, and so does the rejecting side', async () => {
    const others = logBook();
    const { address } = await world.start({ nodeId: '2', clusterId: 'other', logger: others.logger });
    const { transport } = await world.start({ nodeId: '1', logger: log.logger, limits: { maxBackoffMs: 20 } });
    transport.setPeers('g', new Map([['2', address]]));
    await until(() => log.at('warn').length > 0, 'a log line');
    for (let i = 0; i < 100; i += 1) await turn();
    expect([log.at('warn').length, others.at('warn').length]).toEqual([1, 1]);
    expect(log.at('warn')[0]).toMatch(
      /refused by peer 2 .*: wrong cluster: expected "test", but this is cluster "other"/,
    );
  });

  test('disconnects from a server that never responds, and tries again', async () => {
    const server = await rawServer({ nodeId: '2', reply: false });
    const limits = { handshakeTimeoutMs: 50, maxBackoffMs: 20 };
    const { transport } = await world.start({ nodeId: '1', logger: log.logger, limits });
    transport.setPeers('g', new Map([['2', server.address]]));
    await until(() => server.connections.length >= 3, 'it tries again');
    expect(log.at('warn')).toEqual([expect.stringMatching(/cannot reach peer 2 .*: no handshake within 50 ms/)]);
    await server.close();
  });
});

test('a channel to the wrong cluster or node rejects its requests as not delivered', async () => {
  const { address } = await world.start({ nodeId: '1', onCall: (call) => call.respond(call.payload) });
  for (const [options, reason] of [
    [{ clusterId: 'other' }, /wrong cluster: expected "other"/],
    [{ nodeId: '7' }, /wrong node: expected "7", but this is node "1"/],
  ] as const) {
    const channel = world.connector(options).connect(address);
    const error = await channel.request(new Uint8Array(1)).catch((cause: unknown) => cause);
    expect(error).toBeInstanceOf(ChannelError);
    expect(error).toMatchObject({
      code: 'RAFT_CHANNEL_REFUSED',
      delivered: 'no',
      message: expect.stringMatching(reason),
    });
  }
  const channel = world.connector({ clusterId: '', nodeId: '1' }).connect(address);
  expect(await channel.request(Uint8Array.of(5))).toEqual(Uint8Array.of(5));
});

test('a peer that reconnects replaces its earlier connection, whose unread messages are dropped', async () => {
  const { transport, address } = await world.start({ nodeId: '1' });
  const first = await rawConnect(address);
  first.send(helloFrame({}));
  await until(() => first.frames.length === 1, 'the first is accepted');
  const second = await rawConnect(address);
  second.send(helloFrame({}));
  await first.closed;
  await until(() => second.frames.length === 1, 'the second is accepted');
  expect(second.socket.destroyed).toBe(false);
  second.socket.destroy();
  // A real peer can now connect with the same ID.
  const peer = await world.start({ nodeId: '9' });
  const box = inbox();
  transport.attach('g', box);
  peer.transport.setPeers('g', new Map([['1', address]]));
  await sendUntilReceived(peer.transport, (i) => numbered('9', '1', i), box);
});

test('the transport encodes its Hello as the protocol defines it', () => {
  const hello: Hello = { kind: 'peer', clusterId: 'c', nodeId: 'n', targetId: 't', address: '' };
  expect(frame(FrameKind.hello, encodeHello(hello)).readUInt8(4)).toBe(1);
});
