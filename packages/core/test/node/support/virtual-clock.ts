import type { Clock } from '../../../src/index.js';

/** A clock that only advances when the test tells it to, which makes runs deterministic. */
export interface VirtualClock extends Clock {
  /** Simulates one event-loop iteration: runs the tasks that are deferred now, flushing microtasks before and after. */
  turn(): Promise<void>;
  /** Runs iterations until no tasks are deferred, without advancing time. */
  settle(): Promise<void>;
  /** Advances time by `ms`, firing timers one at a time and settling after each. */
  advance(ms: number): Promise<void>;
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

export function virtualClock(): VirtualClock {
  let now = 1000;
  let deferred: (() => void)[] = [];
  const alarms = new Set<Alarm>();

  const promises = (): Promise<void> => new Promise((resolve) => void setImmediate(resolve));

  async function turn(): Promise<void> {
    await promises();
    const tasks = deferred;
    deferred = [];
    for (const task of tasks) task();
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
  async function ring(limit: number): Promise<boolean> {
    const alarm = takeAlarm(limit);
    if (alarm === undefined) return false;
    now = Math.max(now, alarm.at);
    alarm.task();
    await settle();
    return true;
  }

  return {
    now: () => now,
    setTimer(at, task) {
      const alarm = { at, task };
      alarms.add(alarm);
      return { cancel: () => void alarms.delete(alarm) };
    },
    defer: (task) => void deferred.push(task),
    turn,
    settle,
    async advance(ms) {
      const end = now + ms;
      await settle();
      while (await ring(end));
      now = end;
      await settle();
    },
    stall(ms) {
      now += ms;
      for (let alarm = takeAlarm(now); alarm !== undefined; alarm = takeAlarm(now)) alarm.task();
    },
    async until(condition, what, limitMs = 10_000) {
      const end = now + limitMs;
      await settle();
      while (!condition()) {
        if (!(await ring(end))) throw new Error(`timed out after ${limitMs} ms waiting until ${what}`);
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
