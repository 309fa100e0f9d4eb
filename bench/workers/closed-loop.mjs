// The load of `pnpm bench table`, which is the same for every target: each caller has one request in flight.
import { createHistogram } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';

/** @import { Load, LoadResult } from '../harness/cluster.mjs' */

export const value = Buffer.alloc(256, 'raft');

/**
 * Callers take the keys in turn. The load continues after the measurement until it has made `calls` calls, and the
 * operation `fill` until it has written every key. Rejects if a request fails.
 * @param {Load} load
 * @param {(key: string, caller: number) => Promise<unknown>} send
 * @returns {Promise<LoadResult>}
 */
export async function runClosedLoop({ callers, seconds, warmUp, operation, keys = 10_000, calls = 0 }, send) {
  const latency = createHistogram();
  let requests = 0;
  let maxRequests = Infinity;
  let isMeasuring = false;
  const loops = Promise.all(
    Array.from({ length: callers }, async (_, caller) => {
      for (let sentAt = performance.now(); requests < maxRequests;) {
        await send(`bench/${String(requests++ % keys).padStart(8, '0')}`, caller);
        const now = performance.now();
        if (isMeasuring) latency.record(Math.max(1, Math.round(1000 * (now - sentAt))));
        sentAt = now;
      }
    }),
  );
  if (warmUp > 0) await Promise.race([sleep(1000 * warmUp), loops]);
  isMeasuring = true;
  const startedAt = performance.now();
  await Promise.race([sleep(1000 * seconds), loops]);
  const perSecond = (1000 * latency.count) / (performance.now() - startedAt);
  isMeasuring = false;
  maxRequests = operation === 'fill' ? keys : calls;
  await loops;
  const [p50Ms, p99Ms] = [50, 99].map((percentile) => latency.percentile(percentile) / 1000);
  return { perSecond, p50Ms, p99Ms };
}
