import { connect, TLSSocket } from 'node:tls';
import type { Logger } from '@raft/core';
import { lookupHost, tlsAcceptor, TlsIdentity } from '@raft/net/internal';
import type { MutualTls } from '@raft/net';
import { keepAliveInitialDelay, plainSockets } from './sockets.js';
import type { Sockets } from './sockets.js';

export type TcpTls = MutualTls;

/** Returns plain sockets without `tls`. Throws {@link InvalidArgumentError} for malformed certificates and keys. */
export function socketsFor(tls: TcpTls | undefined, logger: Logger): Sockets {
  if (tls === undefined) return plainSockets;
  const identity = new TlsIdentity(tls, logger);
  return {
    readyEvent: 'secureConnect',
    isOptional: identity.isOptional,
    dial({ host, port }, nodeId) {
      const { serverName } = identity;
      const socket = connect({
        host,
        port,
        lookup: lookupHost,
        secureContext: identity.material.context,
        ...(serverName === undefined ? {} : { servername: serverName }),
        checkServerIdentity: identity.serverCheck(nodeId),
      });
      socket.once('connect', () => socket.setNoDelay(true).setKeepAlive(true, keepAliveInitialDelay));
      return socket;
    },
    acceptor: (options) => tlsAcceptor({ ...options, identity }),
    validatePeer: (socket, nodeId) =>
      identity.validateNode(socket instanceof TLSSocket ? socket.getPeerCertificate() : undefined, nodeId),
  };
}
