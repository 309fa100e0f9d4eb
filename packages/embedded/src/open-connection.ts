import { InvalidArgumentError } from '@raft/core';
import { checkInteger, checkObject, checkOptional, checkOptions, guardLogger, MAX_TIMER_MS } from '@raft/core/internal';
import { KvClient } from '@raft/kv';
import { tlsForDiscovery } from '@raft/net/internal';
import type { ClientOptions } from '@raft/service';
import { tcpConnector } from '@raft/transport-tcp';
import { cronOf } from './cron.js';
import { discoveringConnector, noInstance } from './discovering-connector.js';
import { parseServers } from './peers.js';
import type { ClusterConnection, ConnectOptions } from './connection.js';

const optionNames: Readonly<Record<keyof ConnectOptions, true>> = {
  discover: true,
  peers: true,
  token: true,
  tls: true,
  clusterId: true,
  stateMachine: true,
  timeoutMs: true,
  closeGraceMs: true,
  owner: true,
  logger: true,
};

/** Implements `connectCluster`. */
export async function openConnection(options: ConnectOptions): Promise<ClusterConnection> {
  checkOptions('connectCluster', options, Object.keys(optionNames));
  const { discover, peers, token, clusterId, stateMachine, timeoutMs, closeGraceMs = 5000, tls = false } = options;
  if ((discover === undefined) === (peers === undefined)) {
    throw new InvalidArgumentError('connectCluster requires either discover or peers');
  }
  if (tls !== false) checkObject('tls', tls);
  checkInteger('closeGraceMs', closeGraceMs, 0, MAX_TIMER_MS);
  checkOptional('clusterId', clusterId, 'string');
  checkOptional('logger', options.logger, 'function');
  const logger = guardLogger(options.logger);

  const tcp = tcpConnector({
    logger,
    ...(clusterId !== undefined && { clusterId }),
    ...(tls !== false && { tls: discover === undefined ? tls : tlsForDiscovery(tls, discover) }),
  });
  const closed = new AbortController();
  const servers = (): Pick<ClientOptions, 'peers' | 'connector'> =>
    discover === undefined
      ? { peers: parseServers(peers!), connector: tcp }
      : { peers: [noInstance], connector: discoveringConnector(tcp, discover, closed.signal) };
  const own =
    stateMachine === undefined
      ? undefined
      : (await import('./app/client.js')).remoteAppClient(stateMachine, { ...servers(), token, timeoutMs, logger });
  const kv = new KvClient({ ...servers(), token, timeoutMs, logger, owner: options.owner });

  const shutDown = async (): Promise<void> => {
    try {
      await kv.drain({ graceMs: closeGraceMs });
      await Promise.all([kv[Symbol.asyncDispose](), own?.client[Symbol.asyncDispose]()]);
    } finally {
      closed.abort();
    }
  };
  let closing: Promise<void> | undefined;
  const close = (): Promise<void> => (closing ??= shutDown());
  const cron = cronOf(kv, closeGraceMs, logger, () => closing !== undefined);
  return { kv, ...(own && { app: own.app }), cron, close, [Symbol.asyncDispose]: close };
}
