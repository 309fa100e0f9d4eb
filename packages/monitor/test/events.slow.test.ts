import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { connect } from 'node:net';
import type { Socket } from 'node:net';
import { expect, it } from 'vitest';
import { LiveStream } from '../src/live/stream.js';
import { createHandler } from '../src/routes.js';
import type { StatusReport } from '../src/status.js';
import { listen, request } from './support.js';

let address = '';

/** Serves a stream and counts the calls to its source. The token `secret` is valid until it is revoked. */
async function serve() {
  const seen = { reports: 0, releases: 0, isRevoked: false, isBroken: false };
  const source = {
    isRunning: () => true,
    hasStopped: () => false,
    address: async () => '',
    status: async () => ({}) as StatusReport,
    notReady: async () => undefined,
    metrics: async () => '',
    rows: async () => ({ json: '' }),
    report: () => ({ clusterId: String(++seen.reports), nodes: [] }),
    release: () => void seen.releases++,
  };
  const tokens = (token: string) => {
    if (seen.isBroken) throw new Error('the token store is down');
    return token === 'secret' && !seen.isRevoked ? { name: 'me', role: 'read' as const } : undefined;
  };
  address = await listen(createHandler(source, { tokens }));
  return { seen, follow: async (headers: Record<string, string>) => request(address, '/events', headers) };
}

const authorization = 'Bearer secret';

it('sends throttled events to all viewers and is idle without viewers', async () => {
  const { seen, follow } = await serve();
  expect(seen.reports).toBe(0);
  const start = performance.now();
  const [one, other] = [await follow({ authorization }), await follow({ authorization })];
  const events = [];
  for await (const chunk of one.setEncoding('utf8')) {
    events.push(chunk);
    if (events.length === 4) break;
  }
  expect(events.join('')).toMatch(/^(data: \{"clusterId":"\d+","nodes":\[\]\}\n\n){4}$/);
  expect(performance.now() - start).toBeGreaterThan(200);
  expect(seen.releases).toBe(0);
  other.destroy();
  await expect.poll(() => seen.releases).toBe(1);
  const { reports } = seen;
  await new Promise((resolve) => setTimeout(resolve, 600));
  expect(seen.reports).toBe(reports);
});

it('rejects unauthorized clients, and ends when the token is revoked', async () => {
  const { seen, follow } = await serve();
  expect((await follow({})).statusCode).toBe(401);
  expect((await follow({ authorization, origin: 'http://evil.example' })).statusCode).toBe(403);
  expect((await follow({ authorization, host: 'evil.example' })).statusCode).toBe(403);
  expect(seen.reports).toBe(0);
  const events = await follow({ authorization });
  seen.isRevoked = true;
  expect(await events.toArray()).toHaveLength(1);
});

/** Pipelines requests on one connection without waiting for the responses. */
function pipeline(count: number, path = '/events'): Socket {
  const socket = connect(Number(address.split(':')[1]), '127.0.0.1').on('error', () => {});
  socket.write(`GET ${path} HTTP/1.1\r\nHost: localhost\r\nAuthorization: ${authorization}\r\n\r\n`.repeat(count));
  return socket.resume();
}

it('releases all pipelined viewers of a connection that closes', async () => {
  const { seen } = await serve();
  const socket = pipeline(5);
  await once(socket, 'data');
  socket.destroy();
  await expect.poll(() => seen.releases).toBe(1);
});

it('ignores a viewer whose connection has already closed', async () => {
  let reports = 0;
  const stream = new LiveStream({ report: () => ({ clusterId: String(++reports), nodes: [] }), release: () => {} });
  let isAdded = false;
  address = await listen(({ socket }, response) => {
    socket.destroy().once('close', () => {
      stream.add(response, () => true);
      isAdded = true;
    });
  });
  pipeline(1);
  await expect.poll(() => isAdded).toBe(true);
  expect(reports).toBe(0);
});

it('responds with 503 above 128 viewers and still serves health checks', async () => {
  const { follow } = await serve();
  const viewers: IncomingMessage[] = [];
  while (viewers.length < 130) viewers.push(await follow({ authorization }));
  expect(viewers.map(({ statusCode }) => statusCode).slice(127)).toEqual([200, 503, 503]);
  expect((await fetch(`http://${address}/healthz`)).status).toBe(200);
});

it('tells nginx not to buffer the stream', async () => {
  const { follow } = await serve();
  expect((await follow({ authorization })).headers['x-accel-buffering']).toBe('no');
});

it('ends the stream and reports the error when the tokens function throws', async () => {
  const { seen, follow } = await serve();
  const events = await follow({ authorization });
  seen.isBroken = true;
  await events.toArray();
  const retry = await follow({ authorization });
  expect([retry.statusCode, String(await retry.toArray())]).toEqual([500, '{"error":"the token store is down"}\n']);
});

it('tells compression middleware to leave the stream alone', async () => {
  const { follow } = await serve();
  expect((await follow({ authorization })).headers['cache-control']).toBe('no-store, no-transform');
});
