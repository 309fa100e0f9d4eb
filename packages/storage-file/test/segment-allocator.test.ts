import { expect, test } from 'vitest';
import { SegmentAllocator } from '../src/append/segment-allocator.js';
import type { FileSystem } from '../src/disk/file-system.js';

const MiB = 1024 * 1024;

function recordedAllocator(nextId = 2): { allocator: SegmentAllocator; done: string[] } {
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
    nextId,
    isReady: false,
    onFailure: (error) => void done.push(error.message),
  });
  return { allocator, done };
}

test('fsyncs a segment after each MiB in the background, but only at the end when appends are waiting for it', async () => {
  const { allocator, done } = recordedAllocator();
  allocator.prepare(MiB);
  await allocator.take(1);
  expect(done.splice(0).join(' ')).toBe('1 1 0.5 sync rename');
  allocator.prepare(MiB);
  await expect.poll(() => done.join(' ')).toBe('1 sync 1 sync 0.5 sync rename');
});

test('fills a segment in small writes while appends are small, and in large ones as soon as they grow', async () => {
  const { allocator, done } = recordedAllocator();
  const small = (count: number): string => `${1 / 16} `.repeat(count);
  allocator.prepare(400);
  await expect.poll(() => done.join(' ')).toBe(`${small(16)}sync ${small(16)}sync ${small(8)}sync rename`);
  await allocator.take(1);
  done.length = 0;
  allocator.prepare(400);
  while (done.length === 0) await Promise.resolve();
  allocator.prepare(MiB);
  await expect.poll(() => done.join(' ')).toBe(`${small(1)}${15 / 16} sync 1 sync 0.5 sync rename`);
});

test('keeps the first segment small, unless the first batch needs more', async () => {
  const { allocator } = recordedAllocator(1);
  allocator.prepare(0);
  expect((await allocator.take(1)).bytes).toBe(MiB);
  allocator.prepare(0);
  expect((await allocator.take(1)).bytes).toBe(2.5 * MiB);
  expect((await recordedAllocator(1).allocator.take(2 * MiB)).bytes).toBe(2.5 * MiB);
});
