import type { Clock, Timer } from '../../../src/index.js';

/** The clock of a host that can be suspended. Monotonic time pauses during a suspension, but wall time keeps going. */
export interface SuspendableClock extends Clock {
  suspend(): void;
  /** Resumes monotonic time where it paused, and runs the tasks that became due during the suspension. */
  resume(): void;
}

/** `world` is the clock of the hosts that keep running. If `hasWall` is false, the clock has no `wallNow` method. */
export function suspendableClock(world: Clock, { hasWall = true } = {}): SuspendableClock {
  let missedMs = 0;
  let suspendedAt: number | undefined;
  const held: (() => void)[] = [];
  const now = (): number => (suspendedAt ?? world.now()) - missedMs;

  function run(task: () => void): void {
    if (suspendedAt === undefined) task();
    else held.push(task);
  }

  function setTimer(at: number, task: () => void): Timer {
    let timer: Timer;
    let isCancelled = false;
    const ring = (): void => {
      if (isCancelled) return;
      if (now() >= at) task();
      else arm();
    };
    const arm = (): void => {
      // The sum can be rounded down, so that `ring` would find it too early and arm the same time forever.
      const worldAt = at + missedMs;
      timer = world.setTimer(worldAt - missedMs < at ? worldAt + 1e-6 : worldAt, () => run(ring));
    };
    arm();
    return {
      cancel() {
        isCancelled = true;
        timer.cancel();
      },
    };
  }

  return {
    now,
    ...(hasWall ? { wallNow: () => 1e12 + world.now() } : {}),
    setTimer,
    defer: (task) => world.defer(() => run(task)),
    suspend() {
      suspendedAt = world.now();
    },
    resume() {
      missedMs += world.now() - (suspendedAt ?? world.now());
      suspendedAt = undefined;
      for (const task of held.splice(0)) world.defer(task);
    },
  };
}
