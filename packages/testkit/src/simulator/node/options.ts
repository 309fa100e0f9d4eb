import type { Operation } from '../../checker/history.js';
import type { ClusterView } from '../../scenario/view.js';
import type { Counts, Strikes } from './coverage.js';
import type { OwnStorage } from './cluster/mirror.js';
import type { OwnMachine } from './clients/own-machine.js';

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
