import { captureContext, type InContext } from '../../util/async-context.js';
import type { Clock } from '../../clock.js';
import type { JobActivity } from '../../consensus/extensions/helpers/state.js';
import type { Raft } from '../../consensus/raft.js';
import { AbortedError, RaftError } from '../../errors.js';
import type { JobContext } from '../../job.js';
import type { Logger } from '../../logger.js';
import { forLog } from '../../util/for-log.js';
import { describeThrown } from '../../util/thrown.js';
import { EntryType } from '../../types.js';
import type { LogIndex, Term } from '../../types.js';
import { Attempt } from './attempt.js';
import { Restarts } from './retry.js';

export interface LeaderJobsHost {
  readonly clock: Clock;
  readonly logger: Logger;
  /** How long a successor is held back for a job that has been aborted but has not returned. */
  graceMs(): number;
  scheduleStep(): void;
}

/** Lets a task run in another thread, which needs a deadline because it cannot ask the node. */
export interface LeaderRun {
  /** Milliseconds for which no other node can start the job. */
  leaseMs(): number;
  abort(reason: RaftError): void;
}

/** The run behind the context that a task receives. */
export const leaderRuns: WeakMap<JobContext, LeaderRun> = new WeakMap();

interface Job {
  readonly task: (context: JobContext) => unknown;
  /** Set until the task has returned and its signal has aborted, so that runs never overlap. */
  run: Run | undefined;
  readonly inContext: InContext;
  readonly restarts: Restarts;
  /** Set once the job is stopped for good. Resolves the promise that `stop` returned. */
  onEnd: (() => void) | undefined;
}

interface Run {
  readonly attempt: Attempt;
  readonly term: Term;
  hasReturned: boolean;
  /** When the node stops waiting for the aborted task. */
  graceEndsAt: number;
  isOverdue: boolean;
}

/**
 * Runs the jobs of `RaftNode.whileLeader` while the node holds the leader lease. The rules that keep a successor out in
 * the meantime are in `consensus/extensions/safety/leader-jobs.ts`.
 *
 * A run's fencing token is the applied index at its start. That entry is committed in this leader's term, so every later
 * leader starts at a higher index. Unlike terms, indexes also keep increasing after a restore from backup.
 */
export class LeaderJobs {
  readonly #host: LeaderJobsHost;
  readonly #jobs = new Set<Job>();
  #lastToken: LogIndex = 0;
  #isClosed = false;
  #onIdle: (() => void) | undefined;

  constructor(host: LeaderJobsHost) {
    this.#host = host;
  }

  add(task: Job['task']): () => Promise<void> {
    const job: Job = { task, run: undefined, inContext: captureContext(), restarts: new Restarts(), onEnd: undefined };
    this.#jobs.add(job);
    this.#host.scheduleStep();
    let ended: Promise<void> | undefined;
    return () =>
      (ended ??= new Promise((resolve) => {
        job.onEnd = resolve;
        this.#abort(job, new AbortedError('the job was stopped'));
        this.#release(job);
      }));
  }

  /** Aborts the runs that have lost the lease, and reports to the Raft core. Called in each step, before the flush. */
  step(raft: Raft, now: number): void {
    for (const job of this.#jobs) {
      const { run } = job;
      if (run === undefined) continue;
      this.#checkLease(job, run, raft);
      if (run.isOverdue || now < run.graceEndsAt || run.hasReturned) continue;
      run.isOverdue = true;
      const message = `a whileLeader job is still running ${this.#host.graceMs()} ms after its signal aborted; another node may start the job now`;
      /**
       * @event job_overdue A `whileLeader` job did not stop in time, and may overlap its next run. Make it stop when
       * its `signal` aborts.
       */
      this.#host.logger('warn', message, { event: 'job_overdue' });
    }
    const activity = this.#activity;
    raft.jobs(activity, now);
    if (activity !== 'running') this.#onIdle?.();
    // Each run needs a higher token than the last, so a restart in an idle term has to advance the log.
    if (raft.lastIndex <= this.#lastToken && this.#startable(raft).length > 0 && raft.validateProposal(0) === undefined)
      raft.propose(new Uint8Array(0), now, EntryType.empty);
  }

  /** Starts the jobs that are due. Called at the end of each step, and whenever entries have been applied. */
  start(raft: Raft, appliedIndex: LogIndex): void {
    if (this.#isEmpty || appliedIndex <= this.#lastToken || raft.termAt(appliedIndex) !== raft.term) return;
    for (const job of this.#startable(raft)) {
      // The synchronous part of an earlier job may have stopped this one, or blocked until the lease lapsed.
      if (!this.#startable(raft).includes(job)) continue;
      this.#lastToken = appliedIndex;
      void this.#run(job, raft, appliedIndex);
    }
  }

  /** When the next step is due: a lease lapses, a grace period ends, or a failed job is restarted. */
  deadline(raft: Raft): number {
    let at = Number.POSITIVE_INFINITY;
    for (const { run, restarts } of this.#jobs) {
      const now = this.#host.clock.now();
      if (run === undefined) at = restarts.retryAt > now ? Math.min(at, restarts.retryAt) : at;
      else if (!run.attempt.signal.aborted) at = Math.min(at, now + Math.max(1, this.#leaseMs(raft)));
      else if (!run.isOverdue) at = Math.min(at, run.graceEndsAt);
    }
    return at;
  }

  /** Whether a job may still be at work: it has not returned, or its signal has not aborted. */
  get hasRun(): boolean {
    return !this.#isEmpty && this.#jobs.values().some(({ run }) => run !== undefined);
  }

  /** Whether a stopping node has jobs to wait for, or to pass on to a successor. */
  needsHandover(raft: Raft): boolean {
    return this.#activity === 'running' || (this.#activity === 'waiting' && raft.role === 'leader');
  }

  /** Resolves when all runs have ended or are overdue. Only one caller can wait. */
  idle(): Promise<void> {
    this.#host.scheduleStep();
    return new Promise((resolve) => (this.#onIdle = resolve));
  }

  /** Aborts all runs, and starts no more. */
  close(reason: RaftError): void {
    this.#isClosed = true;
    for (const job of this.#jobs) this.#abort(job, reason);
  }

  /** Like `close`, but also ends the wait of `idle`, because there will be no further step. */
  stop(reason: RaftError): void {
    this.close(reason);
    this.#onIdle?.();
  }

  get #isEmpty(): boolean {
    return this.#jobs.size === 0;
  }

  get #activity(): JobActivity {
    for (const { run } of this.#jobs) if (run?.isOverdue === false) return 'running';
    return this.#isEmpty || this.#isClosed ? 'none' : 'waiting';
  }

  #leaseMs(raft: Raft): number {
    const { clock } = this.#host;
    const now = clock.now();
    return raft.jobLeaseMs(now, clock.wallNow?.() ?? now);
  }

  #startable(raft: Raft): Job[] {
    if (this.#isClosed || this.#isEmpty || raft.role !== 'leader') return [];
    const now = this.#host.clock.now();
    const due = [...this.#jobs].filter(({ run, restarts }) => run === undefined && now >= restarts.retryAt);
    return due.length > 0 && this.#leaseMs(raft) > 0 ? due : [];
  }

  /** Aborts the run if its lease is gone. A lease that comes back later starts a new run. */
  #checkLease(job: Job, run: Run, raft: Raft): boolean {
    if (run.attempt.signal.aborted) return false;
    if (raft.term === run.term && this.#leaseMs(raft) > 0) return true;
    const why = raft.isHandingOver
      ? 'leadership is being transferred'
      : raft.role === 'leader'
        ? 'the leader lease lapsed before a quorum renewed it'
        : 'this node is no longer the leader';
    this.#abort(job, new RaftError('RAFT_LEASE_LOST', `the job must stop: ${why}`));
    return false;
  }

  async #run(job: Job, raft: Raft, token: LogIndex): Promise<void> {
    const { clock, logger } = this.#host;
    const attempt = new Attempt({ token, hasLock: () => this.#checkLease(job, run, raft), inContext: job.inContext });
    const run: Run = { attempt, term: raft.term, hasReturned: false, graceEndsAt: Infinity, isOverdue: false };
    job.run = run;
    // The next step tells the Raft core about this run before it flushes, and sets the timer for the lease.
    this.#host.scheduleStep();
    const { failure } = await attempt.run((context) => {
      leaderRuns.set(context, {
        leaseMs: () => (attempt.isHeld() ? this.#leaseMs(raft) : 0),
        abort: (reason) => void (job.run === run && this.#abort(job, reason)),
      });
      return job.task(context);
    });
    if (failure !== undefined) {
      const [error, backoffMs] = [forLog(failure.error), job.restarts.failed(clock.now())];
      logger('error', `a whileLeader job failed: ${describeThrown(error)}`, { event: 'job_failed', error, backoffMs });
    }
    run.hasReturned = true;
    this.#release(job);
  }

  #abort(job: Job, reason: RaftError): void {
    const { run } = job;
    if (run === undefined || run.attempt.signal.aborted) return;
    run.graceEndsAt = this.#host.clock.now() + this.#host.graceMs();
    run.attempt.abort(reason);
    this.#release(job);
  }

  /** Forgets a run that is over, and a stopped job that has no run. */
  #release(job: Job): void {
    if (job.run?.hasReturned === true && job.run.attempt.signal.aborted) job.run = undefined;
    if (job.run === undefined && job.onEnd !== undefined) {
      this.#jobs.delete(job);
      job.onEnd();
    }
    this.#host.scheduleStep();
  }
}
