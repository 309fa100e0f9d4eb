import type { Clock, Timer } from '@raft/core';
import { failureOf, TaskError } from './attempt.js';
import type { Handler, OnError } from './attempt.js';
import type { Claimed, Outcome, Report } from './queue/sync.js';

/** A worker gives up a task after this part of its lease, which leaves a margin for clocks that differ. */
const TRUSTED_PART = 0.8;
const UNSTARTED_WAIT_MS = 1000;

type Host = { readonly clock: Clock; readonly leaseMs: number; readonly onError: OnError; wake(): void };

/** A task that this worker holds. */
export interface Run {
  readonly id: string;
  readonly kind: string;
  readonly claim: number;
  readonly attempt: number;
  readonly payload: unknown;
  readonly controller: AbortController;
  /** When the call was sent that last extended the lease. */
  leasedAt: number;
  /** Undefined until the handler starts. */
  timeoutAt?: number;
  timer?: Timer;
  /** Set when the signal aborts. It is reported unless the handler still succeeds. */
  aborted?: Outcome;
}

/** Runs the handlers of one worker, and collects their outcomes. */
export class Runs {
  readonly held: Set<Run> = new Set();
  /** Oldest lease first. */
  readonly renewable: Set<Run> = new Set();
  readonly finished: { readonly kind: string; readonly report: Report }[] = [];
  readonly #host: Host;

  constructor(host: Host) {
    this.#host = host;
  }

  add([id, kind, attempt, , payload]: Claimed, claim: number, leasedAt: number): Run {
    const run = { id, kind, attempt, payload, claim, leasedAt, controller: new AbortController() };
    this.held.add(run);
    this.renewable.add(run);
    return run;
  }

  renew(run: Run, leasedAt: number): void {
    if (this.renewable.delete(run)) this.renewable.add(Object.assign(run, { leasedAt }));
  }

  async start(run: Run, handler: Handler, timeoutMs: number): Promise<void> {
    const { attempt, controller, id, kind, payload } = run;
    const now = this.#host.clock.now();
    if (!this.held.has(run) || now >= this.#trustedUntil(run)) return this.lose(run);
    run.timeoutAt = now + timeoutMs;
    this.#watch(run);
    try {
      // Creating a signal costs more than the rest of a run.
      const context = {
        id,
        attempt,
        get signal() {
          return controller.signal;
        },
      };
      this.#end(run, { success: { result: await handler(payload, context) } });
    } catch (error) {
      if (run.aborted === undefined) this.#host.onError(error, { id, kind });
      this.#end(run, run.aborted ?? failureOf(error));
    }
  }

  /** The lease is still renewed, because the handler of a canceled task may succeed. */
  cancel(run: Run, reason: TaskError, outcome: Outcome = {}): void {
    run.aborted ??= outcome;
    run.controller.abort(reason);
    if (run.timeoutAt === undefined) this.#end(run, run.aborted);
  }

  /** The lease runs out, so a handler that ignores its signal cannot keep its task forever. */
  abort(run: Run, reason: TaskError, outcome?: Outcome): void {
    this.renewable.delete(run);
    this.cancel(run, reason, outcome);
  }

  /** Frees the slot even if the handler keeps running. The report tells the cluster that the task has not killed this worker. */
  lose(run: Run): void {
    // Without a wait, a lease that is shorter than a call would be claimed and lost in a loop.
    const outcome = run.timeoutAt === undefined ? { retry: UNSTARTED_WAIT_MS } : { hasLapsed: true };
    if (this.renewable.has(run)) this.#fail(run, 'the worker has lost its lease', outcome);
    this.#end(run, run.aborted ?? {});
  }

  #fail(run: Run, message: string, outcome: Outcome = { error: message }): void {
    const error = new TaskError(message);
    this.abort(run, error, outcome);
    this.#host.onError(error, { id: run.id, kind: run.kind });
  }

  #trustedUntil(run: Run): number {
    return run.leasedAt + TRUSTED_PART * this.#host.leaseMs;
  }

  #watch(run: Run): void {
    const { clock } = this.#host;
    const timeoutAt = this.renewable.has(run) ? run.timeoutAt! : Infinity;
    run.timer = clock.setTimer(Math.min(this.#trustedUntil(run), timeoutAt), () => {
      if (this.renewable.has(run) && clock.now() >= timeoutAt) this.#fail(run, 'the attempt timed out');
      if (clock.now() >= this.#trustedUntil(run)) this.lose(run);
      else this.#watch(run);
    });
  }

  #end(run: Run, outcome: Outcome): void {
    if (!this.held.delete(run) && outcome.success === undefined) return;
    this.renewable.delete(run);
    run.timer?.cancel();
    this.finished.push({ kind: run.kind, report: { id: run.id, claim: run.claim, ...outcome } });
    this.#host.wake();
  }
}
