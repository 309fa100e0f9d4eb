import type { Call, Clock } from '@raft/core';
import type { OrderedPosition } from '@raft/core/internal';
import { maxBatchedResultBytes } from '../wire/batch.js';
import { HeldResults, type HeldResult } from './held-results.js';
import type { ResponseThrottle } from './throttle.js';
import { WindowWidth } from './window-width.js';

const MiB = 1024 * 1024;

/** Commands start only while the results that are unsent or expected take fewer bytes than this. */
const windowBytes = 8 * MiB;

/** Results of reads get only a part of the window, so that they do not delay the client's commands. */
const maxReadBytes = windowBytes / 2;

/** A new client can start 16 commands before the size of any result is known. */
const initialExpectedBytes = windowBytes / 16;

/** Small results say nothing certain about the next ones, so only this many commands with an unknown result size run. */
const maxSlots = 128;
const minExpectedBytes = windowBytes / maxSlots;

/** The part of the expected size that remains after a smaller result. Large and small results are often mixed. */
const decay = 3 / 4;

/** The limit on unsent results is 2 MiB for each command that may run. */
const baseMaxBytes = 256 * MiB;

/** Passed to `deliver` instead of a result that was discarded. */
export const discarded: unique symbol = Symbol('discarded');

/** A request's state in the window. */
export interface WindowedCall {
  readonly call: Call;
  readonly session: OrderedPosition | undefined;
  /** The number of slots that the request takes: one for each result that may be large, or `slotsOfBatch`. */
  readonly slots: number;
  /** See `namesInBatch`. Empty unless the request is a `propose_batch` that takes slots. */
  readonly names: readonly number[];
  /** Set if the request is the retry of a command whose result is held. */
  readonly held: Promise<unknown> | undefined;
  /** Milliseconds that the command waited for the window. */
  blockedMs: number;
  /** When the command left the window. */
  startedAt: number;
}

interface UnsentResult {
  reply: unknown;
  readonly bytes: number;
  readonly isRead: boolean;
  readonly deliver: (reply: unknown) => void;
}

/**
 * Bounds the results that wait for one client's connection, for requests whose result size is known only afterward.
 * `README.md` explains the rules.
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
  /** The slots of the commands that have started and have no result yet. */
  #running = 0;
  /** The number of those commands that are in batches. */
  #runningBatched = 0;
  #expectedBytes = initialExpectedBytes;
  readonly #width = new WindowWidth();
  /** This never shrinks, because the commands that a wide window has started may still be running. */
  #maxBytes = baseMaxBytes;
  #isStarting = false;

  constructor(clock: Clock, throttle: ResponseThrottle, start: (request: Request) => void) {
    this.held = new HeldResults(clock);
    this.#clock = clock;
    this.#throttle = throttle;
    this.#start = start;
  }

  /** The slots of a `propose_batch`. */
  slotsOfBatch(names: readonly number[]): number {
    const slots = this.#width.slotsOf(names, this.#clock.now());
    if (slots > 0) this.#maxBytes = Math.max(this.#maxBytes, Math.ceil(names.length / slots) * baseMaxBytes);
    return slots;
  }

  /** Starts a command now or later. Call {@link finish} once it has an outcome. */
  admit(command: Request): void {
    if (this.#blocked.size === 0 && this.#fits(command)) return this.#run(command);
    this.#blocked.set(command, this.#clock.now());
    if (this.held.follows(command.session)) this.#startBlocked();
  }

  /** `bytes` is the size of the command's results, or undefined if it failed. Call this after {@link send}. */
  finish(command: Request, bytes: number | undefined): void {
    const count = command.slots;
    this.#running -= count;
    this.#runningBatched -= command.names.length;
    if (bytes !== undefined && count > 0)
      this.#expectedBytes = Math.floor(Math.max(minExpectedBytes, bytes / count, this.#expectedBytes * decay ** count));
    this.#startBlocked();
  }

  /**
   * Holds all of the results, or none if too many are unsent. Retries then depend on the session table. The limit does not
   * apply without backpressure, where single commands have none either.
   */
  hold({ call }: Request, batch: OrderedPosition, results: readonly HeldResult[], timeoutMs: number): void {
    if (call.whenRoom !== undefined && this.#unsentBytes + this.held.bytes >= this.#maxBytes) return;
    for (const result of results) this.held.add(batch, result, timeoutMs);
  }

  /** Like {@link finish}, for a `propose_batch`. It waits for the results that the response has left out. */
  finishBatch(batch: Request, bytes: number, held: readonly HeldResult[]): void {
    const finish = (sizes: readonly number[]): void => {
      const now = this.#clock.now();
      this.#width.record(now, {
        names: batch.names,
        tookMs: now - batch.startedAt,
        hasLargeResult: sizes.some((size) => size > maxBatchedResultBytes),
        isBusy: this.#blocked.size > 0 || this.#runningBatched > maxSlots,
      });
      this.finish(
        batch,
        sizes.reduce((sum, size) => sum + size, bytes),
      );
    };
    if (held.length === 0) finish([]);
    else void Promise.all(held.map((result) => result.bytes)).then(finish);
  }

  /** Call this for each command that arrives, so that results which the client will never fetch do not block it. */
  prune(command: OrderedPosition | undefined): void {
    if (this.held.isEmpty) return;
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
    // A held result has already been accepted, so it is not discarded.
    if (!this.#unsent.has(request) || request.held !== undefined) return;
    if (this.#unsentBytes > (result.isRead ? maxReadBytes : this.#maxBytes)) this.#discard(request, result);
  }

  /** Forgets a request that its client has canceled. A command that has started still has to {@link finish}. */
  cancel(request: Request): void {
    this.#blocked.delete(request);
    this.#remove(request);
    // A closing connection cancels its calls one by one, and the later ones must not start in between.
    if (this.#blocked.size > 0) queueMicrotask(() => this.#startBlocked());
  }

  /**
   * A batch starts when its last command could, or else when nothing is running.
   *
   * The retry of an earlier command does not wait for held results. If the client already has those from another attempt,
   * it never fetches them, and cannot acknowledge them until this retry has completed.
   */
  #fits({ slots, session }: Request): boolean {
    const heldBytes = this.held.follows(session) ? 0 : this.held.bytes;
    const ahead = this.#running === 0 ? 0 : this.#running + Math.max(0, slots - 1);
    return this.#unsentBytes + heldBytes + ahead * this.#expectedBytes < windowBytes;
  }

  #run(command: Request): void {
    this.#running += command.slots;
    this.#runningBatched += command.names.length;
    command.startedAt = this.#clock.now();
    this.#start(command);
  }

  #startBlocked(): void {
    // A command that fails synchronously reenters this method.
    if (this.#isStarting || this.#blocked.size === 0) return;
    this.#isStarting = true;
    let takesOnlyRetries = false;
    for (const [command, since] of this.#blocked) {
      const isRetry = this.held.follows(command.session);
      if (takesOnlyRetries && !isRetry) continue;
      if (!this.#fits(command)) {
        if (isRetry || this.held.isEmpty) break;
        takesOnlyRetries = true;
        continue;
      }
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
