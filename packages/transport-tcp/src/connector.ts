import type { Connector } from '@raft/core';
import type { NetworkConnectorOptions } from '@raft/net';
import { networkConnector } from '@raft/net/internal';
import { withDefaults } from './limits.js';
import type { TcpLimits } from './limits.js';
import { TcpOutbound } from './outbound.js';

export interface TcpConnectorOptions extends NetworkConnectorOptions {
  /** Per-channel limits. `maxFrameBytes`, `maxQueuedBytes`, the timeouts and the backoff apply. */
  readonly limits?: TcpLimits | undefined;
}

/**
 * Opens channels to servers that use {@link tcpTransport}. A channel connects on its first request, and reconnects on
 * the next request after losing its connection. During the backoff after a failed attempt, requests reject immediately
 * with that attempt's error and `delivered: 'no'`. Throws `InvalidArgumentError`.
 */
export function tcpConnector(options: TcpConnectorOptions = {}): Connector {
  const connector = networkConnector(options, {
    limits: withDefaults(options.limits),
    connect: (dialOptions) => new TcpOutbound(dialOptions),
    headerBytes: 0,
    splitsBursts: true,
  });
  return { ...connector, protocol: { name: 'tcp', usesTls: options.tls !== undefined } };
}
