import type { NodeId } from '@raft/core';
import type { EventQueue } from '../../../packages/testkit/src/simulator/shared/event-queue.js';
import type { Process } from '../../../packages/testkit/src/simulator/shared/process.js';
import type { Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';

/** The true time at the start of a run, in milliseconds since 1970. */
const EPOCH_MS = 1.8e12;
/** The errors of a clock: negligible, below the step back that `this.now` ignores, above it, and a wrong time zone. */
const SKEWS_MS = [30, 500, 4000, 12_000, 3_600_000];
/** The errors of the only wrong clock of a run: none until it jumps, a wrong time zone, and a wrong year. */
const WRONG_SKEWS_MS = [0, 0, 3_600_000, -3_600_000, 3e10, -3e10];
/** A leader uses its own clock while that is this close to the median. It also bounds the error of a measurement. */
const TOLERANCE_MS = 2000;

/** The wall clocks of the machines, which outlast their processes. They remember what each member has read. */
export class WallClocks {
  readonly #agenda: EventQueue;
  readonly #rng: Rng;
  readonly #maxSkewMs: number;
  /** In half of the runs, only this member's clock is ever far off. */
  readonly #wrong: NodeId | undefined;
  readonly #skews: { readonly id: NodeId; readonly since: number; readonly ms: number }[] = [];
  readonly #ids: readonly NodeId[];
  #advancedAt = Infinity;
  /** The first and the last virtual time at which a member read a millisecond. */
  readonly #readings = new Map<string, { readonly first: number; last: number }>();

  constructor(agenda: EventQueue, ids: readonly NodeId[], rng: Rng) {
    this.#agenda = agenda;
    this.#rng = rng;
    this.#ids = ids;
    this.#wrong = rng.chance(0.5) ? rng.pick(ids) : undefined;
    this.#maxSkewMs = rng.pick(this.#wrong === undefined ? SKEWS_MS : SKEWS_MS.slice(0, 2));
    for (const id of ids) this.#setSkew(id, this.#drawSkew(id));
  }

  now(id: NodeId, at: number = this.#agenda.now): number {
    return EPOCH_MS + at + this.#skewOf(id, at);
  }

  /** Returns undefined if several clocks may be wrong at this virtual time. */
  onlyWrongClock(at: number): NodeId | undefined {
    return at < this.#advancedAt ? this.#wrong : undefined;
  }

  isFarOff(time: number, at: number): boolean {
    return Math.abs(time - EPOCH_MS - at) > this.#maxSkewMs + TOLERANCE_MS;
  }

  /** Whether the time is far from the leader's clock, and close to a measurement that it may have of another clock. */
  mayOverrule(leader: NodeId, time: number, at: number): boolean {
    const isClose = (skewMs: number): boolean => Math.abs(time - EPOCH_MS - at - skewMs) < TOLERANCE_MS - 1;
    return (
      !isClose(this.#skewOf(leader, at)) &&
      this.#skews.some(({ id, since, ms }) => id !== leader && since <= at && isClose(ms))
    );
  }

  attach(id: NodeId, process: Process): void {
    process.wallNow = () => {
      const [time, { now }] = [this.now(id), this.#agenda];
      const key = `${id} ${Math.floor(time)}`;
      this.#readings.set(key, { first: this.#readings.get(key)?.first ?? now, last: now });
      return time;
    };
  }

  /** Whether the member read this millisecond between two virtual times. */
  hasRead(id: NodeId, time: number, from: number, to: number): boolean {
    const reading = this.#readings.get(`${id} ${time}`);
    return reading !== undefined && reading.last >= from && reading.first <= to;
  }

  /** Gives a clock another error, as NTP or an operator does. Returns the size of the step. */
  step(id: NodeId, mayStepBack: boolean): number {
    const before = this.#skewOf(id);
    const after = Math.max(this.#drawSkew(id), mayStepBack ? -Infinity : before);
    this.#setSkew(id, after);
    return after - before;
  }

  /** Sets all clocks forward to the same time, which is at least `time`. */
  advanceTo(time: number): void {
    const skewMs = Math.max(time - EPOCH_MS - this.#agenda.now, ...this.#ids.map((id) => this.#skewOf(id)));
    for (const id of this.#ids) this.#setSkew(id, skewMs);
    this.#advancedAt = this.#agenda.now;
  }

  #skewOf(id: NodeId, at = this.#agenda.now): number {
    return this.#skews.findLast((skew) => skew.id === id && skew.since <= at)!.ms;
  }

  #setSkew(id: NodeId, ms: number): void {
    this.#skews.push({ id, since: this.#agenda.now, ms });
  }

  #drawSkew(id: NodeId): number {
    if (id === this.#wrong) return this.#rng.pick(WRONG_SKEWS_MS);
    return this.#rng.between(-1, 1) * this.#rng.pick(SKEWS_MS.filter((ms) => ms <= this.#maxSkewMs));
  }
}
