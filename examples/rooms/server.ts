// One of three chat servers: server.ts INSTANCE
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { joinCluster } from '@raft/embedded';
import express from 'express';
import { WebSocketServer } from 'ws';
import { httpPortOf, raftAddressOf } from './addresses.ts';
import { rooms } from './rooms.ts';

const instance = Number(process.argv[2] ?? 1);
const cluster = await joinCluster({
  // In production, this is one DNS name that resolves to every instance.
  discover: [1, 2, 3].map(raftAddressOf),
  listen: raftAddressOf(instance),
  directory: `.data/${instance}`,
  stateMachine: rooms,
});
await cluster.ready();

const roomOf = (url = ''): string | undefined => /^\/rooms\/([\w-]{1,64})$/.exec(url)?.[1];

const app = express();
app.post('/rooms/:room', express.text({ type: '*/*', limit: '1kb' }), (request, response, next) => {
  const room = roomOf(request.url);
  const message: unknown = request.body;
  if (room === undefined || typeof message !== 'string') return void response.sendStatus(400);
  cluster.app.propose(['post', room, message]).then((total) => response.json({ total }), next);
});
const server = app.listen(httpPortOf(instance), '127.0.0.1');

const viewers = new WebSocketServer({ server, maxPayload: 1024 });
viewers.on('connection', (socket, request) => {
  socket.on('error', (error) => console.warn(error.message));
  const room = roomOf(request.url);
  if (room === undefined) return socket.close(1008, 'invalid room name');
  // The next call waits for the returned promise, so a slow viewer skips updates instead of filling the send buffer.
  const unsubscribe = cluster.app.subscribe(
    ['view', room],
    (view) => new Promise((sent) => socket.send(JSON.stringify(view), sent)),
  );
  socket.on('close', unsubscribe);
});

async function stop(): Promise<void> {
  viewers.close();
  for (const socket of viewers.clients) socket.close(1012, 'restarting');
  // Requests in flight need the cluster, so give them up to 10 s before the handover.
  await Promise.race([once(server.close(), 'close'), sleep(10_000, undefined, { ref: false })]);
  await cluster.close();
  for (const socket of viewers.clients) socket.terminate();
  server.closeAllConnections();
}
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => void stop());

await once(server, 'listening');
console.log(`serving http://127.0.0.1:${httpPortOf(instance)}`);
