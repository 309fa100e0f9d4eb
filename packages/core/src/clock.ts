import { realTime } from './util/real-time.js';
import type { Timer } from './util/real-time.js';

export type { Timer };

/** A node's source of time and timers. A simulator provides its own. */
export interface Clock {
  /** Milliseconds on a monotonic clock. */
  now(): number;
  /**
   * Wall-clock time in milliseconds. It can jump, but unlike `now()` it is sure to advance while the machine is
   * suspended. Leases and staleness bounds therefore expire as soon as either clock says so. If omitted, only `now()`
   * is used.
   */
  wallNow?(): number;
  /** Runs `task` once when `now()` has reached `at` (milliseconds). */
  setTimer(at: number, task: () => void): Timer;
  /** Runs `task` after the callbacks that are ready in this event-loop iteration, so their work can be batched. */
  defer(task: () => void): void;
}

export const wallTimeOf = (clock: Clock): number => clock.wallNow?.() ?? clock.now();

/** A number from [0, 1). */
export type Random = () => number;

/** The maximum `setTimeout` delay in milliseconds. Longer delays fire immediately. */
const MAX_DELAY_MS = 2 ** 31 - 1;

/** Returns the clock of the process, or of the page in a browser. Fake timers do not affect it. */
export function systemClock(): Clock {
  return theClock;
}

const theClock: Clock = {
  now: () => realTime.now(),
  wallNow: () => realTime.wallNow(),
  setTimer(at, task) {
    // Timers count whole milliseconds, and may fire a little early.
    const arm = (): Timer => {
      const delayMs = Math.ceil(at - realTime.now());
      return realTime.setTimeout(fire, Math.min(Math.max(0, delayMs), MAX_DELAY_MS));
    };
    const fire = (): void => (realTime.now() < at ? void (timer = arm()) : task());
    let timer = arm();
    return { cancel: () => timer.cancel() };
  },
  defer,
};

/** Milliseconds for which deferred tasks run before the event loop may handle new input. */
const SLICE_MS = 10;

let deferred: (() => void)[] = [];
let isScheduled = false;

/** Runs all deferred tasks in the process together, so that messages from many groups to one peer are batched. */
function defer(task: () => void): void {
  deferred.push(task);
  if (!isScheduled) scheduleDeferred();
}

function scheduleDeferred(): void {
  isScheduled = true;
  realTime.setImmediate(runDeferred);
}

function runDeferred(): void {
  const tasks = deferred;
  const until = realTime.now() + SLICE_MS;
  deferred = [];
  isScheduled = false;
  let next = 0;
  try {
    do (tasks[next++] as () => void)();
    while (next < tasks.length && realTime.now() < until);
  } finally {
    // The other tasks run even if one has thrown.
    if (next < tasks.length) {
      deferred = [...tasks.slice(next), ...deferred];
      if (!isScheduled) scheduleDeferred();
    }
  }
}

/**
 * Returns a source of pseudo-random numbers that are the same for the same seed (mulberry32), for tests and
 * simulations.
 */
export function seededRandom(seed: number): Random {
  let state = seed >>> 0;
  return () => {
    state = (state + 0x6d2b79f5) >>> 0;
    let x = state;
    x = Math.imul(x ^ (x >>> 15), x | 1);
    x ^= x + Math.imul(x ^ (x >>> 7), x | 61);
    return ((x ^ (x >>> 14)) >>> 0) / 4_294_967_296;
  };
}
