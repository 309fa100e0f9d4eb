import { createHistogram } from 'node:perf_hooks';
import type { RecordableHistogram } from 'node:perf_hooks';
import { RaftError } from '@raft/core';
import { sleep } from '@raft/core/internal';
import type { BenchRequest } from '../flags/request.js';

/** The key-value store under test. */
export interface Target {
  write(key: Uint8Array, value: Uint8Array): Promise<unknown>;
  read(key: Uint8Array): Promise<unknown>;
}

/** Latencies include only successful operations during the measurement. */
export interface LoadReport {
  readonly clients: number;
  readonly valueSize: number;
  readonly seconds: number;
  readonly writes: number;
  readonly writesPerSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly p999Ms: number;
  readonly maxMs: number;
  readonly errors: number;
  /** Number of errors by code. */
  readonly errorCodes: Readonly<Record<string, number>>;
  readonly reads?: {
    readonly count: number;
    readonly perSecond: number;
    readonly p50Ms: number;
    readonly p99Ms: number;
  };
}

/**
 * Milliseconds that a caller waits after an error, so that a cluster without a leader does not get requests in a busy
 * loop.
 */
const pauseAfterErrorMs = 10;

/** Grace period for in-flight operations after an interrupt. */
const graceMs = 1000;

export interface LoadOptions {
  /** Ends the load early; the report has what was measured until then. */
  readonly signal?: AbortSignal | undefined;
  /** Receives the measurements so far. */
  everySecond?(soFar: LoadReport): void;
}

interface Tally {
  readonly writes: RecordableHistogram;
  readonly reads: RecordableHistogram;
  readonly errorCodes: Map<string, number>;
  measuring: boolean;
  /** Callers start no further operation. */
  ended: boolean;
  /** Operations of all callers; the number chooses the next key. */
  operations: number;
  writesInFlight: number;
}

/** Runs callers in a closed loop: each has one operation in flight. */
export async function runLoad(request: BenchRequest, target: Target, options: LoadOptions = {}): Promise<LoadReport> {
  const { signal, everySecond } = options;
  const tally: Tally = {
    writes: createHistogram(),
    reads: createHistogram(),
    errorCodes: new Map(),
    measuring: request.warmUpMs === 0,
    ended: false,
    operations: 0,
    writesInFlight: 0,
  };
  const keys = Array.from({ length: request.keys }, (_, at) => Buffer.from(`bench/${String(at).padStart(8, '0')}`));
  const value = Buffer.alloc(request.valueSize, 'raft');

  async function call(): Promise<void> {
    let now = performance.now();
    while (!tally.ended) {
      const key = keys[tally.operations++ % keys.length] as Uint8Array;
      const isRead = request.reads > 0 && Math.random() < request.reads;
      const before = now;
      const writes = isRead ? 0 : 1;
      tally.writesInFlight += writes;
      try {
        await (isRead ? target.read(key) : target.write(key, value));
        tally.writesInFlight -= writes;
        now = performance.now();
        // A histogram records integers from 1, here microseconds.
        if (tally.measuring)
          (isRead ? tally.reads : tally.writes).record(Math.max(1, Math.round((now - before) * 1000)));
      } catch (error) {
        tally.writesInFlight -= writes;
        countError(tally, error);
        await sleep(pauseAfterErrorMs);
        now = performance.now();
      }
    }
  }

  const callers = Promise.all(Array.from({ length: request.clients }, call));
  if (!tally.measuring) {
    await sleep(request.warmUpMs, signal);
    tally.measuring = true;
  }
  const measuredFrom = performance.now();
  const measuredMs = (): number => performance.now() - measuredFrom;
  const isRunning = (): boolean => measuredMs() < request.durationMs && signal?.aborted !== true;
  for (let dueMs = 1000; isRunning();) {
    await sleep(Math.min(dueMs, request.durationMs) - measuredMs(), signal);
    // A timer may fire a little early.
    if (!isRunning() || measuredMs() < dueMs) continue;
    const soFar = report(request, tally, measuredMs() / 1000);
    everySecond?.(soFar);
    dueMs = 1000 * (Math.floor(soFar.seconds) + 1);
  }
  const seconds = measuredMs() / 1000;
  tally.measuring = false;
  tally.ended = true;
  await (signal?.aborted === true ? Promise.race([callers, sleep(graceMs)]) : callers);
  const unknown = (tally.errorCodes.get('RAFT_UNKNOWN_OUTCOME') ?? 0) + tally.writesInFlight;
  if (unknown > 0) tally.errorCodes.set('RAFT_UNKNOWN_OUTCOME', unknown);
  return report(request, tally, seconds);
}

function countError({ errorCodes, measuring }: Tally, error: unknown): void {
  // Any other error is a bug and terminates the command.
  if (!(error instanceof RaftError)) throw error;
  // Unknown outcomes count even outside the measurement.
  if (measuring || error.code === 'RAFT_UNKNOWN_OUTCOME')
    errorCodes.set(error.code, (errorCodes.get(error.code) ?? 0) + 1);
}

function report(request: BenchRequest, { writes, reads, errorCodes }: Tally, seconds: number): LoadReport {
  return {
    clients: request.clients,
    valueSize: request.valueSize,
    seconds: round(seconds),
    writes: writes.count,
    writesPerSecond: round(writes.count / seconds),
    p50Ms: latencyMs(writes, 50),
    p99Ms: latencyMs(writes, 99),
    p999Ms: latencyMs(writes, 99.9),
    maxMs: writes.count === 0 ? 0 : round(writes.max / 1000),
    errors: [...errorCodes.values()].reduce((sum, count) => sum + count, 0),
    errorCodes: Object.fromEntries(errorCodes),
    ...(request.reads === 0
      ? {}
      : {
          reads: {
            count: reads.count,
            perSecond: round(reads.count / seconds),
            p50Ms: latencyMs(reads, 50),
            p99Ms: latencyMs(reads, 99),
          },
        }),
  };
}

/** 0 without measurements. */
function latencyMs(histogram: RecordableHistogram, percentile: number): number {
  return histogram.count === 0 ? 0 : round(histogram.percentile(percentile) / 1000);
}

function round(value: number): number {
  return Math.round(value * 1000) / 1000;
}
