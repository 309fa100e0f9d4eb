import { overrideGlobals } from '../../../globals.js';
import { optionalMembers } from '../cluster/machine.js';
import type { Machine } from '../cluster/machine.js';

/**
 * Wraps a state machine so that it sees the time of `now` (milliseconds) when it reads a clock. This holds only until
 * the machine first awaits a promise, because other nodes run in the meantime.
 */
export function withWallClock(machine: Machine, now: () => number): Machine {
  const withClock = <T>(work: () => T): T => {
    const restoreClock = overrideGlobals({ now });
    try {
      return work();
    } finally {
      restoreClock();
    }
  };
  return {
    ...optionalMembers(machine),
    apply: (entries) => withClock(() => machine.apply(entries)),
    query: (query) => withClock(() => machine.query(query)),
    snapshot: () => withClock(() => machine.snapshot()),
    restore: (chunks) => withClock(() => machine.restore(chunks)),
  };
}
