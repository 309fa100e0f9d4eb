import { systemClock } from '@raft/core';
import type { Clock } from '@raft/core';

/** A longer gap between two readings is a stall of the machine, and counts as only this long. */
const maxStepMs = 25;

/**
 * A clock that advances only while the process runs. Nodes in one process that share it see no timeout when the machine
 * stalls, so a test with real sockets can keep short election timeouts.
 */
export function stallFreeClock(): Clock {
  const system = systemClock();
  let lastReading = system.now();
  let elapsed = 0;
  const now = (): number => {
    const reading = system.now();
    elapsed += Math.min(reading - lastReading, maxStepMs);
    lastReading = reading;
    return elapsed;
  };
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
