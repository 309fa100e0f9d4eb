import { createServer } from 'node:net';
import type { AddressInfo, Server, Socket, TcpNetConnectOpts } from 'node:net';
import type { Address } from '@raft/core';
import { realTime } from '@raft/core/internal';
import type { Limits } from '../limits.js';
import { formatAddress, parseAddress } from '../link/address.js';
import type { HostPort } from '../link/address.js';
import type { ThrottledLog } from '../log/throttled-log.js';
import type { PipeListener } from '../pipe/pipe.js';
import { tlsAcceptor } from '../security/tls-acceptor.js';
import type { TlsIdentity } from '../security/tls-identity.js';
import type { ConnectionAdmission } from './admission.js';

/** An idle connection is not pinged. TCP keepalive probes it after 15 s, and closes a dead one about 10 s later. */
export const socketOptions: Required<Pick<TcpNetConnectOpts, 'noDelay' | 'keepAlive' | 'keepAliveInitialDelay'>> = {
  noDelay: true,
  keepAlive: true,
  keepAliveInitialDelay: 15_000,
};

/** How long `close` waits for the final messages to be read before it destroys the connections. */
const closeTimeoutMs = 500;

export interface ListenOptions {
  readonly limits: Limits;
  readonly log: ThrottledLog;
  readonly tls: TlsIdentity | undefined;
  /** The ALPN protocols. */
  readonly protocol?: string | readonly string[];
  readonly admission: ConnectionAdmission;
  /** Connections allowed in addition to `maxClients` and `maxHandshakes`. */
  readonly spareConnections: number;
  /** Closes an idle connection when all are in use. Returns false if there is none. */
  readonly evictIdle?: () => boolean;
  /** Receives each admitted socket before the TLS handshake. */
  readonly admitted?: (socket: Socket) => void;
  /** Receives each socket that is ready for use. */
  readonly accepted: (socket: Socket) => void;
}

export interface TcpListener extends PipeListener {
  readonly address: Address;
  /** Also listens on another local address, with the same port and shared limits. Rejects with the socket's error. */
  addHost(host: string): Promise<void>;
}

/** Listens on a TCP port, within the connection limits. Rejects with the socket's error. */
export async function listen(address: Address, options: ListenOptions): Promise<TcpListener> {
  const { limits, log, tls, admission } = options;
  const { handshakeTimeoutMs } = limits;
  const maxConnections = limits.maxClients + limits.maxHandshakes + options.spareConnections;
  const accepted = (socket: Socket): void => void (server.listening ? options.accepted(socket) : socket.destroy());
  const accept =
    tls === undefined ? accepted : tlsAcceptor({ ...options, identity: tls, handshakeTimeoutMs, accepted });
  // Includes the sockets that are still in the TLS handshake and have no other owner.
  const open = new Set<Socket>();
  const onConnection = (socket: Socket): void => {
    if (!admission.admits(socket)) return;
    if (open.size >= maxConnections && options.evictIdle?.() !== true) {
      log('accept', 1, 'warn', `refused a connection: too many open connections (limit ${maxConnections})`, {
        event: 'connection_refused',
      });
      return void socket.destroy();
    }
    open.add(socket);
    socket.on('close', () => open.delete(socket));
    options.admitted?.(socket);
    accept(socket);
  };
  const bind = async (local: HostPort): Promise<Server> => {
    const created = createServer(socketOptions, onConnection);
    await new Promise<void>((resolve, reject) => {
      created.once('error', reject);
      // Without `exclusive`, the workers of node:cluster (PM2) would share the port, each with its own copy of the node.
      created.listen({ ...local, exclusive: true }, () => {
        created.off('error', reject);
        resolve();
      });
    });
    /**
     * @event accept_failed The server cannot accept connections, usually because it has too many open files. Raise
     * `ulimit -n`.
     */
    return created.on('error', (error) =>
      log('accept', 1, 'error', `cannot accept connections: ${error.message}`, { event: 'accept_failed', error }),
    );
  };
  const server = await bind(parseAddress(address));
  const servers = [server];
  const { address: host, port } = server.address() as AddressInfo;
  return {
    address: formatAddress({ host, port }),
    async addHost(other) {
      const added = await bind({ host: other, port });
      if (server.listening) servers.push(added);
      else added.close();
    },
    async close() {
      const deadline = realTime.setTimeout(() => {
        for (const socket of open) socket.destroy();
      }, closeTimeoutMs);
      await Promise.all(servers.map((each) => new Promise((resolve) => void each.close(resolve))));
      deadline.cancel();
    },
  };
}
