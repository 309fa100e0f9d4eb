// Prints a room whenever it changes: viewer.ts ROOM [INSTANCE]
import { WebSocket } from 'ws';
import { httpPortOf } from './addresses.ts';

const [room = 'lobby', first = '1'] = process.argv.slice(2);

function view(instance: number): void {
  const socket = new WebSocket(`ws://127.0.0.1:${httpPortOf(instance)}/rooms/${room}`, { handshakeTimeout: 5000 });
  socket.on('message', (data: Buffer) => console.log(data.toString()));
  socket.on('error', (error) => console.warn(error.message));
  socket.on('close', (code, reason) => {
    if (code === 1008) throw new Error(reason.toString());
    // In production, a load balancer picks the next instance. The jitter spreads out the viewers of a stopped one.
    setTimeout(view, 100 + Math.random() * 400, (instance % 3) + 1);
  });
}

view(Number(first));
