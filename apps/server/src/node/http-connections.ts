import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { isViewer } from '@raft/monitor/internal';
import { openFileBudget } from '@raft/cli/internal';

/** Maximum number of `/events` subscribers: 128, or fewer under a low open file limit. */
export function maxViewers(): number {
  return Math.floor(openFileBudget().http / 3);
}

/** Maximum in-flight requests per connection. A client that pipelines more is disconnected. */
const maxPipelined = 32;

/** Evicts the oldest connection when a limit is reached, so that health probes always get a response. */
export function limitConnections(server: Server): void {
  // Idle connections get a third of the budget and busy ones the rest. Viewers can use only half of the busy share.
  const maxIdle = maxViewers();
  const maxBusy = 2 * maxViewers();
  const idle = new Set<Socket>();
  const busy = new Set<Socket>();
  const inFlight = new WeakMap<Socket, number>();
  const count = (socket: Socket, change: number): void => {
    const requests = (inFlight.get(socket) ?? 0) + change;
    inFlight.set(socket, requests);
    if (requests > maxPipelined) socket.destroy();
    if (socket.destroyed) return;
    const [from, to, limit] = requests === 0 ? [busy, idle, maxIdle] : [idle, busy, maxBusy];
    from.delete(socket);
    if (to.add(socket).size > limit) closeOldest(to);
  };
  server.on('connection', (socket: Socket) => {
    socket.once('close', () => {
      idle.delete(socket);
      busy.delete(socket);
    });
    count(socket, 0);
  });
  server.on('request', ({ socket }: IncomingMessage, response: ServerResponse) => {
    count(socket, 1);
    response.once('close', () => count(socket, -1));
  });
}

function closeOldest(sockets: Set<Socket>): void {
  for (const socket of sockets) {
    if (isViewer(socket)) continue;
    sockets.delete(socket);
    socket.destroy();
    return;
  }
}
