import { realTime } from '@raft/core/internal';

/** Converts `realTime.now()` to the application's clock. In Node.js, all threads count from the start of the process. */
let offsetMs = 0;

const nowMicros = (): number => (realTime.now() + offsetMs) * 1000;

/** The monotonic clock and the wall clock, read at the same moment. */
export interface ClockReading {
  readonly micros: number;
  readonly wallMs: number;
}

export function readClock(): ClockReading {
  return { micros: nowMicros(), wallMs: realTime.wallNow() };
}

/**
 * Sets this thread's clock from a reading that another thread has just sent. In Bun and Deno, `realTime.now()` counts
 * from the start of each thread, so only the wall clock can tell how old the reading is.
 */
export function alignClock({ micros, wallMs }: ClockReading): void {
  if ('bun' in process.versions || 'deno' in process.versions)
    offsetMs = micros / 1000 + (realTime.wallNow() - wallMs) - realTime.now();
}

/** A point in time that one thread sets and another reads, without a message. Clones share the same memory. */
export type SharedTime = BigInt64Array<SharedArrayBuffer>;

/** Returns a time that is infinitely long ago. */
export function newSharedTime(): SharedTime {
  return new BigInt64Array(new SharedArrayBuffer(2 * BigInt64Array.BYTES_PER_ELEMENT));
}

/** Sets the time to `ms` from now. */
export function setFromNow(time: SharedTime, ms: number): void {
  Atomics.store(time, 1, BigInt(Math.ceil(realTime.wallNow() + ms)));
  Atomics.store(time, 0, BigInt(Math.floor(nowMicros() + ms * 1000)));
}

/** Sets the time to infinitely long ago. */
export function clearTime(time: SharedTime): void {
  Atomics.store(time, 0, 0n);
}

/** Milliseconds from now until the time, by the monotonic clock. */
export function msUntil(time: SharedTime): number {
  const micros = Number(Atomics.load(time, 0));
  return micros === 0 ? Number.NEGATIVE_INFINITY : (micros - nowMicros()) / 1000;
}

/** Like {@link msUntil}, but by the wall clock, which keeps running while the machine is suspended. */
export function wallMsUntil(time: SharedTime): number {
  return Number(Atomics.load(time, 1)) - realTime.wallNow();
}
