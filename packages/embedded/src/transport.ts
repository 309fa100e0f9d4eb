import { InvalidArgumentError } from '@raft/core';
import type { Transport } from '@raft/core';
import type { TransportContext } from '@raft/member/internal';
import type { Tokens } from '@raft/service';
import { tcpTransport } from '@raft/transport-tcp';
import type { ResolvedOptions } from './options.js';

/** A single node has no one to send messages to, and serves only the client in its own process. */
const noNetwork: Transport = {
  standalone: true,
  start: async () => {},
  attach() {},
  detach() {},
  setPeers() {},
  send() {},
  // Adding a member would cost a single node its quorum. New members are probed first, so this prevents it.
  probe: async () => {
    throw new InvalidArgumentError('cannot add a member: this node was started without peers');
  },
  close: async () => {},
};

/** Creates the transport, and warns about settings that are probably mistakes. */
export function createTransport(
  { id: givenId, clusterId, members, clusterTokens, tls, insecure }: ResolvedOptions,
  tokens: Tokens | undefined,
  { id, listen, advertise, adaptTls, onCall, logger }: Omit<TransportContext, 'served'>,
): Transport {
  if (members === undefined) {
    // If the variable that holds `peers` is unset in a deployment, every instance leads a separate cluster.
    if (givenId !== undefined || process.env['NODE_ENV'] === 'production') {
      const message =
        'peers is not set (nor is discover), so jobs and locks are not coordinated with any other instance';
      /**
       * @event single_node Neither `peers` nor `discover` is set, so every instance runs every job. Logged only with an
       * `id` or `NODE_ENV=production`.
       */
      logger('warn', message, { event: 'single_node' });
    }
    return noNetwork;
  }
  return tcpTransport({
    nodeId: id,
    clusterId,
    listen,
    advertise,
    onCall,
    clusterToken: clusterTokens && { tokens: clusterTokens, optional: insecure },
    // `checkCredentials` has already warned of optional TLS.
    insecure: insecure || tls?.optional === true,
    isValidToken: tokens && ((token) => tokens(token) !== undefined),
    logger,
    ...(tls !== undefined && { tls: adaptTls(tls) }),
  });
}
