// The simulated disk assumes that a write in `durable` mode survives a power failure. These tests check that the real
// file system asks the kernel for that guarantee.

import { constants, readFileSync } from 'node:fs';
import { afterEach, expect, test, vi } from 'vitest';
import { fileStorage } from '@raft/storage-file';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { IoThread } from '../src/disk/io-thread.js';
import { createNodeFileSystem, nodeFileSystem } from '../src/disk/node-file-system.js';
import type { SystemCalls } from '../src/disk/system-calls.js';
import { threadPool } from '../src/disk/thread-pool.js';
import { entry, identity } from './support/model.js';

afterEach(() => void vi.restoreAllMocks());

/** Only Linux flushes the drive's cache for O_DSYNC, so other platforms need an fdatasync after each write. */
function syncsEveryWrite(fd: number): boolean {
  if (process.platform !== 'linux') return false;
  const flags = /^flags:\s*(\d+)$/m.exec(readFileSync(`/proc/self/fdinfo/${fd}`, 'utf8'))![1]!;
  return (Number.parseInt(flags, 8) & constants.O_DSYNC) !== 0;
}

/** Returns a list that receives the bytes of each durable write when it completes. */
function recordDurableWrites(system: SystemCalls): Buffer[] {
  const written: Buffer[] = [];
  const { write } = system;
  vi.spyOn(system, 'write').mockImplementation(async function (this: SystemCalls, fd, source, position, sync) {
    const count = await write.call(this, fd, source, position, sync);
    if (sync || syncsEveryWrite(fd)) written.push(Buffer.from(source.subarray(0, count)));
    return count;
  });
  return written;
}

test.each([
  ['the I/O thread', IoThread.prototype, nodeFileSystem],
  ['the thread pool', threadPool, createNodeFileSystem(() => Promise.reject(new Error('no threads')))],
])('%s writes each entry with O_DSYNC or fdatasync before the append resolves', async (_, system, fileSystem) => {
  const written = recordDurableWrites(system);
  const directory = temporaryDirectory();
  for (const log of ['new', 'reopened']) {
    const storage = fileStorage({ directory, fileSystem, segmentBytes: 128 * 1024, logger: () => {} });
    let { lastIndex } = await storage.open(identity);
    try {
      // The large entries do not fit in one segment.
      for (const bytes of [16, 50_000, 50_000, 50_000]) {
        const appended = entry(++lastIndex, 1, bytes);
        written.length = 0;
        await storage.append({ entries: [appended] });
        const isDurable = Buffer.concat(written).includes(Buffer.from(appended.data.subarray(0, 16)));
        expect(isDurable, `entry ${lastIndex} of the ${log} log is durable`).toBe(true);
      }
    } finally {
      await storage.close();
    }
  }
});
