import assert from 'node:assert/strict';
import { describe, onTestFinished, test, vi } from 'vitest';
import { seededRandom } from '@raft/core';
import type { Logger, Storage } from '@raft/core';
import { fileStorage } from '@raft/storage-file';
import type { FileSystem } from '@raft/storage-file';
import { entry, identity } from './support/model.js';
import { SimulatedDisk } from './support/simulated-disk.js';

test('storage-file: logs a failure with an event name and the error', async () => {
  const disk = new SimulatedDisk(seededRandom(1));
  const logger = vi.fn<Logger>();
  const storage = fileStorage({ directory: '/data', segmentBytes: 128 * 1024, fileSystem: disk.fileSystem(), logger });
  await storage.open(identity);
  await storage.append({ entries: [entry(1, 1)] });
  disk.failAt(1, 'EIO once');
  const error = await storage.append({ entries: [entry(2, 1)] }).catch((cause: Error) => cause);
  assert.deepEqual(logger.mock.calls, [['error', error?.message, { event: 'storage_failed', error }]]);
  await storage.close();
});

describe('storage-file: a logger that throws', () => {
  const make = (fileSystem: FileSystem): Storage =>
    fileStorage({
      directory: '/data',
      segmentBytes: 128 * 1024,
      fileSystem,
      logger: () => {
        throw new Error('the log is closed');
      },
    });

  test('does not hide a disk error from the caller', async () => {
    const disk = new SimulatedDisk(seededRandom(1));
    const storage = make(disk.fileSystem());
    await storage.open(identity);
    await storage.append({ entries: [entry(1, 1)] });
    disk.failAt(1, 'EIO for ever');
    const printed = vi.spyOn(console, 'error').mockImplementation(() => {});
    onTestFinished(() => printed.mockRestore());
    const failed = { code: 'RAFT_STORAGE_IO', message: /^cannot .*EIO/ };
    const appends = [storage.append({ entries: [entry(2, 1)] }), storage.append({ entries: [entry(3, 1)] })];
    for (const append of appends) await assert.rejects(append, failed);
    await assert.rejects(storage.entries(1, 1, 1), failed);
    assert.match(printed.mock.calls.join(), /logger threw an error .*cannot .*EIO.*the log is closed/);
    disk.failAt(0, 'kill');
    await storage.close();
    assert.equal(disk.isLocked, false);
  });

  test('does not fail a startup that logs a warning', async () => {
    const disk = new SimulatedDisk(seededRandom(1));
    const fileSystem = disk.fileSystem();
    const storage = make({
      ...fileSystem,
      lock: (directory, warn) => {
        warn('the lock does not cover other containers');
        return fileSystem.lock(directory, warn);
      },
    });
    await storage.open(identity);
    await storage.close();
  });
});
