import { onAbort } from '../../util/abort.js';
import type { Clock, Timer } from '../../clock.js';
import { AbortedError, TimeoutError } from '../../errors.js';
import type { RaftError } from '../../errors.js';
import type { CallOptions } from '../api.js';
import { PriorityQueue } from './priority-queue.js';
import type { Cancellable } from './priority-queue.js';

export const DEFAULT_TIMEOUT_MS = 5000;
/** Maximum number of calls to expire before yielding to the event loop. */
const MAX_EXPIRED = 1000;

/** The functions that settle a caller's promise. */
export interface PendingCall<T> {
  resolve(value: T): void;
  reject(error: unknown): void;
}

/** A pending call with a deadline, measured on the node's clock. */
export interface TimedCall<T> extends PendingCall<T> {
  readonly deadline: number;
  /** Records that the call may now take effect, so that its error has `maybeDone` set if the node stops. */
  markStarted(): void;
}

/** Why a call ends before its outcome is known. */
export type Expiry = 'deadline' | 'abort';

/**
 * Each lane has its own `maxPending`, so that a flood of one kind of call cannot keep out the others.
 *
 * - `writes`: commands, and administrative calls.
 * - `queries`: reads that may wait for the time budget.
 * - `urgentReads`: the reads that forwarded writes, locks, watches and new subscriptions depend on.
 */
export type Lane = 'writes' | 'queries' | 'urgentReads';

interface LaneCount {
  size: number;
}

/** Tracks all of a node's unsettled calls and their deadlines, using a single timer for the earliest deadline. */
export class PendingCalls {
  readonly clock: Clock;
  readonly #byDeadline = new PriorityQueue<Pending>(({ deadline }) => deadline);
  readonly #delayMs: () => number;
  /** Returns what to append to the message of a call that has timed out after `timeoutMs`. */
  explainTimeout: (timeoutMs: number) => string = () => '';
  readonly #lanes: Record<Lane, LaneCount> = { writes: { size: 0 }, queries: { size: 0 }, urgentReads: { size: 0 } };
  #timer: Timer | undefined;
  #timerAt = Number.POSITIVE_INFINITY;
  /** Creates the error for calls added after `stop`. */
  #stopError: (() => RaftError) | undefined;

  /** `delayMs` returns a wait that the node imposes on all calls, which does not count toward the default timeout. */
  constructor(clock: Clock, delayMs: () => number = () => 0) {
    this.clock = clock;
    this.#delayMs = delayMs;
  }

  get defaultTimeoutMs(): number {
    return DEFAULT_TIMEOUT_MS + this.#delayMs();
  }

  /** The total weight of the pending calls. */
  get size(): number {
    const { writes, queries, urgentReads } = this.#lanes;
    return writes.size + queries.size + urgentReads.size;
  }

  sizeOf(lane: Lane): number {
    return this.#lanes[lane].size;
  }

  /**
   * Registers a call that settles `caller` at most once. `expired` creates the error for a timeout or an abort. The
   * `weight` of a call with several commands is their number.
   */
  add<T>(
    caller: PendingCall<T>,
    { timeoutMs = this.defaultTimeoutMs, signal }: CallOptions,
    expired: (why: Expiry) => RaftError,
    weight: number = 1,
    lane: Lane = 'writes',
  ): TimedCall<T> {
    const call = new Pending(this.clock.now() + timeoutMs, weight, this.#lanes[lane], caller, expired, this.#ended);
    if (signal !== undefined) call.unwatch = onAbort(signal, () => call.expire('abort'));
    call.lane.size += weight;
    this.#byDeadline.add(call);
    if (this.#stopError !== undefined) call.reject(this.#stopError());
    else if (call.deadline < this.#timerAt) this.#setTimer(call.deadline);
    return call;
  }

  /**
   * Resolves at the deadline. Rejects with {@link AbortedError} if aborted, or with the stop error if the node stops.
   */
  sleep(options: CallOptions): Promise<void> {
    return new Promise((resolve, reject) => {
      const over = new TimeoutError('over');
      const caller = { resolve, reject: (error: unknown): void => (error === over ? resolve() : reject(error)) };
      this.add(caller, options, (why) => (why === 'deadline' ? over : new AbortedError('the call was aborted')));
    });
  }

  /** Rejects all pending calls and any that are added later. */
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
    // Mark the call so that `#ended` does not cancel it in the queue, which no longer contains it.
    if (call !== undefined) call.isCancelled = true;
    return call;
  }

  readonly #ended = (call: Pending): void => {
    call.lane.size -= call.weight;
    if (!call.isCancelled) this.#byDeadline.cancel(call);
  };
}

/** Holds all of a call's state in one object, to reduce allocations on the hot path. Its methods are not bound. */
class Pending implements TimedCall<unknown>, Cancellable {
  readonly deadline: number;
  readonly weight: number;
  readonly lane: LaneCount;
  isCancelled = false;
  isStarted = false;
  /** Stops listening to the caller's signal. */
  unwatch: (() => void) | undefined;
  #caller: PendingCall<unknown> | undefined;
  readonly #expired: (why: Expiry) => RaftError;
  readonly #ended: (call: Pending) => void;

  constructor(
    deadline: number,
    weight: number,
    lane: LaneCount,
    caller: PendingCall<unknown>,
    expired: (why: Expiry) => RaftError,
    ended: (call: Pending) => void,
  ) {
    this.deadline = deadline;
    this.weight = weight;
    this.lane = lane;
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

  /** Ends the call and returns its caller, or undefined if it has already ended. */
  #end(): PendingCall<unknown> | undefined {
    const caller = this.#caller;
    if (caller === undefined) return undefined;
    this.#caller = undefined;
    this.unwatch?.();
    this.#ended(this);
    return caller;
  }
}
