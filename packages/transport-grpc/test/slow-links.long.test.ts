import { once } from 'node:events';
import { connect, createServer } from 'node:http2';
import type { Http2Session } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { systemClock } from '@raft/core';
import { expect, onTestFinished, test } from 'vitest';
import { skipStalls } from '../../../tests/support/stall-free-clock.js';
import { startLink } from '../../../tests/support/link.js';
import type { Link, LinkShape } from '../../../tests/support/link.js';
import { until } from '../../../tests/support/until.js';
import { numbered, openChannel, quick, startNode, withData } from './support/nodes.js';

skipStalls();

async function linkTo(target: string, shape: LinkShape): Promise<Link> {
  const link = await startLink({ target, ...shape });
  onTestFinished(() => link.close());
  return link;
}

/** With the default HTTP/2 window of 64 KiB, this much data would take 150 round trips. */
const bytes = 10_000_000;
const roundTripMs = 60;

test('a link with high latency carries megabytes per round trip, in both directions', async () => {
  const response = new Uint8Array(bytes);
  const b = await startNode({
    nodeId: '2',
    onCall: (call) => call.respond(call.payload.length === 1 ? response : call.payload.subarray(0, 1)),
  });
  const { address } = await linkTo(b.address, { roundTripMs });
  const a = await startNode();
  a.transport.setPeers('g', new Map([['2', address]]));
  await until(() => a.transport.stats().peers['2']?.connected === true, 'they are connected');
  const channel = openChannel(address);
  await channel.request(new Uint8Array(1000));
  const timed = async (work: () => Promise<unknown>): Promise<number> => {
    const from = systemClock().now();
    await work();
    return (systemClock().now() - from) / roundTripMs;
  };
  const toPeer = await timed(async () => {
    a.transport.send('g', [withData('1', '2', 1, bytes)]);
    await until(() => b.received.length > 0, 'it arrives');
  });
  const toServer = await timed(() => channel.request(new Uint8Array(bytes), { timeoutMs: 60_000 }));
  const toClient = await timed(() => channel.request(new Uint8Array(1), { timeoutMs: 60_000 }));
  for (const roundTrips of [toPeer, toServer, toClient]) expect(roundTrips).toBeLessThan(75);
});

/** The bandwidth-delay product of a 1 Gbit/s link with a 100 ms round trip. */
const bytesInFlight = 12_500_000;
const longHandshake = { handshakeTimeoutMs: 60_000 };

/** Checks the flow-control windows that the other side advertised in its first frames. */
async function expectWideWindows(session: Http2Session): Promise<void> {
  // Ping twice, because the first acknowledgment may overtake frames that are sent with it.
  for (let count = 0; count < 2; count++) await new Promise((resolve) => void session.ping(resolve));
  expect(session.remoteSettings.initialWindowSize, 'stream window').toBeGreaterThanOrEqual(bytesInFlight);
  expect(session.state.remoteWindowSize, 'session window').toBeGreaterThanOrEqual(bytesInFlight);
}

test('a server advertises windows for 1 Gbit/s with a round trip of 100 ms', async () => {
  const { address } = await startNode({ limits: longHandshake });
  const session = connect(`http://${address}`).on('error', () => {});
  onTestFinished(() => session.destroy());
  await once(session, 'remoteSettings');
  await expectWideWindows(session);
});

test.each(['peer', 'client'])('a %s advertises equally large windows when it connects', async (kind) => {
  const server = createServer();
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const dialed = new Promise<Http2Session>((resolve) => {
    server.on('stream', (stream) => resolve(stream.on('error', () => {}).session!));
  });
  if (kind === 'peer') (await startNode({ limits: longHandshake })).transport.setPeers('g', new Map([['2', address]]));
  else
    openChannel(address, { limits: longHandshake })
      .request(new Uint8Array(1))
      .catch(() => {});
  await expectWideWindows(await dialed);
});

test('slowly arriving data keeps peer and client connections alive in both directions', async () => {
  const silent = { ...quick, peerTimeoutMs: 600, silenceTimeoutMs: 600 };
  const megabyte = new Uint8Array(1_000_000);
  const b = await startNode({ nodeId: '2', limits: silent, onCall: (call) => call.respond(call.payload) });
  // A megabyte takes one second on this link, but fits in the socket buffers immediately.
  const { address } = await linkTo(b.address, { roundTripMs: 20, bitsPerSecond: 8_000_000 });
  const a = await startNode({ limits: silent });
  a.transport.setPeers('g', new Map([['2', address]]));
  await until(() => a.transport.stats().peers['2']?.connected === true, 'they are connected');
  const channel = openChannel(address, { limits: silent });
  a.transport.send('g', [withData('1', '2', 1, megabyte.length), numbered('1', '2', 2)]);
  expect(await channel.request(megabyte, { timeoutMs: 60_000 })).toHaveLength(megabyte.length);
  await until(() => b.received.length === 2, 'both arrive');
  // The small message was not delayed by the large one.
  expect(b.received.map(({ type }) => type)).toEqual(['requestVoteResponse', 'appendEntries']);
  expect(a.log.filter((line) => line.startsWith('warn'))).toEqual([]);
});

test('a client stays connected while pending responses exceed the socket buffers', async () => {
  const silent = { ...quick, silenceTimeoutMs: 600 };
  const megabyte = new Uint8Array(1_000_000);
  const b = await startNode({ limits: silent, onCall: (call) => call.whenRoom!(1e6, () => call.respond(megabyte)) });
  // At this speed, a full send buffer accepts more data about once per second.
  const { address } = await linkTo(b.address, { roundTripMs: 20, bitsPerSecond: 8_000_000 });
  const channel = openChannel(address, { limits: silent });
  const responses = Array.from({ length: 7 }, () => channel.request(new Uint8Array(1), { timeoutMs: 60_000 }));
  expect((await Promise.all(responses)).map(({ length }) => length)).toEqual(Array(7).fill(1e6));
});
