import { InvalidArgumentError } from '@raft/core';
import type { Connector, Transport } from '@raft/core';
import type { Tokens } from '@raft/service';
import { tcpConnector, tcpTransport } from '@raft/transport-tcp';
import type { JoinOptions, ResolvedOptions } from './options.js';

/** A single node has no one to send messages to, and serves only the client in its own process. */
const noNetwork: Transport = {
  standalone: true,
  start: async () => {},
  attach() {},
  detach() {},
  setPeers() {},
  serve() {},
  send() {},
  // Adding a member would cost a single node its quorum. New members are probed first, so this prevents it.
  probe: async () => {
    throw new InvalidArgumentError('cannot add a member: this node was started without peers');
  },
  close: async () => {},
};

const loopback = /^(localhost|127(\.\d+){3}|\[::1\]):\d+$/;

/** Creates the transport, and warns about settings that are probably mistakes. */
export function createTransport(
  options: JoinOptions,
  resolved: ResolvedOptions,
  tokens: Tokens | undefined,
): Transport {
  const { id, clusterId, network, clusterTokens, tls, logger } = resolved;
  if (network === undefined) {
    // If the variable that holds `peers` is unset in a deployment, every instance leads a separate cluster.
    if (options.id !== undefined || process.env['NODE_ENV'] === 'production') {
      const message =
        'peers is not set (nor is discover), so jobs and locks are not coordinated with any other instance';
      logger('warn', message, { event: 'single_node' });
    }
    return noNetwork;
  }
  const { listen = network.address } = resolved;
  if (tls === undefined && clusterTokens === undefined && !loopback.test(listen)) {
    const message = `anyone who can reach ${listen} can read and change the cluster's data; set clusterToken or tls`;
    logger('warn', message, { event: 'unprotected_port' });
  }
  return tcpTransport({
    nodeId: id,
    clusterId,
    listen,
    advertise: network.address,
    clusterToken: clusterTokens && { tokens: clusterTokens },
    isValidToken: tokens && ((token) => tokens(token) !== undefined),
    logger,
    ...(tls !== undefined && { tls }),
  });
}

/** Connects to the other instances as a member, which needs no client token. */
export function createMemberConnector({ id, clusterId, clusterTokens, tls }: ResolvedOptions): Connector {
  const member = { nodeId: id, clusterToken: clusterTokens && { tokens: clusterTokens } };
  return tcpConnector({ clusterId, member, ...(tls !== undefined && { tls }) });
}
