import { systemClock } from '@raft/core';
import type { Clock, Connector, Logger, NodeId, Random } from '@raft/core';
import { silent } from '@raft/core';
import { guardLogger } from '@raft/core/internal';
import type { Hello } from '@raft/proto/internal';
import type { NetworkTransportOptions } from '../network-transport.js';
import { ClusterSecret } from '../security/cluster-secret.js';
import type { ClusterToken } from '../security/cluster-secret.js';
import { TlsIdentity } from '../security/tls-identity.js';
import type { TlsConfig } from '../security/tls.js';
import { NetworkChannel } from './channel.js';
import type { ChannelContext } from './channel.js';

/** The node on whose behalf a connector sends requests to other nodes. */
export interface ConnectorMember {
  readonly nodeId: NodeId;
  readonly clusterToken?: ClusterToken | undefined;
}

export interface NetworkConnectorOptions {
  /** Rejects servers of another cluster. Default: accepts any cluster. */
  readonly clusterId?: string | undefined;
  /** Rejects servers with another node id. Default: accepts any node. */
  readonly nodeId?: NodeId | undefined;
  /** The node that uses this connector, if any. Servers respond to its status requests without a token. */
  readonly member?: ConnectorMember | undefined;
  /** Enables TLS. `cert` and `key` are needed only if the server requires a client certificate. Default: none. */
  readonly tls?: TlsConfig | undefined;
  /** Requests in flight on one channel; the channel rejects more with `RAFT_CHANNEL_BUSY`. Default 65,536. */
  readonly maxRequests?: number | undefined;
  readonly logger?: Logger | undefined;
  /** Default {@link systemClock}. */
  readonly clock?: Clock | undefined;
  /** Supplies the jitter of the backoff. Default `Math.random`. */
  readonly random?: Random | undefined;
}

/** Returns the options for a connector that acts on behalf of a transport's node. */
export function memberOptions(
  options: NetworkTransportOptions & { readonly tls?: TlsConfig | undefined },
): NetworkConnectorOptions {
  const { clusterId, nodeId, clusterToken, tls } = options;
  // The node handles the errors of its own calls, and its transport logs the same connection and certificate problems.
  return { clusterId, logger: silent, member: { nodeId, clusterToken }, ...(tls && { tls }) };
}

/** Throws `InvalidArgumentError` for malformed certificates, keys and tokens. */
export function networkConnector(
  options: NetworkConnectorOptions,
  framing: Pick<ChannelContext, 'limits' | 'connect' | 'headerBytes' | 'splitsBursts'>,
): Connector {
  const { clusterId = '', nodeId: targetId = '', member } = options;
  const logger = guardLogger(options.logger);
  const secret = member?.clusterToken && new ClusterSecret(member.clusterToken);
  const context: ChannelContext = {
    ...framing,
    hello(token) {
      const hello: Hello = { kind: 'client', clusterId, nodeId: member?.nodeId ?? '', targetId, address: '', token };
      return secret?.prove(hello) ?? hello;
    },
    maxRequests: options.maxRequests ?? 65_536,
    logger,
    clock: options.clock ?? systemClock(),
    random: options.random ?? Math.random,
    tls: options.tls && new TlsIdentity(options.tls, logger, 'client'),
  };
  return { connect: (address, { token } = {}) => new NetworkChannel(address, context, token) };
}
