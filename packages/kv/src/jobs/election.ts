import { AbortedError, type JobContext } from '@raft/core';
import { Attempt, checkOptional, checkOptions, Restarts } from '@raft/core/internal';
import type { Dispatcher } from '@raft/service/internal';
import type { Bytes } from '../bytes.js';
import { LeaseLostError } from '../errors.js';
import type { KeyValueResponse } from '../wire/response.js';
import type { LockRequest } from '../client/locks/lock-queue.js';
import type { Job, Locks } from '../client/locks/locks.js';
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
  const restarts = new Restarts();

  function reportAndBackOff(error: unknown, signal: AbortSignal): Promise<void> {
    report(error);
    return dispatcher.pause(restarts.failed(clock.now()), signal);
  }

  async function lead({ signal, token, isHeld }: JobContext): Promise<void> {
    while (isHeld()) {
      const { failure } = await new Attempt({ token, hasLock: isHeld, signals: [signal] }).run(job);
      await (failure === undefined ? whenAborted(signal) : reportAndBackOff(failure.error, signal));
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
