export type { NetworkConnectorOptions } from './client/connector.js';
export type { ConnectorMember } from './client/member-client.js';
export type { Discover } from './discovery/source.js';
export type { TransportStats } from './framed-transport.js';
export type { ConnectionLimits } from './limits.js';
export { formatAddress, parseAddress } from './link/address.js';
export type { HostPort } from './link/address.js';
export type { NetworkTransportOptions } from './network-transport.js';
export type { PeerCounters, PeerStats } from './peer/envelope-queue.js';
export type { Pipe, PipeEvents, PipeListener, PipeNetwork } from './pipe/pipe.js';
export { pipeTransport } from './pipe/pipe-transport.js';
export type { PipeTransportOptions } from './pipe/pipe-transport.js';
export type { ClusterToken } from './security/cluster-secret.js';
export type { MutualTls, TlsConfig } from './security/tls.js';
export type { TokenOptions } from './server/unauthenticated.js';

// Shared by the Raft packages.
export { openFileBudget } from './server/open-files.js';
export type { OpenFileBudget } from './server/open-files.js';
