import type { Operation } from '../../checker/history.js';
import { Rng } from './rng.js';
import type { PlannedFault } from './fault-schedule.js';

/** The options that a run takes at both levels. */
export interface RunOptions {
  /** An integer from 0 to 2^32 − 1, which determines the whole run. */
  readonly seed: number;
  /** Number of initial voters, from 1 to 9. Default: the seed determines it. */
  readonly nodes?: number | undefined;
  /**
   * Whether to keep a log of all events, or a callback that receives each line immediately. Logging is slow. Default:
   * false.
   */
  readonly log?: boolean | ((line: string) => void) | undefined;
  /** Numbers of the planned faults to inject, counted from 0. Default: all. */
  readonly onlyFaults?: readonly number[] | undefined;
}

/** The result of a run at either level. Only node-level runs have clients, and therefore a history. */
export interface RunResult {
  readonly seed: number;
  /** Hash of all events. It is equal for equal seeds, on every machine. */
  readonly hash: string;
  /** The error that ended the run; undefined if it succeeded. */
  readonly failure: Error | undefined;
  readonly virtualMs: number;
  readonly steps: number;
  readonly plannedFaults: number;
  /** The log of all events; empty unless the option `log` is true. */
  readonly log: readonly string[];
  readonly counts: Readonly<Record<string, number>>;
  readonly history?: readonly Operation[];
  readonly operations?: number;
  /** At the membership and recovery levels, the longest time that a client needed to recover from a fault. */
  readonly recoveryMs?: number;
}

export type DrawProfile = (rng: Rng, nodes: number | undefined) => { readonly faults: readonly PlannedFault[] };

/** Throws a RangeError for invalid options. */
export function checkOptions({ seed, nodes, onlyFaults = [] }: RunOptions, drawProfile: DrawProfile): void {
  checkInteger('seed', seed, 0, MAX_SEED);
  if (nodes !== undefined) checkInteger('nodes', nodes, 1, 9);
  if (onlyFaults.length === 0) return;
  const { faults } = drawProfile(new Rng(seed), nodes);
  const unknown = onlyFaults.find((number) => !(number in faults));
  if (unknown !== undefined)
    throw new RangeError(
      `invalid fault index ${unknown} for seed ${seed}: ${faults.length === 0 ? 'this seed generates no faults' : `valid indexes are 0 to ${faults.length - 1}`}`,
    );
}

/** The random number generator takes a 32-bit seed. */
export const MAX_SEED: number = 2 ** 32 - 1;

/** Throws a RangeError unless the value is an integer from `min` to `max`. */
export function checkInteger(name: string, value: unknown, min: number, max: number): void {
  if (Number.isSafeInteger(value) && (value as number) >= min && (value as number) <= max) return;
  throw new RangeError(`${name} must be an integer from ${min} to ${max}, not ${String(value)}`);
}
