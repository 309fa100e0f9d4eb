import { execFileSync } from 'node:child_process';
import { readdir, readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { defineStateMachine } from '@raft/core';
import { expect, it, onTestFinished, vi } from 'vitest';
import { freeBasePort } from '../../../tests/support/ports.js';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { connectCluster, joinCluster, saveBackup } from '../src/index.js';

const counter = defineStateMachine({ initial: { count: 0 }, commands: { add: (state) => ++state.count }, queries: {} });
const common = { ephemeral: true, stateMachine: counter, logger() {} };

it('restores the store and the application with discovery, once all instances have the backup', async () => {
  const file = join(temporaryDirectory(), 'backup');
  await using old = await joinCluster(common);
  await old.app.propose(['add']);
  const { revision } = await old.kv.set('large', new Uint8Array(1_000_000));
  await old.kv.expire('large', 600_000);
  await writeFile(file, old.kv.backup());

  const port = await freeBasePort();
  const discover = [0, 1, 2].map((at) => `127.0.0.1:${port + at}`);
  async function start(at: number, restoreFrom?: string) {
    const cluster = await joinCluster({ ...common, discover, listen: discover[at], restoreFrom });
    onTestFinished(() => (cluster.kv.close(), cluster.node.stop()));
    return cluster;
  }
  const [a, b, without] = await Promise.all([start(0, file), start(1, file), start(2)]);
  await expect.poll(() => a.ready({ timeoutMs: 100 }).catch(String)).toContain('the same backup');
  await without.close();
  const c = await start(2, file);
  await Promise.all([a, b, c].map((one) => one.ready()));

  expect(await c.app.propose(['add'])).toBe(2);
  expect((await b.kv.get('large'))?.createRevision).toBe(revision);
  expect(await b.kv.ttl('large')).toBeLessThanOrEqual(600_000);
  expect((await a.kv.check()).ok).toBe(true);

  // A backup script makes no other call first.
  for (const stale of [false, true]) {
    await using script = await connectCluster({ discover, logger() {} });
    expect(await saveBackup(script.kv, file, { stale })).toMatchObject({ stale });
  }
});

it('replaces the longest idle of four backups, and frees one that its consumer ends', async () => {
  await using cluster = await joinCluster(common);
  async function open() {
    const stream = cluster.kv.backup()[Symbol.asyncIterator]();
    await stream.next();
    return stream;
  }
  const [dead, slow, ended] = [await open(), await open(), await open(), await open()];
  await open();
  await expect(dead.next()).rejects.toThrow('the backup has ended');
  await ended.return!();
  await open();
  expect((await slow.next()).done).toBe(false);
});

it('rejects a fifth backup while four are active', async () => {
  await using cluster = await joinCluster(common);
  await cluster.ready();
  let release!: () => void;
  const held = new Promise<void>((resolve) => (release = resolve));
  const barrier = vi.spyOn(cluster.node, 'barrier').mockReturnValue(held);
  const active = Promise.all(Array.from({ length: 4 }, () => buffer(cluster.kv.backup())));
  await expect.poll(() => barrier.mock.calls.length).toBe(4);
  barrier.mockRestore();
  await expect(buffer(cluster.kv.backup()).finally(release)).rejects.toMatchObject({ code: 'RAFT_OVERLOADED' });
  await active;
});

it('saves a private file, and keeps it if the next backup fails or is incomplete', async () => {
  const directory = temporaryDirectory();
  const file = join(directory, 'backup');
  await using cluster = await joinCluster(common);
  const info = await saveBackup(cluster.kv, file);
  const bytes = await readFile(file);
  expect(info).toMatchObject({ bytes: bytes.length, commands: ['add'], stale: false });
  expect((await stat(file)).mode & 0o777).toBe(0o600);
  await expect(saveBackup(cluster.kv, file, { signal: AbortSignal.abort() })).rejects.toThrow('aborted');
  await expect(saveBackup({ backup: () => Readable.from([bytes.subarray(0, -1)]) }, file)).rejects.toThrow('truncated');
  expect([await readdir(directory), await readFile(file)]).toEqual([['backup'], bytes]);
});

it('says that it cannot restore from a pipe', async () => {
  const restoreFrom = join(temporaryDirectory(), 'pipe');
  execFileSync('mkfifo', [restoreFrom]);
  await expect(joinCluster({ ...common, restoreFrom })).rejects.toThrow('save a pipe to a file first');
});
