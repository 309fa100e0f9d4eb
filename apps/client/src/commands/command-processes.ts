import { spawn, spawnSync } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import type { Writable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { memberOf, membersOf } from './process-table.js';
import { spawnCommand } from './spawn-command.js';
import type { Command, SpawnedCommand } from './spawn-command.js';

const isWindows = process.platform === 'win32';

/** How often to check whether the processes have ended. There is no event for the exit of a grandchild. */
const pollMs = 20;
/** How long to wait after SIGKILL, which does not end a process of another user or one that is stuck in I/O. */
const killTimeoutMs = 5000;

/**
 * A command and the processes that it starts. On Linux, these are all processes of its session, because `timeout` and
 * shells with job control create further process groups. Other systems offer only the command's own process group.
 */
export class CommandProcesses {
  /** Resolves with the exit code of the command itself. */
  readonly exited: Promise<number>;
  readonly #pid: number;
  readonly #sharesConsole: boolean;
  readonly #watchdog: Writable | undefined;
  /** The running processes at the last scan. */
  #known: readonly number[] = [];
  #hasExited = false;
  /** After this, the IDs may belong to other processes. */
  #isReleased = false;

  /** Rejects with a `NotDoneError` if the command cannot be started. */
  static async start(command: Command): Promise<CommandProcesses> {
    const watchdog = isWindows ? undefined : startWatchdog();
    const lifeline = watchdog?.stdin?.on('error', () => {});
    const idPipe = watchdog?.stdio[3] as Writable | undefined;
    try {
      return new CommandProcesses(await spawnCommand(command, idPipe), command.stdin === 'inherit', lifeline);
    } catch (error) {
      lifeline?.end();
      throw error;
    } finally {
      idPipe?.destroy();
    }
  }

  private constructor({ pid, exited }: SpawnedCommand, sharesConsole: boolean, watchdog: Writable | undefined) {
    this.exited = exited.finally(() => (this.#hasExited = true));
    this.#pid = pid;
    this.#sharesConsole = sharesConsole;
    this.#watchdog = watchdog;
  }

  /** The IDs of the processes that were last seen running, where the system lists them. */
  get pids(): readonly number[] {
    return this.#known;
  }

  signal(signal: NodeJS.Signals): void {
    if (this.#isReleased) return;
    if (isWindows) return this.#signalOnWindows(signal);
    const groups = new Set([this.#pid, ...membersOf(this.#pid).map(({ group }) => group)]);
    for (const group of groups) kill(-group, signal);
  }

  /** Resolves when no process is left, or after {@link release}. */
  async ended(): Promise<void> {
    await this.exited;
    while (this.#isRunning()) await sleep(pollMs);
  }

  /** Sends SIGTERM, and SIGKILL if any process is left after `killAfterMs`. Then gives up on those that survive. */
  async stop(killAfterMs: number): Promise<void> {
    const killAt = performance.now() + killAfterMs;
    this.signal('SIGTERM');
    while (this.#isRunning() && performance.now() < killAt + killTimeoutMs) {
      const leftMs = killAt - performance.now();
      if (leftMs <= 0) this.signal('SIGKILL');
      await sleep(leftMs > 0 ? Math.min(leftMs, pollMs) : pollMs);
    }
  }

  /** Stops tracking the processes, and dismisses the watchdog. */
  release(): void {
    this.#isReleased = true;
    this.#watchdog?.end('\n');
  }

  #isRunning(): boolean {
    if (this.#isReleased) return false;
    if (!this.#hasExited || isWindows) return !this.#hasExited;
    // Scanning all processes is expensive, and not needed while a known one runs.
    if (this.#known.some((pid) => memberOf(this.#pid, pid)?.isZombie === false)) return true;
    const members = membersOf(this.#pid);
    this.#known = members.filter(({ isZombie }) => !isZombie).map(({ pid }) => pid);
    // Signal 0 also finds zombies, so it decides only if /proc shows nothing.
    return members.length > 0 ? this.#known.length > 0 : kill(-this.#pid, 0);
  }

  #signalOnWindows(signal: NodeJS.Signals): void {
    // The console has already delivered Ctrl-C to the command, which may be cleaning up.
    if (this.#hasExited || (signal === 'SIGINT' && this.#sharesConsole)) return;
    // Windows has no other signals, and `process.kill` would leave the children of `cmd /c` running.
    const args = ['/pid', String(this.#pid), '/t', '/f'];
    if (spawnSync('taskkill', args, { stdio: 'ignore', windowsHide: true }).status !== 0) kill(this.#pid, signal);
  }
}

/** Returns whether the target exists, even if it belongs to another user. */
function kill(target: number, signal: NodeJS.Signals | 0): boolean {
  try {
    return process.kill(target, signal);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ESRCH' || code === 'EPERM') return code === 'EPERM';
    throw error;
  }
}

/**
 * If this process is killed, nothing renews its lock, so the command must not keep running. The watchdog reads the
 * command's ID from a pipe that the command's parent writes to. It then kills the command's processes if its stdin,
 * which only this process holds, closes before a line arrives.
 */
const watchdogScript = `
  read -r session <&3 || exit
  read -r line && exit
  kill -s KILL -- "-$session"
  read -r own rest < /proc/self/stat && [ "$own" = $$ ] || exit
  for file in /proc/[0-9]*/stat; do
    read -r stat < "$file" && set -- \${stat##*) } && [ "$4" = "$session" ] && kill -s KILL -- "-$3"
  done
`;

function startWatchdog(): ChildProcess | undefined {
  const watchdog = spawn('/bin/sh', ['-c', watchdogScript], {
    env: {},
    stdio: ['pipe', 'ignore', 'ignore', 'pipe'],
    detached: true,
  });
  // Some container images have no shell. There, the command ends with the container.
  watchdog.on('error', () => {});
  return watchdog.pid === undefined ? undefined : watchdog;
}
