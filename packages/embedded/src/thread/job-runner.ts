import { AbortedError, InvalidArgumentError, RaftError } from '@raft/core';
import type { JobContext, Timer } from '@raft/core';
import { checkType, realTime } from '@raft/core/internal';
import type { JobRun, LinkToWorker } from './protocol.js';
import { msUntil, wallMsUntil } from './shared-time.js';

interface Job {
  readonly task: (context: JobContext) => unknown;
  /** Resolves when the last run has returned. The worker stops waiting for a run if this thread hangs. */
  idle: Promise<unknown>;
  controller: AbortController | undefined;
}

/** Runs the `whileLeader` jobs in the application's thread, when the worker says so. */
export class JobRunner {
  readonly #link: LinkToWorker;
  readonly #jobs = new Map<number, Job>();
  readonly #runs = new Map<number, AbortController>();
  #lastJob = 0;

  constructor(link: LinkToWorker) {
    this.#link = link;
  }

  add(task: Job['task'], extra: readonly unknown[]): () => Promise<void> {
    checkType('job', task, 'function');
    if (extra.some((argument) => argument !== undefined))
      throw new InvalidArgumentError('cannot run whileLeader: it takes no options; call the returned function to stop');
    const id = ++this.#lastJob;
    const job: Job = { task, idle: Promise.resolve(), controller: undefined };
    this.#jobs.set(id, job);
    this.#link.notify('addJob', id);
    return async () => {
      this.#jobs.delete(id);
      job.controller?.abort(new AbortedError('the job was stopped'));
      // The call fails only if the worker has died, which is reported as a fatal error.
      await Promise.allSettled([this.#link.call('stopJob', id), job.idle]);
    };
  }

  /** Settles once the task has returned and its signal has aborted. Until then, the node holds back a successor. */
  async run({ job: id, run, token, heldUntil }: JobRun): Promise<void> {
    const job = this.#jobs.get(id);
    if (job === undefined) return;
    const controller = (job.controller = new AbortController());
    const { signal } = controller;
    const leaseMs = (): number => Math.min(msUntil(heldUntil), wallMsUntil(heldUntil));
    const isHeld = (): boolean => {
      if (signal.aborted || leaseMs() > 0) return !signal.aborted;
      this.#link.notify('runLapsed', run);
      controller.abort(
        new RaftError('RAFT_LEASE_LOST', 'the job must stop: this node no longer holds the leader lease'),
      );
      return false;
    };
    // The signal must abort in time even if the worker is the thread that is blocked.
    let timer: Timer | undefined;
    const watch = (): void => {
      if (isHeld()) timer = realTime.setTimeout(watch, Math.max(1, leaseMs()));
    };
    this.#runs.set(run, controller);
    const aborted = new Promise<void>((resolve) => {
      signal.addEventListener('abort', () => {
        timer?.cancel();
        this.#runs.delete(run);
        resolve();
      });
    });
    watch();
    const running = job.idle.then(() => (isHeld() ? job.task({ signal, token, isHeld }) : undefined));
    job.idle = Promise.allSettled([running]);
    try {
      await running;
      await aborted;
    } catch (error) {
      // The worker has only a copy of the reason, so it could not tell that the task has passed it on.
      if (signal.aborted && [error, (error as Error | undefined)?.cause].includes(signal.reason)) return;
      controller.abort(new AbortedError('the job threw an error', { cause: error }));
      throw error;
    }
  }

  abort(run: number, reason: unknown): void {
    this.#runs.get(run)?.abort(reason);
  }

  abortAll(reason: unknown): void {
    for (const controller of this.#runs.values()) controller.abort(reason);
  }
}
