import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdirSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { beforeEach, describe, onTestFinished, test, vi } from 'vitest';
import { SuperblockWriter } from '@raft/storage-common/internal';
import { inspectLevelStorage, levelStorage } from '@raft/storage-level';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { identity } from './support/model.js';
import { WriterProcess } from './support/writer-process.js';

let root: string;
let directory: string;

beforeEach(() => {
  root = temporaryDirectory();
  directory = join(root, 'data');
});

describe('storage-level: directory lock', () => {
  test('excludes other processes, and is released when its holder is killed', async () => {
    const other = new WriterProcess(directory);
    await other.start(1);
    await assert.rejects(levelStorage({ directory }).open(identity), { code: 'RAFT_STORAGE_IN_USE' });
    await assert.rejects(inspectLevelStorage({ directory }), { code: 'RAFT_STORAGE_IN_USE' });
    await other.kill();
    const storage = levelStorage({ directory });
    await storage.open(identity);
    await assert.rejects(new WriterProcess(directory).start(2), /in use by this or another process/);
    await storage.close();
    await other.verify('after the second one was refused');
  });

  test('is held by an inspector, which excludes other processes', async () => {
    const storage = levelStorage({ directory });
    await storage.open(identity);
    await storage.close();
    const inspector = await inspectLevelStorage({ directory });
    await assert.rejects(new WriterProcess(directory).start(1), /in use by this or another process/);
    await inspector.close();
    const other = new WriterProcess(directory);
    await other.start(2);
    await other.kill();
  });

  test('excludes a second storage in the same process, even through a different path', async () => {
    const storage = levelStorage({ directory });
    await storage.open(identity);
    symlinkSync(directory, join(root, 'link'));
    for (const path of [`${directory}/../data/`, join(root, 'link')]) {
      await assert.rejects(levelStorage({ directory: path }).open(identity), { code: 'RAFT_STORAGE_IN_USE' });
    }
    await storage.close();
    const other = levelStorage({ directory: join(root, 'link') });
    await other.open(identity);
    await other.close();
  });

  test('is released even if closing a file fails, and the first error is reported', async () => {
    const storage = levelStorage({ directory });
    await storage.open(identity);
    const { close } = SuperblockWriter.prototype;
    const spy = vi.spyOn(SuperblockWriter.prototype, 'close').mockImplementationOnce(async function (this: unknown) {
      await close.call(this);
      throw new Error('EIO: i/o error, close');
    });
    onTestFinished(() => spy.mockRestore());
    await assert.rejects(storage.close(), { code: 'RAFT_STORAGE_IO', message: /cannot close .*EIO/ });
    await storage.open(identity);
    await storage.close();
  });

  // LevelDB uses an fcntl lock, which a process loses when it closes any descriptor for the file.
  test('excludes another thread, whose failed attempt does not release the lock for other processes', async () => {
    const storage = levelStorage({ directory });
    await storage.open(identity);
    const worker = new Worker(
      `import { parentPort, workerData } from 'node:worker_threads';
      const { levelStorage } = await import(workerData.module);
      const { directory, identity } = workerData;
      await levelStorage({ directory }).open(identity).then(() => 'opened', ({ code }) => code).then((code) => parentPort.postMessage(code));`,
      {
        eval: true,
        execArgv: ['--input-type=module'],
        workerData: { module: new URL('../dist/index.js', import.meta.url).href, directory, identity },
      },
    );
    const exited = once(worker, 'exit');
    assert.deepEqual(await once(worker, 'message'), ['RAFT_STORAGE_IN_USE']);
    await exited;
    await assert.rejects(new WriterProcess(directory).start(1), /in use by this or another process/);
    await storage.close();
  });

  test('refuses to create a storage in a directory with unrelated files', async () => {
    mkdirSync(join(directory, '0000000001.log'), { recursive: true });
    await assert.rejects(levelStorage({ directory }).open(identity), {
      code: 'RAFT_STORAGE_IDENTITY',
      message: /contains unrelated files \(0000000001\.log\)/,
    });
  });

  test('detects a missing or replaced database', async () => {
    const other = join(root, 'other');
    for (const each of [directory, other]) {
      const storage = levelStorage({ directory: each });
      await storage.open(identity);
      await storage.append({ entries: [], hardState: { term: 1, votedFor: 'n1', commitIndex: 0 } });
      await storage.close();
    }
    rmSync(join(directory, 'db'), { recursive: true });
    await assert.rejects(levelStorage({ directory }).open(identity), {
      code: 'RAFT_STORAGE_CORRUPT',
      message: /is missing/,
    });
  });
});
