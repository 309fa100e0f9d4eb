import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { Storage } from '@raft/core';
import { fileStorage } from '@raft/storage-file';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import type { IoThread } from '../src/disk/io-thread.js';
import { createNodeFileSystem } from '../src/disk/node-file-system.js';
import { failAt, startFaultyThread } from './support/faulty-thread.js';
import { entry, identity } from './support/model.js';

const configuration = { voters: ['n1'], outgoing: [], learners: [], addresses: {}, stores: {}, returning: [] };

let directory: string;
let threads: IoThread[];
let maxThreads: number;
let logged: string[];
let storage: Storage;

beforeEach(async () => {
  directory = temporaryDirectory();
  threads = [];
  maxThreads = 3;
  logged = [];
  const fileSystem = createNodeFileSystem(async () => {
    if (threads.length === maxThreads) throw new Error('no threads');
    threads.push(await startFaultyThread());
    return threads.at(-1)!;
  });
  const logger = (_: string, message: string): void => void logged.push(message);
  storage = fileStorage({ directory, segmentBytes: 256 * 1024, fileSystem, logger });
  await storage.open(identity);
});
afterEach(async () => {
  await storage.close();
  for (const thread of threads.filter(({ isStopped }) => !isStopped)) {
    await failAt(thread, 1, 'exit');
    await assert.rejects(thread.call('readdir', directory));
  }
});

async function writeSnapshot(index: number, bytes = 1000): Promise<void> {
  const writer = await storage.createSnapshot({ index, term: 1, configuration, configurationIndex: 1 });
  await writer.write(new Uint8Array(bytes));
  await writer.commit();
}

async function readSnapshot(): Promise<void> {
  const reader = (await storage.openSnapshot())!;
  for await (const chunk of reader.chunks()) void chunk;
  await reader.close();
}

const segments = (): number => readdirSync(directory).filter((name) => name.endsWith('.log')).length;

test("snapshots and segment upkeep do not sync, rename, delete or transfer data on the log's thread", async () => {
  await storage.append({ entries: [entry(1, 1)] });
  // Wait for the superblock update that follows the first append.
  await storage.close();
  await storage.open(identity);
  const call = vi.spyOn(threads[0]!, 'call');
  const read = vi.spyOn(threads[0]!, 'read');
  const write = vi.spyOn(threads[0]!, 'write');
  await storage.append({ entries: [entry(2, 1, 150_000)] });
  await vi.waitUntil(() => segments() === 2, { timeout: 20_000 });
  await writeSnapshot(1, 2 * 1024 * 1024);
  await storage.append({ entries: [entry(3, 1, 100_000)] });
  await writeSnapshot(2);
  await readSnapshot();
  await storage.compact(2);
  await vi.waitUntil(() => segments() === 1, { timeout: 20_000 });
  expect(call.mock.calls.filter(([name]) => /sync|rename|unlink/.test(name))).toEqual([]);
  expect(read).not.toHaveBeenCalled();
  // The only large writes are the two appends.
  const logWrites = write.mock.calls.filter(([, bytes]) => bytes.length > 50_000);
  expect(logWrites).toHaveLength(2);
});

test('founding a cluster and restarting need only one thread', async () => {
  await writeSnapshot(5);
  await readSnapshot();
  await storage.append({ resetTo: { index: 5, term: 1 }, entries: [entry(6, 1)] });
  await storage.close();
  await storage.open(identity);
  await readSnapshot();
  await storage.append({ entries: [entry(7, 1)] });
  expect(threads).toHaveLength(1);
});

test('a large first snapshot moves to the background thread', async () => {
  await writeSnapshot(5, 2 * 1024 * 1024);
  expect(threads).toHaveLength(2);
});

test("uses the log's thread, with a warning, if the background thread cannot start", async () => {
  maxThreads = 1;
  await storage.append({ entries: [entry(1, 1)] });
  await writeSnapshot(1);
  expect(logged).toEqual([expect.stringMatching(/^cannot start the background I\/O thread.*no threads$/)]);
});

test('the storage fails if the background thread exits, and works again when it is reopened', async () => {
  await storage.append({ entries: [entry(1, 1)] });
  await writeSnapshot(1);
  await failAt(threads[1]!, 2, 'exit');
  await expect(writeSnapshot(1)).rejects.toMatchObject({ code: 'RAFT_STORAGE_IO' });
  await storage.close();
  await storage.open(identity);
  await writeSnapshot(1);
  expect(threads).toHaveLength(3);
});
