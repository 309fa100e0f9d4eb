import { readdirSync, readFileSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { startChild } from '../../../scripts/child.mjs';
import { temporaryDirectory } from '../../support/cleanup.js';
import { freeBasePort } from '../../support/ports.js';
import { ServerCluster } from '../support/cluster.js';
import { run } from '../support/programs.js';

/** Replaces every timeout that could expire because the machine stalls. */
const timeoutMs = '60000';
const key = 'large';

const residentKiB = (pid: number): number =>
  Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]);
const openFiles = (pid: number): number => readdirSync(`/proc/${pid}/fd`).length;

test.for(['tcp', 'grpc'] as const)(
  'idle and stalled connections over %s fail no write, use little memory, and do not leak',
  // Only a guard against a hang: the test runs many processes, which is slow on a busy machine.
  { timeout: 300_000 },
  async (transport, { skip }) => {
    if (process.platform !== 'linux') skip('requires /proc');
    const servers = new ServerCluster({
      transport,
      storage: 'inmemory',
      directory: temporaryDirectory(),
      basePort: await freeBasePort(),
      flags: ['handshake', 'silence', 'peer'].flatMap((name) => [`--${name}-timeout`, timeoutMs]),
    });
    onTestFinished(async () => servers.killAll());
    servers.startAll();
    const leader = servers.address(await servers.leader());
    const client = async (...args: string[]) =>
      run('client', [...args, '--peers', leader, '--transport', transport, '--timeout', timeoutMs, '--output', 'json']);
    const total = (measure: (pid: number) => number): number =>
      servers.ids.reduce((sum, id) => sum + measure(servers.pid(id)), 0);

    async function connect(kind: 'idle' | 'half' | 'reader', count: number) {
      const options = JSON.stringify({ kind, count, transport, key, addresses: servers.addresses });
      const crowd = startChild(new URL('../support/crowd.mjs', import.meta.url), [options]);
      onTestFinished(async () => void (await crowd.kill()));
      expect(await crowd.call('connect')).toBe(count);
      return crowd;
    }

    expect(await client('set', key, 'x'.repeat(100_000))).toMatchObject({ code: 0 });
    await servers.converged();
    const [filesBefore, kiBBefore] = [total(openFiles), total(residentKiB)];

    const idle = await connect('idle', 200);
    // Typical values are 15 KiB over TCP and 50 KiB over gRPC, including the servers' other allocations during the run.
    expect((total(residentKiB) - kiBBefore) / 200).toBeLessThan(300);

    const [writes, ...stalled] = await Promise.all([
      client('bench', '--clients', '8', '--warm-up', '2', '--duration', '2'),
      connect('half', 200),
      connect('reader', 20),
    ]);
    expect(JSON.parse(writes.stdout)).toMatchObject({ errors: 0 });

    await Promise.all([idle, ...stalled].map(async (crowd) => crowd.kill()));
    await expect.poll(() => total(openFiles)).toBeLessThanOrEqual(filesBefore);
  },
);
