/** @internal Shared with the other packages of this project. Not covered by the compatibility guarantee. */
export { memberOptions, networkConnector } from './client/connector.js';
export { createDiscovery } from './discovery/discovery.js';
export { defaultListen, findOwnAddress } from './discovery/own-address.js';
export { customServers } from './discovery/records.js';
export { isConstant, parseDiscover } from './discovery/source.js';
export { tlsForDiscovery } from './discovery/tls.js';
export { FramedTransport } from './framed-transport.js';
export { callOverheadBytes, resolveLimits, targetEnvelopeBytes } from './limits.js';
export type { Limits } from './limits.js';
export { formatAddress, isReachable, parseAddress, tryParseAddress } from './link/address.js';
export type { HostPort } from './link/address.js';
export { ownBytes } from './link/bytes.js';
export { checksPerTimeout } from './link/liveness.js';
export { lookupHost } from './link/lookup.js';
export { Outbound } from './link/outbound.js';
export type { DialOptions } from './link/outbound.js';
export { describeDuplicate, parsePeer, splitList } from './link/peer-list.js';
export type { ListedPeer } from './link/peer-list.js';
export { socketEnd } from './link/socket-failure.js';
export { SerialWriter } from './link/writer.js';
export type { NextMessage } from './link/writer.js';
export { throttledLog } from './log/throttled-log.js';
export type { ThrottledLog } from './log/throttled-log.js';
export { NetworkTransport } from './network-transport.js';
export type { EnvelopeSource } from './peer/envelope-queue.js';
export type { LinkEnd, PeerDial, PeerWriter } from './peer/peer.js';
export { validateHello, validateReply } from './security/handshake.js';
export type { VersionedHello } from './security/handshake.js';
export {
  authoritiesOf,
  buildChain,
  describeDates,
  expiryOf,
  isAnchor,
  isSelfIssued,
  quoteName,
} from './security/certificate-chain.js';
export type { CertificateList, Chain, Link } from './security/certificate-chain.js';
export { ExpiryWarning, firstToExpire } from './security/certificate-expiry.js';
export { readUsages } from './security/certificate-usages.js';
export { describeOpenPort, isLocalOnly, warnOfRollout } from './security/exposure.js';
export { parseRevocationLists } from './security/revocation.js';
export { validateCertificate } from './security/tls.js';
export { minTlsVersion, TlsIdentity } from './security/tls-identity.js';
export { ConnectionAdmission, remoteName } from './server/admission.js';
export { authorization, bearerToken, ConnectedCaller } from './server/connected-caller.js';
export { IdleClients } from './server/idle-clients.js';
export { InboundConnections } from './server/inbound.js';
export type { Inbound } from './server/inbound.js';
export { listen, socketOptions } from './server/listener.js';
export { openFileBudget } from './server/open-files.js';
export type { OpenFileBudget } from './server/open-files.js';
export { drainBeforeResetLimit, resetLimitOptions } from './server/reset-limit.js';
export { maxBytesPerIteration, ServedClient } from './server/served-client.js';
export type { ClientContext } from './server/served-client.js';
export { isStranger, maxStrangerBytes, strangerIdleMs } from './server/unauthenticated.js';
export { WaitingCalls } from './server/waiting-calls.js';
export { withAuth } from './security/node-auth.js';
