// Every instance sleeps until its next scheduled time and reads the job's record. If there is work, it queues for the
// job's lock. Only the holder runs the job and changes the record (cron-holder.ts). The others stay in the queue, so
// one of them takes over when the holder dies.
import { AbortedError, type CallOptions, type JobContext } from '@raft/core';
import { checkInteger, checkOptional, checkOptions, checkType } from '@raft/core/internal';
import { checkName } from '../client/arguments.js';
import type { KvClient } from '../client/client.js';
import { checkIfInterrupted } from '../client/once.js';
import { clientParts } from '../client/parts.js';
import { errorReporter } from '../client/report-errors.js';
import { LinkedController } from '../client/signals.js';
import { LeaseLostError } from '../errors.js';
import { CronHolder, type CronSetup } from './cron-holder.js';
import { CronStore } from './cron-store.js';
import { hasSchedule, lateMs, plan, type Schedule, type Viewpoint } from './plan.js';
import { cronPrefix, type CronRecord } from './records.js';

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
  /** How often a run that throws is retried. The delay doubles from one second to one minute. Default 3. */
  readonly retries?: number | undefined;
  /** Starts a run even if earlier ones are unfinished, up to 100 at a time. Default false. */
  readonly overlap?: boolean | undefined;
  /** Makes up the latest run that was missed during downtime or an earlier run. Default true. */
  readonly catchUp?: boolean | undefined;
  /** Milliseconds after which the run of an instance that has died is taken over. At least 100. Default 10,000. */
  readonly ttlMs?: number | undefined;
  /** Receives each error of the job, and errors that keep this instance from running it. Default: logs a warning. */
  readonly onError?: ((error: unknown) => void) | undefined;
}

export interface CronJob {
  /**
   * Stops scheduling the job on this instance. A run in progress gets `closeGraceMs` before its signal aborts. Resolves
   * when that run has ended, so the job must not await it.
   */
  readonly stop: () => Promise<void>;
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

const optionNames = ['timezone', 'ifInterrupted', 'retries', 'overlap', 'catchUp', 'ttlMs', 'onError'];

/** An idle instance reads the record this often, to notice a clock that has jumped or a run of another pattern. */
const maxSleepMs = 15_000;
const errorPauseMs = 1000;

/** Implements `cluster.cron`. Throws `RAFT_INVALID_ARGUMENT`. */
export function startCron(kv: KvClient, { name, job, options, graceMs, ...definition }: CronDefinition): CronJob {
  const { dispatcher, locks } = clientParts.get(kv)!;
  const { clock, logger, backoffMs } = dispatcher.options;
  checkType('name', name, 'string');
  checkName('name', name);
  checkOptions('cron', options, optionNames);
  const { timezone = 'UTC', ifInterrupted = 'retry', retries = 3, overlap = false, catchUp = true, onError } = options;
  checkType('timezone', timezone, 'string');
  checkIfInterrupted(ifInterrupted);
  checkInteger('retries', retries, 0);
  checkType('overlap', overlap, 'boolean');
  checkType('catchUp', catchUp, 'boolean');
  checkOptional('onError', onError, 'function');
  const schedule = definition.schedule(timezone);
  const request = locks.prepare(cronPrefix + name, job, { ttlMs: options.ttlMs });

  const stopping = new LinkedController(locks.closing);
  const aborting = new AbortController();
  const store = new CronStore(dispatcher, request, name);
  const wallNow = (): number => Math.floor(clock.wallNow?.() ?? clock.now());
  let registeredAt = wallNow();
  /** Whether the record has had this instance's pattern. Two patterns must not keep replacing each other. */
  let isAnnounced = false;

  function view(): Viewpoint {
    const now = wallNow();
    // The clock may have been ahead when the job was registered.
    registeredAt = Math.min(registeredAt, now);
    return { schedule, catchUp, now, registeredAt };
  }

  /** Whether the record shows operators the wrong pattern or next time. */
  function isOutdated(record: CronRecord, now: number): boolean {
    isAnnounced ||= hasSchedule(record, schedule);
    return !isAnnounced || (record.nextAt ?? now) < now - lateMs;
  }

  const setup: CronSetup = {
    name,
    job,
    unrecorded: new Set(),
    ifInterrupted,
    retries,
    overlap,
    dispatcher,
    store,
    owner: locks.owner,
    stopping: stopping.signal,
    aborting: aborting.signal,
    view,
    isOutdated,
    report: (what, error) => errorReporter(onError, logger, `cron job "${name}" ${what}`, 'job_failed')(error),
  };

  /** Works until there is nothing to do, and returns the time to sleep. */
  async function visit(): Promise<number> {
    let sleepMs = 0;
    const isIdle = async (limits: CallOptions): Promise<boolean> => {
      const record = await store.peek(limits);
      if (record === undefined || record.running.length > 0) return false;
      const current = view();
      const { due, nextAt = Infinity } = plan(record, current);
      if (isOutdated(record, current.now) || due !== undefined) return false;
      sleepMs = Math.min(nextAt - current.now, maxSleepMs);
      return true;
    };
    const waiting = { ...request, signal: stopping.signal };
    await locks.runIf(waiting, { unless: isIdle }, (_, lease) => new CronHolder(setup, lease).run());
    return sleepMs;
  }

  async function keepVisiting(): Promise<void> {
    let failures = 0;
    while (!stopping.signal.aborted) {
      let sleepMs: number;
      try {
        sleepMs = await visit();
        failures = 0;
      } catch (error) {
        if (stopping.signal.aborted && (error instanceof AbortedError || error instanceof LeaseLostError)) break;
        // A lost lock is routine: the run learns of it through its signal, and the next holder logs the repeat.
        if (error instanceof LeaseLostError) {
          sleepMs = backoffMs.max;
        } else {
          if (failures === 0) setup.report('cannot be scheduled', error);
          sleepMs = Math.min(errorPauseMs * 2 ** failures++, maxSleepMs);
        }
      }
      await dispatcher.pause(sleepMs, stopping.signal);
    }
    stopping.unlink();
  }

  const ended = keepVisiting();
  return {
    async stop() {
      const reason = new AbortedError('the job was stopped');
      stopping.abort(reason);
      await dispatcher.pause(graceMs, undefined, ended);
      aborting.abort(reason);
      await ended;
    },
  };
}
