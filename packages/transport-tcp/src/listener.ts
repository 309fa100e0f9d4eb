import { createServer } from 'node:net';
import type { AddressInfo, Server, Socket } from 'node:net';
import { TransportError } from '@raft/core';
import type { Address } from '@raft/core';
import { formatAddress, parseAddress } from '@raft/net';
import type { Admission, ThrottledLog } from '@raft/net/internal';
import { socketOptions } from './sockets.js';
import type { Sockets } from './sockets.js';

/** Milliseconds after which `close` destroys the connections that are still open. */
const closeTimeoutMs = 500;

export interface ListenOptions {
  readonly address: Address;
  readonly sockets: Sockets;
  readonly admission: Admission;
  /** Open connections; the system closes further ones at once. */
  readonly maxConnections: number;
  readonly handshakeTimeoutMs: number;
  readonly log: ThrottledLog;
  readonly onSocket: (socket: Socket) => void;
}

export interface Listener {
  /** The address with the actual port. */
  readonly address: Address;
  /** Stops accepting connections. Resolves when every accepted socket has closed, at the latest after half a second. */
  close(): Promise<void>;
}

/** Throws {@link TransportError} `RAFT_ADDRESS_IN_USE` or `RAFT_TRANSPORT`. */
export async function listen(options: ListenOptions): Promise<Listener> {
  const { sockets, address, maxConnections, handshakeTimeoutMs, log } = options;
  const accept = sockets.acceptor({ handshakeTimeoutMs, log, accepted: options.onSocket });
  // Includes the sockets whose TLS handshake is not complete, which have no other owner yet.
  const open = new Set<Socket>();
  const server = createServer(socketOptions, (socket) => {
    if (!options.admission.admits(socket)) return;
    open.add(socket);
    socket.on('close', () => open.delete(socket));
    accept(socket);
  });
  server.maxConnections = maxConnections;
  await bind(server, address);
  server.on('drop', () => log('accept', 1, 'warn', `refused a connection: ${maxConnections} are open`));
  server.on('error', (error) => log('accept', 1, 'error', `cannot accept connections: ${error.message}`));
  const { address: host, port } = server.address() as AddressInfo;
  return {
    address: formatAddress({ host, port }),
    close: () =>
      new Promise((resolve) => {
        const deadline = setTimeout(() => {
          for (const socket of open) socket.destroy();
        }, closeTimeoutMs);
        server.close(() => {
          clearTimeout(deadline);
          resolve();
        });
      }),
  };
}

async function bind(server: Server, address: Address): Promise<void> {
  try {
    await new Promise<void>((resolve, reject) => {
      server.once('error', reject);
      // Without `exclusive`, the workers of node:cluster (PM2) would share the port, each with its own copy of the node.
      server.listen({ ...parseAddress(address), exclusive: true }, () => {
        server.off('error', reject);
        resolve();
      });
    });
  } catch (cause) {
    const { code, message } = cause as NodeJS.ErrnoException;
    if (code === 'EADDRINUSE') {
      const what = `${address} is in use: stop the process that listens there, or choose another port`;
      throw new TransportError('RAFT_ADDRESS_IN_USE', what, { cause });
    }
    throw new TransportError('RAFT_TRANSPORT', `cannot listen on ${address}: ${message}`, { cause });
  }
}
