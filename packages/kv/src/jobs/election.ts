import { AbortedError, type JobContext } from '@raft/core';
import { checkOptional, checkOptions } from '@raft/core/internal';
import type { Dispatcher } from '@raft/service/internal';
import type { Bytes } from '../bytes.js';
import { LeaseLostError } from '../errors.js';
import type { KeyValueResponse } from '../wire/response.js';
import type { LockRequest } from '../client/lock-queue.js';
import type { Job, Locks } from '../client/locks.js';
import { errorReporter } from '../client/report-errors.js';
import { LinkedController, whenAborted } from '../client/signals.js';

export interface ElectionOptions {
  /** Milliseconds after which a leader that has died is replaced. At least 100. Default 10,000. */
  readonly ttlMs?: number | undefined;
  /** Stops the job and leaves the election. */
  readonly signal?: AbortSignal | undefined;
  /** Receives errors of the job, and errors that keep this client out of the election. Default: logs a warning. */
  readonly onError?: ((error: unknown) => void) | undefined;
}

/** The delay after a failure doubles from `min` to `max`, and starts over after `max` without a failure. */
const backoffMs = { min: 100, max: 30_000 };

/** Implements `KvClient.whileLeader`. The leader is the holder of the lock `name`. */
export function whileLeader(
  dispatcher: Dispatcher<KeyValueResponse>,
  locks: Locks,
  name: Bytes,
  job: Job<unknown>,
  options: ElectionOptions,
): () => Promise<void> {
  checkOptions('whileLeader', options, ['ttlMs', 'signal', 'onError']);
  const { clock, logger } = dispatcher.options;
  checkOptional('onError', options.onError, 'function');
  const report = errorReporter(options.onError, logger, 'whileLeader failed', 'job_failed');
  const prepared = locks.prepare(name, job, options);
  const stopping = new LinkedController(options.signal, locks.closing);
  const request: LockRequest = { ...prepared, signal: stopping.signal, standby: true };
  let delayMs = 0;
  let retriedAt = Number.NEGATIVE_INFINITY;

  async function reportAndBackOff(error: unknown, signal: AbortSignal): Promise<void> {
    report(error);
    delayMs = clock.now() - retriedAt > backoffMs.max ? backoffMs.min : Math.min(2 * delayMs, backoffMs.max);
    await dispatcher.pause(delayMs, signal);
    retriedAt = clock.now();
  }

  async function lead(leadership: JobContext): Promise<void> {
    while (leadership.isHeld()) {
      // Each run has its own signal, so that whatever a failed run has started is stopped before the next run.
      const run = new LinkedController(leadership.signal);
      const { signal } = run;
      try {
        await job({ signal, token: leadership.token, isHeld: () => leadership.isHeld() && !signal.aborted });
        await whenAborted(signal);
      } catch (error) {
        if (signal.aborted && isCausedBy(error, signal.reason)) return;
        run.abort(new AbortedError('the job failed', { cause: error }));
        await reportAndBackOff(error, leadership.signal);
      } finally {
        run.unlink();
      }
    }
  }

  async function campaign(): Promise<void> {
    while (!stopping.signal.aborted) {
      try {
        await locks.run(request, lead);
      } catch (error) {
        // The job learns of a lost lock through its signal.
        if (!stopping.signal.aborted && !(error instanceof LeaseLostError))
          await reportAndBackOff(error, stopping.signal);
      }
    }
    stopping.unlink();
  }

  const ended = campaign();
  return () => {
    stopping.abort(new AbortedError('the job was stopped'));
    return ended;
  };
}

/** Whether a job only passed on the abort of its signal, directly or through the APIs that it gave the signal to. */
function isCausedBy(error: unknown, reason: unknown): boolean {
  if (error instanceof AbortedError || (error instanceof Error && error.name === 'AbortError')) return true;
  for (let depth = 0; depth < 8 && error !== reason && error instanceof Error; depth++) error = error.cause;
  return error === reason;
}
