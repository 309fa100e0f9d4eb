import type { Clock, Timer } from '../../../clock.js';
import { scaled } from '../../snapshots/digests/simulated-checks.js';

/** Automatic checks may use this fraction of a member's time. */
const SHARE = 0.01;

/** Never rejects. Resolves with the milliseconds to wait before the next job. */
type Job = () => Promise<number>;

const budgets = new WeakMap<Clock, WeakMap<object, CheckBudget>>();

/** The groups of one member share a transport. */
export function budgetOf(clock: Clock, transport: object): CheckBudget {
  const byTransport = budgets.getOrInsertComputed(clock, () => new WeakMap());
  return byTransport.getOrInsertComputed(transport, () => new CheckBudget(clock));
}

/**
 * Limits the time that a member spends on automatic checks, across all of its groups.
 *
 * The groups have different leaders. If a member refused checks while over its budget, a check would rarely find all
 * members available. Instead, each member reports with its digest how long it needs to rest, and that leader waits for
 * the longest rest before it checks any other group. Rests add up, so the leaders end up alternating.
 */
export class CheckBudget {
  /** Until this time, another digest would add to a recent pause of the event loop. */
  pausedUntil: number = Number.NEGATIVE_INFINITY;
  readonly #clock: Clock;
  readonly #waiting = new Set<Job>();
  #restedAt = Number.NEGATIVE_INFINITY;
  #nextJobAt = Number.NEGATIVE_INFINITY;
  #timer: Timer | undefined;
  #isRunning = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Milliseconds until the work so far is within the budget. */
  get restMs(): number {
    return Math.max(0, this.#restedAt - this.#clock.now());
  }

  spend(ms: number): void {
    this.#restedAt = Math.max(this.#restedAt, this.#clock.now()) + scaled(this.#clock, ms / SHARE);
  }

  /** Jobs run one at a time, in order. Adding a job that is already waiting has no effect. */
  add(job: Job): void {
    this.#waiting.add(job);
    this.#schedule();
  }

  remove(job: Job): void {
    this.#waiting.delete(job);
    if (this.#waiting.size > 0) return;
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #schedule(): void {
    if (this.#isRunning || this.#waiting.size === 0) return;
    this.#timer ??= this.#clock.setTimer(Math.max(this.#nextJobAt, this.#clock.now()), () => void this.#runNext());
  }

  async #runNext(): Promise<void> {
    const [job] = this.#waiting;
    this.#waiting.delete(job!);
    this.#timer = undefined;
    this.#isRunning = true;
    const restMs = await job!();
    this.#nextJobAt = this.#clock.now() + restMs;
    this.#isRunning = false;
    this.#schedule();
  }
}
