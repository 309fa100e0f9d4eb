import type { CallHandler, Connector, Logger, Transport } from '@raft/core';
import type { UnaryService } from '@raft/kv';
import type { TlsConfig } from '@raft/net';
import type { ClusterToken } from './auth/options.js';
import type { ConnectionLimits } from './node/limit-options.js';

export interface TransportChoice {
  /** The transport listens on an address, for other processes and for clients. */
  readonly listens: boolean;
  make(options: TransportOptions): Promise<Transport>;
  /** Creates a client's connector. Absent for in-process transports. */
  connector?(options: ConnectorOptions): Promise<Connector>;
}

export interface ConnectorOptions {
  readonly clusterId: string;
  readonly tls?: TlsConfig;
  readonly logger: Logger;
}

export interface TransportOptions {
  readonly nodeId: string;
  readonly clusterId: string;
  /** `host:port` to listen on. */
  readonly listen: string;
  /** `host:port` at which the other nodes reach this one. */
  readonly advertise: () => string;
  readonly tls?: TlsConfig;
  readonly clusterToken: ClusterToken | undefined;
  readonly insecure: boolean;
  readonly limits: ConnectionLimits;
  /** Undefined if clients need no token. */
  readonly isValidToken: ((token: string) => boolean) | undefined;
  /** Serves the pipelined requests of clients. */
  readonly onCall: CallHandler;
  /** Unary services, which only gRPC offers. */
  readonly services: () => readonly UnaryService[];
  /** The result of `/readyz`, for gRPC health checks. */
  readonly isReady: () => Promise<boolean>;
  readonly logger: Logger;
}

export const transportNames = ['grpc', 'tcp', 'inmemory'] as const;
export type TransportName = (typeof transportNames)[number];

/** Transports, keyed by their `--transport` name. Only the selected one is loaded. */
export const transports: Readonly<Record<TransportName, TransportChoice>> = {
  grpc: {
    listens: true,
    make: async ({ limits: { maxFrameBytes, ...shared }, ...options }) => {
      const limits = maxFrameBytes === undefined ? shared : { ...shared, maxMessageBytes: maxFrameBytes };
      return (await import('@raft/transport-grpc')).grpcTransport({
        ...options,
        limits,
        reflection: [],
      });
    },
    connector: async (options) => (await import('@raft/transport-grpc')).grpcConnector(options),
  },
  tcp: {
    listens: true,
    make: async ({ services: _services, ...options }) => (await import('@raft/transport-tcp')).tcpTransport(options),
    connector: async (options) => (await import('@raft/transport-tcp')).tcpConnector(options),
  },
  inmemory: {
    listens: false,
    make: async ({ nodeId }) => (await import('@raft/transport-memory')).memoryNetwork().transport({ nodeId }),
  },
};
