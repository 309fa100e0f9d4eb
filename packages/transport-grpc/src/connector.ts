import type { Connector } from '@raft/core';
import type { NetworkConnectorOptions } from '@raft/net';
import { callOverheadBytes, networkConnector } from '@raft/net/internal';
import { withDefaults } from './limits.js';
import type { GrpcLimits } from './limits.js';
import { defaultCallPath, serviceOf } from './method.js';
import { GrpcOutbound } from './outbound.js';

export interface GrpcConnectorOptions extends NetworkConnectorOptions {
  /** The method of the servers' pipelined stream. Default `/kv.v1.KV/Pipeline`. */
  readonly callPath?: string;
  /** Limits of each channel: `maxMessageBytes`, `maxQueuedBytes`, the timeouts and the backoff apply. */
  readonly limits?: GrpcLimits;
}

/**
 * Opens channels to servers that listen with {@link grpcTransport}. A channel connects at its first request, and again
 * at the first request after a lost connection. During the backoff after a failed attempt, requests reject immediately
 * with that attempt's error and `delivered: 'no'`. Throws {@link InvalidArgumentError}.
 */
export function grpcConnector(options: GrpcConnectorOptions = {}): Connector {
  const { callPath = defaultCallPath } = options;
  serviceOf(callPath);
  return networkConnector(options, {
    limits: withDefaults(options.limits),
    connect: (dialOptions) => new GrpcOutbound(dialOptions, callPath),
    headerBytes: callOverheadBytes,
    // A grpc-js message costs about as much as copying 100 KiB, whatever its size.
    splitsBursts: false,
  });
}
