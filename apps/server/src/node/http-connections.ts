import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';

/** Connections without a request, and requests that are being answered. */
const maxIdle = 128;
const maxBusy = 128;
/** Requests in flight on one connection. A client that pipelines more loses the connection. */
const maxPipelined = 32;

/** Beyond the limit the connection that has asked nothing for longest is closed, so that a probe always gets its answer. */
export function limitConnections(server: Server): void {
  const idle = new Set<Socket>();
  const inFlight = new WeakMap<Socket, number>();
  const count = (socket: Socket, change: number): number => {
    const requests = (inFlight.get(socket) ?? 0) + change;
    inFlight.set(socket, requests);
    return requests;
  };
  const add = (socket: Socket): void => {
    if (socket.destroyed) return;
    idle.add(socket);
    const [oldest] = idle;
    if (idle.size > maxIdle) oldest?.destroy();
  };
  server.maxConnections = maxIdle + maxBusy;
  server.on('connection', (socket: Socket) => {
    socket.once('close', () => idle.delete(socket));
    add(socket);
  });
  server.on('request', ({ socket }: IncomingMessage, response: ServerResponse) => {
    idle.delete(socket);
    if (count(socket, 1) > maxPipelined) socket.destroy();
    response.once('close', () => {
      if (count(socket, -1) === 0) add(socket);
    });
  });
}
