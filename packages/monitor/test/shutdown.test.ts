import { once } from 'node:events';
import { createServer } from 'node:http';
import { createServer as createTcpServer } from 'node:net';
import type { AddressInfo, Server } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { LiveStream } from '../src/live/stream.js';
import { request } from './support.js';

function streamServer(): Server {
  const stream = new LiveStream({ report: () => ({ clusterId: 'raft', nodes: [] }), release() {} });
  return createServer((_request, response) => stream.add(response, () => true));
}

async function follow(server: Server) {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const response = await request(`127.0.0.1:${(server.address() as AddressInfo).port}`, '/events');
  onTestFinished(() => {
    response.destroy();
    server.close();
  });
  return response;
}

it('ends a stream when its server closes', async () => {
  const server = streamServer();
  const response = (await follow(server)).resume();
  await Promise.all([once(server.close(), 'close'), once(response, 'end')]);
  expect(response.complete).toBe(true);
});

it('keeps streaming on a server that is handed its connections and never listens', async () => {
  const server = streamServer();
  const response = await follow(createTcpServer((socket) => server.emit('connection', socket)));
  let events = 0;
  for await (const _ of response) if (++events === 3) break;
  expect(events).toBe(3);
});
