import { spawn, spawnSync } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { constants } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { exitCodes, NotDoneError } from '../output/exit-codes.js';

const isWindows = process.platform === 'win32';

/** How often to check whether a group has ended. There is no event for the exit of a grandchild. */
const pollMs = 20;

/** The exit code that a shell reports for a process that a signal ended. */
export function exitCodeOfSignal(signal: NodeJS.Signals): number {
  return 128 + constants.signals[signal];
}

/** A command in its own process group, so that a signal also reaches the processes that it starts. */
export class ProcessGroup {
  /** Resolves with the command's exit code. Rejects with {@link NotDoneError} if it cannot be started. */
  readonly exited: Promise<number>;
  readonly #pid: number | undefined;
  readonly #sharesConsole: boolean;
  readonly #watchdog: ChildProcess | undefined;

  constructor(program: string, args: readonly string[], env: NodeJS.ProcessEnv, stdin: 'inherit' | 'ignore') {
    const child = spawn(program, args, { env, stdio: [stdin, 'inherit', 'inherit'], detached: !isWindows });
    this.#pid = child.pid;
    this.#sharesConsole = stdin === 'inherit';
    this.#watchdog = child.pid === undefined || isWindows ? undefined : startWatchdog(child.pid);
    this.exited = once(child, 'exit').then(
      () => child.exitCode ?? exitCodeOfSignal(child.signalCode!),
      ({ code }: NodeJS.ErrnoException) => {
        if (code === 'ENOENT') throw new NotDoneError(`command not found: ${program}`, exitCodes.commandNotFound);
        throw new NotDoneError(`cannot run ${program} (${code})`, exitCodes.cannotRun);
      },
    );
  }

  /** Returns false if no process received the signal. Signal 0 only checks that. */
  signal(signal: NodeJS.Signals | 0): boolean {
    if (this.#pid === undefined) return false;
    if (isWindows && signal !== 0) {
      // The console has already delivered Ctrl-C to the command, which may be cleaning up.
      if (signal === 'SIGINT' && this.#sharesConsole) return true;
      // Windows has no other signals, and `process.kill` would leave the children of `cmd /c` running.
      const args = ['/pid', String(this.#pid), '/t', '/f'];
      if (spawnSync('taskkill', args, { stdio: 'ignore', windowsHide: true }).status === 0) return true;
    }
    try {
      return process.kill(isWindows ? this.#pid : -this.#pid, signal);
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code === 'ESRCH' || code === 'EPERM') return false;
      throw error;
    }
  }

  /** Sends SIGTERM, and SIGKILL if any process is left after `killAfterMs`. */
  async stop(killAfterMs: number): Promise<void> {
    const deadline = performance.now() + killAfterMs;
    for (let isAlive = this.signal('SIGTERM'); isAlive; isAlive = this.signal(0)) {
      if (performance.now() >= deadline) return void this.signal('SIGKILL');
      await sleep(pollMs);
    }
  }

  /** Lets any remaining processes of the group outlive this one. */
  release(): void {
    this.#watchdog?.stdin?.end('\n');
  }
}

/**
 * If this process is killed, nothing renews its lock, so the command must not keep running. The watchdog reads a pipe
 * from this process, and kills the group if the pipe closes before a line arrives.
 */
function startWatchdog(group: number): ChildProcess {
  const script = `read -r line || kill -s KILL -- -${group}`;
  const watchdog = spawn('/bin/sh', ['-c', script], { stdio: ['pipe', 'ignore', 'ignore'], detached: true });
  // Some container images have no shell. There, the command ends with the container.
  watchdog.on('error', () => {});
  watchdog.stdin?.on('error', () => {});
  return watchdog;
}
