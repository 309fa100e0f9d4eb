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

export interface Timer {
  cancel(): void;
}

/** A number from [0, 1). */
export type Random = () => number;

interface Host {
  setTimeout(task: () => void, delayMs: number): unknown;
  clearTimeout(timer: unknown): void;
  setImmediate?: (task: () => void) => unknown;
  MessageChannel: new () => Record<'port1' | 'port2', { onmessage: unknown; postMessage(message: unknown): void }>;
  performance: { now(): number };
}

/** The maximum `setTimeout` delay in milliseconds. Longer delays fire immediately. */
const MAX_DELAY_MS = 2 ** 31 - 1;

/** Returns the clock of the process, or of the page in a browser. */
export function systemClock(): Clock {
  return theClock;
}

const theClock = makeClock();

function makeClock(): Clock {
  const host = globalThis as unknown as Host;
  return {
    now: () => host.performance.now(),
    wallNow: () => Date.now(),
    setTimer(at, task) {
      let timer: unknown;
      // Timers count whole milliseconds, and may fire a little early.
      const arm = (): void => {
        const delayMs = Math.ceil(at - host.performance.now());
        timer = host.setTimeout(fire, Math.min(Math.max(0, delayMs), MAX_DELAY_MS));
      };
      const fire = (): void => (host.performance.now() < at ? arm() : task());
      arm();
      return { cancel: () => host.clearTimeout(timer) };
    },
    defer,
  };
}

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
  const { setImmediate } = globalThis as unknown as Host;
  if (setImmediate) setImmediate(runDeferred);
  else postDeferred();
}

let channel: InstanceType<Host['MessageChannel']> | undefined;

/** Browser fallback. It avoids timers, which are delayed by milliseconds when nested and by a second in hidden tabs. */
function postDeferred(): void {
  channel ??= new (globalThis as unknown as Host).MessageChannel();
  channel.port1.onmessage = runDeferred;
  channel.port2.postMessage(undefined);
}

function runDeferred(): void {
  const tasks = deferred;
  const { performance } = globalThis as unknown as Host;
  const until = performance.now() + SLICE_MS;
  deferred = [];
  isScheduled = false;
  let next = 0;
  try {
    do (tasks[next++] as () => void)();
    while (next < tasks.length && performance.now() < until);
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
