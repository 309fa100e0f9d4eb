import type { Connector } from '@raft/core';
import type { NetworkConnectorOptions } from '@raft/net';
import { callOverheadBytes, networkConnector } from '@raft/net/internal';
import { withDefaults } from './limits.js';
import type { GrpcLimits } from './limits.js';
import { defaultCallPath, serviceOf } from './method.js';
import { GrpcOutbound } from './outbound.js';

export interface GrpcConnectorOptions extends NetworkConnectorOptions {
  /** The method of the servers' pipelined stream. Default `/kv.v1.KV/Pipeline`. */
  readonly callPath?: string | undefined;
  /** Per-channel limits. `maxMessageBytes`, `maxQueuedBytes`, the timeouts and the backoff apply. */
  readonly limits?: GrpcLimits | undefined;
}

/**
 * Opens channels to servers that use {@link grpcTransport}. A channel connects on its first request, and reconnects on
 * the next request after losing its connection. During the backoff after a failed attempt, requests reject immediately
 * with that attempt's error and `delivered: 'no'`. Throws `InvalidArgumentError`.
 */
export function grpcConnector(options: GrpcConnectorOptions = {}): Connector {
  const { callPath = defaultCallPath } = options;
  serviceOf(callPath);
  const connector = networkConnector(options, {
    limits: withDefaults(options.limits),
    connect: (dialOptions) => new GrpcOutbound(dialOptions, callPath),
    headerBytes: callOverheadBytes,
    // Send bursts as one message: HTTP/2 writes only at the end of the event-loop iteration anyway.
    splitsBursts: false,
  });
  return { ...connector, protocol: { name: 'grpc', usesTls: options.tls !== undefined } };
}
