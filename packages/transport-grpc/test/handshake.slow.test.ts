import { Metadata, status } from '@grpc/grpc-js';
import { ChannelError } from '@raft/core';
import { encodeEnvelope, raftV1 } from '@raft/proto';
import type { Hello } from '@raft/proto/internal';
import { describe, expect, test } from 'vitest';
import { skipStalls } from '../../../tests/support/stall-free-clock.js';
import { until } from '../../../tests/support/until.js';
import { fastClock, numbered, openChannel, quick, startNode, tick } from './support/nodes.js';
import { startOtherServer } from './support/other-server.js';
import { callPath, hello, peerPath, rawClient, rawStream } from './support/raw.js';
import { accept, startRawServer } from './support/raw-server.js';

skipStalls();

function withVersion(version: number): (bytes: Uint8Array) => Uint8Array {
  return (bytes) => raftV1.Hello.encode(Object.assign(raftV1.Hello.decode(bytes), { version })).finish();
}

const refusals: [what: string, hello: Partial<Hello>, reason: RegExp][] = [
  ['from another cluster', { clusterId: 'other' }, /wrong cluster: expected "other", but this is cluster "c"/],
  ['that expects another node', { targetId: '9' }, /wrong node: expected "9", but this is node "1"/],
  ['without a target node ID', { targetId: '' }, /wrong node: expected ""/],
  ['without an id', { nodeId: '' }, /a peer must send its node ID/],
  ["with this node's id", { nodeId: '1' }, /duplicate node ID "1"/],
  ['that identifies as a client', { kind: 'client' }, /a client cannot call this method/],
];

describe('a node', () => {
  test.each(refusals)('rejects a peer %s, and both sides log the reason', async (_, fields, reason) => {
    const node = await startNode();
    const { stream, status: ended } = rawStream(rawClient(node.address), peerPath, hello(fields));
    stream.write(encodeEnvelope('g', [numbered('2', '1', 1)]));
    const { code, details } = await ended;
    expect(code).toBe(status.FAILED_PRECONDITION);
    expect(details).toMatch(reason);
    expect(node.log.join('\n')).toMatch(reason);
    expect(node.received).toEqual([]);
  });

  test('rejects a peer with another protocol version', async () => {
    const node = await startNode();
    const { status: ended } = rawStream(rawClient(node.address), peerPath, hello({}, withVersion(99)));
    expect((await ended).details).toMatch(/unsupported protocol version 99: this node supports only version 1/);
    expect(node.log).toEqual([
      expect.stringMatching(/^warn refused peer "2" from 127.0.0.1:\d+: unsupported protocol version 99/),
    ]);
  });

  test('logs a repeatedly rejected peer only once, even if its port changes', async () => {
    const node = await startNode();
    for (let i = 0; i < 3; i++) {
      const { status: ended } = rawStream(rawClient(node.address), peerPath, hello({ clusterId: 'other' }));
      expect((await ended).code).toBe(status.FAILED_PRECONDITION);
    }
    expect(node.log).toHaveLength(1);
  });

  test('rejects a peer with a missing or malformed handshake', async () => {
    const node = await startNode();
    const client = rawClient(node.address);
    expect((await rawStream(client, peerPath).status).details).toMatch(/the peer did not send handshake metadata/);
    const nonsense = new Metadata();
    nonsense.set('raft-hello-bin', Buffer.from('ffffff', 'hex'));
    expect((await rawStream(client, peerPath, nonsense).status).details).toMatch(/malformed hello/);
    expect(node.log).toHaveLength(2);
  });

  test('rejects a client of another cluster, one that expects another node, and a peer that connects as a client', async () => {
    const node = await startNode({ onCall: (call) => call.respond(call.payload) });
    const client = rawClient(node.address);
    const details = async (fields: Partial<Hello>): Promise<string> =>
      (await rawStream(client, callPath, hello({ kind: 'client', nodeId: '', ...fields })).status).details;
    expect(await details({ clusterId: 'other' })).toMatch(/wrong cluster: expected "other"/);
    expect(await details({ targetId: '9' })).toMatch(/wrong node: expected "9"/);
    expect(await details({ kind: 'peer', nodeId: '2' })).toMatch(/a peer cannot call this method/);
  });

  test('limits the number of clients', async () => {
    const node = await startNode({ onCall: (call) => call.respond(call.payload), limits: { maxClients: 1 } });
    await openChannel(node.address).request(new Uint8Array(1));
    const refused = openChannel(node.address).request(new Uint8Array(1));
    await expect(refused).rejects.toMatchObject({ code: 'RAFT_CHANNEL_REFUSED', delivered: 'no' });
  });

  test.each(['127.0.0.1', 'localhost', '127.0.0.1:', ':1', '127.0.0.1:70000', '::1:5'])(
    'cannot listen on %s',
    async (listen) => {
      await expect(startNode({ listen })).rejects.toMatchObject({ code: 'RAFT_INVALID_ARGUMENT' });
    },
  );

  test('reports that its address is in use', async () => {
    const node = await startNode();
    const second = startNode({ nodeId: '2', listen: node.address });
    await expect(second).rejects.toMatchObject({
      code: 'RAFT_ADDRESS_IN_USE',
      message: expect.stringContaining(node.address),
    });
  });
});

describe('the connecting side', () => {
  test('logs which node rejected it', async () => {
    const a = await startNode({ nodeId: '1', clusterId: 'one' });
    const b = await startNode({ nodeId: '2', clusterId: 'two' });
    a.transport.setPeers('g', new Map([['2', b.address]]));
    await until(() => b.log.length > 0 && a.log.length > 0, 'both sides log it');
    expect(a.log[0]).toMatch(
      /^warn refused by peer 2 at 127\.0\.0\.1:\d+: wrong cluster: expected "one", but this is cluster "two"/,
    );
    expect(b.log[0]).toMatch(/^warn refused peer "1" from .*: wrong cluster: expected "one"/);
  });

  test('logs an outage when it begins, and once more if it lasts', async () => {
    // Speed up the clock, because the rate limit would hide repeated lines within one second.
    const clock = fastClock(200);
    const limits = { minBackoffMs: 500, maxBackoffMs: 500, handshakeTimeoutMs: 1_000_000 };
    const other = await startOtherServer('220 hello\r\n');
    const a = await startNode({ clock, limits });
    a.transport.setPeers(
      'g',
      new Map([
        ['2', other.address],
        ['3', '127.0.0.1:1'],
      ]),
    );
    const about = (peer: string): string[] => a.log.filter((line) => line.includes(`peer ${peer}`));
    await until(() => about('2').length >= 2 && about('3').length >= 2, 'both outages have lasted');
    const until20s = clock.now() + 20_000;
    await until(() => clock.now() > until20s, 'more attempts have had time to fail');
    const lasting = expect.stringMatching(/retrying \(for \d+ s so far\)$/);
    expect(about('2')).toEqual([
      expect.stringMatching(/^warn cannot reach peer 2 at .*Protocol error; retrying$/),
      lasting,
    ]);
    expect(about('3')).toEqual([
      expect.stringMatching(/^warn cannot reach peer 3 at .*ECONNREFUSED.*; retrying$/),
      lasting,
    ]);
  });

  test.each([
    ['node', '3', 'c', /it is node "3", not "2"/],
    ['cluster', '2', 'other', /it belongs to cluster "other", not "c"/],
  ])('rejects a peer of another %s, even if that peer accepts the connection', async (_, nodeId, clusterId, reason) => {
    const { address, streams } = await startRawServer(peerPath);
    const a = await startNode();
    a.transport.setPeers('g', new Map([['2', address]]));
    await until(() => streams.length === 1, 'it connects');
    const received: Uint8Array[] = [];
    streams[0]!.on('data', (bytes: Uint8Array) => void received.push(bytes));
    a.transport.send('g', [numbered('1', '2', 1)]);
    accept(streams[0]!, nodeId, clusterId);
    await until(() => a.log.some((line) => line.startsWith('warn refused by peer 2')), 'it is logged');
    expect(a.log.join('\n')).toMatch(reason);
    await tick();
    expect(received).toEqual([]);
  });

  test('rejects a peer that does not reply to the handshake as a Raft node', async () => {
    const { address, streams } = await startRawServer(peerPath);
    const a = await startNode();
    a.transport.setPeers('g', new Map([['2', address]]));
    await until(() => streams.length === 1, 'it connects');
    streams[0]!.sendMetadata(new Metadata());
    await until(() => a.log.length > 0, 'it is logged');
    expect(a.log[0]).toMatch(/^warn refused by peer 2 .*it is not a Raft node/);
  });

  test('closes the connections of abandoned attempts', async () => {
    const silent = await startOtherServer();
    const a = await startNode({ limits: { ...quick, handshakeTimeoutMs: 20 } });
    a.transport.setPeers('g', new Map([['2', silent.address]]));
    let most = 0;
    for (let attempts = 0; attempts < 8; attempts += 1) {
      const dropped = (): number => a.transport.stats().peers['2']?.droppedMessages ?? 0;
      const before = dropped();
      // Each failed attempt drops the queued messages.
      a.transport.send('g', [numbered('1', '2', 1)]);
      await until(() => dropped() > before, 'another attempt fails');
      most = Math.max(most, await silent.connections());
    }
    expect(most).toBeLessThan(4);
  });

  test('a channel rejects a server with the wrong cluster or node ID', async () => {
    const node = await startNode({ onCall: (call) => call.respond(call.payload) });
    const wrongCluster = openChannel(node.address, { clusterId: 'other' }).request(new Uint8Array(1));
    await expect(wrongCluster).rejects.toMatchObject({
      code: 'RAFT_CHANNEL_REFUSED',
      delivered: 'no',
      message: expect.stringContaining('wrong cluster: expected "other"'),
    });
    const wrongNode = openChannel(node.address, { nodeId: '7' }).request(new Uint8Array(1));
    await expect(wrongNode).rejects.toMatchObject({ code: 'RAFT_CHANNEL_REFUSED', delivered: 'no' });
    const right = openChannel(node.address, { clusterId: 'c', nodeId: '1' }).request(new Uint8Array(1));
    await expect(right).resolves.toHaveLength(1);
  });

  test('a channel distinguishes a server that is not a Raft node from an unreachable one', async () => {
    const away = openChannel('127.0.0.1:1').request(new Uint8Array(1));
    await expect(away).rejects.toMatchObject({
      code: 'RAFT_CHANNEL_LOST',
      message: expect.stringContaining('ECONNREFUSED'),
    });
    const other = openChannel((await startRawServer('/some.Service/Method')).address).request(new Uint8Array(1));
    await expect(other).rejects.toMatchObject({ code: 'RAFT_CHANNEL_REFUSED', delivered: 'no' });
    const noGrpc = openChannel((await startOtherServer('220 hello\r\n')).address).request(new Uint8Array(1));
    await expect(noGrpc).rejects.toMatchObject({ code: 'RAFT_CHANNEL_LOST', delivered: 'no' });
    const malformed = openChannel('nowhere').request(new Uint8Array(1));
    await expect(malformed).rejects.toBeInstanceOf(ChannelError);
    await expect(malformed).rejects.toMatchObject({
      delivered: 'no',
      message: expect.stringContaining('invalid address'),
    });
  });
});
