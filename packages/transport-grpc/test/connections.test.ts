import { once } from 'node:events';
import { connect, constants } from 'node:http2';
import type { ClientHttp2Session, ClientHttp2Stream, IncomingHttpHeaders } from 'node:http2';
import { connect as connectSocket } from 'node:net';
import { gzipSync } from 'node:zlib';
import { status } from '@grpc/grpc-js';
import { encodeCalls } from '@raft/proto';
import { parseAddress } from '@raft/net';
import { checksPerTimeout } from '@raft/net/internal';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { virtualClock } from '../../transport-memory/test/support/virtual-clock.js';
import { AcceptedConnection } from '../src/accepted-connection.js';
import { RequestProgress } from '../src/request-progress.js';
import { message as fields, stringField } from '../src/services/fields.js';
import { openChannel, startNode, until } from './support/nodes.js';
import { callPath, peerPath } from './support/raw.js';

const limits = { silenceTimeoutMs: 200 };
const oneCall = message(encodeCalls([{ id: 1, payload: Uint8Array.of(1) }]));
const malformed = message(Uint8Array.of(0xff, 0xff, 0xff));
const tooLong = Uint8Array.of(0, 0x7f, 0, 0, 0);
const unaryPath = '/test.Service/Run';
const checkPath = '/grpc.health.v1.Health/Check';
const watchPath = '/grpc.health.v1.Health/Watch';
const reflectionPath = '/grpc.reflection.v1.ServerReflection/ServerReflectionInfo';

/** A client of plain HTTP/2, which answers pings and closes nothing by itself. */
function openSession(address: string): ClientHttp2Session {
  const session = connect(`http://${address}`).on('error', () => {});
  onTestFinished(() => session.destroy());
  return session;
}

function open(session: ClientHttp2Session, path: string, headers = {}): ClientHttp2Stream {
  return session
    .request({ ':method': 'POST', ':path': path, 'content-type': 'application/grpc', ...headers })
    .on('error', () => {});
}

function message(payload: Uint8Array): Buffer {
  const bytes = Buffer.concat([Buffer.alloc(5), payload]);
  bytes.writeUInt32BE(payload.length, 1);
  return bytes;
}

test('the bytes of an incomplete message are known wherever the chunks end', () => {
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

test('a client that stops within a request is disconnected; an idle one stays and gets no ping', async () => {
  const node = await startNode({ limits, onCall: () => {} });
  const [idle, half] = [openSession(node.address), openSession(node.address)];
  let pings = 0;
  idle.on('ping', () => pings++);
  const later = open(idle, callPath);
  open(half, callPath).write(oneCall.subarray(0, -1));
  await until(() => half.destroyed, 'it is disconnected');
  expect(node.log).toEqual([expect.stringContaining('the rest of a request did not come within 200 ms')]);
  expect({ pings, isClosed: idle.destroyed }).toEqual({ pings: 0, isClosed: false });
  later.write(oneCall);
  await until(() => pings > 0, 'it is pinged while its request is in flight');
});

test('a connection gets no session of HTTP/2 until its first frames are complete', async () => {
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

test('a rejected stream loses its connection, unless that has other streams', async () => {
  const node = await startNode({ limits, onCall: () => {} });
  const [shared, alone] = [openSession(node.address), openSession(node.address)];
  open(shared, callPath);
  await once(open(shared, peerPath), 'response');
  open(alone, peerPath).resume();
  await until(() => alone.destroyed, 'it is disconnected');
  expect(shared.closed).toBe(false);
});

test('idle connections that are no pipelining clients make room too', async () => {
  const small = { ...limits, maxClients: 1, maxHandshakes: 8, idleTimeoutMs: 1 };
  const node = await startNode({ limits: small, onCall: (call) => call.respond(call.payload) });
  for (let count = 0; count < 1 + 8 + 1024; count++)
    await once(open(openSession(node.address), '/no/Such'), 'response');
  expect([...(await openChannel(node.address).request(Uint8Array.of(7)))]).toEqual([7]);
  expect(node.log[0]).toContain('another connection needs its place');
});

test('connections with anonymous calls alone make room at once', async () => {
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
  ])('an anonymous stream with %i ends in status %i', async (count, expected) => {
    const node = await startNode({ reflection: [] });
    const stream = open(openSession(node.address), reflectionPath, gzip);
    expect(await statusOf(stream.end(Buffer.concat(Array(count).fill(compressed(10)))))).toBe(expected);
  });
});

test('anonymous calls that send much and read nothing are ended, and the others of their connection are not', async () => {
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
  await until(() => node.log.length > 0, 'a line');
  expect(node.log).toEqual([expect.stringContaining('a batch has more than 131072 calls')]);
});

test('a client that sends without a pause lets the event loop turn', async () => {
  let [served, inTurn, most] = [0, 0, 0];
  const node = await startNode({
    onCall() {
      served++;
      if (inTurn === 0) setImmediate(() => (inTurn = 0));
      most = Math.max(most, ++inTurn);
    },
  });
  const stream = open(openSession(node.address), callPath);
  for (let id = 0; id < 100; id++) stream.write(message(encodeCalls([{ id, payload: new Uint8Array(65_536) }])));
  await until(() => served === 100, 'all arrive');
  // A turn as it is counted here may span two of the server's.
  expect(most).toBeLessThanOrEqual(8);
});

test('the unary requests of a connection share a limit of bytes', async () => {
  const answers: ((answer: Uint8Array) => void)[] = [];
  const node = await startNode({
    limits: { maxMessageBytes: 1500, maxClientRequestBytes: 1000 },
    services: [{ name: 'test.Service', methods: { Run: () => new Promise((resolve) => void answers.push(resolve)) } }],
  });
  const session = openSession(node.address);
  const call = (): ClientHttp2Stream =>
    open(session, unaryPath)
      .end(message(new Uint8Array(1000)))
      .resume();
  const [first, , third] = [call(), call(), call()];
  await until(() => third.closed, 'the third is refused');
  expect(third.rstCode).toBe(constants.NGHTTP2_ENHANCE_YOUR_CALM);
  expect(answers).toHaveLength(2);
  answers[0]!(new Uint8Array(1));
  await once(first, 'close');
  call();
  await until(() => answers.length === 3, 'there is room again');
});

test('unary answers that are not read are bounded, and their client is disconnected', async () => {
  const node = await startNode({
    limits: { ...limits, maxClientReplyBytes: 1_500_000 },
    services: [{ name: 'test.Service', methods: { Run: () => Promise.resolve(new Uint8Array(1_000_000)) } }],
  });
  const session = openSession(node.address);
  for (let count = 0; count < 10; count++) open(session, unaryPath).end(oneCall);
  await until(() => node.log.length > 0, 'a line');
  expect(node.log).toEqual([expect.stringContaining('does not read its answers: 2000010 bytes wait')]);
});

test.each([callPath, unaryPath])('a client of %s that pings and reads nothing is disconnected', async (path) => {
  const answer = new Uint8Array(1_000_000);
  const node = await startNode({
    limits: { silenceTimeoutMs: 60_000, peerTimeoutMs: 200, frameTimeoutMs: 300 },
    onCall: (call) => call.respond(answer),
    services: [{ name: 'test.Service', methods: { Run: () => Promise.resolve(answer) } }],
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
    expect.stringContaining(path === callPath ? 'does not read its answers' : 'not complete within 300 ms'),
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

  test('gives its status after the earlier answers, and leaves the other streams of its connection alone', async () => {
    const { session, stream, statuses } = await start();
    const other = open(session, callPath).resume();
    stream.write(oneCall);
    await until(() => stream.readableLength > 1000, 'the answer has begun');
    await new Promise((resolve) => void stream.write(malformed, resolve));
    // The answer to a ping shows that the server has what was sent before it.
    await new Promise((resolve) => void session.ping(resolve));
    stream.resume();
    await until(() => statuses.length > 0 || session.destroyed, 'the end');
    expect([statuses, other.closed]).toEqual([[status.INVALID_ARGUMENT], false]);
  });

  test('is cut off if its answer is not read, and the first fault is logged', async () => {
    const { node, session, stream } = await start(callPath, {}, 200);
    stream.write(Buffer.concat([oneCall, malformed]));
    await until(() => session.destroyed, 'it is disconnected');
    expect(node.log).toEqual([expect.stringContaining('truncated')]);
  });

  test('keeps no whole request that could not be unpacked', async () => {
    const { session, stream, statuses } = await start(callPath, { 'grpc-encoding': 'gzip' });
    stream.resume().write(message(Buffer.alloc(1000, 7)).fill(1, 0, 1));
    await until(() => stream.closed, 'the stream is closed');
    expect([statuses, session.destroyed]).toEqual([[status.INTERNAL], false]);
  });

  test('is reset if it asks with HEAD, whose answer ends before it has headers', async () => {
    const { session } = await start();
    const headers = { ':method': 'HEAD', ':path': unaryPath, 'content-type': 'application/grpc' };
    const stream = session.request(headers, { endStream: false }).on('error', () => {});
    await until(() => stream.closed, 'the stream is reset');
    expect(session.destroyed).toBe(false);
  });

  test('keeps no unread answer once grpc-js has ended it', async () => {
    const { node, session, stream } = await start();
    stream.write(oneCall);
    await until(() => stream.readableLength > 1000, 'the answer has begun');
    stream.write(tooLong);
    await until(() => stream.closed, 'the stream is reset');
    expect([stream.rstCode, session.destroyed]).toEqual([constants.NGHTTP2_CANCEL, false]);
    expect(node.log).toContainEqual(expect.stringMatching(/reset a stream .* bytes of answers unread/));
  });

  test.each([callPath, unaryPath])('keeps no half request of %s after its deadline', async (path) => {
    const opened = vi.spyOn(AcceptedConnection.prototype, 'opened');
    onTestFinished(() => opened.mockRestore());
    const { session, stream, statuses } = await start(path, { 'grpc-timeout': '300m' });
    stream.resume().write(halfMessage);
    await until(() => stream.closed, 'the stream is closed');
    expect([statuses, session.destroyed]).toEqual([[status.DEADLINE_EXCEEDED], false]);
    if (path === unaryPath) return;
    // It would keep the call of grpc-js, and with it the request, for as long as the connection lasts.
    const connection = opened.mock.contexts[0] as AcceptedConnection;
    await until(() => connection.reportStream === undefined, 'the connection has forgotten the stream');
  });
});

describe('a stream that this side ends while its client keeps it open', () => {
  const stepMs = 1000;

  /** A server that checks only by `clock.advance`, and a client whose streams begin with this window of flow control. */
  async function start(initialWindowSize: number, headers = {}) {
    const clock = virtualClock();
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
      // The answer to a ping shows that the server has what was sent before it.
      await new Promise((resolve) => void session.ping(resolve));
    };
    return { clock, node, session, stream, statuses, send };
  }

  test('is reset even if its connection was idle until the deadline', async () => {
    const timers = vi.spyOn(globalThis, 'setTimeout');
    onTestFinished(() => timers.mockRestore());
    const { clock, session, stream, statuses } = await start(65_535, { 'grpc-timeout': '1H' });
    clock.advance(2 * stepMs);
    // grpc-js keeps deadlines by the real time.
    const [reachDeadline] = timers.mock.calls.find(([, ms]) => ms === 3_600_000)!;
    reachDeadline();
    await until(() => statuses.length > 0, 'the status');
    clock.advance(2 * stepMs);
    await until(() => stream.closed, 'it is reset');
    expect([statuses, session.destroyed]).toEqual([[status.DEADLINE_EXCEEDED], false]);
  });

  test('gives its answer and status to a client that reads them before the second check', async () => {
    const { clock, node, session, stream, statuses, send } = await start(0);
    await send(oneCall);
    await send(tooLong);
    clock.advance(stepMs);
    session.settings({ initialWindowSize: 65_535 });
    await until(() => statuses.length > 0 || stream.closed, 'the end');
    expect([statuses, node.log]).toEqual([[status.RESOURCE_EXHAUSTED], []]);
  });

  test.each([
    ['gives a status that flow control holds back', 59_000, [status.INVALID_ARGUMENT]],
    ['is reset if flow control holds its status back for too long', 63_000, []],
  ])('%s', async (_, ms, expected) => {
    const { clock, node, session, stream, statuses, send } = await start(0);
    await send(malformed);
    expect([node.transport.stats().clients, statuses]).toEqual([0, []]);
    // Another stream keeps the connection open.
    await once(open(session, callPath), 'response');
    clock.advance(ms);
    session.settings({ initialWindowSize: 65_535 });
    await until(() => statuses.length > 0 || stream.closed, 'the end');
    expect([statuses, session.destroyed]).toEqual([expected, false]);
  });

  test('gives the status of its fault though another client takes its place meanwhile', async () => {
    const { node, session, stream, statuses, send } = await start(0);
    await send(Buffer.concat([oneCall, malformed]));
    expect(node.transport.stats().clients).toBe(1);
    // A stranger has to make room at once, however busy it is.
    await once(open(session, callPath, { authorization: 'Bearer valid' }), 'response');
    expect(node.transport.stats().clients).toBe(2);
    session.settings({ initialWindowSize: 65_535 });
    await until(() => statuses.length > 0 || stream.closed, 'the end');
    expect(statuses).toEqual([status.INVALID_ARGUMENT]);
  });

  test('makes room for one client only, however long its answers stay unread', async () => {
    const { clock, node, session, stream, statuses, send } = await start(0);
    await send(oneCall);
    const counts: number[] = [];
    for (let newcomer = 0; newcomer < 4; newcomer++) {
      await once(open(session, callPath, { authorization: 'Bearer valid' }), 'response');
      counts.push(node.transport.stats().clients);
      // Long enough for another search for idle clients, and too short for a newcomer to become one.
      clock.advance(stepMs);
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
  // The one in flight, and the next. The others stay where flow control counts them.
  expect(Math.floor(takenBytes / payload.length)).toBe(2);
});

describe('the time for a message begins anew', () => {
  const answer = new Uint8Array(1_000_000);

  /** A server whose time passes only by `advance`, and a stream of which the test reads so much as it says. */
  async function start(path: string) {
    const clock = virtualClock();
    let answered = 0;
    const made = (): Uint8Array => (answered++, answer);
    const node = await startNode({
      clock,
      limits: { silenceTimeoutMs: 60_000, peerTimeoutMs: 200, frameTimeoutMs: 1000 },
      onCall: (call) => call.whenRoom!(answer.length, () => call.respond(made())),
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
    return { clock, log: node.log, session, stream, read, answered: () => answered };
  }

  test('with the answer to a unary request', async () => {
    const { clock, log, session, stream, read, answered } = await start(unaryPath);
    await new Promise((resolve) => void stream.write(oneCall.subarray(0, 6), resolve));
    // The answer to a ping shows that the server has what was sent before it.
    await new Promise((resolve) => void session.ping(resolve));
    clock.advance(700);
    stream.end(oneCall.subarray(6));
    await until(() => answered() === 1, 'the answer is made');
    await read(1);
    clock.advance(700);
    expect(log).toEqual([]);
    clock.advance(700);
    expect(log).toEqual([expect.stringContaining('not complete within 1000 ms')]);
  });

  test('with each answer that a client reads, though more always wait', async () => {
    const { clock, log, stream, read } = await start(callPath);
    stream.write(message(encodeCalls(Array.from({ length: 50 }, (_, id) => ({ id, payload: Uint8Array.of(1) })))));
    for (let round = 0; round < 4; round++) {
      await read(2.5 * answer.length);
      clock.advance(700);
      expect(log).toEqual([]);
    }
  });
});
