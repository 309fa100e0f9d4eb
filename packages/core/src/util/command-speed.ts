/** The speed is measured over periods of at least this length. A shorter latency is never taken for a queue. */
export const PERIOD_MS = 500;
/** A period includes the results that follow its last one this closely, because they belong to the same batch. */
const BATCH_MS = 50;
/** A period that lasts this many times as long as the previous one includes a pause, such as an outage. */
const PAUSE_FACTOR = 4;

class Period {
  startedAt: number;
  /** The position of the last result before the period. */
  readonly done: number;
  endsAt: number = Number.POSITIVE_INFINITY;
  elapsedMs = 0;
  /** The longest time from a call to its result. */
  latencyMs = 0;
  /** The time per command, or 0 if the period showed no queue. */
  commandMs = 0;
  showsQueue = false;

  constructor(startedAt: number, done: number) {
    this.startedAt = startedAt;
    this.done = done;
  }
}

/**
 * Measures the time per command of one caller, from the results of commands that have waited in a queue. The commands of other
 * callers are not counted, and just make these seem slower.
 */
export class CommandSpeed {
  /** While this is set, every period counts, even without a sign of a queue. */
  isOverloaded = false;
  /** Positions in the sequence of commands. A result shows that the earlier ones are done, even abandoned ones. */
  #started = 0;
  #done = 0;
  #doneAt = 0;
  #period = new Period(0, 0);
  #previous = this.#period;
  #commandMs = 0;
  #queueMs = 0;
  #pauseEndedAt: number = Number.NEGATIVE_INFINITY;
  #lowestLatencyMs: number = Number.POSITIVE_INFINITY;

  /** The number of commands that may still have to run. */
  get ahead(): number {
    return this.#started - this.#done;
  }

  /** The smaller of the last two periods' estimates, so that one pause, failover or slow command is ignored. 0 without a queue. */
  commandMs(now: number): number {
    this.#endPeriod(now);
    return this.#commandMs;
  }

  /**
   * The latency that the last two periods have both reached, or 0 unless both have shown a queue. The results that follow a pause
   * are late even without a queue, so only the time since the pause counts. This does not depend on `isOverloaded`.
   */
  queueMs(now: number): number {
    this.#endPeriod(now);
    return this.#queueMs;
  }

  /** Returns the position of the first command, from 1. */
  start(commands: number): number {
    this.#started += commands;
    return this.#started - commands + 1;
  }

  /** Call this before `start` if no result is expected, so that the idle time does not count as the time of a command. */
  resume(now: number, idleMs: number): void {
    if (this.isOverloaded) {
      this.#period.startedAt += idleMs;
      this.#doneAt += idleMs;
      return;
    }
    this.#done = this.#started;
    this.#previous = this.#period = new Period(now, this.#done);
    this.#commandMs = 0;
    this.#queueMs = 0;
    this.#lowestLatencyMs = Number.POSITIVE_INFINITY;
  }

  /** `position` identifies the call's last command. */
  ran(position: number, latencyMs: number, now: number): void {
    this.#endPeriod(now);
    const period = this.#period;
    this.#done = Math.max(this.#done, position);
    this.#doneAt = now;
    this.#lowestLatencyMs = Math.min(this.#lowestLatencyMs, latencyMs);
    period.latencyMs = Math.max(period.latencyMs, latencyMs);
    if (now - period.startedAt >= PERIOD_MS) period.endsAt = Math.min(period.endsAt, now + BATCH_MS);
  }

  #endPeriod(now: number): void {
    const period = this.#period;
    if (now < period.endsAt) return;
    const elapsedMs = this.#doneAt - period.startedAt;
    // A latency that has always been high comes from a slow link or disk, which refusing cannot fix.
    const isGrowing = period.latencyMs > Math.max(PERIOD_MS, this.#previous.latencyMs + elapsedMs / 20);
    const hasGrown = period.latencyMs > PERIOD_MS + 2 * this.#lowestLatencyMs;
    period.showsQueue = isGrowing || hasGrown;
    if (elapsedMs > PAUSE_FACTOR * Math.max(PERIOD_MS, this.#previous.elapsedMs)) this.#pauseEndedAt = this.#doneAt;
    period.elapsedMs = elapsedMs;
    const queueMs = Math.min(period.latencyMs, this.#previous.latencyMs, this.#doneAt - this.#pauseEndedAt);
    this.#queueMs = period.showsQueue && this.#previous.showsQueue ? queueMs : 0;
    if (period.showsQueue || this.isOverloaded) period.commandMs = elapsedMs / Math.max(1, this.#done - period.done);
    this.#commandMs = Math.min(period.commandMs, this.#previous.commandMs);
    this.#previous = period;
    this.#period = new Period(this.#doneAt, this.#done);
  }
}
