import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, expect, test } from 'vitest';
import { launch, run } from '../../../tests/process/support/programs.js';
import { ServerCluster } from '../../../tests/process/support/cluster.js';
import { freeBasePort } from '../../../tests/support/ports.js';

const deploy = join(import.meta.dirname, '../deploy/prometheus');
const directory = mkdtempSync(join(tmpdir(), 'raft-prometheus-'));
const needed = 'needs promtool and prometheus (Debian package prometheus)';
afterAll(() => rmSync(directory, { recursive: true, force: true }));

test('each fault fires its alert, and a healthy cluster fires none', (context) => {
  const tested = spawnSync('promtool', ['test', 'rules', 'alert-cases.yaml'], { cwd: deploy, encoding: 'utf8' });
  if (tested.error !== undefined) return context.skip(needed);
  expect([tested.status, tested.stderr]).toEqual([0, '']);
  const checked = spawnSync('promtool', ['check', 'rules', 'alerts.yaml'], { cwd: deploy, encoding: 'utf8' });
  expect([checked.status, checked.stderr]).toEqual([0, '']);
});

test('Prometheus finds data for every query of the dashboard', async (context) => {
  if (spawnSync('prometheus', ['--version']).error !== undefined) return context.skip(needed);
  const basePort = await freeBasePort();
  const cluster = new ServerCluster({ transport: 'tcp', storage: 'simplefile', directory, basePort });
  const targets = cluster.ids.map((_, at) => `127.0.0.1:${basePort + 100 + at}`);
  const config = join(directory, 'prometheus.yml');
  const job = { job_name: 'raft', static_configs: [{ targets }] };
  writeFileSync(config, JSON.stringify({ global: { scrape_interval: '1s' }, scrape_configs: [job] }));
  const address = `127.0.0.1:${basePort + 9}`;
  const files = [`--config.file=${config}`, `--storage.tsdb.path=${join(directory, 'tsdb')}`];
  // The certificate panel needs TLS. It is optional here so that the client can do without.
  const certs = join(directory, 'certs');
  await run('server', ['certs', '--out', certs, '--peers', cluster.ids.map((id) => `${id}=127.0.0.1:${id}`).join()]);
  for (const id of cluster.ids) {
    const own = [`--tls-cert=${certs}/node-${id}.pem`, `--tls-key=${certs}/node-${id}.key`];
    cluster.start(id, undefined, ['--tls-optional', `--tls-ca=${certs}/ca.pem`, ...own]);
  }
  const prometheus = launch('prometheus', [...files, `--web.listen-address=${address}`], {});
  try {
    await cluster.leader();
    const dashboard = JSON.parse(readFileSync(join(deploy, 'dashboard.json'), 'utf8')) as {
      panels: { targets: { expr: string }[] }[];
    };
    const waiting = new Set(dashboard.panels.flatMap(({ targets }) => targets.map(({ expr }) => expr)));
    expect(waiting.size).toBeGreaterThan(10);
    // raft-server has no tables.
    expect(waiting.delete('max by (job, table) (raft_table_rows)')).toBe(true);
    waiting.add('count(raft_term) == 3');
    const client = ['--peers', cluster.addresses.join(','), '--transport', 'tcp'];
    for (const deadline = Date.now() + 120_000; waiting.size > 0 && Date.now() < deadline; await sleep(200)) {
      await run('client', ['set', 'key', 'value', ...client]);
      for (const expr of waiting) {
        const response = await fetch(`http://${address}/api/v1/query?query=${encodeURIComponent(expr)}`).catch(
          () => {},
        );
        const { data } = (response?.ok === true ? await response.json() : {}) as {
          data?: { result: { value: [number, string] }[] };
        };
        // The quantile of an empty histogram is NaN.
        if (data?.result.some(({ value }) => value[1] !== 'NaN')) waiting.delete(expr);
      }
    }
    expect([...waiting]).toEqual([]);
    // Only the leader exports peer metrics.
    const leader = targets[cluster.ids.indexOf(await cluster.leader())];
    const input = await (await fetch(`http://${leader}/metrics`)).text();
    expect(spawnSync('promtool', ['check', 'metrics'], { input, encoding: 'utf8' })).toMatchObject({
      status: 0,
      stderr: '',
    });
  } finally {
    prometheus.kill('SIGKILL');
    await Promise.all([prometheus.ended, cluster.killAll()]);
  }
});
