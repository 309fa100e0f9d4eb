import { AbortedError, InvalidArgumentError, RaftError } from '@raft/core';
import type { JobContext, Timer } from '@raft/core';
import { Attempt, captureContext, checkType, type InContext, realTime } from '@raft/core/internal';
import type { JobRun, LinkToWorker } from './protocol.js';
import { msUntil, wallMsUntil } from './shared-time.js';

interface Job {
  readonly task: (context: JobContext) => unknown;
  /** Resolves when the last run has returned. The worker stops waiting for a run if this thread hangs. */
  idle: Promise<unknown>;
  readonly inContext: InContext;
  attempt: Attempt | undefined;
}

/** Runs the `whileLeader` jobs in the application's thread, at the worker's request. */
export class JobRunner {
  readonly #link: LinkToWorker;
  readonly #jobs = new Map<number, Job>();
  readonly #runs = new Map<number, Attempt>();
  #lastJob = 0;

  constructor(link: LinkToWorker) {
    this.#link = link;
  }

  add(task: Job['task'], extra: readonly unknown[]): () => Promise<void> {
    checkType('job', task, 'function');
    if (extra.some((argument) => argument !== undefined))
      throw new InvalidArgumentError('cannot run whileLeader: it takes no options; call the returned function to stop');
    const id = ++this.#lastJob;
    const job: Job = { task, idle: Promise.resolve(), inContext: captureContext(), attempt: undefined };
    this.#jobs.set(id, job);
    this.#link.notify('addJob', id);
    return async () => {
      this.#jobs.delete(id);
      job.attempt?.abort(new AbortedError('the job was stopped'));
      // The call fails only if the worker has died, which is reported as a fatal error.
      await Promise.allSettled([this.#link.call('stopJob', id), job.idle]);
    };
  }

  /** Settles once the task has returned and its signal has aborted. Until then, the node holds back a successor. */
  async run({ job: id, run, token, heldUntil }: JobRun): Promise<void> {
    const job = this.#jobs.get(id);
    if (job === undefined) return;
    const leaseMs = (): number => Math.min(msUntil(heldUntil), wallMsUntil(heldUntil));
    const isHeld = (): boolean => {
      if (signal.aborted || leaseMs() > 0) return !signal.aborted;
      this.#link.notify('runLapsed', run);
      attempt.abort(new RaftError('RAFT_LEASE_LOST', 'the job must stop: this node no longer holds the leader lease'));
      return false;
    };
    const attempt = (job.attempt = new Attempt({ token, hasLock: isHeld, inContext: job.inContext }));
    const { signal } = attempt;
    // The signal must abort in time even if the worker is the thread that is blocked.
    let timer: Timer | undefined;
    const watch = (): void => {
      if (isHeld()) timer = realTime.setTimeout(watch, Math.max(1, leaseMs()));
    };
    this.#runs.set(run, attempt);
    const aborted = new Promise<void>((resolve) => {
      signal.addEventListener('abort', () => {
        timer?.cancel();
        this.#runs.delete(run);
        resolve();
      });
    });
    watch();
    const running = job.idle.then(() => (isHeld() ? attempt.run(job.task) : undefined));
    job.idle = running;
    const ending = await running;
    if (ending?.failure !== undefined) throw ending.failure.error;
    await aborted;
  }

  abort(run: number, reason: unknown): void {
    this.#runs.get(run)?.abort(reason);
  }

  abortAll(reason: unknown): void {
    for (const attempt of this.#runs.values()) attempt.abort(reason);
  }
}
