import { type Connector, InvalidArgumentError, type Logger, type Tokens } from '@raft/core';
import { checkFlag, checkInteger, checkObject, checkOptional, checkType } from '@raft/core/internal';
import type { ServerStatus } from '../status.js';

export interface ServiceOptions {
  /** Timeout in milliseconds for requests that do not specify one. Default: 5000. */
  readonly defaultTimeoutMs?: number | undefined;
  /**
   * Serves reads at level `lease` from the leader's lease. If disabled, they are served as linearizable reads. Leases
   * are safe only if clock drift between nodes stays within the node's `maxClockDrift`. Default: false.
   */
  readonly leaseReads?: boolean | undefined;
  /**
   * Lets a follower relay membership and leadership requests to the leader's service, for clients that cannot reach the
   * leader. Default: the follower passes them to its own node.
   */
  readonly connector?: Connector | undefined;
  /**
   * Requires clients to present one of these tokens, with a role that permits the request. Default: all requests are
   * allowed.
   */
  readonly tokens?: Tokens | undefined;
  /** The most subscriptions that the server keeps. Clients poll for any others once per second. Default: 10,000. */
  readonly maxSubscriptions?: number | undefined;
  /** The server version reported in the status. Default: empty. */
  readonly version?: string | undefined;
  /** Returns the p99 latency of recent writes in milliseconds. Default: the node's own measurement. */
  readonly writeP99Ms?: (() => number) | undefined;
  /** Returns the counts of sent messages for the status. Default: the node's own counts. */
  readonly sent?: (() => ServerStatus['sent']) | undefined;
  /** Returns the `url` of `serveEtcd` for the status, from which the other members learn it. Default: none. */
  readonly etcdUrl?: (() => string | undefined) | undefined;
  /** Receives internal errors of the service or the node. Default: the node's logger. */
  readonly logger?: Logger | undefined;
}

/** Throws {@link InvalidArgumentError}. */
export function checkServiceOptions(options: ServiceOptions): void {
  checkObject('options', options);
  for (const name of ['tokens', 'logger', 'writeP99Ms', 'sent', 'etcdUrl'] as const) {
    checkOptional(name, options[name] ?? undefined, 'function');
  }
  checkOptional('version', options.version ?? undefined, 'string');
  checkInteger('maxSubscriptions', options.maxSubscriptions ?? 0, 0);
  checkFlag('leaseReads', options.leaseReads, false);
  if (options.connector)
    checkType('connector.connect', (options.connector as { connect?: unknown }).connect, 'function');
  // This misspelling would leave the service open to everyone.
  if ('token' in options && options.token !== undefined && !options.tokens) {
    throw new InvalidArgumentError('unknown option "token" for the service; use tokens');
  }
}
