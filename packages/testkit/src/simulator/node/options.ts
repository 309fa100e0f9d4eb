import type { Operation } from '../../checker/history.js';
import type { ClusterView } from '../../scenario/view.js';
import type { Counts, Strikes } from './coverage.js';
import { Dice } from '../shared/dice.js';
import type { OwnStorage } from './cluster/mirror.js';
import type { OwnMachine } from './clients/own-machine.js';
import { drawProfile } from './profile.js';

export interface SimulationOptions {
  /** An integer from 0 to 2^32 − 1, which determines the whole run. */
  readonly seed: number;
  /** Number of initial voters, from 1 to 9. Default: the seed determines it. */
  readonly nodes?: number | undefined;
  /**
   * A state machine to replicate instead of the key-value map, with the options of its suite. Clients use sessions if it has a `resultCodec`.
   * It may await promises and turns of the event loop, but no real I/O or timers: virtual time does not wait for them.
   */
  readonly stateMachine?: OwnMachine | undefined;
  /**
   * Whether the state machine keeps its state across restarts, as one with `appliedIndex` does. A crash may take what it has applied since its
   * last snapshot. Default: false, so each start restores it.
   */
  readonly stateOnDisk?: boolean | undefined;
  /**
   * A storage to test beside the simulated disks, with the options of its suite. It gets every write that becomes durable, and must restore
   * the same data after every crash; `supports.crash` enables real power failures. It may do real I/O: virtual time waits for it.
   */
  readonly storage?: OwnStorage | undefined;
  /** Whether to keep a log of all events, or a function that gets each line at once. Logging is slow. Default: false. */
  readonly log?: boolean | ((line: string) => void) | undefined;
  /** Gets the cluster after each event that changes it, without timers, reads and lost messages. The run stays the same. */
  readonly onView?: ((view: ClusterView) => void) | undefined;
  /** Numbers of the planned faults to inject, counted from 0. Default: all. */
  readonly onlyFaults?: readonly number[] | undefined;
}

export interface SimulationResult {
  readonly seed: number;
  /** Hash of all events. It is equal for equal seeds, on every machine. */
  readonly hash: string;
  /** The error that ended the run; undefined if it succeeded. */
  readonly failure: Error | undefined;
  readonly counts: Counts;
  /** How often each fault was injected while each feature was in use. */
  readonly strikes: Strikes;
  readonly virtualMs: number;
  readonly steps: number;
  /** Number of calls that the checkers verified. */
  readonly operations: number;
  /** The calls that must be linearizable. */
  readonly history: readonly Operation[];
  readonly plannedFaults: number;
  /** The log of all events; empty unless the option `log` is true. */
  readonly log: readonly string[];
}

/** Throws a RangeError for invalid options. */
export function checkOptions({ seed, nodes, onlyFaults = [] }: SimulationOptions): void {
  checkWhole('seed', seed, 0, MAX_SEED);
  if (nodes !== undefined) checkWhole('nodes', nodes, 1, 9);
  if (onlyFaults.length === 0) return;
  const { faults } = drawProfile(new Dice(seed), nodes);
  const unknown = onlyFaults.find((number) => !(number in faults));
  if (unknown !== undefined)
    throw new RangeError(
      `seed ${seed} has no fault ${unknown}: ${faults.length === 0 ? 'it plans none' : `they are 0 to ${faults.length - 1}`}`,
    );
}

/** The random generator has a seed of 32 bits. */
export const MAX_SEED: number = 2 ** 32 - 1;

/** Throws a RangeError unless the value is an integer from `min` to `max`. */
export function checkWhole(name: string, value: unknown, min: number, max: number): void {
  if (Number.isSafeInteger(value) && (value as number) >= min && (value as number) <= max) return;
  throw new RangeError(`${name} must be a whole number from ${min} to ${max}, not ${String(value)}`);
}
