import { once } from 'node:events';
import { get } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { connect } from 'node:net';
import type { Socket } from 'node:net';
import type { NodeStatus } from '@raft/core';
import { afterEach, expect, it } from 'vitest';
import { LiveStream } from '../src/live/stream.js';
import { serveHttp } from '../src/node/http.js';
import { openHttpServer } from '../src/node/http-server.js';
import type { HttpServer } from '../src/node/http-server.js';

let server: HttpServer | undefined;
afterEach(async () => server?.close());

/** Counts what the stream asks for, and lets the token `secret` read until it is revoked. */
async function serve() {
  const seen = { looks: 0, rests: 0, isRevoked: false };
  server = await serveHttp({
    address: '127.0.0.1:0',
    version: '1',
    status: () => ({ state: 'running' }) as NodeStatus,
    notReady: async () => undefined,
    metrics: async () => '',
    tokens: (token) => (token === 'secret' && !seen.isRevoked ? { name: 'me', role: 'read' } : undefined),
    live: async () => ({
      look: () => ({ clusterId: String(++seen.looks), nodes: [] }),
      rest: () => void seen.rests++,
    }),
  });
  const follow = async (headers: Record<string, string>): Promise<IncomingMessage> =>
    new Promise((resolve, reject) => {
      get(`http://${server?.address}/events`, { headers, agent: false }, resolve).on('error', reject);
    });
  return { seen, follow };
}

const authorization = 'Bearer secret';

it('sends the same events to all who look, at most ten a second, and rests when nobody does', async () => {
  const { seen, follow } = await serve();
  expect(seen.looks).toBe(0);
  const [one, other] = [await follow({ authorization }), await follow({ authorization })];
  const start = performance.now();
  const events = [];
  for await (const chunk of one.setEncoding('utf8')) {
    events.push(chunk);
    if (events.length === 4) break;
  }
  expect(events.join('')).toMatch(/^(data: \{"clusterId":"\d+","nodes":\[\]\}\n\n){4}$/);
  expect(performance.now() - start).toBeGreaterThan(200);
  expect(seen.rests).toBe(0);
  other.destroy();
  await expect.poll(() => seen.rests).toBe(1);
  const { looks } = seen;
  await new Promise((resolve) => setTimeout(resolve, 600));
  expect(seen.looks).toBe(looks);
});

it('shows nothing to strangers, and ends when the token is revoked', async () => {
  const { seen, follow } = await serve();
  expect((await follow({})).statusCode).toBe(401);
  expect((await follow({ authorization, origin: 'http://evil.example' })).statusCode).toBe(403);
  expect((await follow({ authorization, host: 'evil.example' })).statusCode).toBe(403);
  expect(seen.looks).toBe(0);
  const events = await follow({ authorization });
  seen.isRevoked = true;
  expect(await events.toArray()).toHaveLength(1);
});

/** Writes requests on one connection without waiting for their answers. */
function pipeline(count: number, path = '/events'): Socket {
  const socket = connect(Number(server?.address.split(':')[1]), '127.0.0.1').on('error', () => {});
  socket.write(`GET ${path} HTTP/1.1\r\nHost: localhost\r\nAuthorization: ${authorization}\r\n\r\n`.repeat(count));
  return socket.resume();
}

it('releases all pipelined viewers of a connection that closes', async () => {
  const { seen } = await serve();
  const socket = pipeline(5);
  await once(socket, 'data');
  socket.destroy();
  await expect.poll(() => seen.rests, { timeout: 5000 }).toBe(1);
});

it('takes no viewer whose connection has closed in the meantime', async () => {
  let looks = 0;
  const stream = new LiveStream({ look: () => ({ clusterId: String(++looks), nodes: [] }), rest: () => {} });
  let isAdded = false;
  server = await openHttpServer('127.0.0.1:0', async ({ socket }, response) => {
    await once(socket.destroy(), 'close');
    stream.add(response, () => true);
    isAdded = true;
  });
  pipeline(1);
  await expect.poll(() => isAdded, { timeout: 5000 }).toBe(true);
  expect(looks).toBe(0);
});

it('closes a connection with more than 32 requests in flight', async () => {
  let requests = 0;
  server = await openHttpServer('127.0.0.1:0', async () => void requests++);
  await new Promise((resolve) => pipeline(1000).once('close', resolve));
  expect(requests).toBe(32);
});

it('answers 503 beyond 128 viewers, and still answers a probe', async () => {
  const { follow } = await serve();
  const viewers: IncomingMessage[] = [];
  while (viewers.length < 130) viewers.push(await follow({ authorization }));
  expect(viewers.map(({ statusCode }) => statusCode).slice(127)).toEqual([200, 503, 503]);
  expect((await fetch(`http://${server?.address}/healthz`)).status).toBe(200);
});

it('answers a probe however many answers are stuck, and closes no viewer for it', async () => {
  const stream = new LiveStream({ look: () => ({ clusterId: 'c', nodes: [] }), rest: () => {} });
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
