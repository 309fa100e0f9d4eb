import type { Connector, Logger } from '@raft/core';
import type { KvLimitOptions } from '../limits.js';
import type { KvStatus } from '../types.js';
import type { KvTokens } from './access.js';
import type { KvMemory } from '../state-machine/memory.js';

export interface KvServiceOptions extends KvLimitOptions {
  /** Milliseconds that a request may take if its client sends no timeout. Default 5000. */
  readonly defaultTimeoutMs?: number | undefined;
  /** Watches that may wait for changes; the service rejects more with `RAFT_OVERLOADED`. Default 10,000. */
  readonly maxWatches?: number | undefined;
  /**
   * Serves reads of level `lease` from the leader's lease; otherwise they are linearizable like the others. A lease is safe only where the
   * clocks of the nodes drift no more than the node's `maxClockDrift`. Default false.
   */
  readonly leaseReads?: boolean | undefined;
  /**
   * Reaches the leader for requests about members or leadership that set `forward`. Default: a node that does not lead rejects them with
   * `RAFT_NOT_LEADER`.
   */
  readonly connector?: Connector | undefined;
  /**
   * The one that the state machine has. Writes that do not fit are rejected with `RAFT_MEMORY_FULL`; reads and deletions go on. Default: no
   * limit.
   */
  readonly memory?: KvMemory | undefined;
  /** Clients need one of these tokens, with the role for what they ask. Default: every client may do everything. */
  readonly tokens?: KvTokens | undefined;
  /** Version of the server's software, which the status shows. Default empty. */
  readonly version?: string | undefined;
  /** Returns the time within which 99 of 100 recent writes were answered, in milliseconds. Default: they are not timed. */
  readonly writeP99Ms?: (() => number) | undefined;
  /** Returns the counts of sent messages for the status. Default: they are not counted. */
  readonly sent?: (() => KvStatus['sent']) | undefined;
  /** Receives errors that are a mistake in the service or the node. Default: none. */
  readonly logger?: Logger | undefined;
}
