import { silent, systemClock } from '@raft/core';
import type { Clock, Connector, Logger, NodeId, Random } from '@raft/core';
import { clientHellos } from '@raft/net/internal';
import type { ConnectorMember } from '@raft/net';
import { GrpcChannel } from './channel.js';
import type { ChannelContext } from './channel.js';
import { identityOf } from './tls.js';
import type { GrpcTls } from './tls.js';
import { withDefaults } from './limits.js';
import type { GrpcLimits } from './limits.js';
import { defaultCallPath, serviceOf } from './method.js';

export interface GrpcConnectorOptions {
  /** Rejects servers of another cluster. Default: accepts any cluster. */
  readonly clusterId?: string;
  /** Rejects servers of another node. Default: accepts any node. */
  readonly nodeId?: NodeId;
  /** The node that asks with it, if any: servers answer its requests for their status without a token. */
  readonly member?: ConnectorMember | undefined;
  /** The method of the servers' pipelined stream. Default `/kv.v1.KV/Pipeline`. */
  readonly callPath?: string;
  /** Mutual TLS. Default: none. */
  readonly tls?: GrpcTls;
  /** Limits of each channel: `maxMessageBytes`, `maxQueuedBytes`, the timeouts and the pauses apply. */
  readonly limits?: GrpcLimits;
  /** Requests in flight on one channel; the channel rejects more with `RAFT_CHANNEL_BUSY`. Default 65,536. */
  readonly maxRequests?: number;
  readonly logger?: Logger;
  /** Default {@link systemClock}. */
  readonly clock?: Clock;
  /** For the jitter of the pauses between attempts. Default `Math.random`. */
  readonly random?: Random;
}

/**
 * Opens channels to servers that listen with {@link grpcTransport}. A channel connects at its first request, and again
 * at the first request after a lost connection. During the pause after a failed attempt, requests reject at once with
 * `delivered: 'no'`. Throws {@link InvalidArgumentError}.
 */
export function grpcConnector(options: GrpcConnectorOptions = {}): Connector {
  const callPath = options.callPath ?? defaultCallPath;
  const { logger = silent } = options;
  serviceOf(callPath);
  const context: ChannelContext = {
    hello: clientHellos({ clusterId: options.clusterId ?? '', targetId: options.nodeId ?? '', member: options.member }),
    callPath,
    limits: withDefaults(options.limits),
    maxRequests: options.maxRequests ?? 65_536,
    logger,
    clock: options.clock ?? systemClock(),
    random: options.random ?? Math.random,
    tls: identityOf(options.tls, logger),
  };
  return { connect: (address, { token } = {}) => new GrpcChannel(address, context, token) };
}
