import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { constants } from 'node:os';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { getSystemErrorMap } from 'node:util';
import { exitCodes, NotDoneError } from '../output/exit-codes.js';

export interface Command {
  readonly program: string;
  readonly args: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  readonly stdin: 'inherit' | 'ignore';
}

export interface SpawnedCommand {
  /** Except on Windows, this is also the ID of the command's process group and session. */
  readonly pid: number;
  /** Resolves with the exit code that a shell would report. */
  readonly exited: Promise<number>;
}

type Report = { readonly pid: number } | { readonly failure: string };

/** The exit code that a shell reports for a process that a signal ended. */
export function exitCodeOfSignal(signal: NodeJS.Signals): number {
  return 128 + constants.signals[signal];
}

/**
 * The source of the command's parent, which exits with the command's exit code. It is a separate process for two reasons.
 *
 * The command runs before its ID is known. If raft-client were killed at that moment, it could not tell the watchdog.
 * The parent survives, and the watchdog waits for it to write the ID.
 *
 * Node.js reports exit code 0 for a process that was killed by a signal that it has no name for, such as SIGRTMIN.
 * Linux shows the real status in /proc, but only until the event loop reaps the process. So the parent blocks its event
 * loop until it has read the status.
 */
const parentSource = `
  const { closeSync, readFileSync, readlinkSync, writeSync } = require('node:fs');
  const { signals } = require('node:os').constants;
  // A service manager signals all processes. The command decides whether to exit.
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT', 'SIGUSR2']) process.on(name, () => {});
  // Otherwise, Node.js would reset the terminal, which may belong to the shell again.
  process.on('exit', () => [0, 1, 2].forEach((fd) => closeSync(fd)));
  // If raft-client is gone, nobody needs the report.
  process.on('uncaughtException', () => process.exit(1));
  const [requestFd, reportFd, watchdogFd] = [3, 4, 5];
  const { program, args, env, hasWatchdog } = JSON.parse(readFileSync(requestFd, 'utf8'));
  const report = (message) => writeSync(reportFd, JSON.stringify(message) + '\\n');
  const fail = (error) => report({ failure: error.code ?? error.message });

  function waitForSignalNumber(pid) {
    try {
      if (readlinkSync('/proc/self') !== String(process.pid)) return 0;
      for (let waitMs = 1; ; waitMs = Math.min(waitMs + 1, 50)) {
        const fields = readFileSync('/proc/' + pid + '/stat', 'latin1').split(') ').at(-1).split(' ');
        if (fields[0] === 'Z') return Number(fields[49]) & 0x7f;
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, waitMs);
      }
    } catch {
      // Without /proc, the status from Node.js is all there is.
      return 0;
    }
  }

  let child;
  try {
    const options = { env, stdio: 'inherit', detached: process.platform !== 'win32' };
    child = require('node:child_process').spawn(program, args, options).on('error', fail);
    if (child.pid !== undefined) {
      if (hasWatchdog) writeSync(watchdogFd, child.pid + '\\n');
      report({ pid: child.pid });
      const number = waitForSignalNumber(child.pid);
      child.on('exit', (code, name) => {
        const signal = signals[name] ?? number;
        process.exitCode = signal > 0 ? 128 + signal : code;
      });
    }
  } catch (error) {
    if (child?.pid) process.kill(-child.pid, 'SIGKILL');
    fail(error);
  }
`;

/**
 * Starts a command in a new session, and writes its ID to `watchdog`. Rejects with {@link NotDoneError} if it cannot be
 * started.
 */
export async function spawnCommand(command: Command, watchdog: Writable | undefined): Promise<SpawnedCommand> {
  return new Promise<SpawnedCommand>((resolve, reject) => {
    const parent = spawn(process.execPath, ['-e', parentSource], {
      // Settings such as NODE_OPTIONS are meant for the command.
      env: Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith('NODE_'))),
      stdio: [command.stdin, 'inherit', 'inherit', 'pipe', 'pipe', watchdog ?? 'ignore'],
      detached: process.platform !== 'win32',
    }).on('error', reject);
    const exited = new Promise<number>((exit) => {
      parent.on('exit', (code, signal) => exit(code ?? exitCodeOfSignal(signal!)));
    });
    parent.on('close', (code, signal) => reject(new Error(`its parent process exited with ${signal ?? code}`)));
    const [request, reports] = [parent.stdio[3] as Writable, parent.stdio[4] as Readable];
    request.on('error', reject).end(JSON.stringify({ ...command, hasWatchdog: watchdog !== undefined }));
    createInterface(reports).once('line', (line) => {
      const report = JSON.parse(line) as Report;
      reports.destroy();
      if ('pid' in report) resolve({ pid: report.pid, exited });
      else reject(new Error(report.failure));
    });
  }).catch((error: NodeJS.ErrnoException) => {
    throw startError(command.program, error.code ?? error.message);
  });
}

function startError(program: string, code: string): NotDoneError {
  if (code === 'ENOENT') {
    const lacksInterpreter = program.includes('/') && existsSync(program);
    const message = lacksInterpreter
      ? `cannot run ${program}: its interpreter was not found; check its #! line and its line endings`
      : `command not found: ${program}`;
    return new NotDoneError(message, exitCodes.commandNotFound);
  }
  const [, description] =
    getSystemErrorMap()
      .values()
      .find(([name]) => name === code) ?? [];
  return new NotDoneError(
    `cannot run ${program} (${code})${description ? `: ${description}` : ''}`,
    exitCodes.cannotRun,
  );
}
