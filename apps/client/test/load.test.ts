import { setImmediate as nextTick } from 'node:timers/promises';
import { OverloadedError, seededRandom } from '@raft/core';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { seed } from '../../../tests/support/seed.js';
import { runLoad } from '../src/commands/load.js';

const request = { clients: 4, valueSize: 16, durationMs: 100, warmUpMs: 20, keys: 10, reads: 0 };

/** Each operation advances the clock by a millisecond, so a measurement includes as many on any machine. */
let nowMs = 0;

async function operation(): Promise<void> {
  await nextTick();
  nowMs += 1;
}

beforeEach(() => void vi.spyOn(performance, 'now').mockImplementation(() => nowMs));
afterEach(() => void vi.restoreAllMocks());

describe('the load generator', () => {
  it('keeps one operation in flight per caller, over a bounded number of keys', async () => {
    let inFlight = 0;
    let most = 0;
    const keys = new Set<string>();
    const report = await runLoad(request, {
      read: async () => undefined,
      async write(key, value) {
        keys.add(Buffer.from(key).toString());
        expect(value).toHaveLength(16);
        most = Math.max(most, ++inFlight);
        await operation();
        inFlight -= 1;
      },
    });
    expect(most).toBe(4);
    expect(keys.size).toBe(10);
    expect(report).toMatchObject({ clients: 4, valueSize: 16, errors: 0, errorCodes: {} });
    expect(report.writes).toBeGreaterThan(10);
    expect((report.writesPerSecond * report.seconds) / report.writes).toBeCloseTo(1, 1);
    expect(report.p50Ms).toBeGreaterThan(0);
    expect(report.maxMs).toBeGreaterThanOrEqual(report.p99Ms);
    expect(report.p99Ms).toBeGreaterThanOrEqual(report.p50Ms);
  });

  it('counts errors by code and excludes them from the latencies', async () => {
    const startedAt = process.hrtime.bigint();
    const report = await runLoad(request, {
      read: async () => undefined,
      write: async () => {
        await operation();
        throw new OverloadedError('try later');
      },
    });
    expect(report).toMatchObject({
      writes: 0,
      writesPerSecond: 0,
      p50Ms: 0,
      errorCodes: { RAFT_OVERLOADED: report.errors },
    });
    expect(report.errors).toBeGreaterThan(4);
    // Each of four callers pauses 10 ms after an error. A timer may fire a millisecond early.
    expect(Number(process.hrtime.bigint() - startedAt) / 1e6).toBeGreaterThan((report.errors / 4) * 9);
  });

  it(`mixes reads with writes (seed ${seed})`, async () => {
    vi.spyOn(Math, 'random').mockImplementation(seededRandom(seed));
    const report = await runLoad({ ...request, warmUpMs: 0, reads: 0.5 }, { read: operation, write: operation });
    expect(report.reads?.count).toBeGreaterThan(0);
    expect(report.writes).toBeGreaterThan(0);
  });
});
