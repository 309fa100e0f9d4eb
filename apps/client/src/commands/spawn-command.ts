import { existsSync } from 'node:fs';
import { constants } from 'node:os';
import { getSystemErrorMap } from 'node:util';
import { Worker } from 'node:worker_threads';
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

type Report = { readonly pid: number } | { readonly failure: string } | { readonly exitCode: number };

/** The exit code that a shell reports for a process that a signal ended. */
export function exitCodeOfSignal(signal: NodeJS.Signals): number {
  return 128 + constants.signals[signal];
}

/**
 * Node.js reports exit code 0 for a process that was killed by a signal that it has no name for, such as SIGRTMIN.
 * Linux shows the real status in /proc, but only until the event loop reaps the process. So a worker thread starts the
 * command, and blocks its own event loop until it has read the status.
 */
const workerSource = `
  const { parentPort, workerData: { program, args, env, stdin } } = require('node:worker_threads');
  const { readFileSync, readlinkSync } = require('node:fs');
  const { signals } = require('node:os').constants;
  const fail = (error) => parentPort.postMessage({ failure: error.code ?? error.message });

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

  try {
    const options = { env, stdio: [stdin, 'inherit', 'inherit'], detached: process.platform !== 'win32' };
    const child = require('node:child_process').spawn(program, args, options).on('error', fail);
    if (child.pid !== undefined) {
      parentPort.postMessage({ pid: child.pid });
      const number = waitForSignalNumber(child.pid);
      child.on('exit', (code, name) => {
        const signal = signals[name] ?? number;
        parentPort.postMessage({ exitCode: signal > 0 ? 128 + signal : code });
      });
    }
  } catch (error) {
    fail(error);
  }
`;

/** Starts a command in a new session. Rejects with {@link NotDoneError} if it cannot be started. */
export async function spawnCommand(command: Command): Promise<SpawnedCommand> {
  return new Promise<SpawnedCommand>((resolve, reject) => {
    const worker = new Worker(workerSource, { eval: true, execArgv: [], env: {}, workerData: command });
    const exited = new Promise<number>((exit) => {
      worker.on('error', reject).on('message', (report: Report) => {
        if ('pid' in report) resolve({ pid: report.pid, exited });
        else if ('exitCode' in report) exit(report.exitCode);
        else reject(Object.assign(new Error(report.failure), { code: report.failure }));
      });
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
