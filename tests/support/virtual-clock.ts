import type { Clock } from '@raft/core';

/** A clock that only advances when the test tells it to, which makes runs deterministic. */
export interface VirtualClock extends Clock {
  /** Simulates one event-loop iteration: runs the tasks that are deferred now, flushing microtasks before and after. */
  turn(): Promise<void>;
  /** Runs iterations until no tasks are deferred, without advancing time. */
  settle(): Promise<void>;
  /** Advances time by `ms`, firing timers one at a time and settling after each. */
  advance(ms: number): Promise<void>;
  /** Like `advance`, but no promise callbacks or I/O run in between. */
  advanceSync(ms: number): void;
  /** Simulates an event loop that is blocked for `ms`. Due timers fire late, ahead of the deferred tasks. */
  stall(ms: number): void;
  /** Advances time one timer at a time until `condition` is true. Throws if that takes more than `limitMs`. */
  until(condition: () => boolean, what: string, limitMs?: number): Promise<void>;
  /** Number of tasks waiting for the next iteration. */
  readonly deferred: number;
  /** Number of pending timers. It must be 0 after a test has stopped everything. */
  readonly timers: number;
}

const maxTurns = 10_000;

interface Alarm {
  readonly at: number;
  readonly task: () => void;
}

interface VirtualClockOptions {
  readonly startMs?: number;
  /** Holds deferred tasks until the test drives the clock. By default, the real event loop runs them. */
  readonly holdDeferred?: boolean;
}

export function virtualClock({ startMs = 0, holdDeferred = false }: VirtualClockOptions = {}): VirtualClock {
  let now = startMs;
  const deferred: (() => void)[] = [];
  const alarms = new Set<Alarm>();

  const promises = (): Promise<void> => new Promise((resolve) => void setImmediate(resolve));

  function runDeferred(): void {
    for (const task of deferred.splice(0)) task();
  }

  async function turn(): Promise<void> {
    await promises();
    runDeferred();
    await promises();
  }

  async function settle(): Promise<void> {
    await promises();
    for (let turns = 0; deferred.length > 0; turns++) {
      if (turns > maxTurns) throw new Error(`tasks are still being deferred after ${maxTurns} iterations`);
      await turn();
    }
  }

  /** Removes and returns the earliest timer that is due by `limit`. */
  function takeAlarm(limit: number): Alarm | undefined {
    let next: Alarm | undefined;
    for (const alarm of alarms) if (alarm.at <= limit && alarm.at < (next?.at ?? Infinity)) next = alarm;
    if (next !== undefined) alarms.delete(next);
    return next;
  }

  /** Fires the earliest timer that is due by `limit`. Returns false if there is none. */
  function ring(limit: number): boolean {
    const alarm = takeAlarm(limit);
    if (alarm === undefined) return false;
    now = Math.max(now, alarm.at);
    alarm.task();
    return true;
  }

  return {
    now: () => now,
    setTimer(at, task) {
      const alarm = { at, task };
      alarms.add(alarm);
      return { cancel: () => void alarms.delete(alarm) };
    },
    defer: (task) => void (holdDeferred ? deferred.push(task) : setImmediate(task)),
    turn,
    settle,
    async advance(ms) {
      const end = now + ms;
      await settle();
      while (ring(end)) await settle();
      now = end;
      await settle();
    },
    advanceSync(ms) {
      const end = now + ms;
      do {
        while (deferred.length > 0) runDeferred();
      } while (ring(end));
      now = end;
    },
    stall(ms) {
      now += ms;
      while (ring(now));
    },
    async until(condition, what, limitMs = 10_000) {
      const end = now + limitMs;
      await settle();
      while (!condition()) {
        if (!ring(end)) throw new Error(`timed out after ${limitMs} ms waiting until ${what}`);
        await settle();
      }
    },
    get deferred() {
      return deferred.length;
    },
    get timers() {
      return alarms.size;
    },
  };
}
