import type { Clock } from '../../../clock.js';
import type { Hash } from './hash.js';

interface SimulatedChecks {
  /** Multiplies the intervals and rests of automatic checks, because simulated faults last only a few seconds. */
  readonly timeScale: number;
  /** Replaces SHA-256 with the simulator's hash. */
  createHash(): Hash;
}

/** The node simulator's settings for the nodes that use a clock. */
export const simulatedChecks: WeakMap<Clock, SimulatedChecks> = new WeakMap();

export const scaled = (clock: Clock, ms: number): number => ms * (simulatedChecks.get(clock)?.timeScale ?? 1);
