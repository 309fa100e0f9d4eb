import type { MutualTls, PeerStats, TransportStats } from '@raft/net';

export { grpcConnector } from './connector.js';
export type { GrpcConnectorOptions } from './connector.js';
export type { GrpcLimits } from './limits.js';
export { grpcTransport } from './transport.js';
export type { GrpcTransport, GrpcTransportOptions } from './transport.js';
export type { UnaryMethod, UnaryService } from './services/unary.js';

export type GrpcTls = MutualTls;
export type GrpcPeerStats = PeerStats;
export type GrpcStats = TransportStats;
