// One scheduler serves all cron jobs of a client, with one timer and one watch. When a job may have work, the scheduler
// visits it: it reads the record, and queues for the job's lock if there is indeed something to do. Only the holder runs
// the job and changes the record (cron-holder.ts).
//
// The holder also sets a marker key that ends with its lease. The other instances sleep until the watch shows the marker
// gone, and then take over whatever is unfinished. Queuing for the lock instead would cost each of them two log entries
// per run. They still queue behind a holder without a marker, so the watch only saves work: exclusion rests on the lock.
import { AbortedError, type CallOptions, type LogIndex, type Timer } from '@raft/core';
import { backoffDelayMs, MAX_TIMER_MS, onAbort, retryDelayMs } from '@raft/core/internal';
import type { Dispatcher } from '@raft/service/internal';
import { toBinary, toBytes } from '../bytes.js';
import type { Locks } from '../client/locks/locks.js';
import { LinkedController } from '../client/signals.js';
import { WatchCursor } from '../client/watches/watch-cursor.js';
import { DueQueue } from '../due-queue.js';
import { HistoryGoneError, LeaseLostError } from '../errors.js';
import type { KvChange } from '../types.js';
import type { KeyValueResponse } from '../wire/response.js';
import { CronHolder } from './cron-holder.js';
import type { Registration } from './cron-registration.js';
import { CronStore } from './cron-store.js';
import { newRecord } from './plan.js';
import { cronPrefix, decodeCronRecord, errorText, markerPrefix, wallNow } from './records.js';
import { WriteBatcher } from './write-batcher.js';

/** Timers follow the monotonic clock, so the wall clock is checked this often. */
const maxSleepMs = 15_000;
/** Backward clock jumps below this size are ignored, because they only delay the next runs by the same amount. */
const minJumpMs = 1000;
/** At most this many jobs can be between their first read and their first write, for backpressure during a burst. */
const maxStarting = 64;
/** A job that waits this long for its lock no longer counts as starting. */
const maxStartingMs = 1000;
/** The head start of the instance that ran a job last. It grows with the number of jobs, which may be due together. */
const staggerMs = { min: 500, perJob: 15, max: 2000 };

interface Visit {
  /** No attempt starts after this has aborted. */
  readonly stopping: LinkedController;
  /** Aborts the attempts that are in progress. */
  readonly aborting: AbortController;
  /** The latest change that the watch delivered during the visit. */
  changedAt: LogIndex;
  isHolding: boolean;
  ended?: Promise<void>;
}

export class CronScheduler {
  readonly #dispatcher: Dispatcher<KeyValueResponse>;
  readonly #locks: Locks;
  readonly #batcher: WriteBatcher;
  /** By the key of the record. A name has several entries only if the application registered it twice. */
  readonly #jobs = new Map<string, Registration[]>();
  /** Ordered by the wall clock. A job is absent while it is visited, or waits for a change. */
  readonly #queue = new DueQueue<Registration>();
  readonly #visits = new Map<Registration, Visit>();
  readonly #finishing = new WeakMap<Registration, Promise<void>>();
  #size = 0;
  #starting = 0;
  #timer: Timer | undefined;
  #timerAt = Infinity;
  /** The wall clock minus the monotonic clock, at its highest since the jobs were last planned. */
  #clockOffsetMs = -Infinity;
  #watch: { readonly ttlMs: number; readonly ending: LinkedController } | undefined;

  constructor(dispatcher: Dispatcher<KeyValueResponse>, locks: Locks) {
    this.#dispatcher = dispatcher;
    this.#locks = locks;
    this.#batcher = new WriteBatcher(dispatcher);
    onAbort(locks.closing, () => {
      this.#updateTimer();
      for (const all of this.#jobs.values()) for (const job of all) void this.#finish(job);
    });
  }

  get size(): number {
    return this.#size;
  }

  has(job: Registration): boolean {
    return this.#jobs.get(toBinary(job.settings.request.lock))?.includes(job) === true;
  }

  add(job: Registration): void {
    const { lock, ttlMs } = job.settings.request;
    const key = toBinary(lock);
    const others = this.#jobs.get(key) ?? [];
    if (others.length > 0) {
      /**
       * @event job_duplicate One instance registered a cron name twice, so each run calls only one of the two
       * functions. Rename one job.
       */
      job.warn(
        'job_duplicate',
        'is registered twice on this instance, so each time runs only one of the two functions',
      );
    }
    this.#jobs.set(key, [...others, job]);
    this.#size++;
    if (this.#watch === undefined || ttlMs <= this.#watch.ttlMs / 2) {
      this.#watch?.ending.abort(undefined);
      this.#watch = { ttlMs, ending: new LinkedController(this.#locks.closing) };
      void this.#follow(this.#watch.ending, ttlMs);
    }
    this.#wake(job);
  }

  /** Resolves when the job's run has ended. Its signal aborts after `graceMs`, if that is given. */
  async stop(job: Registration, graceMs?: number): Promise<void> {
    this.#forget(job);
    const visit = this.#visits.get(job);
    const finished = this.#finish(job);
    if (visit === undefined) return finished;
    const reason = new AbortedError('the job was stopped');
    visit.stopping.abort(reason);
    if (graceMs === undefined) return finished;
    await this.#dispatcher.pause(graceMs, undefined, visit.ended);
    visit.aborting.abort(reason);
    await finished;
  }

  /** Resolves when a job's last visit has ended, and the results that were waiting for another visit are recorded. */
  #finish(job: Registration): Promise<void> | undefined {
    const ended = this.#visits.get(job)?.ended;
    if (job.unrecorded.length > 0 && !this.#finishing.has(job))
      this.#finishing.set(job, this.#locks.asJob(Promise.resolve(ended).then(() => this.#recordLate(job))));
    return this.#finishing.get(job) ?? ended;
  }

  /** The last attempt to record the results of a stopped job that has lost its lock. Never rejects. */
  async #recordLate(job: Registration): Promise<void> {
    if (job.unrecorded.length === 0) return;
    const dispatcher = this.#dispatcher;
    const store = new CronStore(dispatcher, this.#batcher, job);
    const signals = { stopping: AbortSignal.abort(), aborting: AbortSignal.abort() };
    const setup = { job, store, dispatcher, owner: this.#locks.owner, started: () => {}, ...signals };
    try {
      await this.#locks.retake(job.settings.request, (_, lease) => new CronHolder(setup, lease).run());
    } catch (error) {
      if (job.unrecorded.length > 0) job.warnUnrecorded(error);
    }
    job.unrecorded = [];
  }

  #forget(job: Registration): void {
    const key = toBinary(job.settings.request.lock);
    const all = this.#jobs.get(key);
    if (all?.includes(job) !== true) return;
    if (all.length === 1) this.#jobs.delete(key);
    else this.#jobs.set(key, all.toSpliced(all.indexOf(job), 1));
    this.#queue.remove(job);
    if (--this.#size > 0) return;
    this.#watch?.ending.abort(undefined);
    this.#watch = undefined;
    this.#updateTimer();
  }

  /** Watches the records and markers of all jobs. Fails over from a hung server well within the shortest TTL. */
  async #follow(ending: LinkedController, ttlMs: number): Promise<void> {
    const { signal } = ending;
    const { logger, backoffMs } = this.#dispatcher.options;
    const select = { prefix: toBytes(cronPrefix.slice(0, -1)) };
    const cursor = (): WatchCursor =>
      new WatchCursor(this.#dispatcher, select, undefined, Math.min(Math.max(ttlMs, 1000), MAX_TIMER_MS));
    for (let position = cursor(), failures = 0; !signal.aborted;) {
      try {
        const isFirst = position.next === 0;
        const changes = await position.advance(signal);
        if (signal.aborted) break;
        for (const change of changes) this.#apply(change);
        // Reread all records, because they may have changed before the watch began.
        if (isFirst) this.#wakeAll(() => true);
        failures = 0;
      } catch (error) {
        if (signal.aborted) break;
        /** @event job_watch_retry The watch on the cron jobs failed, and will be retried. */
        logger('debug', `cannot watch the cron jobs; retrying: ${errorText(error)}`, { event: 'job_watch_retry' });
        if (error instanceof HistoryGoneError) position = cursor();
        // The jobs that wait for a change are polled until the watch works again.
        this.#wakeAll((job) => job.isLocked || job.isRemoved);
        const pauseMs = backoffDelayMs(backoffMs.max, Math.min(ttlMs / 2, maxSleepMs), failures++);
        await this.#dispatcher.pause(pauseMs, signal);
      }
    }
    ending.unlink();
  }

  #apply(change: KvChange): void {
    const key = toBinary(change.key);
    const isMarker = key.startsWith(markerPrefix);
    for (const job of this.#jobs.get(isMarker ? cronPrefix + key.slice(markerPrefix.length) : key) ?? []) {
      if (change.revision <= job.revision) continue;
      const visit = this.#visits.get(job);
      if (visit !== undefined && !(isMarker && visit.isHolding)) visit.changedAt = change.revision;
      if (isMarker) {
        job.isLocked = change.type === 'put' && change.ephemeral === true;
      } else if (job.isConfirmed) {
        job.savedRevision = 0;
        job.changedAt = change.revision;
        job.see(change.type === 'put' ? decodeCronRecord(change.value) : undefined);
      }
      if (visit === undefined) this.#plan(job);
    }
  }

  #wakeAll(isSelected: (job: Registration) => boolean): void {
    for (const all of this.#jobs.values()) for (const job of all) if (isSelected(job)) this.#wake(job);
  }

  #wake(job: Registration): void {
    const visit = this.#visits.get(job);
    // Round down, so that jobs that are registered together get the same time and are shuffled. Otherwise, all
    // instances would contend for them in the same order.
    if (visit === undefined) this.#schedule(job, Math.floor(wallNow(this.#dispatcher.options) / 10_000) * 10_000);
    else visit.changedAt = Infinity;
  }

  /** Schedules the next visit. The last writer of the record goes first, so the others usually see its claim. */
  #plan(job: Registration): void {
    const at = job.workAt();
    if (job.savedRevision !== 0 || at === Infinity) return this.#schedule(job, at);
    const { request, schedule } = job.settings;
    const wantedMs = Math.min(staggerMs.min + staggerMs.perJob * this.#size, staggerMs.max, request.ttlMs / 4);
    // Limit the delay, so that a frequent job does not miss a run if the instance that ran it last is gone.
    const maxMs = Math.min(wantedMs, ((schedule.next(at) ?? Infinity) - at) / 2);
    this.#schedule(job, at + Math.floor(maxMs * (0.25 + 0.75 * this.#dispatcher.options.random())));
  }

  #schedule(job: Registration, at: number): void {
    // The fraction shuffles the jobs that are due together, so that instances do not contend for the same ones.
    if (at === Infinity) this.#queue.remove(job);
    else this.#queue.schedule(job, at + this.#dispatcher.options.random() / 2);
    this.#updateTimer();
  }

  #updateTimer(): void {
    const { options } = this.#dispatcher;
    const first = this.#queue.first;
    const isWaiting = first !== undefined && this.#starting < maxStarting && !this.#locks.closing.aborted;
    const sleepMs = isWaiting ? Math.min(Math.floor(first.dueAt) - wallNow(options), maxSleepMs) : Infinity;
    const at = options.clock.now() + Math.max(sleepMs, 0);
    if (isWaiting && at >= this.#timerAt) return;
    this.#timer?.cancel();
    this.#timerAt = at;
    this.#timer = isWaiting ? options.clock.setTimer(at, () => this.#visitDue()) : undefined;
  }

  #visitDue(): void {
    const { options } = this.#dispatcher;
    const now = wallNow(options);
    const offsetMs = now - options.clock.now();
    // Times that were planned while the clock was ahead could be years away.
    const hasJumpedBack = offsetMs < this.#clockOffsetMs - minJumpMs;
    this.#clockOffsetMs = hasJumpedBack ? offsetMs : Math.max(offsetMs, this.#clockOffsetMs);
    if (hasJumpedBack) this.#wakeAll(() => true);
    for (let job = this.#queue.first; job !== undefined; job = this.#queue.first) {
      if (Math.floor(job.dueAt) > now || this.#starting >= maxStarting) break;
      this.#queue.remove(job);
      const stopping = new LinkedController(this.#locks.closing);
      const visit: Visit = { stopping, aborting: new AbortController(), changedAt: 0, isHolding: false };
      this.#visits.set(job, visit);
      visit.ended = this.#visit(job, visit);
    }
    this.#timerAt = Infinity;
    this.#updateTimer();
  }

  async #visit(job: Registration, visit: Visit): Promise<void> {
    const { options } = this.#dispatcher;
    const { stopping } = visit;
    let pauseMs: number | undefined;
    try {
      await this.#work(job, visit);
      job.failures = 0;
      if (visit.changedAt > job.revision) pauseMs = 0;
    } catch (error) {
      // A lost lock is routine: the run learns of it through its signal, and the next holder logs the repeat.
      if (error instanceof LeaseLostError || (stopping.signal.aborted && error instanceof AbortedError)) {
        // With a result still to record, try to reacquire the lock immediately.
        pauseMs = job.unrecorded.length > 0 ? 0 : options.backoffMs.max;
      } else {
        if (job.failures === 0) job.report('cannot be scheduled', error);
        pauseMs = Math.min(retryDelayMs('cron', job.failures++), maxSleepMs);
      }
    }
    stopping.unlink();
    this.#visits.delete(job);
    if (stopping.signal.aborted) return;
    if (pauseMs === undefined) this.#plan(job);
    else this.#schedule(job, wallNow(options) + Math.floor(pauseMs));
  }

  async #work(job: Registration, visit: Visit): Promise<void> {
    const dispatcher = this.#dispatcher;
    const { clock } = dispatcher.options;
    const store = new CronStore(dispatcher, this.#batcher, job);
    let isStarting = true;
    let timer: Timer | undefined;
    this.#starting++;
    const started = (): void => {
      if (!isStarting) return;
      isStarting = false;
      timer?.cancel();
      this.#starting--;
      this.#updateTimer();
    };
    const isIdle = async (limits: CallOptions): Promise<boolean> => {
      visit.changedAt = 0;
      await store.peek(limits);
      if (job.isUnknown) await store.create(newRecord(job.view()), limits);
      return job.workAt() > wallNow(dispatcher.options);
    };
    const onQueued = (): void => void (timer ??= clock.setTimer(clock.now() + maxStartingMs, started));
    const signals = { stopping: visit.stopping.signal, aborting: visit.aborting.signal };
    const setup = { job, store, dispatcher, owner: this.#locks.owner, started, ...signals };
    try {
      await this.#locks.runIf(
        { ...job.settings.request, signal: signals.stopping },
        { unless: isIdle, onQueued },
        async (_, lease, release) => {
          visit.isHolding = true;
          try {
            await new CronHolder(setup, lease).run();
          } finally {
            // Do this before returning, because a shutdown gives its grace period only to this function.
            if (signals.stopping.aborted && job.unrecorded.length > 0) {
              await release();
              await this.#recordLate(job);
            }
          }
        },
      );
    } finally {
      // The marker is this instance's own, and ends with its lease.
      if (visit.isHolding) job.isLocked = false;
      started();
    }
  }
}
