import type { Clock } from '../../clock.js';
import { checkedChunk } from './checked-calls.js';

const SLICE_MS = 10;
/** The largest chunk does not count, or a stream that has yielded its whole state at once could not reach its end. */
const MAX_AHEAD_BYTES = 64 * 1024 * 1024;
const MIN_BLOCK_BYTES = 1024;
const MAX_BLOCK_BYTES = 256 * 1024;

/**
 * Copies a snapshot as fast as the state machine yields it, so that commands do not also wait for the consumer. Only the
 * part that the consumer has not taken stays in memory. Calls `onEnd` when the state is no longer needed.
 */
export function readAhead(
  open: () => AsyncIterable<Uint8Array>,
  clock: Clock,
  onEnd: () => void,
): AsyncIterableIterator<Uint8Array> {
  const ready: Uint8Array[] = [];
  let wake: (() => void) | undefined;
  let taken: (() => void) | undefined;
  let aheadBytes = 0;
  let isRead = false;
  let isClosed = false;

  // The first slice is deferred too. A snapshot begins right after a batch, whose callers are about to run their codecs.
  const nextSlice = (): Promise<void> => new Promise((resolve) => clock.defer(resolve));

  async function read(): Promise<void> {
    let block = new Uint8Array(0);
    let used = 0;
    let limit = MAX_AHEAD_BYTES;
    await nextSlice();
    if (isClosed) return;
    let until = clock.now() + SLICE_MS;
    // Open the stream only now. A Node.js stream that fails before it is iterated would crash the process.
    for await (const given of open()) {
      if (isClosed) return;
      const chunk = checkedChunk(given);
      if (used + chunk.length > block.length) {
        if (used > 0) ready.push(block.subarray(0, used));
        wake?.();
        const size = Math.min(Math.max(MIN_BLOCK_BYTES, 2 * block.length), MAX_BLOCK_BYTES);
        [block, used] = [new Uint8Array(Math.max(size, chunk.length)), 0];
      }
      block.set(chunk, used);
      used += chunk.length;
      aheadBytes += chunk.length;
      limit = Math.max(limit, MAX_AHEAD_BYTES + chunk.length);
      while (aheadBytes > limit && !isClosed) await new Promise<void>((resolve) => (taken = resolve));
      if (clock.now() < until) continue;
      await nextSlice();
      if (isClosed) return;
      until = clock.now() + SLICE_MS;
    }
    if (used > 0) ready.push(block.subarray(0, used));
  }

  const reading = read().finally(() => {
    isRead = true;
    onEnd();
    wake?.();
  });
  reading.catch(() => 'next() rethrows this error');
  const iterator: AsyncIterableIterator<Uint8Array> = {
    async next() {
      while (ready.length === 0 && !isRead) await new Promise<void>((resolve) => (wake = resolve));
      if (isRead) await reading;
      const value = ready.shift();
      aheadBytes -= value?.length ?? 0;
      taken?.();
      return value === undefined ? { done: true, value } : { done: false, value };
    },
    async return() {
      const wasRead = isRead;
      isClosed = true;
      ready.length = 0;
      taken?.();
      onEnd();
      if (!wasRead) await reading;
      return { done: true, value: undefined };
    },
    [Symbol.asyncIterator]: () => iterator,
  };
  return iterator;
}
