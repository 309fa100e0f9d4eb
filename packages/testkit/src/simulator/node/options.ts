import type { Operation } from '../../checker/history.js';
import type { ClusterView } from '../../scenario/view.js';
import type { RunOptions, RunResult } from '../shared/options.js';
import type { Counts, Strikes } from './coverage.js';
import type { OwnStorage } from './cluster/mirror.js';
import type { OwnMachine } from './clients/own-machine.js';

export interface SimulationOptions extends RunOptions {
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
  /** Gets the cluster after each event that changes it, without timers, reads and lost messages. The run stays the same. */
  readonly onView?: ((view: ClusterView) => void) | undefined;
}

export interface SimulationResult extends RunResult {
  readonly counts: Counts;
  /** How often each fault was injected while each feature was in use. */
  readonly strikes: Strikes;
  /** Number of calls that the checkers verified. */
  readonly operations: number;
  /** The calls that must be linearizable. */
  readonly history: readonly Operation[];
}
