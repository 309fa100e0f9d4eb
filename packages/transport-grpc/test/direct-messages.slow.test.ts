import { once } from 'node:events';
import { connect } from 'node:http2';
import type { ClientHttp2Stream } from 'node:http2';
import { Duplex } from 'node:stream';
import { gzipSync } from 'node:zlib';
import { status } from '@grpc/grpc-js';
import { decodeEnvelope } from '@raft/proto';
import { encodeCalls } from '@raft/proto/internal';
import { expect, onTestFinished, test, vi } from 'vitest';
import { until } from '../../../tests/support/until.js';
import { defaultCallPath, peerPath } from '../src/method.js';
import { numbered, openChannel, startNode, withData } from './support/nodes.js';
import type { Node } from './support/nodes.js';
import { accept, startRawServer } from './support/raw-server.js';

function call(id: number, isCompressed = false): Buffer {
  const batch = encodeCalls([{ id, payload: Uint8Array.of(id) }]);
  const payload = isCompressed ? gzipSync(batch) : batch;
  return Buffer.concat([Uint8Array.of(Number(isCompressed), 0, 0, 0, payload.length), payload]);
}

async function openStream(address: string): Promise<ClientHttp2Stream> {
  const session = connect(`http://${address}`).on('error', () => {});
  onTestFinished(() => session.destroy());
  const headers = { ':method': 'POST', ':path': defaultCallPath, 'content-type': 'application/grpc' };
  const stream = session.request({ ...headers, 'grpc-encoding': 'gzip' }).on('error', () => {});
  await once(stream, 'response');
  return stream.resume();
}

const groups = Array.from({ length: 1000 }, (_, i) => `g${i}`);

async function connectTo(node: Node, address: string): Promise<void> {
  for (const group of groups) node.transport.setPeers(group, new Map([['2', address]]));
  await until(() => node.transport.stats().peers['2']?.connected === true, 'the peer is connected');
}

/** A write starts in the next tick, and cannot complete before the event loop continues. */
function envelopesInFirstWrite({ transport }: Node): Promise<number> {
  return new Promise((resolve) => {
    process.nextTick(() => resolve(transport.stats().peers['2']!.sentEnvelopes));
  });
}

test.each([
  ['urgent', numbered('1', '2', 1)],
  ['bulk', withData('1', '2', 1, 100)],
])('sends the %s messages of many groups in one write, which may exceed maxMessageBytes', async (_, message) => {
  const limits = { maxMessageBytes: 10_000 };
  const [a, b] = [await startNode({ limits }), await startNode({ nodeId: '2', limits })];
  const seen: string[] = [];
  for (const group of groups) b.transport.attach(group, { receive: () => void seen.push(group) });
  await connectTo(a, b.address);
  for (const group of groups) a.transport.send(group, [message]);
  expect(await envelopesInFirstWrite(a)).toBe(groups.length);
  await until(() => seen.length === groups.length, 'all messages arrive');
  expect(seen).toEqual(groups);
});

test('splits a backlog into writes of 256 KiB, which a plain gRPC server reads in order', async () => {
  const { address, streams } = await startRawServer(peerPath);
  const node = await startNode({ limits: {} });
  const connected = connectTo(node, address);
  await until(() => streams.length === 1, 'the server gets a stream');
  accept(streams[0]!, '2');
  await connected;
  const seen: string[] = [];
  streams[0]!.on('data', (bytes: Uint8Array) => void seen.push(decodeEnvelope(bytes).groupId));
  for (const group of groups) node.transport.send(group, [withData('1', '2', 1, 8192)]);
  expect(await envelopesInFirstWrite(node)).toBe(32);
  await until(() => seen.length === groups.length, 'all messages arrive');
  expect(seen).toEqual(groups);
});

test.each([1, 40_000])('requests and responses of %i bytes bypass the object streams of grpc-js', async (bytes) => {
  const node = await startNode({ onCall: (each) => each.respond(each.payload) });
  const channel = openChannel(node.address);
  await channel.request(Uint8Array.of(0));
  const spies = [vi.spyOn(Duplex.prototype, 'push'), vi.spyOn(Duplex.prototype, 'write')];
  onTestFinished(() => void vi.restoreAllMocks());
  for (let i = 1; i <= 10; i++) {
    const payload = Buffer.alloc(bytes, `${i}abcde`);
    expect(payload.equals(await channel.request(payload))).toBe(true);
  }
  const used = spies.flatMap((spy) => spy.mock.contexts as Duplex[]);
  expect(used.length).toBeGreaterThan(0);
  expect(used.filter((stream) => stream.readableObjectMode)).toHaveLength(0);
});

test('keeps the order of plain, compressed and split messages', async () => {
  const seen: number[] = [];
  const node = await startNode({ onCall: ({ payload }) => void seen.push(payload[0]!) });
  const stream = await openStream(node.address);
  stream.write(Buffer.concat([call(1), call(2, true), call(3), call(4).subarray(0, 1)]));
  await until(() => seen.length === 3, 'three calls arrive');
  // This chunk starts with zeros, like the prefix of a plain message.
  stream.write(Buffer.concat([call(4).subarray(1), call(5), Buffer.alloc(5000)]));
  await until(() => seen.length === 5, 'all calls arrive');
  expect(seen).toEqual([1, 2, 3, 4, 5]);
});

test('reassembles a message that is split at any byte, without passing later ones to grpc-js', async () => {
  const seen: number[] = [];
  const node = await startNode({ onCall: ({ payload }) => void seen.push(payload[0]!) });
  const stream = await openStream(node.address);
  const push = vi.spyOn(Duplex.prototype, 'push');
  onTestFinished(() => push.mockRestore());
  for (let at = 1; at < call(1).length; at++) {
    const id = seen.length + 1;
    stream.write(Buffer.concat([call(id), call(id + 1).subarray(0, at)]));
    await until(() => seen.length === id, 'the first chunk arrives');
    stream.write(Buffer.concat([call(id + 1).subarray(at), call(id + 2)]));
    await until(() => seen.length === id + 2, 'the second chunk arrives');
  }
  expect(seen).toEqual(seen.map((_, i) => i + 1));
  expect((push.mock.contexts as Duplex[]).filter((each) => each.readableObjectMode).length).toBe(0);
});

test('rejects an oversized message as soon as its split prefix is complete', async () => {
  const onCall = vi.fn<() => void>();
  const node = await startNode({ limits: { maxMessageBytes: 10_000 }, onCall });
  const stream = await openStream(node.address);
  stream.write(Buffer.concat([call(1), Uint8Array.of(0, 0, 1)]));
  await until(() => onCall.mock.calls.length === 1, 'the first chunk arrives');
  stream.write(Buffer.alloc(100));
  const [trailers] = (await once(stream, 'trailers')) as unknown[];
  expect(trailers).toMatchObject({ 'grpc-status': String(status.RESOURCE_EXHAUSTED) });
});

test('stops within a chunk when the client has too many requests in flight', async () => {
  const held: (() => void)[] = [];
  const node = await startNode({
    limits: { maxClientRequests: 2 },
    onCall: (each) => void held.push(() => each.respond(each.payload)),
  });
  const stream = await openStream(node.address);
  stream.write(Buffer.concat([1, 2, 3, 4].map((id) => call(id))));
  await until(() => held.length > 0, 'the first calls arrive');
  await new Promise((resolve) => void stream.session!.ping(resolve));
  expect(held).toHaveLength(2);
  for (const respond of held) respond();
  await until(() => held.length === 4, 'the other calls arrive');
});
