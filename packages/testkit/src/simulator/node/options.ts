import type { Operation } from '../../checker/history.js';
import type { ClusterView } from '../../scenario/view.js';
import type { RunOptions, RunResult } from '../shared/options.js';
import type { Counts, Strikes } from './coverage.js';
import type { OwnStorage } from './cluster/mirror.js';
import type { OwnMachine } from './clients/own-machine.js';

export interface SimulationOptions extends RunOptions {
  /**
   * A state machine to replicate instead of the key-value store, with its test suite options. Clients use sessions if
   * it has a `resultCodec`. It may await promises and event-loop iterations, but not real I/O or timers, because
   * virtual time does not wait for them.
   *
   * `Date` differs on each node. The automatic check is off, so equal states may have unequal snapshots.
   *
   * Every query also runs on the initial state. An error that a query throws on purpose counts as its result. The run
   * fails if the error suggests a bug, such as a plain `TypeError`, or if a definition's query is unknown or changes
   * the state. A read that fails with a `RaftError` other than `InvalidArgumentError` is not checked, because the node
   * could have thrown it.
   *
   * A definition with a `version` starts empty and switches to its latest version, even with `automatic: false`, so
   * test migrations with `testStateMachine`. `this.now` starts in 2030 and repeatedly jumps forward by up to 30 days,
   * so that alarms become due. Alarms run until the faults stop, and may throw.
   */
  readonly stateMachine?: OwnMachine | undefined;
  /**
   * Whether the state machine persists its state across restarts, as one with `appliedIndex` does. A crash may lose the
   * commands applied since its last snapshot. Default: false, so the state is restored on every start.
   *
   * A definition cannot use this option or `checkpoints`, unless it logs commands and has no `version`.
   */
  readonly stateOnDisk?: boolean | undefined;
  /** Like `stateOnDisk`, but the state machine also has `sync`, and a restart may lose its files. Default: false. */
  readonly checkpoints?: boolean | undefined;
  /**
   * A storage backend to test alongside the simulated disks, with its test suite options. It receives every write that
   * becomes durable and must restore the same data after every crash; `supports.crash` enables real power failures. It
   * may perform real I/O, which virtual time waits for.
   */
  readonly storage?: OwnStorage | undefined;
  /**
   * Called with a view of the cluster after each event that changes it. Views omit timers, reads and lost messages.
   * Observing a run does not affect it.
   */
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
