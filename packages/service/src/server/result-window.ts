import type { Call, Clock } from '@raft/core';
import type { OrderedPosition } from '@raft/core/internal';
import { HeldResults, type LargeResult } from './held-results.js';
import type { ResponseThrottle } from './throttle.js';

const MiB = 1024 * 1024;

/** Commands start only while the results that are unsent or expected take fewer bytes than this. */
const windowBytes = 8 * MiB;

/** Results of reads get only a part of the window, so that they do not delay the client's commands. */
const maxReadBytes = windowBytes / 2;

/** A new client can start 16 commands before the size of any result is known. */
const initialExpectedBytes = windowBytes / 16;

/** Small results say nothing certain about the next ones, so at most 128 commands with an unknown result size run. */
const minExpectedBytes = windowBytes / 128;

/** The part of the expected size that remains after a smaller result. Large and small results are often mixed. */
const decay = 3 / 4;

/** The limit on unsent results. Only results of megabytes each can reach it. */
const maxBytes = 256 * MiB;

/** Passed to `deliver` instead of a result that was discarded. */
export const discarded: unique symbol = Symbol('discarded');

/** A request's state in the window. */
export interface WindowedCall {
  readonly call: Call;
  /** The number of the request's results that may be large. */
  readonly largeResults: number;
  /** Milliseconds that the command waited for the window. */
  blockedMs: number;
}

interface UnsentResult {
  reply: unknown;
  readonly bytes: number;
  readonly isRead: boolean;
  /** A held result has already been accepted, so it is not discarded. */
  readonly wasHeld: boolean;
  readonly deliver: (reply: unknown) => void;
}

/**
 * Bounds the results that wait for one client's connection, for requests whose result size is known only afterward.
 *
 * A read can run again, so its result is simply discarded if too many are waiting. A command cannot, so the window
 * delays commands instead, in call order, and assumes that their results will be as large as the recent ones. Discarding
 * is the last resort for commands too. Their client retries, and gets the results that the session table still has.
 */
export class ResultWindow<Request extends WindowedCall> {
  /** These count as unsent. */
  readonly held: HeldResults;
  readonly #clock: Clock;
  readonly #throttle: ResponseThrottle;
  readonly #start: (request: Request) => void;
  /** The commands that have not started, in call order, with their arrival times. */
  readonly #blocked = new Map<Request, number>();
  readonly #unsent = new Map<Request, UnsentResult>();
  #unsentBytes = 0;
  /** The number of started commands that may have a large result and have none yet. */
  #running = 0;
  #expectedBytes = initialExpectedBytes;
  #isStarting = false;

  constructor(clock: Clock, throttle: ResponseThrottle, start: (request: Request) => void) {
    this.held = new HeldResults(clock);
    this.#clock = clock;
    this.#throttle = throttle;
    this.#start = start;
  }

  /** Starts a command now or later. Call {@link finish} once it has an outcome. */
  admit(command: Request): void {
    if (this.#blocked.size === 0 && this.#fits(command)) this.#run(command);
    else this.#blocked.set(command, this.#clock.now());
  }

  /** `bytes` is the size of the command's results, or undefined if it failed. Call this after {@link send}. */
  finish(command: Request, bytes: number | undefined): void {
    const count = command.largeResults;
    if (count === 0) return;
    this.#running -= count;
    if (bytes !== undefined)
      this.#expectedBytes = Math.floor(Math.max(minExpectedBytes, bytes / count, this.#expectedBytes * decay ** count));
    this.#startBlocked();
  }

  /**
   * Holds all large results of a batch, or none if too many are unsent. Retries then depend on the session table. The
   * limit does not apply without backpressure, where single commands have none either.
   */
  hold({ call }: Request, batch: OrderedPosition, results: readonly LargeResult[], timeoutMs: number): void {
    const isFull = call.whenRoom !== undefined && this.#unsentBytes + this.held.bytes >= maxBytes;
    if (!isFull) this.held.add(batch, results, timeoutMs);
  }

  /** Call this for each command that arrives, so that results which the client will never fetch do not block it. */
  prune(command: OrderedPosition | undefined): void {
    if (this.held.bytes === 0) return;
    this.held.prune(command);
    this.#startBlocked();
  }

  /**
   * Calls `deliver` with `reply` once the connection has capacity. A read may get {@link discarded} at that time instead,
   * and a command may get it earlier.
   */
  send(request: Request, result: UnsentResult): void {
    this.#unsent.set(request, result);
    this.#unsentBytes += result.bytes;
    this.#throttle.schedule(request.call, result.bytes, () => {
      if (!this.#unsent.has(request)) return;
      this.#remove(request);
      result.deliver(result.reply);
      this.#startBlocked();
    });
    if (!this.#unsent.has(request) || result.wasHeld) return;
    if (this.#unsentBytes > (result.isRead ? maxReadBytes : maxBytes)) this.#discard(request, result);
  }

  /** Forgets a request that its client has canceled. A command that has started still has to {@link finish}. */
  cancel(request: Request): void {
    this.#blocked.delete(request);
    this.#remove(request);
    // A closing connection cancels its calls one by one, and the later ones must not start in between.
    if (this.#blocked.size > 0) queueMicrotask(() => this.#startBlocked());
  }

  /** A batch starts when its last command could, or else when nothing is running. */
  #fits({ largeResults }: Request): boolean {
    const ahead = this.#running === 0 ? 0 : this.#running + Math.max(0, largeResults - 1);
    return this.#unsentBytes + this.held.bytes + ahead * this.#expectedBytes < windowBytes;
  }

  #run(command: Request): void {
    this.#running += command.largeResults;
    this.#start(command);
  }

  #startBlocked(): void {
    // A command that fails synchronously reenters this method.
    if (this.#isStarting || this.#blocked.size === 0) return;
    this.#isStarting = true;
    for (const [command, since] of this.#blocked) {
      if (!this.#fits(command)) break;
      this.#blocked.delete(command);
      command.blockedMs = this.#clock.now() - since;
      this.#run(command);
    }
    this.#isStarting = false;
  }

  #discard(request: Request, result: UnsentResult): void {
    // A command's only result is kept whatever its size, or a retry could never succeed.
    if (!result.isRead && this.#unsentBytes === result.bytes) return;
    this.#unsentBytes -= result.bytes;
    result.reply = discarded;
    if (result.isRead) return;
    this.#unsent.delete(request);
    result.deliver(discarded);
  }

  #remove(request: Request): void {
    const result = this.#unsent.get(request);
    if (result !== undefined && result.reply !== discarded) this.#unsentBytes -= result.bytes;
    this.#unsent.delete(request);
  }
}
