import type { Connector, Logger } from '@raft/core';
import type { ServerStatus } from '../status.js';
import type { Tokens } from './access.js';

export interface ServiceOptions {
  /** Milliseconds that a request may take if its client sends no timeout. Default 5000. */
  readonly defaultTimeoutMs?: number | undefined;
  /**
   * Serves reads of level `lease` from the leader's lease; otherwise they are linearizable like the others. A lease is safe only where the
   * clocks of the nodes drift no more than the node's `maxClockDrift`. Default false.
   */
  readonly leaseReads?: boolean | undefined;
  /**
   * Lets a follower relay membership and leadership requests to the leader's service, for clients that cannot reach the
   * leader. Default: the follower passes them to its own node.
   */
  readonly connector?: Connector | undefined;
  /** Clients need one of these tokens, with the role for what they ask. Default: every client may do everything. */
  readonly tokens?: Tokens | undefined;
  /** Version of the server's software, which the status shows. Default empty. */
  readonly version?: string | undefined;
  /** Returns the time within which 99 of 100 recent writes were answered, in milliseconds. Default: the node's own measurement. */
  readonly writeP99Ms?: (() => number) | undefined;
  /** Returns the counts of sent messages for the status. Default: the node's own counts. */
  readonly sent?: (() => ServerStatus['sent']) | undefined;
  /** Receives internal errors of the service or the node. Default: none. */
  readonly logger?: Logger | undefined;
}
