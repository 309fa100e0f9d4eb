import type { Clock } from '../../../clock.js';
import type { Hash } from './hash.js';

interface SimulatedChecks {
  /** Multiplies the intervals and rests of automatic checks, because simulated faults last only a few seconds. */
  readonly timeScale: number;
  /** A seed must produce the same run in a browser, which lacks `node:crypto`. */
  createHash(): Hash;
}

/** The node simulator's settings for the nodes that use a clock. */
export const simulatedChecks: WeakMap<Clock, SimulatedChecks> = new WeakMap();

export const scaled = (clock: Clock, ms: number): number => ms * (simulatedChecks.get(clock)?.timeScale ?? 1);
