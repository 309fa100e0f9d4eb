import type { MutualTls, PeerStats, TransportStats } from '@raft/net';

export { tcpConnector } from './connector.js';
export type { TcpConnectorOptions } from './connector.js';
export type { TcpLimits } from './limits.js';
export { tcpTransport } from './transport.js';
export type { TcpTransport, TcpTransportOptions } from './transport.js';

export type TcpTls = MutualTls;
export type TcpPeerStats = PeerStats;
export type TcpStats = TransportStats;
