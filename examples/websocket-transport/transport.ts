import { once } from 'node:events';
import type { Server } from 'node:http';
import { InvalidArgumentError } from '@raft/core';
import type { Transport } from '@raft/core';
import { pipeTransport } from '@raft/net';
import type { Pipe, PipeEvents, PipeTransportOptions } from '@raft/net';
import { WebSocket, WebSocketServer } from 'ws';

export interface WebSocketTransportOptions extends PipeTransportOptions {
  /** An existing HTTP server to attach to. The caller makes it listen. Requires `auth` or `clusterToken`. Default: a new server on `listen`. */
  readonly server?: Server;
}

/** Sends Raft messages over WebSockets, at the path `/raft`. */
export function webSocketTransport({ server, ...options }: WebSocketTransportOptions): Transport {
  // `listen` does not show who can reach an existing server.
  if (server && !options.auth && !options.clusterToken && options.insecure !== true) {
    throw new InvalidArgumentError(
      'cannot share an HTTP server: anyone could connect as a peer; set auth or clusterToken',
    );
  }
  return pipeTransport(options, {
    connect: (address, events) => pipeOf(new WebSocket(`ws://${address}/raft`, { perMessageDeflate: false }), events),
    async listen(address, accept) {
      const { hostname: host, port } = new URL(`ws://${address}`);
      const sockets = new WebSocketServer({
        ...(server ? { noServer: true } : { host, port: Number(port) }),
        // A browser lets any web page open a WebSocket, even to a loopback address. Peers send no Origin header.
        verifyClient: ({ origin }: { origin?: string }) => origin === undefined,
      });
      sockets.on('connection', (socket) => accept((events) => pipeOf(socket, events)));
      server?.on('upgrade', (request, socket, head) => {
        if (request.url === '/raft')
          sockets.handleUpgrade(request, socket, head, (opened) => sockets.emit('connection', opened, request));
        else if (server.listenerCount('upgrade') === 1) socket.destroy();
      });
      if (server === undefined) await once(sockets, 'listening');
      sockets.on('error', (error) => options.logger?.('error', error.message));
      return { close: () => new Promise((resolve) => sockets.close(() => resolve())) };
    },
  });
}

function pipeOf(socket: WebSocket, { opened, received, closed }: PipeEvents): Pipe {
  let reason = 'the connection was closed';
  socket.on('open', opened).on('message', received);
  socket.on('error', (error) => (reason = error.message)).on('close', () => closed(reason));
  return { send: (message, sent) => socket.send(message, sent), close: () => socket.terminate() };
}
