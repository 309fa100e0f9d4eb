import { silent, systemClock } from '@raft/core';
import type { Clock, Connector, Logger, NodeId, Random } from '@raft/core';
import { clientHellos } from '@raft/net/internal';
import type { ConnectorMember } from '@raft/net';
import { TcpChannel } from './channel.js';
import type { ChannelContext } from './channel.js';
import { withDefaults } from './limits.js';
import type { TcpLimits } from './limits.js';
import { socketsFor } from './tls.js';
import type { TcpTls } from './tls.js';

export interface TcpConnectorOptions {
  /** Rejects servers of another cluster. Default: accepts any cluster. */
  readonly clusterId?: string;
  /** Rejects servers of another node. Default: accepts any node. */
  readonly nodeId?: NodeId;
  /** The node that asks with it, if any: servers answer its requests for their status without a token. */
  readonly member?: ConnectorMember | undefined;
  /** Mutual TLS. Default: none. */
  readonly tls?: TcpTls;
  /** Limits of each channel: `maxFrameBytes`, `maxQueuedBytes`, the timeouts and the pauses apply. */
  readonly limits?: TcpLimits;
  /** Requests in flight on one channel; the channel rejects more with `RAFT_CHANNEL_BUSY`. Default 65,536. */
  readonly maxRequests?: number;
  readonly logger?: Logger;
  /** Default {@link systemClock}. */
  readonly clock?: Clock;
  /** For the jitter of the pauses between attempts. Default `Math.random`. */
  readonly random?: Random;
}

/**
 * Opens channels to servers that listen with {@link tcpTransport}. A channel connects at its first request, and again
 * at the first request after a lost connection. During the pause after a failed attempt, requests reject at once with
 * `delivered: 'no'`.
 */
export function tcpConnector(options: TcpConnectorOptions = {}): Connector {
  const { logger = silent } = options;
  const context: ChannelContext = {
    hello: clientHellos({ clusterId: options.clusterId ?? '', targetId: options.nodeId ?? '', member: options.member }),
    limits: withDefaults(options.limits),
    maxRequests: options.maxRequests ?? 65_536,
    logger,
    clock: options.clock ?? systemClock(),
    random: options.random ?? Math.random,
    sockets: socketsFor(options.tls, logger),
  };
  return { connect: (address, { token } = {}) => new TcpChannel(address, context, token) };
}
