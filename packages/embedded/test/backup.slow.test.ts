import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { defineStateMachine } from '@raft/core';
import { expect, it, onTestFinished } from 'vitest';
import { freeBasePort } from '../../../tests/support/ports.js';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { joinCluster } from '../src/index.js';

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
});

it('limits the backups in progress, and frees one that its consumer abandons', async () => {
  await using cluster = await joinCluster(common);
  const open = () => cluster.kv.backup()[Symbol.asyncIterator]();
  const streams = Array.from({ length: 4 }, open);
  await Promise.all(streams.map((stream) => stream.next()));
  await expect(open().next()).rejects.toMatchObject({ code: 'RAFT_OVERLOADED' });
  await streams[0]!.return!();
  expect((await open().next()).done).toBe(false);
});
