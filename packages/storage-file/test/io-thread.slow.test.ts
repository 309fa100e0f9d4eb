import { constants, fstatSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { fileStorage } from '@raft/storage-file';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { IoThread } from '../src/disk/io-thread.js';
import { createNodeFileSystem } from '../src/disk/node-file-system.js';
import { failAt, startFaultyThread, stopThread } from './support/faulty-thread.js';
import { entry, identity } from './support/model.js';

let directory: string;
let thread: IoThread;
let fd: number;
beforeEach(async () => {
  directory = temporaryDirectory();
  thread = await startFaultyThread();
  fd = await thread.call('open', join(directory, 'file'), constants.O_RDWR | constants.O_CREAT, 0o600);
});
afterEach(async () => {
  await thread.call('close', fd);
  await stopThread(thread);
});

test('errors keep the fields of system errors', async () => {
  const path = join(directory, 'missing');
  const fields = { code: 'ENOENT', errno: expect.any(Number), syscall: 'unlink', path };
  await expect(thread.call('unlink', path)).rejects.toMatchObject(fields);
});

test('runs more concurrent requests and bytes than fit in shared memory', async () => {
  const parts = Array.from({ length: 300 }, (_, i) => Buffer.alloc(i % 100 === 99 ? 5_000_001 : i + 1, i));
  let end = 0;
  const positions = parts.map(({ length }) => (end += length) - length);
  const written = await Promise.all(parts.map((part, i) => thread.write(fd, part, positions[i]!, false)));
  expect(written).toEqual(parts.map(({ length }) => length));
  expect(readFileSync(join(directory, 'file')).equals(Buffer.concat(parts))).toBe(true);
  const targets = parts.map(({ length }) => Buffer.alloc(Math.min(length, 3_000_000)));
  await Promise.all(targets.map((target, i) => thread.read(fd, target, positions[i]!)));
  expect(targets.findIndex((target, i) => !target.equals(parts[i]!.subarray(0, target.length)))).toBe(-1);
});

test('a synced write fails if its fdatasync fails', async () => {
  await failAt(thread, 2, 'EIO');
  await expect(thread.write(fd, Buffer.alloc(8), 0, true)).rejects.toMatchObject({ syscall: 'fdatasync' });
});

test('a thread that exits fails pending and later writes, and leaves descriptors open', async () => {
  await failAt(thread, 1, 'exit');
  const write = (): Promise<number> => thread.write(fd, Buffer.alloc(8), 0, true);
  const results = await Promise.allSettled(Array.from({ length: 100 }, write));
  expect(new Set(results.map(({ status }) => status))).toEqual(new Set(['rejected']));
  await expect(write()).rejects.toThrow('the I/O thread stopped: exit code 1');
  expect(fstatSync(fd).size).toBe(0);
});

test('uses the thread pool, with a warning, if the thread cannot start', async () => {
  const fileSystem = createNodeFileSystem(() => IoThread.start('throw new Error("no threads")'));
  const logged: string[] = [];
  const storage = fileStorage({ directory, fileSystem, logger: (_, message) => void logged.push(message) });
  await storage.open(identity);
  await storage.append({ entries: [entry(1, 1)] });
  expect(await storage.entries(1, 1, 1000)).toHaveLength(1);
  await storage.close();
  expect(logged).toEqual([expect.stringMatching(/^cannot start the I\/O thread.*no threads$/)]);
});
