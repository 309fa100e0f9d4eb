// Every long-lived object that takes a relative path must keep using the same files after `process.chdir`.
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { openTlsFiles } from '@raft/cli/internal';
import { joinCluster } from '@raft/embedded';
import { watchDirectory } from '@raft/storage-common';
import { fileStorage, inspectFileStorage } from '@raft/storage-file';
import { inspectLevelStorage, levelStorage } from '@raft/storage-level';
import { beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { certify } from '../../support/pki.js';

beforeEach(() => {
  const [previous, root] = [process.cwd(), mkdtempSync(join(tmpdir(), 'raft-chdir-'))];
  process.chdir(root);
  mkdirSync('elsewhere');
  return () => {
    process.chdir(previous);
    rmSync(root, { recursive: true });
  };
});

test.each([false, true])('joinCluster (shared: %s)', async (shared) => {
  const joining = joinCluster({ directory: 'data', shared, logger() {} });
  process.chdir('elsewhere');
  await using cluster = await joining;
  await cluster.kv.set('key', 'value');
  expect(readdirSync('.')).toEqual([]);
});

test.each([
  ['file storage', fileStorage, inspectFileStorage],
  ['LevelDB storage', levelStorage, inspectLevelStorage],
])('%s and its inspector', async (_, create, inspect) => {
  const storage = create({ directory: 'data' });
  process.chdir('elsewhere');
  await storage.open({ clusterId: 'raft', nodeId: '1', groupId: 'default' });
  await storage.close();
  expect(readdirSync('.')).toEqual([]);
  const inspector = await inspect({ directory: '../data' });
  process.chdir('..');
  const { problems } = await inspector.verify();
  await inspector.close();
  expect(problems).toEqual([]);
});

test('watchDirectory', async () => {
  writeFileSync('file', '');
  const onLost = vi.fn();
  const files = () => ({ open: ['file'], closed: [] });
  const watch = await watchDirectory({ directory: '.', files, onLost, warn() {} });
  process.chdir('elsewhere');
  await watch.check();
  watch.close();
  expect(onLost).not.toHaveBeenCalled();
});

test('reloading TLS files', async () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());
  const [first, second] = ['first', 'the second'].map((name) => certify({ name, isCa: true }).cert);
  writeFileSync('ca.pem', first!);
  const files = await openTlsFiles({ ca: { name: '--tls-ca', path: 'ca.pem' } });
  onTestFinished(files.watch(() => {}));
  process.chdir('elsewhere');
  writeFileSync('../ca.pem', second!);
  await vi.waitFor(() => {
    vi.advanceTimersByTime(1000);
    expect(Buffer.from(files.ca).toString()).toBe(second);
  }, 20_000);
});
