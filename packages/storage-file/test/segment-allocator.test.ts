import { expect, test } from 'vitest';
import { SegmentAllocator } from '../src/append/segment-allocator.js';
import type { FileSystem } from '../src/disk/file-system.js';

const MiB = 1024 * 1024;

test('fsyncs a segment after each MiB in the background, but only at the end when appends are waiting for it', async () => {
  const done: string[] = [];
  const file = {
    write: async ({ length }: Uint8Array) => (done.push(`${length / MiB}`), length),
    sync: async () => done.push('sync'),
    close: async () => {},
  };
  const fileSystem = { open: async () => file, rename: async () => done.push('rename'), syncDirectory: async () => {} };
  const allocator = new SegmentAllocator({
    fileSystem: fileSystem as unknown as FileSystem,
    directory: 'log',
    segmentBytes: 2.5 * MiB,
    nextId: 1,
    isReady: false,
    onFailure: (error) => void done.push(error.message),
  });
  await allocator.take(1);
  expect(done.splice(0).join(' ')).toBe('1 1 0.5 sync rename');
  allocator.prepare();
  await expect.poll(() => done.join(' ')).toBe('1 sync 1 sync 0.5 sync rename');
});
