import { RaftError } from '@raft/core';
import type { JobContext, Timer } from '@raft/core';
import { leaderRuns, realTime } from '@raft/core/internal';
import type { Backend } from '../backend.js';
import { toPortable } from './portable-errors.js';
import type { LinkToApplication } from './protocol.js';
import { clearTime, newSharedTime, setFromNow } from './shared-time.js';

/** Registers the application's `whileLeader` jobs with the node, and publishes the lease deadline to their runs. */
export class JobRelay {
  readonly #link: LinkToApplication;
  readonly #backend: Backend;
  /** The function that stops each job. Undefined while the jobs are suspended. */
  readonly #jobs = new Map<number, (() => Promise<void>) | undefined>();
  readonly #runs = new Map<number, JobContext>();
  /** Ends the wait for each run that the application has not finished. */
  readonly #waits = new Set<() => void>();
  #lastRun = 0;
  #isSuspended = false;

  constructor(link: LinkToApplication, backend: Backend) {
    this.#link = link;
    this.#backend = backend;
  }

  get size(): number {
    return this.#jobs.size;
  }

  add(job: number): void {
    this.#jobs.set(
      job,
      this.#isSuspended ? undefined : this.#backend.whileLeader((context) => this.#run(job, context)),
    );
  }

  async stop(job: number): Promise<void> {
    const stop = this.#jobs.get(job);
    this.#jobs.delete(job);
    await stop?.();
  }

  lapsed(run: number): void {
    const context = this.#runs.get(run);
    if (context !== undefined) abort(context, 'the leader lease lapsed');
  }

  /** Withdraws the jobs without waiting for their tasks, so that another process can run them. */
  suspend(cause: string): void {
    this.#isSuspended = true;
    for (const context of this.#runs.values()) abort(context, cause);
    for (const [job, stop] of this.#jobs) {
      void stop?.();
      this.#jobs.set(job, undefined);
    }
    for (const end of this.#waits) end();
  }

  resume(): void {
    if (!this.#isSuspended) return;
    this.#isSuspended = false;
    for (const job of this.#jobs.keys()) this.add(job);
  }

  async #run(job: number, context: JobContext): Promise<void> {
    const { signal, token } = context;
    const run = ++this.#lastRun;
    const heldUntil = newSharedTime();
    let timer: Timer | undefined;
    const publish = (): void => {
      const leaseMs = leaderRuns.get(context)!.leaseMs();
      if (signal.aborted) return;
      setFromNow(heldUntil, leaseMs);
      timer = realTime.setTimeout(publish, Math.max(1, leaseMs / 4));
    };
    signal.addEventListener('abort', () => {
      clearTime(heldUntil);
      timer?.cancel();
      this.#runs.delete(run);
      this.#link.notify('abortRun', { run, reason: toPortable(signal.reason) });
    });
    this.#runs.set(run, context);
    publish();
    if (signal.aborted) return;
    const { promise: ended, resolve: end, reject } = Promise.withResolvers<void>();
    this.#waits.add(end);
    try {
      this.#link.call('runJob', { job, run, token, heldUntil }).then(end, reject);
      await ended;
    } finally {
      this.#waits.delete(end);
    }
  }
}

function abort(context: JobContext, cause: string): void {
  leaderRuns.get(context)!.abort(new RaftError('RAFT_LEASE_LOST', `the job must stop: ${cause}`));
}
