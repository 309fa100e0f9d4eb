import type { NodeStatus } from '@raft/core';
import { describeMembers } from '@raft/core/internal';
import { describe, expect, it } from 'vitest';
import { createHandler } from '../src/routes.js';
import type { MonitorOptions } from '../src/options.js';
import { describe as describeStatus } from '../src/status.js';
import { listen, request } from './support.js';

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

async function serve(status: NodeStatus, options: MonitorOptions = {}, notReady?: string): Promise<string> {
  const source = {
    status: async () => ({ ...describeStatus(status, ''), members: describeMembers(status, status) }),
    address: async () => 'a:1',
    isRunning: () => status.state === 'running',
    hasStopped: () => status.state === 'stopped',
    notReady: async () => notReady,
    metrics: async () => 'raft_term 3\n',
    report: () => ({ clusterId: 'c', nodes: [] }),
    rows: async () => ({ json: '' }),
    release() {},
  };
  return listen(createHandler(source, { version: '1.2.3', ...options }));
}

async function get(server: string, path: string, method = 'GET'): Promise<[status: number, body: unknown]> {
  const response = await fetch(`http://${server}${path}`, { method });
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
        members: [
          { id: '1', address: 'a:1', role: 'leader', lastContactMs: 0 },
          { id: '2', address: 'b:1', role: 'voter', lastContactMs: null },
        ],
        healthy: true,
        writeMs: 1.5,
        diskFull: false,
        removed: false,
        version: '1.2.3',
      },
    ]);
  });

  it('reports a null leader and is not ready while no leader is known', async () => {
    const server = await serve({ ...leading, role: 'follower', leaderId: undefined }, undefined, 'no leader is known');
    expect((await get(server, '/status'))[1]).toMatchObject({ role: 'follower', leaderId: null });
    expect(await get(server, '/healthz')).toEqual([200, { ok: true }]);
    expect(await get(server, '/readyz')).toEqual([503, { ok: false, reason: 'no leader is known' }]);
  });

  it('reports a stopped node as unhealthy', async () => {
    const server = await serve({ ...leading, state: 'stopped' });
    expect(await get(server, '/healthz')).toEqual([503, { ok: false, reason: 'the node is stopped' }]);
    expect((await get(server, '/readyz'))[0]).toBe(503);
  });

  it('serves metrics in the Prometheus text format', async () => {
    const response = await fetch(`http://${await serve(leading)}/metrics`);
    expect([response.headers.get('content-type'), await response.text()]).toEqual([
      'text/plain; version=0.0.4; charset=utf-8',
      'raft_term 3\n',
    ]);
  });

  it('rejects unknown paths and methods', async () => {
    const server = await serve(leading);
    expect((await get(server, '/readyz?x=1', 'HEAD'))[0]).toBe(200);
    expect((await get(server, '/other'))[0]).toBe(404);
    expect((await get(server, '/status', 'POST'))[0]).toBe(405);
  });

  async function ask(options: MonitorOptions, headers: Record<string, string>, path = '/status'): Promise<string> {
    const response = await request(await serve(leading, options), path, headers);
    const text = (await response.setEncoding('utf8').toArray()).join('');
    return `${response.statusCode} ${(JSON.parse(text) as { error?: string }).error ?? 'fine'}`;
  }

  it.each<[string, Record<string, string>, RegExp]>([
    ['an IPv4 host', { host: '192.0.2.1:80' }, /^200/],
    ['an IPv6 host', { host: '[::1]:80' }, /^200/],
    ["the node's own host", { host: 'a:80' }, /^200/],
    ["another member's host", { host: 'b:80' }, /^403/],
    ['localhost', { host: 'localhost:80' }, /^200/],
    ['an allowed host name', { host: 'HOST-1:80' }, /^200/],
    [
      'an unknown host name',
      { host: 'evil.example' },
      /^403 "evil.example" is not a known name of this server: .*--http-hosts$/,
    ],
    ['a same-origin page', { host: 'host-1', origin: 'http://host-1', 'sec-fetch-site': 'same-origin' }, /^200/],
    ['a cross-origin page', { host: 'host-1', origin: 'http://evil.example' }, /^403 cross-origin requests/],
    ['a null origin', { host: 'host-1', origin: 'null' }, /^403 cross-origin requests/],
    ['a cross-site script or image', { 'sec-fetch-site': 'cross-site', 'sec-fetch-mode': 'no-cors' }, /^403/],
    ['a cross-site link', { 'sec-fetch-site': 'cross-site', 'sec-fetch-mode': 'navigate' }, /^200/],
  ])('applies the host and origin checks to %s', async (_, headers, answer) => {
    expect(await ask({ hosts: ['host-1'] }, headers)).toMatch(answer);
    expect(await ask({ hosts: ['host-1'] }, headers, '/healthz')).toBe('200 fine');
  });

  it('hides the reason for a failed probe from cross-origin pages', async () => {
    const address = await serve(leading, undefined, 'it has applied 8 of 9 entries');
    const response = await fetch(`http://${address}/readyz`, { headers: { origin: 'http://evil.example' } });
    expect([response.status, await response.json()]).toEqual([503, { ok: false }]);
  });

  it('requires a configured token for the status, but not for health checks', async () => {
    const tokens = (token: string) => (token === 'secret' ? { name: 'probe', role: 'read' as const } : undefined);
    expect(await ask({ tokens }, {})).toMatch(/^401 a token is required; send the header/);
    expect(await ask({ tokens }, { authorization: 'Bearer other' })).toMatch(/^401 unknown token/);
    expect(await ask({ tokens }, { authorization: 'bearer secret' })).toBe('200 fine');
    expect(await ask({ tokens }, {}, '/metrics')).toMatch(/^401/);
    expect(await ask({ tokens }, {}, '/healthz')).toBe('200 fine');
    expect(await ask({ tokens }, {}, '/readyz')).toBe('200 fine');
  });
});
