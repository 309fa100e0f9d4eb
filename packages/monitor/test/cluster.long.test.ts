import { once } from 'node:events';
import { hostname } from 'node:os';
import { joinCluster } from '@raft/embedded';
import type { JoinOptions, SharedCluster } from '@raft/embedded';
import { expect, it, onTestFinished, vi } from 'vitest';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { freeBasePort } from '../../../tests/support/ports.js';
import { skipStalls } from '../../../tests/support/stall-free-clock.js';
import { Roles } from '../../embedded/src/shared/roles.js';
import { monitor } from '../src/index.js';
import type { MonitorOptions, StatusReport } from '../src/index.js';
import type { LiveReport } from '../src/live/report.js';
import { listen, request } from './support.js';

skipStalls();

async function start(options: JoinOptions): Promise<SharedCluster> {
  const cluster = await joinCluster({ logger() {}, ...options });
  onTestFinished(() => cluster.close());
  return cluster;
}

/** The locks also exclude each other within one process, so each cluster stands for a worker. */
async function startWorkers(options: JoinOptions = {}): Promise<{ host: SharedCluster; guest: SharedCluster }> {
  const directory = temporaryDirectory();
  const host = await start({ ...options, directory, shared: true });
  const guest = await start({ ...options, directory, shared: true });
  await guest.ready();
  return { host, guest };
}

async function serve(cluster: SharedCluster, options?: MonitorOptions) {
  const address = await listen(monitor(cluster, options));
  const get = (path: string): Promise<Response> => fetch(`http://${address}${path}`);
  return {
    address,
    get,
    codes: (...paths: string[]) => Promise.all(paths.map(async (path) => (await get(path)).status)),
    status: async () => (await (await get('/status')).json()) as StatusReport,
    async follow() {
      const stream = await request(address, '/events');
      let text = '';
      stream.setEncoding('utf8').on('data', (chunk: string) => (text += chunk));
      const latest = (): LiveReport | undefined =>
        JSON.parse(text.split('\n\n').at(-2)?.slice('data: '.length) ?? 'null') ?? undefined;
      return { latest, ended: () => (stream.readableEnded ? undefined : once(stream, 'end')) };
    },
  };
}

it.each(['plain', 'host', 'guest'] as const)('serves a %s cluster until it is closed', async (kind) => {
  const cluster = kind === 'plain' ? await start({ ephemeral: true }) : (await startWorkers())[kind];
  await cluster.kv.set('key', 'value', { ttlMs: 600_000 });
  const { codes, follow, get, status } = await serve(cluster, { version: '1.2.3' });
  expect(await codes('/healthz', '/readyz')).toEqual([200, 200]);
  expect(await status()).toMatchObject({ role: 'leader', version: '1.2.3', members: [{ id: '1' }] });
  expect((await (await get('/metrics')).text()).split('\n')).toEqual(
    expect.arrayContaining(['raft_build_info{version="1.2.3"} 1', 'raft_kv_ttl_keys 1']),
  );
  const { latest, ended } = await follow();
  await expect.poll(latest).toMatchObject({ self: '1', nodes: [{ status: { role: 'leader' } }] });

  await cluster.close();
  await ended();
  expect(await codes('/healthz', '/readyz', '/events')).toEqual([503, 503, 503]);
});

it('stays healthy during a takeover, and continues its event stream afterward', async () => {
  const { host, guest } = await startWorkers();
  const { codes, follow, status } = await serve(guest);
  const { latest } = await follow();
  const { term } = await status();
  let resume!: () => void;
  const paused = new Promise<void>((resolve) => (resume = resolve));
  const find = vi.spyOn(Roles.prototype, 'find').mockImplementationOnce(async function (this: Roles, search) {
    await paused;
    return this.find(search);
  });
  onTestFinished(() => (resume(), find.mockRestore()));

  await host.close();
  await expect.poll(() => find).toHaveBeenCalled();
  expect(await codes('/healthz', '/readyz', '/status', '/metrics')).toEqual([200, 503, 503, 503]);
  resume();
  await guest.ready();
  expect(await codes('/healthz', '/readyz', '/status', '/metrics')).toEqual([200, 200, 200, 200]);
  await expect.poll(() => latest()?.nodes[0]?.status?.term).toBeGreaterThan(term);
});

it('fails its health check and ends its event streams after a fatal error', async () => {
  const { host, guest } = await startWorkers({ onFatal() {} });
  const { codes, follow } = await serve(guest);
  const { ended } = await follow();
  const find = vi.spyOn(Roles.prototype, 'find').mockRejectedValueOnce(new Error('cannot take over'));
  onTestFinished(() => find.mockRestore());
  await host.close();
  await ended();
  expect(await codes('/healthz')).toEqual([503]);
});

it("applies each monitor's own options to a shared node", async () => {
  const { host, guest } = await startWorkers({ closeGraceMs: 0 });
  await guest.kv.lock('payroll');
  const named = await serve(host, { showNames: true, version: 'old', tls: { expiresAt: 5000 } });
  const plain = await serve(guest, { version: 'new' });
  const [shown, hidden] = [await named.follow(), await plain.follow()];
  await expect.poll(() => shown.latest() && hidden.latest()).toBeDefined();
  expect(JSON.stringify(shown.latest())).toContain('payroll');
  expect(JSON.stringify(hidden.latest())).not.toContain('payroll');
  const pattern = /^raft_(build_info|tls_).*/gm;
  expect((await (await named.get('/metrics')).text()).match(pattern)).toEqual([
    'raft_build_info{version="old"} 1',
    'raft_tls_certificate_expiry_timestamp_seconds 5',
  ]);
  expect((await (await plain.get('/metrics')).text()).match(pattern)).toEqual(['raft_build_info{version="new"} 1']);
  expect([await named.codes('/readyz'), await plain.codes('/readyz')]).toEqual([[503], [200]]);
  expect((await request(plain.address, '/status', { host: 'other.example' })).statusCode).toBe(403);
});

it("shows every member's owner or host name on every member", async () => {
  const port = await freeBasePort();
  const discover = [0, 1, 2].map((offset) => `127.0.0.1:${port + offset}`);
  const owners = ['web-1', '🦀'.repeat(4) + 'x'.repeat(100), undefined];
  const clusters = await Promise.all(
    discover.map((listen, index) => start({ discover, listen, ephemeral: true, owner: owners[index] })),
  );
  await Promise.all(clusters.map(({ ready }) => ready()));
  const expected = new Set(['web-1', '🦀'.repeat(4) + 'x'.repeat(60), hostname()]);
  const labelsOf = (members: readonly { label?: string | undefined }[] = []) =>
    new Set(members.map(({ label }) => label));
  for (const cluster of clusters) {
    const { follow, status } = await serve(cluster);
    await expect.poll(async () => labelsOf((await status()).members)).toEqual(expected);
    const { latest } = await follow();
    await expect.poll(() => labelsOf(latest()?.nodes)).toEqual(expected);
  }
});
