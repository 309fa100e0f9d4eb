import type { ServiceOptions } from '@raft/service';
import type { KvLimitOptions } from '../limits.js';
import type { KvMemory } from '../state-machine/memory.js';

export interface KvServiceOptions extends ServiceOptions, KvLimitOptions {
  /**
   * Maximum number of waiting watches, and separately of requests that wait for a lock. Additional ones are rejected
   * with `RAFT_OVERLOADED`. Default 10,000.
   */
  readonly maxWatches?: number | undefined;
  /**
   * The same instance that was passed to the state machine. Writes that do not fit are rejected with
   * `RAFT_MEMORY_FULL`; reads and deletes still work, and overwrites, leases, locks and jobs have a reserve.
   * Default: no limit.
   */
  readonly memory?: KvMemory | undefined;
}
