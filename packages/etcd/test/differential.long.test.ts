// Sends the same random requests to etcd and to three servers, and compares the responses.
import { spawnSync } from 'node:child_process';
import { expect, onTestFinished, test, vi } from 'vitest';
import { launch, start } from '../../../tests/process/support/programs.js';
import { stopAfterTest, temporaryDirectory } from '../../../tests/support/cleanup.js';
import { freeBasePort } from '../../../tests/support/ports.js';
import { seed } from '../../../tests/support/seed.js';
import { isExhaustive } from '../../../tests/support/tier.js';
import { Rng } from '../../testkit/src/simulator/shared/rng.js';
import { Comparison } from './differential/comparison.js';
import { Contention } from './differential/contention.js';
import { Side } from './differential/side.js';

const requests = isExhaustive ? 20_000 : 4000;

test(
  `responds like etcd to ${requests} random requests (seed ${seed})`,
  { timeout: 180_000 + 100 * requests },
  async (context) => {
    const version = spawnSync('etcd', ['--version'], { encoding: 'utf8' });
    if (version.error) context.skip('needs etcd on the PATH (Debian package etcd-server)');
    if (!version.stdout.includes('Version: 3.4.')) context.skip('needs etcd 3.4, because versions differ in details');

    const base = await freeBasePort();
    const urls = await Promise.all([startEtcd(base + 8), startServers(base)]);
    const [etcd, ours] = [new Side(urls[0]), new Side(urls[1])];
    onTestFinished(() => [etcd, ours].forEach((side) => side.close()));

    const comparison = new Comparison(etcd, ours, new Rng(seed));
    await comparison.start();
    for (let sent = 0; sent < requests; sent++) await comparison.step();
    await comparison.finish();
    // The keys of locks contain lease IDs, whose order differs, so they must not meet the random ranges.
    const contention = new Contention(comparison, new Rng(seed));
    for (let sent = 0; sent < Math.max(500, requests / 4); sent++) await contention.step();
    await contention.finish();

    const counts = Object.fromEntries(comparison.counts);
    console.log(`seed ${seed}:`, counts);
    for (const name of ['Range', 'Put', 'Txn', 'watch events']) expect(counts[name]).toBeGreaterThan(requests / 20);
    for (const name of ['Lock', 'Unlock', 'Campaign', 'Proclaim', 'Resign', 'Leader', 'Observe', 'canceled waiters'])
      expect(counts[name]).toBeGreaterThan(0);
  },
);

async function startEtcd(port: number): Promise<string[]> {
  const directory = temporaryDirectory();
  const [clientUrl, peerUrl] = [`http://127.0.0.1:${port}`, `http://127.0.0.1:${port + 100}`];
  const flags = [
    `--data-dir=${directory}`,
    `--listen-client-urls=${clientUrl}`,
    `--advertise-client-urls=${clientUrl}`,
    `--listen-peer-urls=${peerUrl}`,
    `--initial-advertise-peer-urls=${peerUrl}`,
    `--initial-cluster=default=${peerUrl}`,
    '--unsafe-no-fsync',
  ];
  await stopAfterTest(launch('etcd', flags, {})).says(/serving insecure client requests/);
  return [clientUrl];
}

async function startServers(base: number): Promise<string[]> {
  const ids = [1, 2, 3];
  const peers = ids.map((id) => `${id}=127.0.0.1:${base + id}`).join(',');
  return Promise.all(
    ids.map(async (id) => {
      const address = `127.0.0.1:${base + 100 + id}`;
      // A long election timeout keeps a busy machine from failing a request with a leader change.
      const flags = `--id ${id} --peers ${peers} --transport tcp --storage inmemory --etcd-listen ${address} --election-timeout 1500-2000 --stop-on-stdin-end`;
      stopAfterTest(start('server', flags.split(' ')));
      await vi.waitFor(async () => {
        const response = await fetch(`http://${address}/v3/maintenance/status`, { method: 'POST', body: '{}' });
        expect(await response.json()).toHaveProperty('leader');
      });
      return `http://${address}`;
    }),
  );
}
