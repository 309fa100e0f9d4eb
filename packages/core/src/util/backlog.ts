import type { Clock } from '../clock.js';
import { OverloadedError } from '../errors.js';
import { calleeTimeoutMs } from './callee-timeout.js';
import type { OverloadReport } from './overload-report.js';

/** The speed is measured over periods of at least this length. A shorter latency is never taken for a queue. */
const PERIOD_MS = 500;
/** A period includes the results that follow its last one this closely, because they belong to the same batch. */
const BATCH_MS = 50;
/** A caller with fewer pending commands is unlikely to be the cause, so its calls may take this share of their timeout. */
const LIGHT_COMMANDS = 8;
const LIGHT_SHARE = 0.75;
/** A call with this many times the longest missed timeout is not refused. The timeouts that a server gets vary slightly. */
const PATIENT_FACTOR = 1.25;
/** An overload lasts while results take this share of the missed timeout, because a queue would quickly grow again. */
const QUEUED_SHARE = 0.15;

/**
 * A client's share is the smaller one, so that a busy client limits itself before its server refuses the commands of others. Both
 * are less than half, after which a client would send its command again.
 */
export const CLIENT_SHARE = 0.3;
export const NODE_SHARE = 0.4;

/** How long a refusal takes. Otherwise, a loop that retries immediately would starve the event loop. */
export const refusalDelayMs = (timeoutMs: number): number => Math.min(50, timeoutMs / 100);

export interface BacklogOptions {
  readonly clock: Clock;
  /** The share of its timeout that a call may expect to wait during an overload. */
  readonly share: number;
  readonly overload: OverloadReport;
}

/**
 * Ends the state in which every call times out. A command in the log must run even if its caller has given up. So under
 * overload, the queue grows longer than the timeout and stays that way, unless the excess is refused.
 *
 * An estimate can be wrong, so nothing is refused until a call has missed its deadline behind a growing queue. Each node and
 * each client has its own instance, which sees only its own calls. Other callers' commands just make those seem slower.
 */
export class Backlog {
  readonly #options: BacklogOptions;
  /** The commands whose results are still expected. */
  #pending = 0;
  /** Positions in the sequence of commands. A result shows that the earlier ones are done, even abandoned ones. */
  #started = 0;
  #done = 0;
  #doneAt = 0;
  #period = new Period(0, 0);
  #previous = this.#period;
  /** The smaller of the last two periods' estimates, so that one pause, failover or slow command is ignored. */
  #commandMs = 0;
  #overloadedUntil = Number.NEGATIVE_INFINITY;
  /** The longest timeout that this overload has exceeded. */
  #missedMs = 0;
  /** Shared by the refusals of a period, because a stack trace costs more than the rest of a refusal. */
  #error: OverloadedError | undefined;

  constructor(options: BacklogOptions) {
    this.#options = options;
  }

  /** Returns the error for a call that must be refused. A caller without pending commands may always try. */
  check(commands: number, timeoutMs: number): OverloadedError | undefined {
    if (this.#pending === 0 || !this.#applies(timeoutMs)) return undefined;
    this.#endPeriod(this.#options.clock.now());
    const expectedMs = (this.#started - this.#done + commands) * this.#commandMs;
    const share = this.#pending < LIGHT_COMMANDS ? LIGHT_SHARE : this.#options.share;
    return expectedMs > timeoutMs * share ? this.#refuse() : undefined;
  }

  /** Like `check`, for a call that has started, but whose commands have not run and can still be withdrawn. */
  checkWaiting(timeoutMs: number, deadline: number): OverloadedError | undefined {
    if (!this.#applies(timeoutMs)) return undefined;
    return deadline - this.#options.clock.now() < timeoutMs * (1 - LIGHT_SHARE) ? this.#refuse() : undefined;
  }

  #applies(timeoutMs: number): boolean {
    if (timeoutMs >= this.#missedMs * PATIENT_FACTOR) return false;
    if (this.#options.clock.now() >= this.#overloadedUntil) this.#missedMs = 0;
    return this.#missedMs > 0;
  }

  /** The overload ends after one timeout without a miss, a refusal or a long queue. */
  #prolong(now: number): void {
    this.#overloadedUntil = now + this.#missedMs;
  }

  #refuse(): OverloadedError {
    this.#prolong(this.#options.clock.now());
    this.#error ??= new OverloadedError(
      'the cluster is overloaded: earlier commands have missed their deadlines, and too many are waiting; try again later',
    );
    this.#options.overload.report(this.#error.message);
    return this.#error;
  }

  /** Returns the position of the call's first command, from 1. Report each of them to `ran` or `dropped`. */
  start(commands: number): number {
    if (this.#pending === 0 && this.#done === this.#started) this.#restart();
    this.#pending += commands;
    this.#started += commands;
    return this.#started - commands + 1;
  }

  /** An idle time must not count as the time of a command. */
  #restart(): void {
    const now = this.#options.clock.now();
    if (now < this.#overloadedUntil) return;
    this.#previous = this.#period = new Period(now, this.#done);
    this.#commandMs = 0;
  }

  /** For a caller that never learns what becomes of the commands of a failed call. */
  ended(position: number, commands: number, hasRun: boolean, timeoutMs: number, startedAt: number): void {
    if (hasRun) return this.ran(position, commands, startedAt);
    this.dropped(commands);
    this.failed(timeoutMs, startedAt);
  }

  /** The commands have a result, or the state machine has rejected them. */
  ran(position: number, commands: number, startedAt: number): void {
    const now = this.#options.clock.now();
    this.#pending -= commands;
    this.#endPeriod(now);
    const period = this.#period;
    this.#done = Math.max(this.#done, position + commands - 1);
    this.#doneAt = now;
    period.latencyMs = Math.max(period.latencyMs, now - startedAt);
    if (now - period.startedAt >= PERIOD_MS) period.endsAt = Math.min(period.endsAt, now + BATCH_MS);
  }

  /** The caller will never learn of a result of these commands. */
  dropped(commands: number): void {
    this.#pending -= commands;
  }

  /** A call has failed. It has missed its deadline if it has waited as long as a server would. */
  failed(timeoutMs: number, startedAt: number): void {
    const now = this.#options.clock.now();
    this.#endPeriod(now);
    if (this.#commandMs === 0 || now - startedAt < calleeTimeoutMs(timeoutMs)) return;
    const isNew = now >= this.#overloadedUntil;
    this.#missedMs = Math.max(timeoutMs, isNew ? 0 : this.#missedMs);
    this.#prolong(now);
    if (!isNew) return;
    this.#options.overload.report(
      `commands arrive faster than the cluster completes them (about ${Number((1000 / this.#commandMs).toPrecision(2))} per second for this caller), and one has missed its deadline; the excess fails with RAFT_OVERLOADED`,
    );
  }

  #endPeriod(now: number): void {
    const period = this.#period;
    if (now < period.endsAt) return;
    const elapsedMs = this.#doneAt - period.startedAt;
    // A steady latency comes from a slow link or disk, which refusing cannot fix.
    const isGrowing = period.latencyMs > Math.max(PERIOD_MS, this.#previous.latencyMs + elapsedMs / 20);
    if (isGrowing || now < this.#overloadedUntil) period.commandMs = elapsedMs / Math.max(1, this.#done - period.done);
    this.#commandMs = Math.min(period.commandMs, this.#previous.commandMs);
    if (now < this.#overloadedUntil && period.latencyMs > this.#missedMs * QUEUED_SHARE) this.#prolong(now);
    if (period.latencyMs > PERIOD_MS) this.#options.overload.prolong();
    this.#previous = period;
    this.#period = new Period(this.#doneAt, this.#done);
    this.#error = undefined;
  }
}

class Period {
  readonly startedAt: number;
  /** The position of the last result before the period. */
  readonly done: number;
  endsAt: number = Number.POSITIVE_INFINITY;
  /** The longest time from a call to its result. */
  latencyMs = 0;
  /** The time per command, or 0 if the period showed no queue. */
  commandMs = 0;

  constructor(startedAt: number, done: number) {
    this.startedAt = startedAt;
    this.done = done;
  }
}
