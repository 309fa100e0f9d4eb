import type { SimulationOptions } from '../node/options.js';

export interface BatchOptions {
  /** The first seed. */
  readonly from: number;
  /** The number of seeds. */
  readonly seeds: number;
  /** The simulation level: whole nodes, or only their Raft cores, which is faster. Default: `node`. */
  readonly level?: 'node' | 'core' | undefined;
  /** Number of nodes. Default: each seed determines its own, from 1 to 9. */
  readonly nodes?: number | undefined;
  /** See {@link SimulationOptions.checkpoints}. Only for the node level. */
  readonly checkpoints?: boolean | undefined;
  /**
   * Number of threads. Default: one per CPU. With 1, all runs use the calling thread, so a run that hangs cannot time
   * out.
   */
  readonly workers?: number | undefined;
  /** See {@link SimulationOptions.onlyFaults}. Requires `seeds: 1`. */
  readonly onlyFaults?: readonly number[] | undefined;
  /** See {@link SimulationOptions.stateMachine}. With this option, all runs share the calling thread. */
  readonly stateMachine?: SimulationOptions['stateMachine'];
  /** See {@link SimulationOptions.storage}. With this option, all runs share the calling thread. */
  readonly storage?: SimulationOptions['storage'];
  /** Whether the batch fails if it does not cover every situation. Default: false. */
  readonly demandCoverage?: boolean | undefined;
  /** Whether to print the hash of each seed. Default: false. */
  readonly hashes?: boolean | undefined;
  /** Whether to print every event of each run. Default: false. */
  readonly printLog?: boolean | undefined;
  /**
   * Whether to report only the seed and message of a failure, without shrinking it or writing its log. Default: false.
   */
  readonly brief?: boolean | undefined;
  /** Folder for the log of a failed run. Default: `reports`. */
  readonly logFolder?: string | undefined;
  /** Timeout for each seed in a separate thread, in milliseconds; most take less than one second. Default: 300,000. */
  readonly seedTimeoutMs?: number | undefined;
  /**
   * The shell command that failure reports print for reproducing a failed seed. If omitted, they print an equivalent
   * `simulate()` call.
   */
  readonly command?: string | undefined;
}
