import { onAbort } from '../../abort.js';
import type { Clock, Timer } from '../../clock.js';
import { AbortedError, TimeoutError } from '../../errors.js';
import type { RaftError } from '../../errors.js';
import type { CallOptions } from '../api.js';
import { PriorityQueue } from './priority-queue.js';
import type { Cancellable } from './priority-queue.js';

export const DEFAULT_TIMEOUT_MS = 5000;
/** Calls that may expire before other work of the event loop gets its turn. */
const MAX_EXPIRED = 1000;

/** The two ends of a caller's promise. */
export interface PendingCall<T> {
  resolve(value: T): void;
  reject(error: unknown): void;
}

/** A caller with a deadline, on the clock of the node. */
export interface TimedCall<T> extends PendingCall<T> {
  readonly deadline: number;
  /** Records that the call may take effect from now on, so that the error of a stopped node says so. */
  markStarted(): void;
}

/** Why a call ends before its outcome is known. */
export type Expiry = 'deadline' | 'abort';

/**
 * All calls of a node that have no outcome yet. Each has a deadline; one timer, set for the earliest, serves them all.
 */
export class PendingCalls {
  readonly clock: Clock;
  readonly #byDeadline = new PriorityQueue<Pending>(({ deadline }) => deadline);
  #size = 0;
  #timer: Timer | undefined;
  #timerAt = Number.POSITIVE_INFINITY;
  /** Makes the error for calls that come after `stop`. */
  #stopError: (() => RaftError) | undefined;

  constructor(clock: Clock) {
    this.clock = clock;
  }

  get size(): number {
    return this.#size;
  }

  /**
   * Returns a call that settles `caller` once and ignores what comes later. `expired` makes the error for a call that
   * expires.
   */
  add<T>(
    caller: PendingCall<T>,
    { timeoutMs = DEFAULT_TIMEOUT_MS, signal }: CallOptions,
    expired: (why: Expiry) => RaftError,
  ): TimedCall<T> {
    const call = new Pending(this.clock.now() + timeoutMs, caller, expired, this.#ended);
    if (signal !== undefined) call.unwatch = onAbort(signal, () => call.expire('abort'));
    this.#size++;
    this.#byDeadline.add(call);
    if (this.#stopError !== undefined) call.reject(this.#stopError());
    else if (call.deadline < this.#timerAt) this.#setTimer(call.deadline);
    return call;
  }

  /**
   * Resolves at the deadline. Rejects with {@link AbortedError} when the signal fires, and with the error of `stop`.
   */
  sleep(options: CallOptions): Promise<void> {
    return new Promise((resolve, reject) => {
      const over = new TimeoutError('over');
      const caller = { resolve, reject: (error: unknown): void => (error === over ? resolve() : reject(error)) };
      this.add(caller, options, (why) => (why === 'deadline' ? over : new AbortedError('the caller gave up')));
    });
  }

  /** Rejects every call that is left, and those that still come. */
  stop(error: (maybeDone: boolean) => RaftError): void {
    this.#stopError = () => error(false);
    this.#timer?.cancel();
    this.#timerAt = Number.NEGATIVE_INFINITY;
    let call: Pending | undefined;
    while ((call = this.#takeUpTo(Number.POSITIVE_INFINITY)) !== undefined) call.reject(error(call.isStarted));
  }

  #setTimer(at: number): void {
    this.#timer?.cancel();
    this.#timerAt = at;
    this.#timer = this.clock.setTimer(at, () => this.#expire());
  }

  #expire(): void {
    this.#timerAt = Number.POSITIVE_INFINITY;
    const now = this.clock.now();
    for (let expired = 0; expired < MAX_EXPIRED; expired++) {
      const call = this.#takeUpTo(now);
      if (call === undefined) break;
      call.expire('deadline');
    }
    const { next } = this.#byDeadline;
    if (next < this.#timerAt) this.#setTimer(next);
  }

  #takeUpTo(deadline: number): Pending | undefined {
    const call = this.#byDeadline.take(deadline);
    // It has left the queue, so it must not be counted there as cancelled.
    if (call !== undefined) call.isCancelled = true;
    return call;
  }

  readonly #ended = (call: Pending): void => {
    this.#size--;
    if (!call.isCancelled) this.#byDeadline.cancel(call);
  };
}

/** Each call has a single object, as there are very many calls. Its methods need their `this`. */
class Pending implements TimedCall<unknown>, Cancellable {
  readonly deadline: number;
  isCancelled = false;
  isStarted = false;
  /** Stops listening to the caller's signal. */
  unwatch: (() => void) | undefined;
  #caller: PendingCall<unknown> | undefined;
  readonly #expired: (why: Expiry) => RaftError;
  readonly #ended: (call: Pending) => void;

  constructor(
    deadline: number,
    caller: PendingCall<unknown>,
    expired: (why: Expiry) => RaftError,
    ended: (call: Pending) => void,
  ) {
    this.deadline = deadline;
    this.#caller = caller;
    this.#expired = expired;
    this.#ended = ended;
  }

  markStarted(): void {
    this.isStarted = true;
  }

  resolve(value: unknown): void {
    this.#end()?.resolve(value);
  }

  reject(error: unknown): void {
    this.#end()?.reject(error);
  }

  expire(why: Expiry): void {
    const caller = this.#end();
    if (caller !== undefined) caller.reject(this.#expired(why));
  }

  /** Returns the caller the first time. */
  #end(): PendingCall<unknown> | undefined {
    const caller = this.#caller;
    if (caller === undefined) return undefined;
    this.#caller = undefined;
    this.unwatch?.();
    this.#ended(this);
    return caller;
  }
}
