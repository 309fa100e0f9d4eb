import type { FileHandle } from 'node:fs/promises';
import { setImmediate } from 'node:timers/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { failWith, replaceCall } from '../../../tests/support/file-faults.js';
import { collectGarbage } from '../../../tests/support/garbage.js';
import { lockDirectory } from '../src/index.js';

/** Imitates Windows. Opening a file that is already open fails with `code`, if any. Returns a count of the open files. */
function onWindows(code?: string): () => number {
  const platform = vi.spyOn(process, 'platform', 'get').mockReturnValue('win32');
  onTestFinished(() => platform.mockRestore());
  const handles: FileHandle[] = [];
  const openFiles = () => handles.filter(({ fd }) => fd !== -1).length;
  replaceCall('open', (open) => async (path) => {
    if (code !== undefined && openFiles() > 0) return failWith(code);
    handles.push(await open(path, 'a'));
    return handles.at(-1)!;
  });
  return openFiles;
}

test('warns if the runtime ignores the flag that locks a file', async () => {
  const [directory, openFiles, warn] = [temporaryDirectory(), onWindows(), vi.fn()];
  const release = await lockDirectory(directory, warn);
  expect(warn.mock.calls).toEqual([[expect.stringContaining(`another process could also open ${directory}`)]]);
  await release();
  expect(openFiles()).toBe(0);
});

test('does not warn if the lock holds', async () => {
  const [directory, openFiles, warn] = [temporaryDirectory(), onWindows('EBUSY'), vi.fn()];
  const release = await lockDirectory(directory, warn);
  await expect(lockDirectory(directory, warn)).rejects.toMatchObject({ code: 'RAFT_STORAGE_IN_USE' });
  await release();
  expect([openFiles(), warn.mock.calls]).toEqual([0, []]);
});

test('releases the lock if it cannot be verified', async () => {
  const [directory, openFiles] = [temporaryDirectory(), onWindows('EIO')];
  await expect(lockDirectory(directory, () => {})).rejects.toThrow('EIO');
  expect(openFiles()).toBe(0);
});

// If Node.js collects the lock's file, it also throws an uncaught exception.
test('keeps the lock if the caller drops the function that releases it', async () => {
  const directory = temporaryDirectory();
  const release = new WeakRef(await lockDirectory(directory, vi.fn()));
  await setImmediate();
  collectGarbage();
  expect(release.deref()).toBeDefined();
  await release.deref()!();
});
