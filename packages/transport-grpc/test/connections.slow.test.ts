import { once } from 'node:events';
import { connect, constants } from 'node:http2';
import type { ClientHttp2Session, ClientHttp2Stream, IncomingHttpHeaders } from 'node:http2';
import { connect as connectSocket } from 'node:net';
import { gzipSync } from 'node:zlib';
import { status } from '@grpc/grpc-js';
import { encodeCalls } from '@raft/proto/internal';
import { checksPerTimeout, parseAddress } from '@raft/net/internal';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { skipStalls } from '../../../tests/support/stall-free-clock.js';
import { until } from '../../../tests/support/until.js';
import { virtualClock } from '../../../tests/support/virtual-clock.js';
import { AcceptedConnection } from '../src/accepted-connection.js';
import { RequestProgress } from '../src/request-progress.js';
import { message as fields, stringField } from '../src/services/fields.js';
import { openChannel, startNode } from './support/nodes.js';
import { callPath, peerPath } from './support/raw.js';

skipStalls();

const limits = { silenceTimeoutMs: 200 };
const oneCall = message(encodeCalls([{ id: 1, payload: Uint8Array.of(1) }]));
const malformed = message(Uint8Array.of(0xff, 0xff, 0xff));
const tooLong = Uint8Array.of(0, 0x7f, 0, 0, 0);
const unaryPath = '/test.Service/Run';
const checkPath = '/grpc.health.v1.Health/Check';
const watchPath = '/grpc.health.v1.Health/Watch';
const reflectionPath = '/grpc.reflection.v1.ServerReflection/ServerReflectionInfo';

/** Opens a plain HTTP/2 session, which responds to pings and never closes anything on its own. */
function openSession(address: string): ClientHttp2Session {
  const session = connect(`http://${address}`).on('error', () => {});
  onTestFinished(() => session.destroy());
  return session;
}

function open(session: ClientHttp2Session, path: string, headers = {}): ClientHttp2Stream {
  return session
    .request({ ':method': 'POST', ':path': path, 'content-type': 'application/grpc', 'user-agent': 'test', ...headers })
    .on('error', () => {});
}

function message(payload: Uint8Array): Buffer {
  const bytes = Buffer.concat([Buffer.alloc(5), payload]);
  bytes.writeUInt32BE(payload.length, 1);
  return bytes;
}

test('tracks the size of a partial message regardless of chunk boundaries', () => {
  const bytes = Buffer.concat([300, 0, 1].map((length) => message(Buffer.alloc(length, 0xff))));
  for (let step = 1; step <= bytes.length; step++) {
    const progress = new RequestProgress();
    for (let at = 0; at < bytes.length; at += step) {
      progress.push(bytes.subarray(at, at + step));
      const end = Math.min(at + step, bytes.length);
      expect(progress.partialBytes).toBe(end - [316, 310, 305, 0].find((start) => start <= end)!);
    }
  }
});

test('disconnects a client that stalls mid-request, but neither disconnects nor pings an idle one', async () => {
  const node = await startNode({ limits, onCall: () => {} });
  const [idle, half] = [openSession(node.address), openSession(node.address)];
  let pings = 0;
  idle.on('ping', () => pings++);
  const later = open(idle, callPath);
  open(half, callPath).write(oneCall.subarray(0, -1));
  await until(() => half.destroyed, 'it is disconnected');
  expect(node.log).toEqual([expect.stringContaining('the rest of a request did not arrive within 200 ms')]);
  expect({ pings, isClosed: idle.destroyed }).toEqual({ pings: 0, isClosed: false });
  later.write(oneCall);
  await until(() => pings > 0, 'it is pinged while its request is in flight');
});

test('does not create an HTTP/2 session until the first frames are complete', async () => {
  const node = await startNode({
    limits: { handshakeTimeoutMs: 60_000 },
    onCall: (call) => call.respond(call.payload),
  });
  const settings = (flags: number): Buffer => Buffer.of(0, 0, 0, 4, flags, 0, 0, 0, 0);
  const bytes = Buffer.concat([Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'), settings(0)]);
  const received: Buffer[] = [];
  const socket = connectSocket(parseAddress(node.address)).on('data', (chunk: Buffer) => received.push(chunk));
  onTestFinished(() => void socket.destroy());
  for (const part of [bytes.subarray(0, 10), bytes.subarray(10, -1)]) {
    socket.write(part);
    await openChannel(node.address).request(Uint8Array.of(7));
    expect(received).toEqual([]);
  }
  socket.write(bytes.subarray(-1));
  await until(() => Buffer.concat(received).includes(settings(1)), 'its settings are acknowledged');
});

test('closes the connection of a rejected stream, unless it has other streams', async () => {
  const node = await startNode({ limits, onCall: () => {} });
  const [shared, alone] = [openSession(node.address), openSession(node.address)];
  open(shared, callPath);
  await once(open(shared, peerPath), 'response');
  open(alone, peerPath).resume();
  await until(() => alone.destroyed, 'it is disconnected');
  expect(shared.closed).toBe(false);
});

test('also evicts idle connections that have no pipelined stream', async () => {
  const small = { ...limits, maxClients: 1, maxHandshakes: 8, idleTimeoutMs: 1 };
  const node = await startNode({ limits: small, onCall: (call) => call.respond(call.payload) });
  for (let count = 0; count < 1 + 8 + 1024; count++)
    await once(open(openSession(node.address), '/no/Such'), 'response');
  expect([...(await openChannel(node.address).request(Uint8Array.of(7)))]).toEqual([7]);
  expect(node.log[0]).toContain('evicted while idle to admit another connection');
});

test('evicts connections with only anonymous calls without waiting for the idle timeout', async () => {
  const node = await startNode({
    limits: { maxClients: 1, maxHandshakes: 8, idleTimeoutMs: 60_000 },
    onCall: (call) => call.respond(call.payload),
  });
  for (let count = 0; count < 1 + 8 + 1024; count++)
    await once(open(openSession(node.address), watchPath).end(message(new Uint8Array())), 'response');
  expect([...(await openChannel(node.address).request(Uint8Array.of(7)))]).toEqual([7]);
});

describe('compressed requests', () => {
  const gzip = { 'grpc-encoding': 'gzip' };
  const compressed = (bytes: number): Buffer =>
    message(gzipSync(fields(stringField(1, 'x'.repeat(bytes))))).fill(1, 0, 1);
  const statusOf = (stream: ClientHttp2Stream): Promise<number> =>
    new Promise((resolve) => {
      const read = (headers: IncomingHttpHeaders) => headers['grpc-status'] && resolve(Number(headers['grpc-status']));
      stream.on('response', read).on('trailers', read).resume();
    });

  test.each([
    [checkPath, 'valid', 4000, status.NOT_FOUND],
    [checkPath, 'valid', 5000, status.RESOURCE_EXHAUSTED],
    [unaryPath, 'wrong', 5000, status.RESOURCE_EXHAUSTED],
    [unaryPath, 'valid', 1_000_000, status.OK],
  ])('%s with a %s token and %i bytes ends in status %i', async (path, token, bytes, expected) => {
    const node = await startNode({
      isValidToken: (shown) => shown === 'valid',
      services: [{ name: 'test.Service', methods: { Run: async () => new Uint8Array(1) } }],
    });
    const stream = open(openSession(node.address), path, { ...gzip, authorization: `Bearer ${token}` });
    expect(await statusOf(stream.end(compressed(bytes)))).toBe(expected);
  });

  test.each([
    [8, status.OK],
    [9, status.RESOURCE_EXHAUSTED],
  ])('an anonymous stream with %i compressed messages ends in status %i', async (count, expected) => {
    const node = await startNode({ reflection: [] });
    const stream = open(openSession(node.address), reflectionPath, gzip);
    expect(await statusOf(stream.end(Buffer.concat(Array(count).fill(compressed(10)))))).toBe(expected);
  });
});

test('resets anonymous calls that buffer too much data, without affecting other calls on the connection', async () => {
  const node = await startNode({
    limits: { peerTimeoutMs: 200, silenceTimeoutMs: 60_000 },
    reflection: [],
    onCall: (call) => call.respond(call.payload),
  });
  const session = openSession(node.address);
  const [other, stream] = [open(session, callPath), open(session, reflectionPath)];
  stream.write(Buffer.concat(Array(40).fill(message(fields(stringField(1, 'x'.repeat(60_000)))))));
  await until(() => stream.closed, 'it is ended');
  expect(stream.rstCode).toBe(constants.NGHTTP2_ENHANCE_YOUR_CALM);
  expect(node.log).toEqual([expect.stringContaining('ended the anonymous calls from')]);
  other.write(oneCall);
  await once(other, 'data');
});

test('a message with too many calls ends its stream', async () => {
  const node = await startNode({ onCall: (call) => call.respond(call.payload) });
  open(openSession(node.address), callPath).write(message(Buffer.alloc(2 * 131_073, Uint8Array.of(0x0a, 0))));
  await until(() => node.log.length > 0, 'a log line');
  expect(node.log).toEqual([expect.stringContaining('a batch has more than 131072 calls')]);
});

test('yields to the event loop while a client sends continuously', async () => {
  let [served, inIteration, most] = [0, 0, 0];
  const node = await startNode({
    onCall() {
      served++;
      if (inIteration === 0) setImmediate(() => (inIteration = 0));
      most = Math.max(most, ++inIteration);
    },
  });
  const stream = open(openSession(node.address), callPath);
  for (let id = 0; id < 100; id++) stream.write(message(encodeCalls([{ id, payload: new Uint8Array(65_536) }])));
  await until(() => served === 100, 'all arrive');
  // One iteration as counted here may span two of the server's.
  expect(most).toBeLessThanOrEqual(8);
});

test('the unary requests on a connection share one byte limit', async () => {
  const responses: ((response: Uint8Array) => void)[] = [];
  const node = await startNode({
    limits: { maxMessageBytes: 1500, maxClientRequestBytes: 1000 },
    services: [
      { name: 'test.Service', methods: { Run: () => new Promise((resolve) => void responses.push(resolve)) } },
    ],
  });
  const session = openSession(node.address);
  const call = (): ClientHttp2Stream =>
    open(session, unaryPath)
      .end(message(new Uint8Array(1000)))
      .resume();
  const [first, , third] = [call(), call(), call()];
  await until(() => third.closed, 'the third is refused');
  expect(third.rstCode).toBe(constants.NGHTTP2_ENHANCE_YOUR_CALM);
  expect(responses).toHaveLength(2);
  responses[0]!(new Uint8Array(1));
  await once(first, 'close');
  call();
  await until(() => responses.length === 3, 'another request is accepted');
});

test('limits unread unary responses, and disconnects their client', async () => {
  const node = await startNode({
    limits: { ...limits, maxClientReplyBytes: 1_500_000 },
    services: [{ name: 'test.Service', methods: { Run: () => Promise.resolve(new Uint8Array(1_000_000)) } }],
  });
  const session = openSession(node.address);
  for (let count = 0; count < 10; count++) open(session, unaryPath).end(oneCall);
  await until(() => node.log.length > 0, 'a log line');
  expect(node.log).toEqual([expect.stringContaining('is not reading its responses (2000010 bytes pending)')]);
});

test.each([callPath, unaryPath])('disconnects a client of %s that sends pings but does not read', async (path) => {
  const response = new Uint8Array(1_000_000);
  const node = await startNode({
    limits: { silenceTimeoutMs: 60_000, peerTimeoutMs: 200, frameTimeoutMs: 300 },
    onCall: (call) => call.respond(response),
    services: [{ name: 'test.Service', methods: { Run: () => Promise.resolve(response) } }],
  });
  const session = openSession(node.address);
  await once(session, 'connect');
  const stream = open(session, path);
  if (path === callPath) stream.write(oneCall);
  else stream.end(oneCall);
  await until(() => {
    if (!session.destroyed) session.ping(() => {});
    return session.destroyed;
  }, 'it is disconnected');
  expect(node.log).toEqual([
    expect.stringContaining(path === callPath ? 'is not reading its responses' : 'not complete within 300 ms'),
  ]);
});

describe('a stream that ends in an error', () => {
  const halfMessage = message(Buffer.alloc(1000)).subarray(0, 500);

  async function start(path = callPath, headers = {}, silenceTimeoutMs = 60_000) {
    const node = await startNode({
      limits: { silenceTimeoutMs, peerTimeoutMs: 200 },
      onCall: (call) => call.respond(new Uint8Array(1_000_000)),
      services: [{ name: 'test.Service', methods: { Run: (request) => Promise.resolve(request) } }],
    });
    const session = openSession(node.address);
    const stream = open(session, path, headers);
    const statuses: number[] = [];
    const record = ({ 'grpc-status': code }: IncomingHttpHeaders) => code !== undefined && statuses.push(Number(code));
    stream.on('response', record).on('trailers', record);
    return { node, session, stream, statuses };
  }

  test('sends its status after the earlier responses, without affecting other streams on the connection', async () => {
    const { session, stream, statuses } = await start();
    const other = open(session, callPath).resume();
    stream.write(oneCall);
    await until(() => stream.readableLength > 1000, 'the response starts to arrive');
    await new Promise((resolve) => void stream.write(malformed, resolve));
    // The ping acknowledgment shows that the server has received everything sent before it.
    await new Promise((resolve) => void session.ping(resolve));
    stream.resume();
    await until(() => statuses.length > 0 || session.destroyed, 'the end');
    expect([statuses, other.closed]).toEqual([[status.INVALID_ARGUMENT], false]);
  });

  test('is disconnected if its response is not read, and only the first error is logged', async () => {
    const { node, session, stream } = await start(callPath, {}, 200);
    stream.write(Buffer.concat([oneCall, malformed]));
    await until(() => session.destroyed, 'it is disconnected');
    expect(node.log).toEqual([expect.stringContaining('truncated')]);
  });

  test('does not retain a request that could not be decompressed', async () => {
    const { session, stream, statuses } = await start(callPath, { 'grpc-encoding': 'gzip' });
    stream.resume().write(message(Buffer.alloc(1000, 7)).fill(1, 0, 1));
    await until(() => stream.closed, 'the stream is closed');
    expect([statuses, session.destroyed]).toEqual([[status.INTERNAL], false]);
  });

  test('is reset if it is a HEAD request, whose response ends before headers are sent', async () => {
    const { session } = await start();
    const headers = { ':method': 'HEAD', ':path': unaryPath, 'content-type': 'application/grpc', 'user-agent': 'test' };
    const stream = session.request(headers, { endStream: false }).on('error', () => {});
    await until(() => stream.closed, 'the stream is reset');
    expect(session.destroyed).toBe(false);
  });

  test('does not retain an unread response after grpc-js has ended the stream', async () => {
    const { node, session, stream } = await start();
    stream.write(oneCall);
    await until(() => stream.readableLength > 1000, 'the response starts to arrive');
    stream.write(tooLong);
    await until(() => stream.closed, 'the stream is reset');
    expect([stream.rstCode, session.destroyed]).toEqual([constants.NGHTTP2_CANCEL, false]);
    expect(node.log).toContainEqual(expect.stringMatching(/reset a stream .* bytes of unread responses/));
  });

  test.each([callPath, unaryPath])('does not retain a partial request to %s after its deadline', async (path) => {
    const opened = vi.spyOn(AcceptedConnection.prototype, 'opened');
    onTestFinished(() => opened.mockRestore());
    const { session, stream, statuses } = await start(path, { 'grpc-timeout': '300m' });
    stream.resume().write(halfMessage);
    await until(() => stream.closed, 'the stream is closed');
    expect([statuses, session.destroyed]).toEqual([[status.DEADLINE_EXCEEDED], false]);
    if (path === unaryPath) return;
    // A leftover reference would keep the grpc-js call and its request in memory until the connection closes.
    const connection = opened.mock.contexts[0] as AcceptedConnection;
    await until(() => connection.reportStream === undefined, 'the connection has forgotten the stream');
  });
});

describe('a stream that the server ends while the client keeps it open', () => {
  const stepMs = 1000;

  /** Starts a server whose checks run only on `clock.advanceSync`, and a client with the given flow-control window. */
  async function start(initialWindowSize: number, headers = {}) {
    const clock = virtualClock({ holdDeferred: true });
    const node = await startNode({
      clock,
      limits: { silenceTimeoutMs: 60_000, peerTimeoutMs: checksPerTimeout * stepMs, maxClients: 1 },
      isValidToken: (shown) => shown === 'valid',
      onCall: (call) => call.respond(call.payload),
    });
    const session = openSession(node.address);
    await once(session, 'connect');
    await new Promise((resolve) => void session.settings({ initialWindowSize }, resolve));
    const stream = open(session, callPath, headers).resume();
    const statuses: number[] = [];
    stream.on('trailers', (trailers: IncomingHttpHeaders) => statuses.push(Number(trailers['grpc-status'])));
    await once(stream, 'response');
    const send = async (bytes: Uint8Array): Promise<void> => {
      await new Promise((resolve) => void stream.write(bytes, resolve));
      // The ping acknowledgment shows that the server has received everything sent before it.
      await new Promise((resolve) => void session.ping(resolve));
    };
    return { clock, node, session, stream, statuses, send };
  }

  test('is reset even if its connection was idle until the deadline', async () => {
    const timers = vi.spyOn(globalThis, 'setTimeout');
    onTestFinished(() => timers.mockRestore());
    const { clock, session, stream, statuses } = await start(65_535, { 'grpc-timeout': '1H' });
    clock.advanceSync(2 * stepMs);
    // grpc-js uses real timers for deadlines, so fire its timer directly.
    const [reachDeadline] = timers.mock.calls.find(([, ms]) => ms === 3_600_000)!;
    reachDeadline();
    await until(() => statuses.length > 0, 'the status');
    clock.advanceSync(2 * stepMs);
    await until(() => stream.closed, 'it is reset');
    expect([statuses, session.destroyed]).toEqual([[status.DEADLINE_EXCEEDED], false]);
  });

  test('delivers its response and status if the client reads them before the second check', async () => {
    const { clock, node, session, stream, statuses, send } = await start(0);
    await send(oneCall);
    await send(tooLong);
    clock.advanceSync(stepMs);
    session.settings({ initialWindowSize: 65_535 });
    await until(() => statuses.length > 0 || stream.closed, 'the end');
    expect([statuses, node.log]).toEqual([[status.RESOURCE_EXHAUSTED], []]);
  });

  test.each([
    ['delivers a status that is delayed by flow control', 59_000, [status.INVALID_ARGUMENT]],
    ['is reset if flow control delays its status for too long', 63_000, []],
  ])('%s', async (_, ms, expected) => {
    const { clock, node, session, stream, statuses, send } = await start(0);
    await send(malformed);
    expect([node.transport.stats().clients, statuses]).toEqual([0, []]);
    // Another stream keeps the connection open.
    await once(open(session, callPath), 'response');
    clock.advanceSync(ms);
    session.settings({ initialWindowSize: 65_535 });
    await until(() => statuses.length > 0 || stream.closed, 'the end');
    expect([statuses, session.destroyed]).toEqual([expected, false]);
  });

  test('reports its original error even if it is evicted in the meantime', async () => {
    const { node, session, stream, statuses, send } = await start(0);
    await send(Buffer.concat([oneCall, malformed]));
    expect(node.transport.stats().clients).toBe(1);
    // An unauthenticated client is evicted immediately, even if it is busy.
    await once(open(session, callPath, { authorization: 'Bearer valid' }), 'response');
    expect(node.transport.stats().clients).toBe(2);
    session.settings({ initialWindowSize: 65_535 });
    await until(() => statuses.length > 0 || stream.closed, 'the end');
    expect(statuses).toEqual([status.INVALID_ARGUMENT]);
  });

  test('frees only one client slot when evicted, however long its responses stay unread', async () => {
    const { clock, node, session, stream, statuses, send } = await start(0);
    await send(oneCall);
    const counts: number[] = [];
    for (let newcomer = 0; newcomer < 4; newcomer++) {
      await once(open(session, callPath, { authorization: 'Bearer valid' }), 'response');
      counts.push(node.transport.stats().clients);
      // Long enough to trigger another scan for idle clients, but too short for a new client to count as idle.
      clock.advanceSync(stepMs);
    }
    expect(counts).toEqual([2, 2, 2, 2]);
    session.settings({ initialWindowSize: 65_535 });
    await until(() => statuses.length > 0 || stream.closed, 'the end');
    expect([statuses, node.transport.stats().clients]).toEqual([[status.UNAVAILABLE], 1]);
  });
});

test('grpc-js reads one message ahead for a client that has too many requests in flight', async () => {
  const opened = vi.spyOn(AcceptedConnection.prototype, 'opened');
  onTestFinished(() => opened.mockRestore());
  const node = await startNode({ limits: { maxClientRequests: 1 }, onCall: () => {} });
  const session = openSession(node.address);
  const stream = open(session, callPath);
  await once(stream, 'response');
  const served = opened.mock.calls[0]![0];
  let takenBytes = 0;
  served.on('data', (chunk: Buffer) => (takenBytes += chunk.length));
  const payload = new Uint8Array(500_000);
  const requests = Buffer.concat(Array.from({ length: 10 }, (_, id) => message(encodeCalls([{ id, payload }]))));
  stream.write(requests);
  await until(() => takenBytes + served.readableLength === requests.length, 'all have arrived');
  await new Promise((resolve) => void session.ping(resolve));
  // Only the request in flight and the next one are read. The rest stay buffered, subject to flow control.
  expect(Math.floor(takenBytes / payload.length)).toBe(2);
});

describe('the message timeout restarts', () => {
  const response = new Uint8Array(1_000_000);

  /** Starts a server with a virtual clock, and opens a stream that is read only on demand. */
  async function start(path: string) {
    const clock = virtualClock({ holdDeferred: true });
    let responded = 0;
    const made = (): Uint8Array => (responded++, response);
    const node = await startNode({
      clock,
      limits: { silenceTimeoutMs: 60_000, peerTimeoutMs: 200, frameTimeoutMs: 1000 },
      onCall: (call) => call.whenRoom!(response.length, () => call.respond(made())),
      services: [{ name: 'test.Service', methods: { Run: () => Promise.resolve(made()) } }],
    });
    const session = openSession(node.address);
    await once(session, 'connect');
    const stream = open(session, path);
    let readBytes = 0;
    const read = async (bytes: number): Promise<void> => {
      const goal = readBytes + bytes;
      await until(() => (readBytes += (stream.read() as Buffer | null)?.length ?? 0) >= goal, `${bytes} bytes`);
    };
    return { clock, log: node.log, session, stream, read, responded: () => responded };
  }

  test('for the response to a unary request', async () => {
    const { clock, log, session, stream, read, responded } = await start(unaryPath);
    await new Promise((resolve) => void stream.write(oneCall.subarray(0, 6), resolve));
    // The ping acknowledgment shows that the server has received everything sent before it.
    await new Promise((resolve) => void session.ping(resolve));
    clock.advanceSync(700);
    stream.end(oneCall.subarray(6));
    await until(() => responded() === 1, 'the response is created');
    await read(1);
    clock.advanceSync(700);
    expect(log).toEqual([]);
    clock.advanceSync(700);
    expect(log).toEqual([expect.stringContaining('not complete within 1000 ms')]);
  });

  test('for each response that the client reads, even if more are always pending', async () => {
    const { clock, log, stream, read } = await start(callPath);
    stream.write(message(encodeCalls(Array.from({ length: 50 }, (_, id) => ({ id, payload: Uint8Array.of(1) })))));
    for (let round = 0; round < 4; round++) {
      await read(2.5 * response.length);
      clock.advanceSync(700);
      expect(log).toEqual([]);
    }
  });
});
