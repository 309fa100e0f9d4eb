import { InvalidArgumentError } from '@raft/core';
import type { Address, Logger } from '@raft/core';
import { checkInteger, checkObject, checkOptional, checkOptions, guardLogger, MAX_TIMER_MS } from '@raft/core/internal';
import { KvClient } from '@raft/kv';
import type { Discover, TlsConfig } from '@raft/net';
import { tlsForDiscovery } from '@raft/net/internal';
import { tcpConnector } from '@raft/transport-tcp';
import { type Cron, cronOf } from './cron.js';
import { discoveringConnector, noInstance } from './discovering-connector.js';
import { logToStderr, parsePeers } from './options.js';
import type { JoinOptions } from './options.js';

export interface ConnectOptions {
  /** Where to look for the instances, as for `joinCluster`. It is looked up again whenever an instance fails. */
  readonly discover?: Discover | undefined;
  /** Fixed members, as for `joinCluster`, or a list of addresses. Use either this or `discover`. */
  readonly peers?: JoinOptions['peers'] | readonly Address[];
  /** One of the cluster's `clientTokens`. The cluster token is not accepted. */
  readonly token?: string | undefined;
  /** `cert` and `key` are needed unless the cluster has `clientAuth: 'token'`. Default: false. */
  readonly tls?: TlsConfig | false | undefined;
  /** Rejects the instances of other clusters. Default: any cluster is accepted. */
  readonly clusterId?: string | undefined;
  /** The timeout of each call in milliseconds. Default 5000. */
  readonly timeoutMs?: number | undefined;
  /** Milliseconds that `close` gives running jobs to finish. Default 5000. */
  readonly closeGraceMs?: number | undefined;
  /** Labels this process's leases, locks and runs for operators. Default: host name and pid, as in `web-1:4242`. */
  readonly owner?: string | undefined;
  /** Default: warnings and errors go to stderr. */
  readonly logger?: Logger | undefined;
}

/** A client of a cluster. Its members can be destructured. */
export interface ClusterConnection {
  /** Keys, leases, locks and `once`. */
  readonly kv: KvClient;
  /** Runs a job on a schedule, on one instance at a time. */
  readonly cron: Cron;
  /** Gives running jobs `closeGraceMs` to finish, releases locks and leases, and disconnects. Safe to call twice. */
  readonly close: () => Promise<void>;
  [Symbol.asyncDispose](): Promise<void>;
}

const optionNames: Readonly<Record<keyof ConnectOptions, true>> = {
  discover: true,
  peers: true,
  token: true,
  tls: true,
  clusterId: true,
  timeoutMs: true,
  closeGraceMs: true,
  owner: true,
  logger: true,
};

/**
 * Creates a client of a cluster, without a replica, files or a port. It connects on the first call, so the cluster does
 * not have to be running yet. Throws {@link InvalidArgumentError}.
 */
export async function connectCluster(options: ConnectOptions): Promise<ClusterConnection> {
  checkOptions('connectCluster', options, Object.keys(optionNames));
  const { discover, peers, token, clusterId, timeoutMs, closeGraceMs = 5000, tls = false } = options;
  if ((discover === undefined) === (peers === undefined)) {
    throw new InvalidArgumentError('connectCluster requires either discover or peers');
  }
  if (tls !== false) checkObject('tls', tls);
  checkInteger('closeGraceMs', closeGraceMs, 0, MAX_TIMER_MS);
  checkOptional('clusterId', clusterId, 'string');
  checkOptional('logger', options.logger, 'function');
  const logger = guardLogger(options.logger ?? logToStderr);

  const tcp = tcpConnector({
    ...(clusterId !== undefined && { clusterId }),
    ...(tls !== false && { tls: discover === undefined ? tls : tlsForDiscovery(tls, discover) }),
  });
  const closed = new AbortController();
  const servers =
    discover === undefined
      ? { peers: parseServers(peers!), connector: tcp }
      : { peers: [noInstance], connector: discoveringConnector(tcp, discover, closed.signal) };
  const kv = new KvClient({ ...servers, token, timeoutMs, logger, owner: options.owner });

  const shutDown = async (): Promise<void> => {
    try {
      await kv.drain({ graceMs: closeGraceMs });
      await kv[Symbol.asyncDispose]();
    } finally {
      closed.abort();
    }
  };
  let closing: Promise<void> | undefined;
  const close = (): Promise<void> => (closing ??= shutDown());
  const cron = cronOf(kv, closeGraceMs, logger, () => closing !== undefined);
  return { kv, cron, close, [Symbol.asyncDispose]: close };
}

/** A client needs no ids, so it also accepts a list of plain addresses. */
function parseServers(peers: NonNullable<ConnectOptions['peers']>): Record<string, Address> | Address[] {
  const list: unknown =
    typeof peers === 'string' && !peers.includes('=') ? peers.split(/\s*,\s*/).filter(Boolean) : peers;
  if (!Array.isArray(list)) return parsePeers(peers as NonNullable<JoinOptions['peers']>);
  return Object.values(parsePeers(Object.fromEntries(list.map((address: Address, index) => [index + 1, address]))));
}
