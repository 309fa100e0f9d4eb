import type { Timer } from '@raft/core';
import { realTime } from '@raft/core/internal';

export interface WatchdogHost {
  /** Resolves when the application's thread has responded. */
  ping(): Promise<void>;
  /** Called repeatedly for as long as the thread counts as hung. */
  hung(isFirst: boolean): void;
  responded(): void;
}

/** Runs in the worker, and detects when the application's thread has not responded for `maxBlockedMs`. */
export function startWatchdog(maxBlockedMs: number, host: WatchdogHost): Timer {
  const intervalMs = Math.min(250, Math.ceil(maxBlockedMs / 10));
  /** Undefined unless a ping is outstanding. */
  let blockedMs: number | undefined;
  let checkedAt = realTime.now();
  return realTime.setInterval(() => {
    // If this thread was paused too, the whole process was, and the application has had no chance to respond.
    const elapsedMs = Math.min(realTime.now() - checkedAt, 2 * intervalMs);
    checkedAt = realTime.now();
    if (blockedMs === undefined) {
      blockedMs = 0;
      return void host.ping().then(() => {
        blockedMs = undefined;
        host.responded();
      });
    }
    const wasHung = blockedMs >= maxBlockedMs;
    blockedMs += elapsedMs;
    if (blockedMs >= maxBlockedMs) host.hung(!wasHung);
  }, intervalMs);
}
