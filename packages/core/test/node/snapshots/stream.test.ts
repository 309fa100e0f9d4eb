import { expect, it } from 'vitest';
import { RateLimit } from '../../../src/node/snapshots/transfer/rate-limit.js';
import { SnapshotStream } from '../../../src/node/snapshots/transfer/stream.js';
import type { StreamChunk } from '../../../src/node/snapshots/transfer/stream.js';
import type { SnapshotReader } from '../../../src/storage.js';

const chunkBytes = 10;
const size = 400;

/**
 * Sends a snapshot over a simulated link that takes `chunkMs` per chunk. Returns the total bytes sent, the longest
 * time that the link was idle, and the chunks in flight after each send.
 */
async function transfer(
  chunkMs: number,
  isLost: (chunk: StreamChunk) => boolean = () => false,
  { roundTripMs = 0, maxInflightBytes = 2 ** 24, bytes = size, queuedChunks = Infinity } = {},
): Promise<{ sent: number; idleMs: number; inFlight: number[] }> {
  let now = 1000;
  let timers: { readonly at: number; readonly task: () => void }[] = [];
  const setTimer = (at: number, task: () => void) => {
    const timer = { at, task };
    timers.push(timer);
    return { cancel: () => void (timers = timers.filter((each) => each !== timer)) };
  };
  const clock = { now: () => now, setTimer, defer: (task: () => void) => setImmediate(task) };
  const reader = {
    size: bytes,
    async *chunks(from: number) {
      yield new Uint8Array(bytes - from);
    },
  } as unknown as SnapshotReader;
  let sent = 0;
  let idleMs = 0;
  let freeAt = now;
  let wanted = 0;
  const inFlight: number[] = [];
  const arrive = ({ offset, data, done }: StreamChunk): void => {
    if (offset === wanted) wanted += data.length;
    stream.handleResponse({ offset: wanted, outcome: done && wanted === bytes ? 'installed' : 'continue' });
  };
  const send = (chunk: StreamChunk): void => {
    sent += chunk.data.length;
    inFlight.push((stream.sent - stream.acked) / chunkBytes);
    if (freeAt - now >= queuedChunks * chunkMs) return;
    idleMs = Math.max(idleMs, now - freeAt);
    freeAt = Math.max(freeAt, now) + chunkMs;
    if (!isLost(chunk)) setTimer(freeAt + roundTripMs, () => arrive(chunk));
  };
  const rateLimit = new RateLimit(Number.POSITIVE_INFINITY);
  const stream = new SnapshotStream({ clock, reader, chunkBytes, maxInflightBytes, silenceMs: 1000, rateLimit, send });
  let end: string | undefined;
  void stream.run().then((how) => (end = how));
  while (end === undefined) {
    await new Promise((resolve) => setImmediate(resolve));
    const next = timers.toSorted((a, b) => a.at - b.at)[0];
    if (next === undefined) continue;
    timers = timers.filter((each) => each !== next);
    now = Math.max(now, next.at);
    next.task();
  }
  expect(end).toBe('installed');
  return { sent, idleMs, inFlight };
}

it('retransmits little data on a link where one chunk takes longer than the default timeout', async () => {
  expect((await transfer(100)).sent).toBe(size);
  expect((await transfer(1100)).sent).toBeLessThan(1.5 * size);
  expect((await transfer(2500)).sent).toBeLessThan(1.5 * size);
});

it.for([
  { name: 'grows to what a follower of any release queues', chunkMs: 1, maxInflightBytes: 1000, chunks: 16 },
  { name: 'grows only as far as the bandwidth needs', chunkMs: 30, maxInflightBytes: 1000, chunks: 9 },
  { name: 'does not grow on a slow link', chunkMs: 250, maxInflightBytes: 1000, chunks: 4 },
  { name: 'stays within maxInflightBytes', chunkMs: 1, maxInflightBytes: 75, chunks: 7 },
  { name: 'holds one chunk that exceeds maxInflightBytes', chunkMs: 1, maxInflightBytes: 1, chunks: 1 },
])('the window $name', async ({ chunkMs, maxInflightBytes, chunks }) => {
  const { sent, inFlight } = await transfer(chunkMs, undefined, { roundTripMs: 150, maxInflightBytes, bytes: 1000 });
  expect([sent, Math.max(...inFlight)]).toEqual([1000, chunks]);
});

it('does not keep overflowing a short queue', async () => {
  const { sent } = await transfer(1, undefined, { queuedChunks: 5, bytes: 5000 });
  expect(sent).toBeLessThan(5500);
});

it('does not increase the timeout when consecutive chunks are lost on a fast link', async () => {
  // How often each chunk is lost. The follower keeps reporting a gap, and each timeout recovers only one chunk.
  const losses = [0, 2, 3, 4];
  const { idleMs } = await transfer(1, ({ offset }) => {
    const position = offset / chunkBytes;
    const left = losses[position] ?? 0;
    losses[position] = left - 1;
    return left > 0;
  });
  expect(idleMs).toBeLessThanOrEqual(1000);
});
