import { once } from 'node:events';
import { connect } from 'node:http2';
import type { ClientHttp2Stream } from 'node:http2';
import { Duplex } from 'node:stream';
import { gzipSync } from 'node:zlib';
import { encodeCalls } from '@raft/proto';
import { expect, onTestFinished, test, vi } from 'vitest';
import { until } from '../../../tests/support/until.js';
import { defaultCallPath } from '../src/method.js';
import { openChannel, startNode } from './support/nodes.js';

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

test('small requests and responses bypass the object streams of grpc-js', async () => {
  const node = await startNode({ onCall: (each) => each.respond(each.payload) });
  const channel = openChannel(node.address);
  await channel.request(Uint8Array.of(0));
  const spies = [vi.spyOn(Duplex.prototype, 'push'), vi.spyOn(Duplex.prototype, 'write')];
  onTestFinished(() => void vi.restoreAllMocks());
  for (let i = 1; i <= 10; i++) expect([...(await channel.request(Uint8Array.of(i)))]).toEqual([i]);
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
