import { InvalidArgumentError, type JobContext } from '@raft/core';
import { checkInteger, checkOptional, checkOptions, checkType, MAX_TIMER_MS } from '@raft/core/internal';
import { checkName } from '../client/arguments.js';
import type { KvClient } from '../kv-client.js';
import { checkIfInterrupted } from './once.js';
import { clientParts } from '../client/parts.js';
import { removeCronJob, requestCronRun } from './cron-admin.js';
import { Registration } from './cron-registration.js';
import { CronScheduler } from './cron-scheduler.js';
import { newRecord, type Schedule } from './plan.js';
import { cronPrefix } from './records.js';

/** Consecutive runs of a job can share a `token`. */
export interface CronContext extends JobContext {
  /** Identifies the run. It is the same for all attempts, on all instances. */
  readonly scheduledAt: Date;
  /** Starts at 1, and increases with each retry or takeover. */
  readonly attempt: number;
}

export interface CronOptions {
  /** An IANA time zone, such as `Europe/Paris`. Default: `UTC`, so that all instances agree. */
  readonly timezone?: string | undefined;
  /** Whether a run that a crash or a shutdown interrupted is started again (`retry`, the default) or not (`skip`). */
  readonly ifInterrupted?: 'retry' | 'skip' | undefined;
  /** How many times a failed run is retried. The delay doubles from one second to one minute. Default 3. */
  readonly retries?: number | undefined;
  /**
   * Milliseconds after which an attempt's signal aborts with `RAFT_TIMEOUT` and the attempt has failed. The job then
   * has 2 s to stop before the next attempt can start. If it keeps running, the next attempt gets a higher fencing
   * token, except with `overlap`, where concurrent attempts share one token. Default: no limit.
   */
  readonly runTimeoutMs?: number | undefined;
  /** Starts a run even if earlier ones are unfinished, up to 100 at a time, all on one instance. Default false. */
  readonly overlap?: boolean | undefined;
  /**
   * Catches up on the latest run that was missed during downtime or an earlier run. With false, a run that cannot start
   * within 5 s of its time is skipped. Default true.
   */
  readonly catchUp?: boolean | undefined;
  /**
   * Milliseconds after which the run of an instance that has died is taken over. The job can pause for this long after
   * a crash, so lower it for a job that runs every few seconds. It can also pause for about this long in
   * a new or healed cluster. At least 100. Default 10,000.
   */
  readonly ttlMs?: number | undefined;
  /**
   * Receives each error of the job, abandoned runs, and errors that keep this instance from running it. Default: logs a
   * warning.
   */
  readonly onError?: ((error: unknown) => void) | undefined;
}

export interface CronJob {
  /**
   * Stops scheduling the job on this instance. A run in progress gets `closeGraceMs` before its signal aborts. Resolves
   * when that run has ended, so the job must not await it.
   */
  readonly stop: () => Promise<void>;
  /**
   * Retires the job on all instances, until one of them registers it again. Neither aborts nor waits for a run in
   * progress, so the job may await it. Rejects like a write if the cluster is unavailable.
   *
   * It cancels requested runs and all retries: a run that fails or is interrupted does not start again, even if the job
   * resumes. Instances that still have the job log `job_removed`. For seven days, the cluster remembers which times
   * have run, so they do not repeat if the job is registered again.
   */
  readonly remove: () => Promise<void>;
  /**
   * Adds one run, which starts on some instance under the job's usual rules. Resolves once the request is stored.
   * Rejects like a write, and with `RAFT_INVALID_ARGUMENT` if the job was removed.
   *
   * Its `scheduledAt` is unique and near the time of the request. Rejects with `RAFT_OVERLOADED` if the job has 100
   * unfinished runs. A `runNow` or `remove` that waits 30 s behind others for the same job rejects with `RAFT_TIMEOUT`.
   */
  readonly runNow: () => Promise<void>;
}

export interface CronDefinition {
  readonly name: string;
  /** Throws `RAFT_INVALID_ARGUMENT` for an invalid pattern or time zone. */
  readonly schedule: (timezone: string) => Schedule;
  readonly job: (context: CronContext) => unknown;
  readonly options: CronOptions;
  /** Milliseconds that `stop` gives a run to finish. */
  readonly graceMs: number;
}

const optionNames = ['timezone', 'ifInterrupted', 'retries', 'runTimeoutMs', 'overlap', 'catchUp', 'ttlMs', 'onError'];

/** With more jobs than this due together, a small machine could not start them all within a minute. */
const maxJobs = 20_000;

const schedulers = new WeakMap<KvClient, CronScheduler>();

/** Implements `cluster.cron`. Throws `RAFT_INVALID_ARGUMENT`. */
export function startCron(kv: KvClient, { name, job, options, graceMs, ...definition }: CronDefinition): CronJob {
  const { dispatcher, locks } = clientParts.get(kv)!;
  checkType('name', name, 'string');
  checkName('name', name);
  checkOptions('cron', options, optionNames);
  const { timezone = 'UTC', ifInterrupted = 'retry', retries = 3, overlap = false, catchUp = true, onError } = options;
  checkType('timezone', timezone, 'string');
  checkIfInterrupted(ifInterrupted);
  checkInteger('retries', retries, 0);
  const { runTimeoutMs } = options;
  if (runTimeoutMs !== undefined) checkInteger('runTimeoutMs', runTimeoutMs, 1, MAX_TIMER_MS);
  checkType('overlap', overlap, 'boolean');
  checkType('catchUp', catchUp, 'boolean');
  checkOptional('onError', onError, 'function');
  const schedule = definition.schedule(timezone);
  const request = locks.prepare(cronPrefix + name, job, { ttlMs: options.ttlMs });

  const scheduler = schedulers.getOrInsertComputed(kv, () => new CronScheduler(dispatcher, locks));
  if (scheduler.size >= maxJobs) {
    throw new InvalidArgumentError(
      `cannot register cron job "${name}": the limit is ${maxJobs} jobs per instance; let one job serve many customers`,
    );
  }
  const settings = { name, schedule, job, request, ifInterrupted, retries, runTimeoutMs, overlap, catchUp, onError };
  const registration = new Registration(settings, dispatcher.options);
  scheduler.add(registration);
  return {
    stop: () => scheduler.stop(registration, graceMs),
    async remove() {
      const stopped = scheduler.stop(registration);
      // A registration that is still being written would undo the removal. No run can have started before that write.
      if (!registration.isConfirmed) await stopped;
      await removeCronJob(kv, request.lock);
      registration.isRemovedHere = true;
    },
    async runNow() {
      const initial =
        scheduler.has(registration) && !registration.isConfirmed ? newRecord(registration.view()) : undefined;
      if ((await requestCronRun(kv, request.lock, locks.owner, initial)) !== undefined) return;
      throw new InvalidArgumentError(`cannot run cron job "${name}": it was removed, or has no record`);
    },
  };
}
