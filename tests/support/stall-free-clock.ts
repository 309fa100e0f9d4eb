import { systemClock } from '@raft/core';
import type { Clock } from '@raft/core';
import { realTime } from '@raft/core/internal';
import { beforeAll } from 'vitest';

/** A longer gap between two readings is a stall of the machine, and counts as only this long. */
const maxStepMs = 25;

function skippingStalls(read: () => number, start = read()): () => number {
  let lastReading = read();
  let time = start;
  return () => {
    const reading = read();
    time += Math.min(reading - lastReading, maxStepMs);
    lastReading = reading;
    return time;
  };
}

/**
 * A clock that advances only while the process runs. Nodes in one process that share it see no timeout when the machine
 * stalls, so a test with real sockets can keep short election timeouts.
 */
export function stallFreeClock(): Clock {
  const system = systemClock();
  const now = skippingStalls(() => system.now(), 0);
  return {
    now,
    defer: (task) => system.defer(task),
    setTimer(at, task) {
      // Short waits keep the clock advancing while nothing else reads it.
      const wait = (): NodeJS.Timeout => setTimeout(check, Math.max(0, Math.min(at - now(), maxStepMs / 2)));
      const check = (): void => (now() >= at ? task() : void (timer = wait()));
      let timer = wait();
      return { cancel: () => clearTimeout(timer) };
    },
  };
}

/**
 * Makes the default clock of every node, client and transport in this process skip stalls of the machine, for all tests
 * of the calling file. A stall then causes no election and no timeout. Unlike `stallFreeClock`, this also reaches code
 * that has no `clock` option. Child processes and the timers of Node.js sockets stay on real time.
 */
export function skipStalls(): void {
  beforeAll(() => {
    const real = { ...realTime };
    const now = skippingStalls(real.now);
    // Keep the clock advancing while nothing else reads it.
    const ticker = setInterval(now, maxStepMs / 2).unref();
    realTime.now = now;
    realTime.setTimeout = (task, delayMs, options) => {
      const at = now() + delayMs;
      const check = (): void => {
        const leftMs = at - now();
        if (leftMs < 1) task();
        else timer = real.setTimeout(check, leftMs, options);
      };
      let timer = real.setTimeout(check, delayMs, options);
      return { cancel: () => timer.cancel() };
    };
    return () => {
      clearInterval(ticker);
      Object.assign(realTime, real);
    };
  });
}
