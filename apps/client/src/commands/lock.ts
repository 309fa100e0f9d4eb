import { onAbort, TimeoutError } from '@raft/core';
import type { JobContext } from '@raft/core';
import { formatDuration, invalidVariables } from '@raft/cli/internal';
import type { Environment } from '@raft/cli/internal';
import type { KvClient } from '@raft/kv';
import type { LockRequest } from '../flags/lock-request.js';
import { exitCodes, NotDoneError } from '../output/exit-codes.js';
import { shown } from '../output/print.js';
import type { Result } from '../output/result.js';
import { exitCodeOfSignal, ProcessGroup } from './process-group.js';

export interface LockContext {
  readonly env: Environment;
  readonly isPrompt?: boolean;
  interrupted?(): AbortSignal;
  note(text: string): void;
}

/** SIGUSR1 is missing because Node.js reserves it for its debugger. */
const forwardedSignals: readonly NodeJS.Signals[] =
  process.platform === 'win32' ? ['SIGINT', 'SIGTERM'] : ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT', 'SIGUSR2'];

/** Runs a command while holding a lock. Passes through the command's output and exit code. */
export async function lock(request: LockRequest, client: KvClient, context: LockContext): Promise<Result> {
  // Node.js cannot pass the original bytes on. This is not an error, because the command may not use the variable.
  for (const name of invalidVariables(context.env)) {
    context.note(`warning: ${name} is not valid UTF-8, so the command receives it with U+FFFD for the invalid bytes`);
  }
  const waiting = new AbortController();
  let group: ProcessGroup | undefined;
  // Once the command runs, it decides how to react to a signal, and keeps the lock while it cleans up.
  const onSignal = (signal: NodeJS.Signals): void => {
    if (group !== undefined) group.signal(signal);
    else waiting.abort(new NotDoneError('interrupted while waiting for the lock', exitCodeOfSignal(signal)));
  };
  const job = async (held: JobContext): Promise<number> => {
    held.signal.throwIfAborted();
    const env = { ...context.env, RAFT_FENCING_TOKEN: String(held.token) };
    group = new ProcessGroup(request.program, request.args, env, context.isPrompt === true ? 'ignore' : 'inherit');
    return supervise(group, held.signal, request.killAfterMs);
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

/** Resolves with the command's exit code. If the lock is lost, stops the whole group first. */
async function supervise(group: ProcessGroup, lost: AbortSignal, killAfterMs: number): Promise<number> {
  let stopping: Promise<void> | undefined;
  const stopListening = onAbort(lost, () => void (stopping = group.stop(killAfterMs)));
  // Ctrl-Z would suspend the renewals, but not the command, which is outside the terminal's process group.
  const ignore = (): void => {};
  process.on('SIGTSTP', ignore);
  try {
    return await group.exited;
  } finally {
    stopListening();
    await stopping;
    group.release();
    process.off('SIGTSTP', ignore);
  }
}
