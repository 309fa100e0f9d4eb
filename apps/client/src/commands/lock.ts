import { TimeoutError } from '@raft/core';
import { onAbort } from '@raft/core/internal';
import type { JobContext } from '@raft/core';
import { formatDuration, invalidVariables } from '@raft/cli/internal';
import type { KvClient } from '@raft/kv';
import type { LockRequest } from '../flags/lock-request.js';
import { exitCodes, NotDoneError } from '../output/exit-codes.js';
import { shown } from '../output/print.js';
import type { Result } from '../output/result.js';
import { CommandProcesses } from './command-processes.js';
import type { CommandContext } from './context.js';
import { exitCodeOfSignal } from './spawn-command.js';

/** SIGUSR1 is missing because Node.js reserves it for its debugger. */
const forwardedSignals: readonly NodeJS.Signals[] =
  process.platform === 'win32' ? ['SIGINT', 'SIGTERM'] : ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT', 'SIGUSR2'];

/** How long processes may outlive the command before the user is told why `lock` does not exit. */
const reminderMs = 2000;

/** Runs a command while holding a lock. Passes through the command's output and exit code. */
export async function lock(request: LockRequest, client: KvClient, context: CommandContext): Promise<Result> {
  // Node.js cannot pass the original bytes on. This is not an error, because the command may not use the variable.
  for (const name of invalidVariables(context.env)) {
    context.note(`warning: ${name} is not valid UTF-8, so the command receives it with U+FFFD for the invalid bytes`);
  }
  const ignore = (): void => {};
  const waiting = new AbortController();
  let starting: Promise<CommandProcesses> | undefined;
  // Once the command runs, it decides how to react to a signal, and keeps the lock while it cleans up.
  const onSignal = (signal: NodeJS.Signals): void => {
    if (starting === undefined) {
      waiting.abort(new NotDoneError('interrupted while waiting for the lock', exitCodeOfSignal(signal)));
    } else {
      // The job reports a failure to start.
      starting.then((processes) => processes.signal(signal), ignore);
    }
  };
  const job = async (held: JobContext): Promise<number> => {
    held.signal.throwIfAborted();
    const env = { ...context.env, RAFT_FENCING_TOKEN: String(held.token) };
    const { program, args, killAfterMs } = request;
    // Ctrl-Z would suspend the renewals, but not the command, which is outside the terminal's process group.
    process.on('SIGTSTP', ignore);
    try {
      starting = CommandProcesses.start({
        program,
        args,
        env,
        stdin: context.isPrompt === true ? 'ignore' : 'inherit',
      });
      return await supervise(await starting, held.signal, killAfterMs, context);
    } finally {
      process.off('SIGTSTP', ignore);
    }
  };
  for (const signal of forwardedSignals) process.on(signal, onSignal);
  // At the prompt, Ctrl-C is a key press instead of a signal.
  if (context.isPrompt === true) context.interrupted?.().addEventListener('abort', () => onSignal('SIGINT'));
  try {
    return { output: '', exitCode: await acquire(request, client, job, waiting.signal) };
  } catch (error) {
    throw waiting.signal.aborted ? waiting.signal.reason : error;
  } finally {
    for (const signal of forwardedSignals) process.off(signal, onSignal);
  }
}

async function acquire(
  { name, ttlMs, waitMs }: LockRequest,
  client: KvClient,
  job: (held: JobContext) => Promise<number>,
  signal: AbortSignal,
): Promise<number> {
  const notAcquired = (why: string): NotDoneError =>
    new NotDoneError(`lock ${shown(name, 'utf8')} ${why}`, exitCodes.lockNotAcquired);
  if (waitMs === 0) {
    const outcome = await client.tryWithLock(name, job, { ttlMs, signal });
    if (outcome.acquired) return outcome.result;
    throw notAcquired('is held by another client');
  }
  try {
    return await client.withLock(name, job, { ttlMs, signal, timeoutMs: waitMs });
  } catch (error) {
    if (waitMs === undefined || !(error instanceof TimeoutError)) throw error;
    throw notAcquired(`was not acquired within ${formatDuration(waitMs)}: ${error.message}`);
  }
}

/** Resolves with the command's exit code once all of its processes have ended. If the lock is lost, stops them. */
async function supervise(
  processes: CommandProcesses,
  lost: AbortSignal,
  killAfterMs: number,
  context: CommandContext,
): Promise<number> {
  let stopping: Promise<void> | undefined;
  const stop = (): void => void (stopping = processes.stop(killAfterMs).finally(() => processes.release()));
  const stopListening = onAbort(lost, stop);
  if (lost.aborted) stop();
  const explainWait = (): void => {
    if (lost.aborted) return;
    const pids = processes.pids.length === 0 ? '' : ` (PID ${processes.pids.slice(0, 10).join(', ')})`;
    context.note(`the command has exited; holding the lock until the processes that it started have ended${pids}`);
  };
  let reminder: NodeJS.Timeout | undefined;
  try {
    const exitCode = await processes.exited;
    reminder = setTimeout(explainWait, reminderMs);
    await processes.ended();
    return exitCode;
  } finally {
    clearTimeout(reminder);
    stopListening();
    await stopping;
    processes.release();
  }
}
