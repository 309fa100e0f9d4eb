import type { NodeId } from '@raft/core';
import type { EventQueue } from '../shared/event-queue.js';
import type { Process } from '../shared/process.js';
import type { Rng } from '../shared/rng.js';

/** The true time at the start of a run, in milliseconds since 1970. */
const EPOCH_MS = 1.8e12;
/** The errors of a clock: negligible, below the step back that `this.now` ignores, above it, and a wrong time zone. */
const SKEWS_MS = [30, 500, 4000, 12_000, 3_600_000];

/** The wall clocks of the machines, which outlast their processes. They remember what each member has read. */
export class WallClocks {
  readonly #agenda: EventQueue;
  readonly #rng: Rng;
  readonly #maxSkewMs: number;
  readonly #skewsMs = new Map<NodeId, number>();
  /** The first and the last virtual time at which a member read a millisecond. */
  readonly #readings = new Map<string, { readonly first: number; last: number }>();

  constructor(agenda: EventQueue, ids: readonly NodeId[], rng: Rng) {
    this.#agenda = agenda;
    this.#rng = rng;
    this.#maxSkewMs = rng.pick(SKEWS_MS);
    for (const id of ids) this.#skewsMs.set(id, this.#drawSkew());
  }

  now(id: NodeId): number {
    return EPOCH_MS + this.#agenda.now + this.#skewsMs.get(id)!;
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
    const before = this.#skewsMs.get(id)!;
    const after = Math.max(this.#drawSkew(), mayStepBack ? -Infinity : before);
    this.#skewsMs.set(id, after);
    return after - before;
  }

  /** Sets all clocks forward to the same time, which is at least `time`. */
  advanceTo(time: number): void {
    const skewMs = Math.max(time - EPOCH_MS - this.#agenda.now, ...this.#skewsMs.values());
    for (const id of this.#skewsMs.keys()) this.#skewsMs.set(id, skewMs);
  }

  #drawSkew(): number {
    return this.#rng.between(-1, 1) * this.#rng.pick(SKEWS_MS.filter((ms) => ms <= this.#maxSkewMs));
  }
}
