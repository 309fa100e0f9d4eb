import { once } from 'node:events';
import { connect } from 'node:net';
import type { Socket } from 'node:net';
import { LiveStream } from '@raft/monitor/internal';
import { afterEach, expect, it } from 'vitest';
import { openHttpServer } from '../src/node/http-server.js';
import type { HttpServer } from '../src/node/http-server.js';
import { UsageError } from '../src/usage-error.js';

let server: HttpServer | undefined;
afterEach(async () => server?.close());

/** Writes requests on one connection without waiting for their responses. */
function pipeline(count: number, path = '/events'): Socket {
  const socket = connect(Number(server?.address.split(':')[1]), '127.0.0.1').on('error', () => {});
  socket.write(`GET ${path} HTTP/1.1\r\nHost: localhost\r\n\r\n`.repeat(count));
  return socket.resume();
}

it('rejects a port that is in use', async () => {
  server = await openHttpServer('127.0.0.1:0', () => {});
  await expect(openHttpServer(server.address, () => {})).rejects.toThrow(
    new UsageError(`--http ${server.address} is already in use; choose another port`),
  );
});

it('responds to a health probe despite many idle connections', async () => {
  server = await openHttpServer('127.0.0.1:0', (_request, response) => void response.end());
  for (let i = 0; i < 300; i++) await once(pipeline(0), 'connect');
  expect((await fetch(`http://${server.address}/healthz`)).status).toBe(200);
});

it('closes a connection with more than 32 requests in flight', async () => {
  let requests = 0;
  server = await openHttpServer('127.0.0.1:0', async () => void requests++);
  await new Promise((resolve) => pipeline(1000).once('close', resolve));
  expect(requests).toBe(32);
});

it('responds to a health probe despite many stalled responses, without evicting a viewer', async () => {
  const stream = new LiveStream({ report: () => ({ clusterId: 'c', nodes: [] }), release: () => {} });
  const sockets: Socket[] = [];
  server = await openHttpServer('127.0.0.1:0', async ({ url, socket }, response) => {
    sockets.push(socket);
    if (url === '/events') stream.add(response, () => true);
    else if (url === '/stuck') response.flushHeaders();
    else response.end();
  });
  await once(pipeline(1), 'data');
  for (let i = 0; i < 260; i++) await once(pipeline(1, '/stuck'), 'data');
  expect((await fetch(`http://${server.address}/healthz`)).status).toBe(200);
  expect(sockets.slice(0, 2).map(({ destroyed }) => destroyed)).toEqual([false, true]);
});
