import { getEventListeners } from 'node:events';
import { ChannelError } from '@raft/core';
import type { Call, CallHandler, Channel } from '@raft/core';
import { decodeCalls, decodeReplies, encodeCalls, encodeReplies } from '@raft/proto/internal';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { skipStalls } from '../../../tests/support/stall-free-clock.js';
import { until } from '../../../tests/support/until.js';
import { virtualClock } from '../../../tests/support/virtual-clock.js';
import { inbox, numbered, pattern, sendUntilReceived, turn } from '../../testkit/src/transport-suite/world.js';
import { FrameKind } from '../src/frame.js';
import { frame, helloFrame, logBook, rawConnect, rawServer } from './support/raw.js';
import type { LogBook, Raw, RawServer } from './support/raw.js';
import { tcpWorld } from './support/world.js';
import type { TcpWorld } from './support/world.js';

skipStalls();

let world: TcpWorld;
let log: LogBook;
let server: RawServer | undefined;

beforeEach(() => {
  world = tcpWorld();
  log = logBook();
  server = undefined;
});
afterEach(async () => {
  await world.dispose();
  await server?.close();
});

const echo: CallHandler = (call) => call.respond(call.payload);

async function rawClient(address: string): Promise<Raw> {
  const client = await rawConnect(address);
  client.send(helloFrame({ kind: 'client', nodeId: '', targetId: '' }));
  await until(() => client.frames.length === 1, 'the handshake');
  return client;
}

/** Describes the outcome of a request as a string. */
async function outcomeOf(request: Promise<Uint8Array>): Promise<string> {
  return request.then(
    (response) => `received ${response.length}`,
    (error: unknown) => (error instanceof ChannelError ? `${error.code} ${error.delivered}` : String(error)),
  );
}

const calls = (raw: Raw): number[] =>
  raw.frames.filter(({ kind }) => kind === FrameKind.calls).map(({ payload }) => payload.length);

describe('the server', () => {
  test('sends the responses of one event-loop iteration, including microtasks, in one frame', async () => {
    const { address } = await world.start({
      nodeId: '1',
      onCall: (call) => void Promise.resolve().then(() => call.respond(call.payload)),
    });
    const client = await rawClient(address);
    const batch = Array.from({ length: 50 }, (_, i) => ({ id: i + 1, payload: Uint8Array.of(i) }));
    client.send(frame(FrameKind.calls, encodeCalls(batch)));
    await until(() => client.frames.length > 1, 'the responses arrive');
    await turn();
    expect(client.frames.length).toBe(2);
    const replies = decodeReplies(client.frames[1]!.payload);
    expect(replies.map(({ id, payload }) => [id, ...(payload ?? [])])).toEqual(batch.map(({ id }) => [id, id - 1]));
    client.socket.destroy();
  });

  test.each([
    ['requests', { maxClientRequests: 10 }, 1],
    ['bytes of requests', { maxClientRequestBytes: 10_000 }, 1000],
  ])('stops reading from a client with too many %s in flight, and still serves others', async (_, limits, size) => {
    const held: Call[] = [];
    const onCall: CallHandler = (call) =>
      void (call.payload.length === 5 ? call.respond(call.payload) : held.push(call));
    const { transport, address } = await world.start({ nodeId: '1', onCall, limits });
    const greedy = await rawClient(address);
    // The server handles everything in one socket read, so add padding to spread the requests over many reads.
    const padding = new Uint8Array(70_000);
    for (let id = 1; id <= 100; id += 1) {
      greedy.send(frame(FrameKind.calls, encodeCalls([{ id, payload: new Uint8Array(size) }])));
      if (id % 10 === 0) greedy.send(frame(FrameKind.calls, encodeCalls([{ id: 1000 + id, payload: padding }])));
    }
    const other = world.connector().connect(address);
    for (let i = 0; i < 30; i += 1) {
      expect((await other.request(new Uint8Array(5))).length).toBe(5);
      await turn();
    }
    expect(held.length).toBeLessThan(30);
    expect(transport.stats().requests).toBe(held.length);
    // Responding lets the server resume reading until all requests are served.
    let responded = 0;
    await until(() => {
      for (const call of held.splice(0)) {
        call.respond(new Uint8Array(0));
        responded += 1;
      }
      return responded === 110;
    }, 'all are served');
    expect(transport.stats().requests).toBe(0);
    greedy.socket.destroy();
  });

  test('sends a response of 32 KiB or more in its own frame, in order with the small ones', async () => {
    const client = await rawClient((await world.start({ nodeId: '1', onCall: echo })).address);
    const payloads = [1, 2, 32_768, 3, 32_767, 4, 40_000, 50_000].map((bytes) => pattern(bytes, bytes));
    client.send(frame(FrameKind.calls, encodeCalls(payloads.map((payload, id) => ({ id, payload })))));
    const batches = () =>
      client.frames.filter(({ kind }) => kind === FrameKind.replies).map(({ payload }) => decodeReplies(payload));
    await until(() => batches().flat().length === payloads.length, 'all responses arrive');
    expect(batches().map((replies) => replies.map(({ id }) => id))).toEqual([[0, 1], [2], [3, 4, 5], [6], [7]]);
    for (const { id, payload } of batches().flat()) expect(Buffer.compare(payload!, payloads[id]!)).toBe(0);
  });

  test('queues few responses for a client that does not read them, and serves the others', async () => {
    let served = 0;
    const { address } = await world.start({
      nodeId: '1',
      onCall(call) {
        if (call.payload.length === 2) served += 1;
        call.respond(new Uint8Array(100_000));
      },
    });
    const slow = await rawClient(address);
    slow.socket.pause();
    const other = world.connector().connect(address);
    // The server handles everything in one socket read, so add padding to spread the requests over many reads.
    const padding = new Uint8Array(70_000);
    for (let id = 1; id <= 1000; id += 1) {
      slow.send(frame(FrameKind.calls, encodeCalls([{ id, payload: new Uint8Array(2) }])));
      if (id % 10 === 0) slow.send(frame(FrameKind.calls, encodeCalls([{ id: 1000 + id, payload: padding }])));
      if (id % 50 === 0) expect((await other.request(Uint8Array.of(1))).length).toBe(100_000);
    }
    // The socket buffers on both sides can hold 10 MB, and the node queues another 4 MB.
    expect(served).toBeLessThan(200);
    slow.socket.resume();
    await until(() => served === 1000, 'all are served');
    const replies = (): number =>
      slow.frames.flatMap(({ kind, payload }) => (kind === FrameKind.replies ? decodeReplies(payload) : [])).length;
    await until(() => slow.frames.length >= 100 && replies() === 1100, 'all responses arrive');
    slow.socket.destroy();
  });

  test('rejects responses beyond its limit instead of queueing them', async () => {
    const held: Call[] = [];
    const limits = { maxClientReplyBytes: 1_000_000 };
    const { address } = await world.start({ nodeId: '1', limits, onCall: (call) => void held.push(call) });
    const channel = world.connector().connect(address);
    const ends = Array.from({ length: 8 }, () =>
      channel.request(new Uint8Array(1)).then(({ length }) => length, String),
    );
    await until(() => held.length === 8, 'they arrive');
    // The first response is sent regardless of its size.
    for (const [i, call] of held.entries()) call.respond(new Uint8Array(i === 0 ? 2_000_000 : 400_000));
    const refused = expect.stringMatching(/too many unread responses \(\d+ bytes\); request less data at a time/);
    expect(await Promise.all(ends)).toEqual([2_000_000, ...Array.from({ length: 7 }, () => refused)]);
    const next = outcomeOf(channel.request(new Uint8Array(1)));
    await until(() => held.length === 9, 'it arrives');
    held[8]?.respond(new Uint8Array(400_000));
    expect(await next).toBe('received 400000');
  });

  test('never rejects a small response, because it may report a committed command', async () => {
    const held: Call[] = [];
    const limits = { maxClientReplyBytes: 1_000_000 };
    const { address } = await world.start({ nodeId: '1', limits, onCall: (call) => void held.push(call) });
    const channel = world.connector().connect(address);
    const ends = Array.from({ length: 3 }, () => outcomeOf(channel.request(new Uint8Array(1))));
    await until(() => held.length === 3, 'they arrive');
    held[0]?.respond(new Uint8Array(2_000_000));
    held[1]?.respond(new Uint8Array(4096));
    held[2]?.respond(new Uint8Array(4097));
    expect(await Promise.all(ends)).toEqual(['received 2000000', 'received 4096', 'RAFT_CHANNEL_REFUSED maybe']);
  });

  test('disconnects a client that stops reading, even with only one response pending', async () => {
    const { address } = await world.start({
      nodeId: '1',
      logger: log.logger,
      // Must exceed any pause on a busy machine, or the other client would time out too.
      limits: { silenceTimeoutMs: 2000 },
      onCall: (call) => call.respond(new Uint8Array(20_000_000)),
    });
    const idle = world.connector().connect(address);
    await idle.request(new Uint8Array(1));
    const slow = await rawClient(address);
    slow.socket.pause();
    slow.send(frame(FrameKind.calls, encodeCalls([{ id: 1, payload: new Uint8Array(1) }])));
    await until(() => log.at('warn').length > 0, 'a log line');
    expect(log.at('warn')).toEqual([expect.stringMatching(/the client is not reading its responses/)]);
    slow.socket.destroy();
    // A client with no pending responses can stay silent indefinitely.
    expect(await outcomeOf(idle.request(new Uint8Array(1)))).toBe('received 20000000');
    expect(log.at('warn').length).toBe(1);
  });

  /**
   * Starts a client that requests far more than it reads, and reads in short bursts for longer than the frame timeout.
   */
  async function readInRounds(limits: { maxClientRequests?: number }, beforeRound?: (client: Raw) => void) {
    const clock = virtualClock({ holdDeferred: true });
    const { address, transport } = await world.start({
      nodeId: '1',
      clock,
      logger: log.logger,
      limits: { frameTimeoutMs: 1000, silenceTimeoutMs: 60_000, ...limits },
      onCall: (call) => call.whenRoom!(1e6, () => call.respond(new Uint8Array(1e6))),
    });
    const client = await rawClient(address);
    client.socket.pause();
    const batch = Array.from({ length: 1000 }, (_, id) => ({ id, payload: new Uint8Array(0) }));
    client.send(frame(FrameKind.calls, encodeCalls(batch)));
    await until(() => transport.stats().requests > 0, 'the calls have arrived');
    for (let round = 0; round < 4; round++) {
      const { requests } = transport.stats();
      beforeRound?.(client);
      client.socket.resume();
      await until(() => transport.stats().requests < requests - 1, 'it has read');
      client.socket.pause();
      clock.advanceSync(600);
    }
    return { clock, transport, client };
  }

  test('disconnects a client that pings without reading, but not one that reads occasionally', async () => {
    const ping = (raw: Raw): void => raw.send(frame(FrameKind.ping, new Uint8Array(0)));
    const { clock, transport, client } = await readInRounds({}, ping);
    expect(log.at('warn')).toEqual([]);
    await until(() => (ping(client), clock.advanceSync(100), transport.stats().clients === 0), 'it is disconnected');
    expect(log.at('warn')).toEqual([
      expect.stringMatching(/a client.*it has not read any data for 1000 ms \(\d+ bytes pending\)$/),
    ]);
    client.socket.destroy();
  });

  test('disconnects a client that stops reading while backpressure has paused its connection', async () => {
    const limits = { maxClientRequests: 100 };
    const { clock, transport, client } = await readInRounds(limits);
    expect(log.at('warn')).toEqual([]);
    expect(transport.stats().requests).toBeGreaterThan(limits.maxClientRequests);
    await until(() => (clock.advanceSync(100), transport.stats().clients === 0), 'it is disconnected');
    expect(log.at('warn')).toEqual([expect.stringMatching(/a client.*it has not read any data for 1000 ms/)]);
    client.socket.destroy();
  });

  test('does not count time paused by backpressure toward the frame timeout', async () => {
    const [clock, held] = [virtualClock({ holdDeferred: true }), [] as Call[]];
    const limits = { frameTimeoutMs: 1000, maxClientRequests: 1 };
    const { address } = await world.start({
      nodeId: '1',
      clock,
      logger: log.logger,
      limits,
      onCall: (call) => void held.push(call),
    });
    const client = await rawClient(address);
    const call = (id: number, bytes: number) =>
      frame(FrameKind.calls, encodeCalls([{ id, payload: new Uint8Array(bytes) }]));
    // The second frame spans many socket reads.
    client.send(call(1, 1), call(2, 1_000_000));
    await until(() => held.length === 1, 'the first has arrived');
    clock.advanceSync(2000);
    held[0]!.respond(new Uint8Array(0));
    await until(() => held.length === 2 || log.at('warn').length > 0, 'the second has arrived');
    expect(log.at('warn')).toEqual([]);
  });

  test('stops reading from a client that does not read its error responses', async () => {
    let served = 0;
    const error = 'e'.repeat(100_000);
    const { address } = await world.start({
      nodeId: '1',
      logger: log.logger,
      limits: { silenceTimeoutMs: 300 },
      onCall(call) {
        served += 1;
        call.fail(error);
      },
    });
    const slow = await rawClient(address);
    slow.socket.pause();
    const payload = new Uint8Array(10_000);
    for (let id = 1; id <= 1000; id += 1) slow.send(frame(FrameKind.calls, encodeCalls([{ id, payload }])));
    await until(() => log.at('warn').length > 0, 'it is disconnected');
    expect(served).toBeLessThan(300);
    slow.socket.destroy();
  });

  test('serves peers while a client is slow', async () => {
    const { transport, address } = await world.start({
      nodeId: '1',
      onCall: (call) => call.respond(new Uint8Array(5_000_000)),
    });
    const slow = await rawClient(address);
    slow.socket.pause();
    slow.send(frame(FrameKind.calls, encodeCalls([1, 2, 3].map((id) => ({ id, payload: new Uint8Array(1) })))));
    const peer = await world.start({ nodeId: '2' });
    const box = inbox();
    transport.attach('g', box);
    peer.transport.setPeers('g', new Map([['1', address]]));
    await sendUntilReceived(peer.transport, (i) => numbered('2', '1', i), box);
    slow.socket.destroy();
  });

  test('returns an error if a response does not fit in a frame', async () => {
    const { address } = await world.start({
      nodeId: '1',
      limits: { maxFrameBytes: 10_000 },
      onCall: (call) => call.respond(new Uint8Array(call.payload.length * 100)),
    });
    const channel = world.connector().connect(address);
    await expect(channel.request(new Uint8Array(100))).rejects.toThrow(/the response of 10000 bytes is too large/);
    expect(await outcomeOf(channel.request(new Uint8Array(50)))).toBe('received 5000');
  });

  test('cancels an aborted call, and drops its late response', async () => {
    const held: Call[] = [];
    const { transport, address } = await world.start({ nodeId: '1', onCall: (call) => void held.push(call) });
    const client = await rawClient(address);
    client.send(frame(FrameKind.calls, encodeCalls([{ id: 1, payload: new Uint8Array(1) }])));
    await until(() => held.length === 1, 'it arrives');
    let cancelled = 0;
    held[0]!.oncancel = () => (cancelled += 1);
    const cancellations = encodeCalls([1, 1, 99].map((id) => ({ id, payload: new Uint8Array(0), cancel: true })));
    client.send(frame(FrameKind.calls, cancellations));
    await until(() => cancelled === 1, 'it is cancelled');
    held[0]!.respond(new Uint8Array(1));
    await turn();
    expect([cancelled, client.frames.length, transport.stats().requests]).toEqual([1, 1, 0]);
    client.socket.destroy();
  });
});

describe('a channel', () => {
  /** Opens a channel to a raw server that does not respond to requests unless the test does. */
  async function toRaw(options = {}): Promise<{ channel: Channel; raw: () => Raw }> {
    server = await rawServer({ nodeId: '1' });
    const channel = world.connector(options).connect(server.address);
    return { channel, raw: () => server!.connections.at(-1)! };
  }

  const reply = (id: number): Buffer =>
    frame(FrameKind.replies, encodeReplies([{ id, payload: Uint8Array.of(id), error: undefined }]));

  test('connects on the first request, and sends the requests of one event-loop iteration in one frame', async () => {
    const { channel, raw } = await toRaw();
    await turn();
    expect(server?.connections.length).toBe(0);
    const first = channel.request(new Uint8Array(10));
    await until(() => (server?.connections.length ?? 0) === 1 && calls(raw()).length === 1, 'it arrives');
    const rest = [2, 3, 4].map(() => channel.request(new Uint8Array(10)));
    await Promise.resolve();
    rest.push(channel.request(new Uint8Array(10)));
    await until(() => calls(raw()).length > 1, 'they arrive');
    expect(calls(raw()).length).toBe(2);
    raw().send(...[1, 2, 3, 4, 5].map(reply));
    expect((await Promise.all([first, ...rest])).map(([id]) => id)).toEqual([1, 2, 3, 4, 5]);
  });

  test('sends a burst in order, in parts that grow with the requests in flight', async () => {
    const { channel, raw } = await toRaw();
    void outcomeOf(channel.request(new Uint8Array(1)));
    await until(() => (server?.connections.length ?? 0) === 1 && calls(raw()).length === 1, 'it arrives');
    for (let id = 2; id <= 400; id++) void outcomeOf(channel.request(new Uint8Array(1)));
    const parts = () =>
      raw().frames.flatMap(({ kind, payload }) => (kind === FrameKind.calls ? [decodeCalls(payload)] : []));
    await until(() => parts().flat().length === 400, 'they arrive');
    expect(parts().map(({ length }) => length)).toEqual([1, 32, 32, 32, 32, 32, 32, 32, 33, 37, 43, 49, 13]);
    expect(
      parts()
        .flat()
        .every(({ id }, at) => id === at + 1),
    ).toBe(true);
  });

  test('passes a late response to onLateAnswer, and cancels timed-out requests without that callback', async () => {
    const clock = virtualClock({ holdDeferred: true });
    const { channel, raw } = await toRaw({ clock });
    const late: number[] = [];
    const onLateAnswer = (response: Uint8Array): void => void late.push(...response);
    const times = { timeoutMs: 100, receivingTimeoutMs: 60_000 };
    const requests = [
      channel.request(new Uint8Array(1), { ...times, onLateAnswer }),
      channel.request(new Uint8Array(1), times),
    ];
    await until(() => (server?.connections.length ?? 0) === 1 && calls(raw()).length === 1, 'they arrive');
    clock.advanceSync(100);
    expect(await Promise.all(requests.map(outcomeOf))).toEqual(['RAFT_TIMEOUT maybe', 'RAFT_TIMEOUT maybe']);
    await until(() => calls(raw()).length === 2, 'one is cancelled');
    const { payload } = raw().frames.findLast(({ kind }) => kind === FrameKind.calls)!;
    expect(decodeCalls(payload)).toMatchObject([{ id: 2, cancel: true }]);
    const last = channel.request(new Uint8Array(1));
    raw().send(reply(1), reply(2), reply(1), reply(3));
    await last;
    expect(late).toEqual([1]);
  });

  test('rejects sent requests as maybe delivered when it is disconnected, and reconnects on a later request', async () => {
    const { channel, raw } = await toRaw();
    const sent = channel.request(new Uint8Array(1));
    await until(() => (server?.connections.length ?? 0) === 1 && calls(raw()).length === 1, 'it arrives');
    raw().socket.destroy();
    expect(await outcomeOf(sent)).toBe('RAFT_CHANNEL_LOST maybe');
    // The connection was short-lived, so the channel backs off before a request gets through.
    let next: Promise<string> = Promise.resolve('');
    await until(() => {
      if (server!.connections.length === 1) next = outcomeOf(channel.request(new Uint8Array(1)));
      return server!.connections.length === 2 && calls(raw()).length === 1;
    }, 'it reconnects');
    const [call] = decodeCalls(raw().frames.at(-1)!.payload);
    raw().send(reply(call!.id));
    const again = await next;
    expect(again).toBe('received 1');
  });

  test('rejects requests as not delivered if the server never completes the handshake', async () => {
    server = await rawServer({ nodeId: '1', reply: false });
    const channel = world
      .connector({ limits: { handshakeTimeoutMs: 80, minBackoffMs: 5000, maxBackoffMs: 5000 } })
      .connect(server.address);
    expect(await outcomeOf(channel.request(new Uint8Array(1), { timeoutMs: 20 }))).toBe('RAFT_TIMEOUT no');
    expect(await outcomeOf(channel.request(new Uint8Array(1)))).toBe('RAFT_CHANNEL_LOST no');
    // During the backoff, requests fail immediately.
    const later = new Promise((resolve) => {
      setImmediate(resolve, 'later');
    });
    expect(await Promise.race([outcomeOf(channel.request(new Uint8Array(1))), later])).toBe('RAFT_CHANNEL_LOST no');
    expect(server.connections.length).toBe(1);
  });

  test('times out each request at its own deadline, using one timer', async () => {
    const clock = virtualClock({ holdDeferred: true });
    const { channel, raw } = await toRaw({ clock });
    const ends: string[] = [];
    const note = async (name: string, timeoutMs: number): Promise<void> => {
      ends.push(`${name} ${await outcomeOf(channel.request(new Uint8Array(1), { timeoutMs }))}`);
    };
    const requests = [note('late', 150), note('soon', 50), note('later', 250), note('never', Infinity)];
    await until(() => (server?.connections.length ?? 0) === 1 && calls(raw()).length === 1, 'they arrive');
    for (const [at, deadline] of [50, 150, 250].entries()) {
      clock.advanceSync(deadline - clock.now() - 1);
      await turn();
      expect(ends).toHaveLength(at);
      clock.advanceSync(1);
      await turn();
    }
    expect(ends).toEqual(['soon RAFT_TIMEOUT maybe', 'late RAFT_TIMEOUT maybe', 'later RAFT_TIMEOUT maybe']);
    raw().send(reply(1), reply(2), reply(4));
    await requests[3];
    // Late responses are ignored, and the request without a timeout still gets its response.
    expect(ends[3]).toBe('never received 1');
    await until(() => calls(raw()).length > 1, 'the server receives the cancellations');
  });

  test('leaves no listener on a signal that many requests share', async () => {
    const { address } = await world.start({ nodeId: '1', onCall: echo });
    const channel = world.connector().connect(address);
    const { signal } = new AbortController();
    await Promise.all(Array.from({ length: 5 }, () => channel.request(new Uint8Array(1), { signal })));
    expect(getEventListeners(signal, 'abort')).toEqual([]);
  });

  test('rejects requests as not delivered while it is at capacity', async () => {
    const { channel, raw } = await toRaw({ limits: { maxQueuedBytes: 1000 }, maxRequests: 10 });
    const first = channel.request(new Uint8Array(900));
    expect(await outcomeOf(channel.request(new Uint8Array(200)))).toBe('RAFT_CHANNEL_BUSY no');
    const small = Array.from({ length: 9 }, () => channel.request(new Uint8Array(1)));
    expect(await outcomeOf(channel.request(new Uint8Array(1)))).toBe('RAFT_CHANNEL_BUSY no');
    await until(() => (server?.connections.length ?? 0) === 1 && calls(raw()).length === 1, 'they arrive');
    raw().send(...Array.from({ length: 10 }, (_, i) => reply(i + 1)));
    await Promise.all([first, ...small]);
    const next = channel.request(new Uint8Array(1000));
    await until(() => calls(raw()).length === 2, 'it arrives');
    raw().send(reply(11));
    expect((await next)[0]).toBe(11);
  });

  test('limits its queue if the server does not read', async () => {
    server = await rawServer({ nodeId: '1' });
    const channel = world.connector({ limits: { maxQueuedBytes: 3_000_000 } }).connect(server.address);
    const ends: Promise<string>[] = [outcomeOf(channel.request(new Uint8Array(1)))];
    await until(() => (server?.connections[0]?.frames.length ?? 0) === 2, 'the first arrives');
    server.connections[0]!.socket.pause();
    let busy = 0;
    for (let i = 0; i < 300; i += 1) {
      const end = outcomeOf(channel.request(new Uint8Array(100_000)));
      ends.push(end.then((outcome) => ((busy += outcome === 'RAFT_CHANNEL_BUSY no' ? 1 : 0), outcome)));
      await turn();
    }
    expect(busy).toBeGreaterThan(100);
    channel.close();
    const outcomes = await Promise.all(ends);
    expect(outcomes.filter((outcome) => outcome === 'RAFT_CHANNEL_LOST maybe').length).toBe(301 - busy);
  });

  test('rejects a request that does not fit in a frame', async () => {
    const { address } = await world.start({ nodeId: '1', onCall: echo });
    const channel = world.connector({ limits: { maxFrameBytes: 1000 } }).connect(address);
    expect(await outcomeOf(channel.request(pattern(1000, 1)))).toBe('RAFT_CHANNEL_REFUSED no');
    expect(await outcomeOf(channel.request(pattern(900, 1)))).toBe('received 900');
  });

  test.each([
    ['a bad checksum', frame(FrameKind.replies, new Uint8Array(3), 1)],
    ['an unexpected frame kind', frame(FrameKind.envelope, new Uint8Array(0))],
    ['malformed replies', frame(FrameKind.replies, Buffer.from('0aff', 'hex'))],
  ])('closes after receiving %s from the server', async (_, bytes) => {
    const { channel, raw } = await toRaw({ logger: log.logger });
    const request = channel.request(new Uint8Array(1));
    await until(() => (server?.connections.length ?? 0) === 1 && calls(raw()).length === 1, 'it arrives');
    raw().send(bytes);
    expect(await outcomeOf(request)).toBe('RAFT_CHANNEL_LOST maybe');
    expect(log.at('warn').length).toBe(1);
  });

  test('closes if the server goes silent while a request is pending', async () => {
    const clock = virtualClock({ holdDeferred: true });
    const { channel, raw } = await toRaw({ clock, limits: { silenceTimeoutMs: 60 } });
    const end = outcomeOf(channel.request(new Uint8Array(1), { timeoutMs: 30_000 }));
    await until(() => (server?.connections.length ?? 0) === 1 && calls(raw()).length === 1, 'it arrives');
    clock.advanceSync(60);
    expect(await end).toBe('RAFT_CHANNEL_LOST maybe');
    expect(raw().frames.filter(({ kind }) => kind === FrameKind.ping)).toHaveLength(1);
  });

  test('treats a malformed address like an unreachable server', async () => {
    const channel = world.connector().connect('nonsense');
    await expect(channel.request(new Uint8Array(1))).rejects.toThrow(/host:port/);
    expect(await outcomeOf(channel.request(new Uint8Array(1)))).toBe('RAFT_CHANNEL_LOST no');
  });
});
