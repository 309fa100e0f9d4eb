import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { makeAuthority } from '../../../tests/support/certificates.js';
import { NodeProcesses } from '../src/cluster/node-processes.js';
import { servePage } from '../src/cluster/page.js';
import type { ClusterState } from '../src/cluster/state.js';
import type { HttpServer } from '../src/node/http-server.js';

const nodes = ['1', '2'].map((id) => ({ id, address: `127.0.0.1:${id}`, http: `127.0.0.1:10${id}` }));
const layout: ClusterState = { version: 1, clusterId: 'local', transport: 'tcp', storage: 'inmemory', nodes };

let page: HttpServer;
let processes: NodeProcesses;
/** Records the signals and events of the fake processes. */
let log: string[];

beforeEach(async () => {
  log = [];
  processes = new NodeProcesses({
    start(node) {
      let end = (_how: string): void => {};
      const ended = new Promise<string>((resolve) => (end = resolve));
      const kill = (signal: string): void => {
        log.push(`${node.id} ${signal}`);
        if (signal === 'SIGKILL') end(signal);
      };
      const setIsolated = (is: boolean): void => void log.push(`${node.id} isolated: ${is}`);
      return {
        node,
        identity: { pid: 0, started: '' },
        logFile: '',
        ended,
        kill,
        stop() {},
        setPaused: (is) => void log.push(`${node.id} paused: ${is}`),
        setIsolated,
        dropped: () => undefined,
        release() {},
      };
    },
    onRestart: ({ node }) => void log.push(`${node.id} restarts`),
    onEnd: () => {},
    onAllEnded: () => void log.push('all ended'),
  });
  for (const node of nodes) processes.start(node);
  page = await servePage(layout, processes, 0);
});
afterEach(async () => page.close());

async function post(route: string, headers: Record<string, string> = {}): Promise<number> {
  return new Promise((resolve, reject) => {
    const sent = request(`http://${page.address}${route}`, { method: 'POST', headers, agent: false }, (response) => {
      response.resume();
      resolve(response.statusCode ?? 0);
    });
    sent.on('error', reject).end();
  });
}

it("allows only the actions that are valid in the node's current state", async () => {
  const codes = [];
  for (const action of ['start', 'pause', 'pause', 'resume', 'kill', 'kill', 'start', 'explode'])
    codes.push(await post(`/node?id=1&action=${action}`));
  expect(codes).toEqual([409, 200, 409, 200, 200, 409, 200, 409]);
  expect(log).toEqual(['1 paused: true', '1 paused: false', '1 SIGKILL', '1 restarts']);
  expect(await post('/node?id=9&action=kill')).toBe(409);
  expect(await post('/load?writes=1000000')).toBe(400);
  expect(processes.states).toEqual({ '1': 'running', '2': 'running' });
});

it('isolates a node until it is reconnected or its process exits', async () => {
  const codes = [];
  for (const action of ['reconnect', 'isolate', 'isolate', 'reconnect', 'isolate'])
    codes.push(await post(`/node?id=1&action=${action}`));
  expect(codes).toEqual([409, 200, 409, 200, 200]);
  expect(log).toEqual(['1 isolated: true', '1 isolated: false', '1 isolated: true']);
  expect(processes.isolated).toEqual(['1']);
  await post('/node?id=1&action=kill');
  expect(await post('/node?id=1&action=isolate')).toBe(409);
  expect(processes.isolated).toEqual([]);
});

it('responds to a malformed request and keeps serving', async () => {
  expect(await post('//')).toBe(500);
  expect(await post('/node?id=9&action=kill')).toBe(409);
});

it('rejects cross-origin requests', async () => {
  for (const headers of [
    { origin: 'http://evil.example' },
    { host: 'evil.example' },
    { 'sec-fetch-site': 'cross-site' },
  ])
    expect(await post('/node?id=1&action=kill', headers)).toBe(403);
  expect(log).toEqual([]);
});

it('falls back to another port if the default is in use', async () => {
  const other = await servePage(layout, processes, Number(page.address.split(':')[1]));
  expect(other.address).not.toBe(page.address);
  await other.close();
});

it('reloads its certificates until it is closed', async () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  const directory = mkdtempSync(join(tmpdir(), 'raft-page-'));
  onTestFinished(() => {
    vi.useRealTimers();
    rmSync(directory, { recursive: true });
  });
  const write = () => {
    const made = makeAuthority('ours').issue('client');
    for (const part of ['ca', 'cert', 'key'] as const) writeFileSync(join(directory, part), made[part]);
    return { 'tls-ca': join(directory, 'ca'), 'tls-cert': join(directory, 'cert'), 'tls-key': join(directory, 'key') };
  };
  const other = await servePage({ ...layout, tls: write() }, processes, 0, (_, message) => void log.push(message));
  write();
  await vi.waitFor(() => {
    vi.advanceTimersByTime(1000);
    expect(log).toContain('reloaded TLS certificates for new connections');
  });
  await other.close();
  expect(vi.getTimerCount()).toBe(0);
});

it('reports that all nodes have exited only if none was killed from the page', async () => {
  await post('/node?id=1&action=kill');
  processes.all[1]?.kill('SIGKILL');
  await expect.poll(() => processes.states).toEqual({ '1': 'ended', '2': 'ended' });
  expect(log).not.toContain('all ended');
  for (const node of nodes) processes.start(node).kill('SIGKILL');
  await expect.poll(() => log).toContain('all ended');
});
