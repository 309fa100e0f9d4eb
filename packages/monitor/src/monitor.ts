import type { IncomingMessage, ServerResponse } from 'node:http';
import { InvalidArgumentError } from '@raft/core';
import type { RaftNode } from '@raft/core';
import { instrumentsOf } from '@raft/core/internal';
import type { Tokens } from '@raft/service';
import { memberSource } from './live/member.js';
import type { Metrics } from './metrics.js';
import { Readiness } from './readiness.js';
import type { MonitoredTls } from './readiness.js';
import { createHandler } from './routes.js';

/** A node that `startNode` or `createNode` returned, with any state machine. */
export type MonitoredNode = Pick<RaftNode<never, unknown, never, unknown>, 'status' | 'on' | 'barrier'>;

export interface MonitorOptions {
  /**
   * `/status`, `/metrics` and `/events` require one of these tokens, with any role, as a bearer token. Default: anyone
   * who can connect may read them.
   */
  readonly tokens?: Tokens | undefined;
  /**
   * Additional host names that requests may use, such as a reverse proxy's name. IP addresses, `localhost`, the
   * machine's name and the host of the node's own address are always allowed.
   */
  readonly hosts?: readonly string[] | undefined;
  /** The application's version, for `/status` and `raft_build_info`. Default: empty. */
  readonly version?: string | undefined;
  /** The maximum number of concurrent `/events` streams. Further requests get status 503. Default: 128. */
  readonly maxViewers?: number | undefined;
  /** Exports `raft_tls_certificate_expiry_timestamp_seconds`, and fails `/readyz` after that time. Default: none. */
  readonly tls?: MonitoredTls | undefined;
}

/** A request listener for `node:http` or `node:https`. It responds to every request and never throws. */
export type MonitorHandler = (request: IncomingMessage, response: ServerResponse) => void;

/**
 * Serves a node's dashboard, `/events`, `/status`, `/metrics`, `/healthz` and `/readyz`. All routes are read-only.
 * There is nothing to close: event streams end when the node stops. Throws {@link InvalidArgumentError}.
 */
export function monitor(node: MonitoredNode, options: MonitorOptions = {}): MonitorHandler {
  const instruments = instrumentsOf(node ?? {});
  if (instruments === undefined) {
    throw new InvalidArgumentError(
      'cannot monitor this object: expected a node from createNode() or startNode(); did you forget await?',
    );
  }
  validateOptions(options);
  const readiness = new Readiness(node, options.tls);
  // prom-client is loaded, and measurements start, at the first scrape.
  let metrics: Promise<Metrics> | undefined;
  const loadMetrics = async (): Promise<Metrics> => {
    const { Metrics } = await import('./metrics.js');
    return new Metrics(instruments, options.version ?? '', options.tls);
  };
  return createHandler(
    {
      status: () => node.status(),
      hasStopped: () => instruments.host.hasStopped(),
      notReady: async () => readiness.check(),
      metrics: async () => (await (metrics ??= loadMetrics())).render(),
      live: memberSource(instruments),
    },
    options,
  );
}

function validateOptions({ tokens, hosts = [], maxViewers = 0, tls }: MonitorOptions): void {
  if (tokens !== undefined && typeof tokens !== 'function') {
    throw new InvalidArgumentError(
      'invalid tokens option: must be a function that returns the permissions for a token',
    );
  }
  if (!Array.isArray(hosts) || hosts.some((host) => typeof host !== 'string')) {
    throw new InvalidArgumentError('invalid hosts: must be an array of host names');
  }
  if (tls !== undefined && typeof tls?.expiresAt !== 'number') {
    throw new InvalidArgumentError('invalid tls.expiresAt: must be a time in milliseconds since the Unix epoch');
  }
  if (!Number.isInteger(maxViewers) || maxViewers < 0) {
    throw new InvalidArgumentError(`invalid maxViewers ${maxViewers}: must be a non-negative integer`);
  }
}
