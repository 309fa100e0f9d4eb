import type { ServiceOptions } from '@raft/service';
import type { KvLimitOptions } from '../limits.js';
import type { KvMemory } from '../state-machine/memory.js';

export interface KvServiceOptions extends ServiceOptions, KvLimitOptions {
  /** Watches that may wait for changes; the service rejects more with `RAFT_OVERLOADED`. Default 10,000. */
  readonly maxWatches?: number | undefined;
  /**
   * The one that the state machine has. Writes that do not fit are rejected with `RAFT_MEMORY_FULL`; reads and deletions go on. Default: no
   * limit.
   */
  readonly memory?: KvMemory | undefined;
}
