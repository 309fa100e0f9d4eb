import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, test } from 'vitest';
import { fileStorage } from '@raft/storage-file';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { isLong } from '../../../tests/support/tier.js';
import { identity } from './support/model.js';

let directory: string;
const children: ChildProcess[] = [];

beforeEach(() => void (directory = temporaryDirectory()));
afterEach(() => {
  for (const child of children.splice(0)) child.kill('SIGKILL');
});

/** Starts a child process that opens the directory and prints the result. It runs the compiled code in dist/. */
async function otherProcess(): Promise<ChildProcess> {
  const entryPoint = new URL('../dist/index.js', import.meta.url).href;
  const script = `
    import { fileStorage } from ${JSON.stringify(entryPoint)};
    const storage = fileStorage({ directory: ${JSON.stringify(directory)} });
    try { await storage.open(${JSON.stringify(identity)}); console.log('open'); } catch (error) { console.log(error.code); }
    setInterval(() => {}, 1000);`;
  const child = spawn(process.execPath, ['--input-type=module', '-e', script], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  children.push(child);
  return child;
}

async function outputOf(child: ChildProcess): Promise<string> {
  const [text] = (await once(child.stdout!, 'data')) as [Buffer];
  return text.toString().trim();
}

describe('storage-file: directory lock', () => {
  test('excludes other processes, and is released when its holder is killed', async () => {
    const first = await otherProcess();
    assert.equal(await outputOf(first), 'open');
    const storage = fileStorage({ directory });
    await assert.rejects(storage.open(identity), { code: 'RAFT_STORAGE_IN_USE' });
    const ended = once(first, 'exit');
    first.kill('SIGKILL');
    await ended;
    await storage.open(identity);
    assert.equal(await outputOf(await otherProcess()), 'RAFT_STORAGE_IN_USE');
    await storage.close();
  });

  test('is granted to only one of several competing processes, even after the previous holder was killed', async () => {
    for (let round = 0; round < (isLong ? 3 : 2); round++) {
      const racers = await Promise.all(Array.from({ length: 5 }, () => otherProcess()));
      const output = await Promise.all(racers.map(outputOf));
      assert.deepEqual(output.toSorted(), [...Array.from({ length: 4 }, () => 'RAFT_STORAGE_IN_USE'), 'open']);
      await Promise.all(
        racers.map(async (racer) => {
          const ended = once(racer, 'exit');
          racer.kill('SIGKILL');
          await ended;
        }),
      );
    }
  });

  test('rejects a directory that belongs to another cluster, node or group', async () => {
    const storage = fileStorage({ directory });
    const { storeId } = await storage.open(identity);
    await storage.close();
    for (const other of [{ clusterId: 'x' }, { nodeId: 'x' }, { groupId: 'x' }]) {
      await assert.rejects(storage.open({ ...identity, ...other }), { code: 'RAFT_STORAGE_IDENTITY' });
    }
    assert.equal((await storage.open(identity)).storeId, storeId);
    await storage.close();
    rmSync(directory, { recursive: true });
    assert.notEqual((await storage.open(identity)).storeId, storeId);
    await storage.close();
  });

  test('excludes a second storage in the same process, even through a different path', async () => {
    const storage = fileStorage({ directory });
    await storage.open(identity);
    const other = fileStorage({ directory: join(directory, '..', directory.split('/').at(-1) as string, '.') });
    await assert.rejects(other.open(identity), { code: 'RAFT_STORAGE_IN_USE' });
    await storage.close();
    await other.open(identity);
    await other.close();
  });
});
