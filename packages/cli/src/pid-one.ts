import { constants } from 'node:os';

// The first process of a container has PID 1, and the kernel discards every signal that it has no handler for. Only a
// SIGKILL from outside the container gets through. These functions give such a process the usual ways to end.

/** Makes SIGINT and SIGTERM end PID 1, as they end any other process, whenever it has no other listener for them. */
export function exitOnSignalsAsPidOne(): void {
  if (process.pid !== 1) return;
  for (const signal of ['SIGINT', 'SIGTERM'] as const) {
    // This listener must run first, because a `once` listener is no longer counted after it has run.
    process.prependListener(signal, () => {
      if (process.listenerCount(signal) > 1) return;
      const code = 128 + constants.signals[signal];
      exitByExec(code);
      process.exit(code);
    });
  }
}

/** Ends the process without waiting for its I/O threads, which `process.exit` does and a failed disk can block forever. */
export function forceExit(): never {
  process.kill(process.pid, 'SIGKILL');
  // Only PID 1 gets here.
  exitByExec(128 + constants.signals.SIGKILL);
  // SIGABRT is discarded too, but abort(3) then executes an invalid instruction, which is fatal even for PID 1. This is
  // the last resort because it may dump core.
  process.abort();
}

/** Replaces the program with one that only exits, which ends all other threads. Returns in Deno, which lacks `execve`. */
function exitByExec(code: number): void {
  process.execve?.(process.execPath, [process.execPath, '-e', `process.exit(${code})`], {
    ...process.env,
    NODE_OPTIONS: '',
  });
}
