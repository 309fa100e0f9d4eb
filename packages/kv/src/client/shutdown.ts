import { AbortedError } from '@raft/core';
import { checkInteger } from '@raft/core/internal';
import type { Dispatcher } from '@raft/service/internal';
import type { KeyValueResponse } from '../wire/response.js';

/** Tracks the jobs and the cleanup that a client waits for when it shuts down. */
export class Shutdown {
  readonly #dispatcher: Dispatcher<KeyValueResponse>;
  readonly #closing = new AbortController();
  readonly #closed = new AbortController();
  /** Work that may still revoke a lease. None of these promises rejects. */
  readonly #pending = new Set<Promise<unknown>>();
  /** One promise per job that is running under a lock. */
  readonly #jobs = new Set<Promise<void>>();
  #drained: Promise<void> | undefined;

  constructor(dispatcher: Dispatcher<KeyValueResponse>) {
    this.#dispatcher = dispatcher;
  }

  /** Aborts when the client starts to close. */
  get signal(): AbortSignal {
    return this.#closing.signal;
  }

  get isClosed(): boolean {
    return this.#closed.signal.aborted;
  }

  /** Aborts when a request for a lease must end. Cleanup may continue until the client has closed. */
  signalFor({ isCleanup }: { readonly isCleanup?: boolean }): AbortSignal {
    return isCleanup === true ? this.#closed.signal : this.signal;
  }

  get hasPendingWork(): boolean {
    return this.#pending.size > 0;
  }

  /** Makes {@link settle} wait for `work`. */
  track<Value>(work: Promise<Value>): Promise<Value> {
    const forget = (): boolean => this.#pending.delete(settled);
    const settled: Promise<unknown> = work.then(forget, forget);
    this.#pending.add(settled);
    return work;
  }

  async settle(): Promise<void> {
    while (this.#pending.size > 0) await Promise.all(this.#pending);
  }

  /** Makes {@link drain} wait until the returned function is called. */
  startJob(): () => void {
    const { promise: job, resolve } = Promise.withResolvers<void>();
    this.#jobs.add(job);
    return () => {
      this.#jobs.delete(job);
      resolve();
    };
  }

  /** Leases are still renewed meanwhile, so that a job which completes has held its lock throughout. */
  drain(graceMs: number = 5000): Promise<void> {
    checkInteger('graceMs', graceMs, 0);
    return (this.#drained ??= this.#drain(graceMs));
  }

  async #drain(graceMs: number): Promise<void> {
    this.#begin();
    if (this.#jobs.size > 0) await this.#dispatcher.pause(graceMs, undefined, Promise.all(this.#jobs));
    if (this.#jobs.size === 0 || this.isClosed) return;
    const message = `a job is still running after the grace period of ${graceMs} ms; unless it stops when its signal aborts, its lock is held until the TTL ends`;
    /**
     * @event job_still_running A job outlasted the grace period of `close`, and may overlap its next run. Make it stop
     * when its `signal` aborts.
     */
    this.#dispatcher.options.logger('warn', message, { event: 'job_still_running' });
  }

  close(): void {
    this.#closed.abort(new AbortedError('the client was closed'));
    this.#begin();
  }

  #begin(): void {
    this.#closing.abort(new AbortedError('the client was closed'));
  }
}
