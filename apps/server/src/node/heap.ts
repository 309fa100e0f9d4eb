import { spawn } from 'node:child_process';
import { constants } from 'node:os';

/** Holds the PID of the parent that started this process with the requested heap size. */
const variable = 'HEAP_SET_BY';
const signals = ['SIGTERM', 'SIGINT'] as const;

/** Whether {@link runWithHeap} has started this process. */
export function hasOwnHeap(): boolean {
  return process.env[variable] === String(process.ppid);
}

/**
 * Reruns this command in a child process with the given heap size and returns its exit code. V8 reads the heap size
 * only at process startup. If either process exits, so does the other.
 */
export async function runWithHeap(mebibytes: number): Promise<number> {
  const args = [...process.execArgv, `--max-old-space-size=${mebibytes}`, ...process.argv.slice(1)];
  const env = { ...process.env, [variable]: String(process.pid) };
  const child = spawn(process.execPath, args, { stdio: ['inherit', 'inherit', 'inherit', 'ipc'], env });
  for (const signal of signals) process.on(signal, () => child.connected && child.send(signal));
  return new Promise((resolve, reject) => {
    child.once('error', reject);
    child.once('exit', (code, signal) => resolve(code ?? 128 + constants.signals[signal ?? 'SIGKILL']));
  });
}

/**
 * Handles signals forwarded by the parent, and exits if the parent is killed. A terminal signals both processes, so
 * signals are deduplicated.
 */
export function followParent(): void {
  for (const signal of signals) {
    let received = 0;
    let passedOn = 0;
    process.on(signal, () => received++);
    process.on('message', (message) => {
      if (message !== signal) return;
      passedOn++;
      setTimeout(() => received < passedOn && process.emit(signal, signal), 50);
    });
  }
  process.on('disconnect', () => process.kill(process.pid, 'SIGKILL'));
  // Do not let the IPC channel keep the process alive after a failed startup.
  process.channel?.unref();
}
