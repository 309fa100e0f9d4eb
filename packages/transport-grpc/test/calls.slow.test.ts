import { status } from '@grpc/grpc-js';
import type { Call } from '@raft/core';
import { decodeCalls, decodeReplies, encodeCalls, encodeReplies } from '@raft/proto/internal';
import { describe, expect, test } from 'vitest';
import { skipStalls } from '../../../tests/support/stall-free-clock.js';
import { until } from '../../../tests/support/until.js';
import { virtualClock } from '../../../tests/support/virtual-clock.js';
import { openChannel, quick, startNode, tick } from './support/nodes.js';
import type { Node } from './support/nodes.js';
import { callPath, hello, rawClient, rawStream } from './support/raw.js';
import { accept, startRawServer } from './support/raw-server.js';

skipStalls();

const text = (bytes: Uint8Array): string => new TextDecoder().decode(bytes);
const bytes = (value: string): Uint8Array => new TextEncoder().encode(value);
const clientHello = hello({ kind: 'client', nodeId: '', targetId: '' });

async function startHolding(options: Parameters<typeof startNode>[0] = {}): Promise<{ node: Node; calls: Call[] }> {
  const calls: Call[] = [];
  const node = await startNode({ onCall: (call) => void calls.push(call), ...options });
  return { node, calls };
}

describe('the pipelined stream of a node', () => {
  test.each([
    ['a malformed batch', Buffer.from('0affffff', 'hex'), /truncated/],
    ['a duplicate call ID', encodeCalls([{ id: 1, payload: bytes('again') }]), /call 1 is already in flight/],
  ])(
    'is closed and logged after %s, which cancels its calls but does not affect other clients',
    async (_, batch, reason) => {
      const { node, calls } = await startHolding();
      const { stream, status: ended } = rawStream(rawClient(node.address), callPath, clientHello);
      stream.write(encodeCalls([{ id: 1, payload: bytes('held') }]));
      await until(() => calls.length === 1, 'the call arrives');
      let cancelled = 0;
      calls[0]!.oncancel = () => (cancelled += 1);
      const other = openChannel(node.address).request(bytes('other'));
      await until(() => calls.length === 2, 'the other call arrives');
      stream.write(batch);
      expect(await ended).toMatchObject({ code: status.INVALID_ARGUMENT, details: expect.stringMatching(reason) });
      expect(node.log).toEqual([expect.stringMatching(/^warn closed the stream of a client from 127\.0\.0\.1:\d+: /)]);
      expect(cancelled).toBe(1);
      calls[0]!.respond(bytes('too late'));
      calls[1]!.respond(bytes('answer'));
      expect(text(await other)).toBe('answer');
    },
  );

  test('works without a handshake for generic gRPC tools, and ends after the last response', async () => {
    const { node, calls } = await startHolding();
    const { stream, status: ended, messages } = rawStream(rawClient(node.address), callPath);
    stream.write(
      encodeCalls([
        { id: 7, payload: bytes('a') },
        { id: 8, payload: bytes('b') },
      ]),
    );
    stream.end();
    await until(() => calls.length === 2, 'the calls arrive');
    await tick();
    calls[1]!.respond(bytes('B'));
    await tick();
    calls[0]!.fail('no');
    expect((await ended).code).toBe(status.OK);
    expect(messages.flatMap((message) => decodeReplies(message))).toEqual([
      { id: 8, payload: bytes('B'), error: undefined },
      { id: 7, payload: undefined, error: 'no' },
    ]);
    expect(node.transport.stats()).toMatchObject({ clients: 0, requests: 0 });
  });

  test('delivers payloads that retain little more memory than their own size', async () => {
    const { node, calls } = await startHolding();
    const request = openChannel(node.address)
      .request(bytes('small'))
      .catch(() => {});
    await until(() => calls.length === 1, 'the call arrives');
    expect(calls[0]!.payload.buffer.byteLength).toBeLessThan(200);
    calls[0]!.respond(bytes('x'));
    await request;
  });

  test('sends the responses of one event-loop iteration in one gRPC message', async () => {
    const { node, calls } = await startHolding();
    const { stream, messages } = rawStream(rawClient(node.address), callPath, clientHello);
    stream.write(encodeCalls(Array.from({ length: 500 }, (_, id) => ({ id, payload: bytes('x') }))));
    await until(() => calls.length === 500, 'the calls arrive');
    for (const call of calls) call.respond(call.payload);
    await until(() => messages.length > 0, 'the responses arrive');
    expect(messages.map((message) => decodeReplies(message).length)).toEqual([500]);
  });

  test('is not read while too many calls are in progress', async () => {
    const { node, calls } = await startHolding({ limits: { ...quick, maxClientRequests: 10 } });
    const { stream, messages } = rawStream(rawClient(node.address), callPath, clientHello);
    for (let id = 0; id < 100; id += 1) stream.write(encodeCalls([{ id, payload: bytes('x') }]));
    await until(() => calls.length >= 10, 'some calls arrive');
    for (let i = 0; i < 20; i += 1) await tick();
    expect(calls).toHaveLength(10);
    expect(node.transport.stats()).toMatchObject({ clients: 1, requests: 10 });
    for (let done = 0; done < 100; done += 1) {
      await until(() => calls.length > done, 'the next call arrives');
      calls[done]!.respond(bytes('y'));
    }
    await until(() => messages.flatMap((message) => decodeReplies(message)).length === 100, 'all responses arrive');
  });

  test('is not read while too many request bytes are in flight', async () => {
    const { node, calls } = await startHolding({ limits: { ...quick, maxClientRequestBytes: 10_000 } });
    const { stream } = rawStream(rawClient(node.address), callPath, clientHello);
    for (let id = 0; id < 30; id += 1) stream.write(encodeCalls([{ id, payload: new Uint8Array(1000) }]));
    await until(() => calls.length >= 10, 'some calls arrive');
    for (let i = 0; i < 20; i += 1) await tick();
    expect(calls).toHaveLength(10);
    for (let done = 0; done < 30; done += 1) {
      await until(() => calls.length > done, 'the next call arrives');
      calls[done]!.respond(bytes('y'));
    }
  });

  test('is closed when the client stops reading, even if the responses are within the size limit', async () => {
    const node = await startNode({
      // Must exceed any pause on a busy machine, or the other client would time out too.
      limits: { ...quick, silenceTimeoutMs: 500 },
      onCall: (call) => call.respond(new Uint8Array(1_000_000)),
    });
    const idle = openChannel(node.address);
    await idle.request(bytes('x'));
    const { stream, status: ended } = rawStream(rawClient(node.address), callPath, clientHello);
    stream.pause();
    // The client buffers 16 messages with two responses each.
    stream.write(encodeCalls(Array.from({ length: 60 }, (_, id) => ({ id, payload: bytes('x') }))));
    await until(() => node.log.length > 0, 'a log line');
    expect(node.log).toEqual([
      expect.stringMatching(/^warn closed the stream of a client .*is not reading its responses \(\d+ bytes pending\)/),
    ]);
    stream.resume();
    expect((await ended).code).toBe(status.UNAVAILABLE);
    expect(await idle.request(bytes('x'))).toHaveLength(1_000_000);
  });

  test('is closed when unread responses exceed the limit, and other clients are still served', async () => {
    const { node, calls } = await startHolding({ limits: { ...quick, maxClientReplyBytes: 2_000_000 } });
    const { stream, status: ended } = rawStream(rawClient(node.address), callPath, clientHello);
    stream.pause();
    stream.write(encodeCalls(Array.from({ length: 400 }, (_, id) => ({ id, payload: bytes('x') }))));
    await until(() => calls.length === 400, 'the calls arrive');
    let cancelled = 0;
    for (const call of calls) call.oncancel = () => (cancelled += 1);
    let responded = 0;
    for (; cancelled === 0 && responded < 400; responded += 1) {
      calls[responded]!.respond(new Uint8Array(100_000));
      await tick();
    }
    expect(responded).toBeGreaterThan(15);
    expect(responded).toBeLessThan(300);
    expect(cancelled).toBe(400 - responded);
    expect(node.log).toEqual([
      expect.stringMatching(/^warn closed the stream of a client .*is not reading its responses \(\d+ bytes pending\)/),
    ]);
    stream.resume();
    expect((await ended).code).toBe(status.UNAVAILABLE);
    const other = openChannel(node.address).request(bytes('x'));
    await until(() => calls.length === 401, 'another call arrives');
    calls[400]!.respond(bytes('y'));
    expect(text(await other)).toBe('y');
  });

  test('rejects a response too large for a gRPC message, and continues', async () => {
    const node = await startNode({
      limits: { ...quick, maxMessageBytes: 100_000 },
      onCall: (call) => call.respond(new Uint8Array(Number(text(call.payload)))),
    });
    const channel = openChannel(node.address);
    await expect(channel.request(bytes('100000'))).rejects.toMatchObject({
      code: 'RAFT_CHANNEL_REFUSED',
      message: expect.stringContaining('the response of 100000 bytes is too large'),
    });
    expect(await channel.request(bytes('90000'))).toHaveLength(90_000);
  });
});

describe('a channel', () => {
  test('batches the requests of one event-loop iteration, and those made during a write, into one gRPC message', async () => {
    const { address, streams } = await startRawServer(callPath);
    const channel = openChannel(address);
    const requests = Array.from({ length: 100 }, () => channel.request(bytes('x')));
    await until(() => streams.length === 1, 'it connects');
    const batches: number[] = [];
    streams[0]!.on('data', (message: Uint8Array) => {
      const calls = decodeCalls(message);
      batches.push(calls.length);
      streams[0]!.write(encodeReplies(calls.map(({ id, payload }) => ({ id, payload, error: undefined }))));
    });
    accept(streams[0]!, '1');
    await Promise.all(requests);
    expect(batches).toEqual([100]);
    await Promise.all(
      Array.from({ length: 50 }, async () => {
        for (let i = 0; i < 20; i += 1) await channel.request(bytes('x'));
      }),
    );
    expect(batches.length).toBeLessThan(100);
  });

  test('does not deliver a request before the handshake', async () => {
    const { address, streams } = await startRawServer(callPath);
    const clock = virtualClock({ holdDeferred: true });
    const channel = openChannel(address, { clock });
    const request = channel.request(bytes('x'), { timeoutMs: 100 });
    await until(() => streams.length === 1, 'it connects');
    const received: Uint8Array[] = [];
    streams[0]!.on('data', (message: Uint8Array) => void received.push(message));
    clock.advanceSync(100);
    await expect(request).rejects.toMatchObject({ code: 'RAFT_TIMEOUT', delivered: 'no' });
    const aborted = new AbortController();
    const other = channel.request(bytes('y'), { signal: aborted.signal });
    aborted.abort();
    await expect(other).rejects.toMatchObject({ code: 'RAFT_ABORTED', delivered: 'no' });
    const last = channel.request(bytes('z'), { timeoutMs: 10_000 });
    accept(streams[0]!, '1');
    await until(() => received.length === 1, 'the remaining request arrives');
    expect(decodeCalls(received[0]!).map((call) => text(call.payload))).toEqual(['z']);
    streams[0]!.write(encodeReplies([{ id: 3, payload: bytes('Z'), error: undefined }]));
    expect(text(await last)).toBe('Z');
  });

  test('rejects requests while too many bytes are queued or too many requests are in flight', async () => {
    const { address, streams } = await startRawServer(callPath);
    const channel = openChannel(address, { limits: { ...quick, maxQueuedBytes: 10_000 }, maxRequests: 12 });
    const ends = Array.from({ length: 9 }, () => channel.request(new Uint8Array(1000)).catch(() => {}));
    await expect(channel.request(new Uint8Array(2000))).rejects.toMatchObject({
      code: 'RAFT_CHANNEL_BUSY',
      delivered: 'no',
    });
    for (let i = 0; i < 3; i += 1) ends.push(channel.request(new Uint8Array(1)).catch(() => {}));
    await expect(channel.request(new Uint8Array(1))).rejects.toMatchObject({
      code: 'RAFT_CHANNEL_BUSY',
      delivered: 'no',
    });
    await until(() => streams.length === 1, 'it connects');
    channel.close();
    await Promise.all(ends);
  });

  test('accepts requests again after queued ones time out', async () => {
    const { address, streams } = await startRawServer(callPath);
    const channel = openChannel(address, { limits: { ...quick, maxQueuedBytes: 10_000 } });
    const end = channel.request(new Uint8Array(9000), { timeoutMs: 30 });
    await expect(channel.request(new Uint8Array(9000))).rejects.toMatchObject({ code: 'RAFT_CHANNEL_BUSY' });
    await expect(end).rejects.toMatchObject({ code: 'RAFT_TIMEOUT', delivered: 'no' });
    const next = channel.request(new Uint8Array(9000)).catch((error: { code: string }) => error.code);
    await until(() => streams.length === 1, 'it connects');
    channel.close();
    expect(await next).toBe('RAFT_CHANNEL_LOST');
  });

  test('limits its queue while the server does not read', async () => {
    const { address, streams } = await startRawServer(callPath);
    const channel = openChannel(address, { limits: { ...quick, maxQueuedBytes: 4_000_000 } });
    let busy = 0;
    const ends: Promise<unknown>[] = [];
    const count = (error: { code?: string }): void => void (error.code === 'RAFT_CHANNEL_BUSY' ? (busy += 1) : 0);
    const request = (): void =>
      void ends.push(channel.request(new Uint8Array(100_000), { timeoutMs: 60_000 }).catch(count));
    request();
    await until(() => streams.length === 1, 'it connects');
    accept(streams[0]!, '1');
    await until(() => {
      request();
      return busy > 0;
    }, 'requests are refused');
    expect(ends.length).toBeGreaterThan(35);
    expect(ends.length).toBeLessThan(60);
    channel.close();
    await Promise.all(ends);
  });

  test('rejects a request too large for a gRPC message', async () => {
    const node = await startNode({ onCall: (call) => call.respond(call.payload) });
    const channel = openChannel(node.address, { limits: { ...quick, maxMessageBytes: 1000 } });
    const request = channel.request(new Uint8Array(1000));
    await expect(request).rejects.toMatchObject({ code: 'RAFT_CHANNEL_REFUSED', delivered: 'no' });
    expect(await channel.request(new Uint8Array(900))).toHaveLength(900);
  });

  test('is closed when the server sends a malformed response', async () => {
    const { address, streams } = await startRawServer(callPath);
    const channel = openChannel(address);
    const request = channel.request(bytes('x'));
    await until(() => streams.length === 1, 'it connects');
    accept(streams[0]!, '1');
    streams[0]!.once('data', () => streams[0]!.write(Buffer.from('0affffff', 'hex')));
    await expect(request).rejects.toMatchObject({ code: 'RAFT_CHANNEL_LOST', delivered: 'maybe' });
  });

  test('rejects requests during the backoff after a failed attempt, and reconnects afterward', async () => {
    const { node } = await startHolding({ onCall: (call) => call.respond(call.payload) });
    await node.transport.close();
    const channel = openChannel(node.address, { limits: { minBackoffMs: 300, maxBackoffMs: 300 }, random: () => 1 });
    const from = performance.now();
    const connect = channel.request(bytes('x'));
    await expect(connect).rejects.toMatchObject({
      code: 'RAFT_CHANNEL_LOST',
      message: expect.stringContaining('ECONNREFUSED'),
    });
    await startNode({ listen: node.address, onCall: (call) => call.respond(call.payload) });
    await expect(channel.request(bytes('x'))).rejects.toMatchObject({
      delivered: 'no',
      message: expect.stringContaining('ECONNREFUSED'),
    });
    let response: Uint8Array | undefined;
    await until(() => {
      void channel.request(bytes('x')).then(
        (value) => (response = value),
        () => {},
      );
      return response !== undefined;
    }, 'it connects');
    expect(performance.now() - from).toBeGreaterThan(200);
  });

  test('returns responses that do not retain the memory of their batch', async () => {
    const node = await startNode({ onCall: (call) => call.respond(call.payload) });
    const channel = openChannel(node.address);
    const [small, large] = await Promise.all([
      channel.request(new Uint8Array(10)),
      channel.request(new Uint8Array(500_000)),
    ]);
    expect(small.buffer.byteLength).toBe(10);
    expect(large.length).toBe(500_000);
  });
});
