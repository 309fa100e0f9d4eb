import type { CallOptions, RaftError } from '@raft/core';
import type { Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';
import type { Endpoint } from './cluster.js';
import type { CallerPlan } from './workload.js';

/** One attempt of a job. Its times count from the start of the workload. */
export interface Attempt {
  readonly id: string;
  /** The job's number, from 1. The jobs of disturbances count down from -1. */
  readonly job: number;
  readonly startedAt: number;
  readonly endedAt: number;
  readonly error: RaftError | undefined;
  /** When its command last ran on any member, which can be long after the caller has given up. */
  readonly ranAt?: number;
}

const concurrently = (count: number, run: () => Promise<unknown>): Promise<unknown> =>
  Promise.all(Array.from({ length: count }, run));

/** Runs the jobs of one part of an application, and records their attempts. */
export class Caller {
  readonly plan: CallerPlan;
  readonly attempts: Attempt[] = [];
  readonly #name: string;
  readonly #endpoint: Endpoint;
  readonly #rng: Rng;
  /** Separate, so that the regular jobs are the same with and without disturbances. */
  readonly #costRng: Rng;
  #startedAt = 0;
  #jobs = 0;
  #extraJobs = 0;

  constructor(name: string, plan: CallerPlan, endpoint: Endpoint, rng: Rng, costRng: Rng) {
    this.plan = plan;
    this.#name = name;
    this.#endpoint = endpoint;
    this.#rng = rng;
    this.#costRng = costRng;
  }

  run(from: number, until: number): Promise<unknown> {
    const { arrivals } = this.plan;
    const { loop } = this.#endpoint;
    this.#startedAt = from;
    if (arrivals.kind === 'rate') return this.every(1000 / arrivals.perSecond, from, until, () => this.#job());
    if (arrivals.kind === 'bursts')
      return this.every(arrivals.everyMs, from, until, () => concurrently(arrivals.size, () => this.#job()));
    let { jobs } = arrivals;
    return concurrently(arrivals.workers, async () => {
      await loop.sleep(this.#rng.between(0, 100));
      while (jobs === undefined ? loop.now() < until : jobs-- > 0)
        if (!(await this.#job())) await loop.sleep(arrivals.pauseAfterFailureMs ?? 0);
    });
  }

  /** Calls `start` at times that do not depend on the results. A call waits while the caller's process is blocked. */
  every(gapMs: number, from: number, until: number, start: () => Promise<unknown>): Promise<unknown> {
    const all: Promise<unknown>[] = [];
    for (let at = from; at < until; at += gapMs) {
      const jitterMs = this.#rng.between(0, Math.min(gapMs, 200));
      all.push(new Promise<void>((arrive) => void this.#endpoint.loop.setTimer(at + jitterMs, arrive)).then(start));
    }
    return Promise.all(all);
  }

  extraJob(commandMs: number): Promise<boolean> {
    return this.#job(--this.#extraJobs, commandMs);
  }

  /** Returns whether the job has succeeded. */
  async #job(job: number = ++this.#jobs, commandMs: number = this.#drawCommandMs()): Promise<boolean> {
    const { loop, target } = this.#endpoint;
    const { attempts = 1, retryAfterMs = 0, hasJitter } = this.plan;
    for (let attempt = 1; ; attempt++) {
      const id = `${this.#name}/${job}/${attempt}`;
      const startedAt = loop.now() - this.#startedAt;
      const error = await target.propose(['work', id, commandMs], this.#optionsOf(job)).then(
        () => undefined,
        (reason: RaftError) => reason,
      );
      this.attempts.push({ id, job, startedAt, endedAt: loop.now() - this.#startedAt, error });
      if (error === undefined || attempt === attempts) return error === undefined;
      await loop.sleep(retryAfterMs * (hasJitter ? this.#rng.between(0.5, 1.5) : 1));
    }
  }

  #drawCommandMs(): number {
    const { commandMs, costs } = this.plan;
    if (costs === 'uniform') return this.#costRng.between(0, 2 * commandMs);
    if (costs === 'rarelyTenfold') return (commandMs / 1.45) * (this.#costRng.chance(0.05) ? 10 : 1);
    return commandMs;
  }

  #optionsOf(job: number): CallOptions {
    const { deadline, deadlineMs: timeoutMs = 5000 } = this.plan;
    if (deadline === 'signal' || deadline === 'abort') {
      const signal = this.#abortAfter(timeoutMs, deadline === 'signal' ? 'TimeoutError' : 'AbortError');
      return { timeoutMs: Math.max(5000, 2 * timeoutMs), signal };
    }
    if (deadline === 'leaving' && job % 5 === 0)
      return { timeoutMs, signal: this.#abortAfter(timeoutMs * (0.1 + (job % 7) / 15), 'AbortError') };
    if (deadline === 'cancelable' || deadline === 'leaving') return { timeoutMs, signal: new AbortController().signal };
    return deadline === 'mixed' && job % 5 === 0
      ? { timeoutMs, signal: this.#abortAfter(timeoutMs / 4, 'TimeoutError') }
      : { timeoutMs };
  }

  #abortAfter(ms: number, name: 'TimeoutError' | 'AbortError'): AbortSignal {
    const { loop } = this.#endpoint;
    const controller = new AbortController();
    loop.setTimer(loop.now() + ms, () => controller.abort(new DOMException('gave up', name)));
    return controller.signal;
  }
}
