import type { Clock } from '@raft/core';
import { virtualClock } from './virtual-clock.js';

/** A virtual clock on which code can take time, and which measures how long each event-loop iteration has taken. */
export interface BusyClock extends Clock {
  /** Lets `ms` pass inside the running callback. Timers that fall due run in the next iteration. */
  work(ms: number): void;
  /** Runs one iteration. If nothing is deferred, it first waits for a millisecond. */
  iterate(): Promise<void>;
  until(condition: () => boolean, what: string): Promise<void>;
  /** Iterates until the promise has settled, and returns its outcome. */
  done<T>(promise: Promise<T>): Promise<T>;
  /** Iterates until `ms` have passed. */
  pass(ms: number): Promise<void>;
  /** The longest iteration since the last call. */
  takeLongestMs(): number;
}

const maxIterations = 20_000;

export function busyClock(): BusyClock {
  const time = virtualClock({ startMs: 1000, holdDeferred: true });
  let workedMs = 0;
  let longestMs = 0;
  const clock: BusyClock = {
    now: () => time.now() + workedMs,
    setTimer: (at, task) => time.setTimer(at, task),
    defer: (task) => time.defer(task),
    work: (ms) => void (workedMs += ms),
    async iterate() {
      await time.turn();
      const tookMs = workedMs;
      longestMs = Math.max(longestMs, tookMs);
      workedMs = 0;
      time.stall(tookMs === 0 && time.deferred === 0 ? 1 : tookMs);
    },
    async until(condition, what) {
      for (let count = 0; !condition(); count++) {
        if (count === maxIterations) throw new Error(`gave up waiting until ${what}`);
        await clock.iterate();
      }
    },
    async done(promise) {
      let hasSettled = false;
      const settled = (): void => void (hasSettled = true);
      promise.then(settled, settled);
      await clock.until(() => hasSettled, 'the promise settles');
      return promise;
    },
    pass(ms) {
      const end = clock.now() + ms;
      return clock.until(() => clock.now() >= end, `${ms} ms have passed`);
    },
    takeLongestMs: () => [longestMs, (longestMs = 0)][0]!,
  };
  return clock;
}
