import { connect } from 'node:net';
import type { Socket, TcpNetConnectOpts } from 'node:net';
import { lookupHost } from '@raft/net/internal';
import type { HostPort } from '@raft/net';
import type { TlsAcceptorOptions } from '@raft/net/internal';

/** Makes sockets, with or without TLS. */
export interface Sockets {
  /** The event after which a socket can be written to. */
  readonly readyEvent: 'connect' | 'secureConnect';
  /** Servers that do not answer with TLS are reached without it. */
  readonly isOptional: boolean;
  /** `nodeId` is the expected id of the other side, empty for any. */
  dial(target: HostPort, nodeId: string): Socket;
  /** Returns a function that takes each accepted socket and hands it on to `accepted` once it is ready. */
  acceptor(options: Omit<TlsAcceptorOptions, 'identity'>): (socket: Socket) => void;
  /** Returns the reason why the other side of an accepted socket cannot be this node, or undefined. */
  validatePeer(socket: Socket, nodeId: string): string | undefined;
}

/** Milliseconds after which the system probes an idle connection. It closes a dead one some ten seconds later. */
export const keepAliveInitialDelay = 15_000;

export const socketOptions: Pick<TcpNetConnectOpts, 'noDelay' | 'keepAlive' | 'keepAliveInitialDelay'> = {
  noDelay: true,
  keepAlive: true,
  keepAliveInitialDelay,
};

export const plainSockets: Sockets = {
  readyEvent: 'connect',
  isOptional: false,
  dial: ({ host, port }) => connect({ host, port, lookup: lookupHost, ...socketOptions }),
  acceptor: ({ accepted }) => accepted,
  validatePeer: () => undefined,
};
