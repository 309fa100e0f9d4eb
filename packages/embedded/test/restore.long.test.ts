import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { freeBasePort } from '../../../tests/support/ports.js';
import { joinCluster } from '../src/index.js';

it('moves one instance to three with discovery, and reports each attempt', { timeout: 120_000 }, async () => {
  const file = join(temporaryDirectory(), 'backup');
  await using single = await joinCluster({ directory: temporaryDirectory(), logger() {} });
  await single.kv.set('key', 'value');
  await writeFile(file, single.kv.backup());

  const port = await freeBasePort();
  const discover = [0, 1, 2].map((at) => `127.0.0.1:${port + at}`);
  const events: unknown[] = [];
  async function start(at: number, restoreFrom?: string) {
    const cluster = await joinCluster({
      discover,
      listen: discover[at],
      directory: temporaryDirectory(),
      restoreFrom,
      logger: (_level, _message, fields) => void events.push(fields?.['event']),
    });
    const stop = () => (cluster.kv.close(), cluster.node.stop());
    onTestFinished(stop);
    return { cluster, stop };
  }

  // A member loses its volume in a cluster that started empty.
  const [a, b, c] = await Promise.all([start(0), start(1), start(2)]);
  for (const { cluster } of [a, b, c]) await cluster.ready();
  await a.stop();
  const follower = await start(0, file);
  await follower.cluster.ready();
  expect(events).toContain('backup_ignored');
  await expect.poll(() => b.cluster.node.status().membership.voters).toContain(follower.cluster.node.id);

  // One member is not wiped.
  await Promise.all([follower.stop(), b.stop()]);
  await expect.poll(() => c.cluster.node.status().leaderId).toBeUndefined();
  const blocked = await Promise.all([start(0, file), start(1, file)]);
  await expect.poll(() => blocked[0].cluster.ready({ timeoutMs: 100 }).catch(String)).toContain('with empty storage');
  await Promise.all([...blocked, c].map(({ stop }) => stop()));
  expect(events).not.toContain('backup_restored');

  events.length = 0;
  const restored = await Promise.all([start(0, file), start(1, file), start(2, file)]);
  for (const { cluster } of restored) await cluster.ready();
  await restored[0].stop();
  const { cluster } = await start(0, file);
  await cluster.ready();
  expect(await cluster.kv.get('key')).toBeDefined();
  expect(events).toContain('backup_restored');
  expect(events).not.toContain('backup_ignored');
});
