import { once } from 'node:events';
import { createServer } from 'node:net';
import type { Server, Socket } from 'node:net';
import { silent, systemClock } from '@raft/core';
import type { CallHandler, Connector, Logger } from '@raft/core';
import { ConnectionAdmission, InboundConnections, networkConnector, throttledLog } from '@raft/net/internal';
import { TcpInbound } from './inbound.js';
import { withDefaults } from './limits.js';
import { TcpOutbound } from './outbound.js';

// The client protocol of the TCP transport, over a Unix domain socket or a named pipe.

export interface SocketServerOptions {
  /** Calls `server.listen`. */
  readonly listen: (server: Server) => void;
  readonly onCall: CallHandler;
  readonly logger: Logger;
}

export interface SocketServer {
  /** Stops listening, sends the queued responses and closes the connections. */
  close(): Promise<void>;
}

/** Rejects with the socket's error. `onCall` must authenticate its callers, unless file permissions do. */
export async function serveSocket({ listen, onCall, logger }: SocketServerOptions): Promise<SocketServer> {
  const clock = systemClock();
  const limits = withDefaults();
  const log = throttledLog(logger, clock);
  const noPeers = { peerConnected() {}, peerLost() {}, receive() {} };
  const self = { clusterId: 'local', nodeId: 'local' };
  const inbound = new InboundConnections({ self, limits, clock, log, onCall, ...noPeers });
  // Sockets are not registered for admission, so remote clients cannot crowd them out.
  const context = { inbound, limits, clock, admission: new ConnectionAdmission(limits, log), tls: undefined };
  const server = createServer((socket) => inbound.opened(new TcpInbound(socket, context)));
  listen(server);
  await once(server, 'listening');
  server.on('error', (error) =>
    log('accept', 1, 'error', `cannot accept local connections: ${error.message}`, { event: 'accept_failed', error }),
  );
  return {
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        inbound.close('the node is stopping');
      }),
  };
}

/** Opens channels that get their sockets from `open`. The address of a channel appears only in messages. */
export function socketConnector(open: () => Socket): Connector {
  return networkConnector(
    // The caller handles a lost connection, which is normal when the host changes.
    { logger: silent },
    {
      limits: withDefaults(),
      connect: (dialOptions) => new TcpOutbound(dialOptions, open()),
      headerBytes: 0,
      splitsBursts: true,
    },
  );
}
