import { realTime } from '@raft/core/internal';
import { beforeAll } from 'vitest';

/** A longer gap between two readings is a stall of the machine, and counts as only this long. */
const maxStepMs = 25;

/**
 * Makes the default clock of every node, client and transport in this process skip stalls of the machine, for all tests
 * of the calling file. A stall then causes no election and no timeout. Unlike `stallFreeClock`, this also reaches code
 * that has no `clock` option. Child processes and the timers of Node.js sockets stay on real time.
 */
export function skipStalls(): void {
  beforeAll(() => {
    const real = { ...realTime };
    let lastReading = real.now();
    let time = lastReading;
    const now = (): number => {
      const reading = real.now();
      time += Math.min(reading - lastReading, maxStepMs);
      lastReading = reading;
      return time;
    };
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
