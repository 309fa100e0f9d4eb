import type { NodeStatus } from '@raft/core';
import { afterEach, describe, expect, it } from 'vitest';
import { once } from 'node:events';
import { get as httpGet } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { connect } from 'node:net';
import type { Socket } from 'node:net';
import { serveHttp } from '../src/node/http.js';
import type { HttpOptions } from '../src/node/http.js';
import type { HttpServer } from '../src/node/http-server.js';
import { UsageError } from '../src/usage-error.js';

const metrics = async () => 'raft_term 3\n';
const live = async () => ({ look: () => ({ clusterId: 'c', self: '1', nodes: [] }), rest: () => {} });
const leading: NodeStatus = {
  id: '1',
  clusterId: 'c',
  groupId: 'default',
  storeId: 'x',
  state: 'running',
  role: 'leader',
  term: 3,
  leaderId: '1',
  commitIndex: 9,
  appliedIndex: 8,
  firstIndex: 1,
  lastIndex: 10,
  snapshotIndex: 0,
  membership: { index: 1, voters: ['1', '2'], learners: [], outgoing: [], addresses: { '1': 'a:1', '2': 'b:1' } },
  healthy: true,
  writeMs: 1.5,
  diskFull: false,
  removed: false,
  peers: [{ id: '2', matchIndex: 7, nextIndex: 11, state: 'replicate', inflightMessages: 1, inflightBytes: 5 }],
};

let open: HttpServer[] = [];
afterEach(async () => {
  await Promise.all(open.map(async (server) => server.close()));
  open = [];
});

async function serve(status: NodeStatus, address = '127.0.0.1:0', notReady?: string): Promise<HttpServer> {
  const server = await serveHttp({
    address,
    version: '1.2.3',
    status: () => status,
    notReady: async () => notReady,
    metrics,
    live,
  });
  open.push(server);
  return server;
}

async function get(server: HttpServer, path: string, method = 'GET'): Promise<[status: number, body: unknown]> {
  const response = await fetch(`http://${server.address}${path}`, { method });
  return [response.status, method === 'HEAD' ? undefined : await response.json()];
}

describe('the status server', () => {
  it('serves exactly the documented fields', async () => {
    expect(await get(await serve(leading), '/status')).toEqual([
      200,
      {
        id: '1',
        clusterId: 'c',
        clusterUuid: '',
        storeId: 'x',
        role: 'leader',
        term: 3,
        leaderId: '1',
        commitIndex: 9,
        appliedIndex: 8,
        firstIndex: 1,
        lastIndex: 10,
        snapshotIndex: 0,
        membership: { index: 1, voters: ['1', '2'], learners: [], outgoing: [], addresses: { '1': 'a:1', '2': 'b:1' } },
        peers: [{ id: '2', matchIndex: 7, nextIndex: 11, state: 'replicate' }],
        healthy: true,
        writeMs: 1.5,
        diskFull: false,
        removed: false,
        version: '1.2.3',
      },
    ]);
  });

  it('says null while no leader is known, and that it is not ready', async () => {
    const server = await serve({ ...leading, role: 'follower', leaderId: undefined }, undefined, 'no leader is known');
    expect((await get(server, '/status'))[1]).toMatchObject({ role: 'follower', leaderId: null });
    expect(await get(server, '/healthz')).toEqual([200, { ok: true }]);
    expect(await get(server, '/readyz')).toEqual([503, { ok: false, reason: 'no leader is known' }]);
  });

  it('says that a stopped node is not healthy', async () => {
    const server = await serve({ ...leading, state: 'stopped' });
    expect(await get(server, '/healthz')).toEqual([503, { ok: false, reason: 'the node is stopped' }]);
    expect((await get(server, '/readyz'))[0]).toBe(503);
  });

  it('answers a probe however many connections ask nothing', async () => {
    const server = await serve(leading);
    const [host, port] = server.address.split(':');
    const silent: Socket[] = [];
    for (let i = 0; i < 300; i++) {
      const socket = connect({ host: host!, port: Number(port) }).on('error', () => {});
      await once(socket, 'connect');
      silent.push(socket);
    }
    expect(await get(server, '/healthz')).toEqual([200, { ok: true }]);
    for (const socket of silent) socket.destroy();
  });

  it('gives Prometheus its text', async () => {
    const response = await fetch(`http://${(await serve(leading)).address}/metrics`);
    expect([response.headers.get('content-type'), await response.text()]).toEqual([
      'text/plain; version=0.0.4; charset=utf-8',
      'raft_term 3\n',
    ]);
  });

  it('knows nothing else', async () => {
    const server = await serve(leading);
    expect((await get(server, '/readyz?x=1', 'HEAD'))[0]).toBe(200);
    expect((await get(server, '/other'))[0]).toBe(404);
    expect((await get(server, '/status', 'POST'))[0]).toBe(405);
  });

  it('refuses a port that is taken', async () => {
    const { address } = await serve(leading);
    await expect(serve(leading, address)).rejects.toThrow(
      new UsageError(`--http ${address} is in use: choose another port`),
    );
  });

  /** `fetch` sets these headers by itself. */
  async function ask(
    options: Partial<HttpOptions>,
    headers: Record<string, string>,
    path = '/status',
  ): Promise<string> {
    const server = await serveHttp({
      address: '127.0.0.1:0',
      version: '1',
      status: () => leading,
      notReady: async () => undefined,
      metrics,
      live,
      ...options,
    });
    open.push(server);
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      httpGet(`http://${server.address}${path}`, { headers, agent: false }, resolve).on('error', reject);
    });
    const text = (await response.setEncoding('utf8').toArray()).join('');
    return `${response.statusCode} ${(JSON.parse(text) as { error?: string }).error ?? 'fine'}`;
  }

  it.each<[string, Record<string, string>, RegExp]>([
    ['by address', { host: '192.0.2.1:80' }, /^200/],
    ['by IPv6 address', { host: '[::1]:80' }, /^200/],
    ['on this machine', { host: 'localhost:80' }, /^200/],
    ['by its own name', { host: 'HOST-1:80' }, /^200/],
    [
      'by a name that leads here',
      { host: 'evil.example' },
      /^403 "evil.example" is no name of this server: .*--http-hosts$/,
    ],
    ['by a page of its own', { host: 'host-1', origin: 'http://host-1', 'sec-fetch-site': 'same-origin' }, /^200/],
    ['by a page of another origin', { host: 'host-1', origin: 'http://evil.example' }, /^403 pages of other origins/],
    ['by a page without an origin', { host: 'host-1', origin: 'null' }, /^403 pages of other origins/],
    [
      'for a script or a picture of another page',
      { 'sec-fetch-site': 'cross-site', 'sec-fetch-mode': 'no-cors' },
      /^403/,
    ],
    ['by somebody who follows a link', { 'sec-fetch-site': 'cross-site', 'sec-fetch-mode': 'navigate' }, /^200/],
  ])('is asked %s', async (_, headers, answer) => {
    expect(await ask({ hosts: ['host-1'] }, headers)).toMatch(answer);
    expect(await ask({ hosts: ['host-1'] }, headers, '/healthz')).toBe('200 fine');
  });

  it('gives the reason of a failed probe to no page of another origin', async () => {
    const { address } = await serve(leading, undefined, 'it has applied 8 of 9 entries');
    const response = await fetch(`http://${address}/readyz`, { headers: { origin: 'http://evil.example' } });
    expect([response.status, await response.json()]).toEqual([503, { ok: false }]);
  });

  it('shows the status to those with a token, where there are some, and its health to everybody', async () => {
    const tokens = (token: string) => (token === 'secret' ? { name: 'probe', role: 'read' as const } : undefined);
    expect(await ask({ tokens }, {})).toMatch(/^401 the status needs a token: send the header/);
    expect(await ask({ tokens }, { authorization: 'Bearer other' })).toMatch(/^401 the token is unknown here/);
    expect(await ask({ tokens }, { authorization: 'bearer secret' })).toBe('200 fine');
    expect(await ask({ tokens }, {}, '/metrics')).toMatch(/^401/);
    expect(await ask({ tokens }, {}, '/healthz')).toBe('200 fine');
    expect(await ask({ tokens }, {}, '/readyz')).toBe('200 fine');
  });
});
