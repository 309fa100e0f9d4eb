import { Rng } from './rng.js';
import { shortenTimeouts } from './faults.js';
import type { Fault, FaultScene, FaultTable } from './faults.js';
import type { Timing } from './profile.js';

/** A planned fault. It has its own random seed, so it behaves the same when other faults are omitted. */
export interface PlannedFault {
  readonly name: string;
  readonly atMs: number;
  readonly lastsMs: number;
  readonly seed: number;
}

/** Not in the tables, because it applies only to runs with different timeouts, and each of those has it once. */
const SHORTEN_TIMEOUTS = 'shortenTimeouts';

/** Extra time for a kind of fault: `extraMs` extends it, and no other fault begins for `quietMs`. */
type Allowance = (name: string) => { readonly extraMs: number; readonly quietMs: number };

/**
 * Plans the faults of a run. Many runs mix most kinds; some have only a few kinds, whose effects then show in
 * isolation.
 */
export function drawFaults(
  rng: Rng,
  possible: readonly string[],
  { electionTimeoutMs: { min, max }, shortestTimeoutMs, stormMs }: Timing,
  allowance: Allowance = () => ({ extraMs: 0, quietMs: 0 }),
): PlannedFault[] {
  const some = rng.some(possible, rng.pick([0.2, 0.5, 0.9]));
  const names = some.length > 0 ? some : [rng.pick(possible)];
  const gapMs = rng.spread(min / 2, max * 4);
  const planned: PlannedFault[] = [];
  const isMixed = shortestTimeoutMs.min < min;
  if (isMixed) planned.push({ name: SHORTEN_TIMEOUTS, atMs: 2 * max, lastsMs: 2 * min, seed: rng.seed() });
  for (
    let at = (isMixed ? 2 * max + min : 0) + rng.between(0, 2 * gapMs);
    at < stormMs;
    at += rng.between(0, 2 * gapMs)
  ) {
    const name = rng.pick(names);
    const { extraMs, quietMs } = allowance(name);
    planned.push({ name, atMs: at, lastsMs: extraMs + rng.spread(min / 10, max * 5), seed: rng.seed() });
    at += quietMs;
  }
  return planned;
}

/** Injects planned faults at their time, and undoes them. */
export class FaultSchedule<Scene extends FaultScene> {
  readonly #scene: Scene;
  readonly #table: FaultTable<Scene>;
  readonly #onInjected: ((name: string) => void) | undefined;
  /** The active faults by their numbers. */
  readonly #active = new Map<number, Fault>();

  constructor(scene: Scene, table: FaultTable<Scene>, onInjected?: (name: string) => void) {
    this.#scene = scene;
    this.#table = table;
    this.#onInjected = onInjected;
  }

  /** Schedules the faults whose numbers are in `only`; undefined: all. Call it at time 0. */
  plan(faults: readonly PlannedFault[], only: readonly number[] | undefined): void {
    faults.forEach((planned, number) => {
      if (only?.includes(number) ?? true) this.#scene.after(planned.atMs, () => this.#inject(planned, number));
    });
  }

  get isActive(): boolean {
    return this.#active.size > 0;
  }

  endAll(): void {
    for (const number of this.#active.keys()) this.#end(number);
  }

  #inject({ name, lastsMs, seed }: PlannedFault, number: number): void {
    const inject = name === SHORTEN_TIMEOUTS ? shortenTimeouts : this.#table[name];
    const fault = inject?.(this.#scene, new Rng(seed));
    if (fault === undefined) return;
    this.#scene.note(() => `** fault ${number}: ${fault.description}`);
    if (name !== SHORTEN_TIMEOUTS) this.#onInjected?.(name);
    this.#active.set(number, fault);
    this.#scene.after(lastsMs + (fault.extraMs ?? 0), () => this.#end(number));
  }

  #end(number: number): void {
    const fault = this.#active.get(number);
    if (fault === undefined) return;
    this.#active.delete(number);
    this.#scene.note(() => `** end of fault ${number}: ${fault.description}`);
    fault.undo();
  }
}
