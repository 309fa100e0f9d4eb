// An application's tests may install fake timers at any time, even before this module is loaded. A node depends on real
// disks and sockets, so it has to stay on real time: on a frozen clock it would hang, and on one that jumps it would
// lose its leader and its locks.

export interface Timer {
  cancel(): void;
}

export interface TimerOptions {
  /** Whether the timer keeps the process alive. Default: true. */
  readonly ref?: boolean;
}

/** The host's clocks and timers, unaffected by fake timers. Our own tests replace these methods to control time. */
export interface RealTime {
  /** Like `performance.now`. */
  now(): number;
  /** Like `Date.now`. */
  wallNow(): number;
  setTimeout(task: () => void, delayMs: number, options?: TimerOptions): Timer;
  setInterval(task: () => void, intervalMs: number, options?: TimerOptions): Timer;
  setImmediate(task: () => void): void;
  /** Like `process.nextTick`. */
  nextTick(task: () => void): void;
  queueMicrotask(task: () => void): void;
}

type Schedule = (task: () => void) => void;

interface Host {
  readonly setTimeout: (task: () => void, delayMs: number) => { unref?(): void };
  readonly clearTimeout: (timer: unknown) => void;
  readonly setImmediate?: Schedule;
  readonly queueMicrotask: Schedule;
  readonly MessageChannel: new () => Record<
    'port1' | 'port2',
    { onmessage: unknown; postMessage(data: unknown): void }
  >;
  readonly performance: { now(): number };
  /** Undefined in a browser. */
  readonly process?: Partial<NodeJS.Process>;
}

/** The `scheduler` of `node:timers/promises`. */
interface Scheduler {
  wait(delayMs: number, options: { readonly signal: AbortSignal; readonly ref: boolean }): Promise<void>;
  yield(): Promise<void>;
}

const host = globalThis as unknown as Host;

/** The fakes of Vitest, Jest and Sinon have a `clock`, and those of `node:test` have other names. */
function isFake(timer: (...args: never[]) => unknown, name: string): boolean {
  return 'clock' in timer || timer.name !== name;
}

/** Fake timers replace the functions of `node:timers` too, but not the methods of the scheduler's class. */
function realScheduler(): Scheduler | undefined {
  const scheduler = host.process?.getBuiltinModule?.('node:timers/promises')?.scheduler;
  const methods = scheduler && (Object.getPrototypeOf(scheduler) as Partial<Scheduler>);
  if (methods?.wait === undefined || methods.yield === undefined) return undefined;
  return { wait: methods.wait.bind(scheduler), yield: methods.yield.bind(scheduler) };
}

function findSetTimeout(): RealTime['setTimeout'] {
  const { setTimeout, clearTimeout } = host;
  const scheduler = isFake(setTimeout, 'setTimeout') ? realScheduler() : undefined;
  if (scheduler === undefined) {
    return (task, delayMs, options) => {
      const timer = setTimeout(task, delayMs);
      if (options?.ref === false) timer.unref?.();
      return { cancel: () => clearTimeout(timer) };
    };
  }
  return (task, delayMs, options) => {
    const canceled = new AbortController();
    const { signal } = canceled;
    scheduler.wait(delayMs, { signal, ref: options?.ref ?? true }).then(
      () => signal.aborted || task(),
      () => 'the timer was canceled',
    );
    return { cancel: () => canceled.abort() };
  };
}

function findSetImmediate(): Schedule {
  const { setImmediate } = host;
  if (setImmediate === undefined) return postTask;
  const scheduler = isFake(setImmediate, 'setImmediate') ? realScheduler() : undefined;
  return scheduler === undefined ? (task) => void setImmediate(task) : (task) => void scheduler.yield().then(task);
}

const posted: (() => void)[] = [];
let channel: InstanceType<Host['MessageChannel']> | undefined;

/** Browser fallback. It avoids timers, which are delayed by milliseconds when nested and by a second in hidden tabs. */
function postTask(task: () => void): void {
  channel ??= new host.MessageChannel();
  channel.port1.onmessage ??= () => posted.shift()?.();
  posted.push(task);
  channel.port2.postMessage(undefined);
}

function afterPromise(task: () => void): void {
  void Promise.resolve().then(task);
}

function findQueueMicrotask(): Schedule {
  const { queueMicrotask } = host;
  return 'clock' in queueMicrotask ? afterPromise : (task) => queueMicrotask(task);
}

function findNextTick(): Schedule {
  const nextTick = host.process?.nextTick;
  if (nextTick === undefined || 'clock' in nextTick) return afterPromise;
  return (task) => nextTick(task);
}

function findWallNow(): () => number {
  if (Function.prototype.toString.call(Date.now).includes('[native code]')) return Date.now;
  // A new context has its own, untouched `Date`.
  return host.process?.getBuiltinModule?.('node:vm')?.runInNewContext('Date.now') ?? Date.now;
}

const { performance } = host.process?.getBuiltinModule?.('node:perf_hooks') ?? host;

export const realTime: RealTime = {
  now: performance.now.bind(performance),
  wallNow: findWallNow(),
  setTimeout: findSetTimeout(),
  setInterval(task, intervalMs, options) {
    const fire = (): void => {
      // Rearm first, so that the task can cancel the interval.
      timer = realTime.setTimeout(fire, intervalMs, options);
      task();
    };
    let timer = realTime.setTimeout(fire, intervalMs, options);
    return { cancel: () => timer.cancel() };
  },
  setImmediate: findSetImmediate(),
  nextTick: findNextTick(),
  queueMicrotask: findQueueMicrotask(),
};
