import { expect, it } from 'vitest';
import { RateLimit } from '../../../src/node/snapshots/rate-limit.js';
import { SnapshotStream } from '../../../src/node/snapshots/stream.js';
import type { StreamChunk } from '../../../src/node/snapshots/stream.js';
import type { SnapshotReader } from '../../../src/storage.js';

const chunkBytes = 10;
const size = 400;

/** Sends a snapshot over a simulated link that takes `chunkMs` per chunk, and returns the total bytes sent. */
async function sentOver(chunkMs: number): Promise<number> {
  let now = 1000;
  let timers: { readonly at: number; readonly task: () => void }[] = [];
  const setTimer = (at: number, task: () => void) => {
    const timer = { at, task };
    timers.push(timer);
    return { cancel: () => void (timers = timers.filter((each) => each !== timer)) };
  };
  const clock = { now: () => now, setTimer, defer: (task: () => void) => setImmediate(task) };
  const reader = {
    size,
    async *chunks(from: number) {
      yield new Uint8Array(size - from);
    },
  } as unknown as SnapshotReader;
  let sent = 0;
  let freeAt = now;
  let wanted = 0;
  const arrive = ({ offset, data, done }: StreamChunk): void => {
    if (offset === wanted) wanted += data.length;
    stream.handleResponse({ offset: wanted, outcome: done && wanted === size ? 'installed' : 'continue' });
  };
  const send = (chunk: StreamChunk): void => {
    sent += chunk.data.length;
    freeAt = Math.max(freeAt, now) + chunkMs;
    setTimer(freeAt, () => arrive(chunk));
  };
  const rateLimit = new RateLimit(Number.POSITIVE_INFINITY);
  const stream = new SnapshotStream({ clock, reader, chunkBytes, silenceMs: 1000, rateLimit, send });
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
  return sent;
}

it('retransmits little data on a link where one chunk takes longer than the default timeout', async () => {
  expect(await sentOver(100)).toBe(size);
  expect(await sentOver(1100)).toBeLessThan(1.5 * size);
  expect(await sentOver(2500)).toBeLessThan(1.5 * size);
});
