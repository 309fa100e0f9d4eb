import assert from 'node:assert/strict';
import { cpSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { beforeEach, describe, test } from 'vitest';
import { ClassicLevel } from 'classic-level';
import { inspectLevelStorage, levelStorage } from '@raft/storage-level';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { Kind } from '../src/format/keys.js';
import { contentOf, entries, identity } from './support/model.js';
import type { Content } from './support/model.js';

// Opening saves LevelDB's WALs until their contents are confirmed to be in the database. See faults.long.test.ts for
// tests that make LevelDB actually skip them.

let root: string;
let directory: string;
beforeEach(() => {
  root = temporaryDirectory();
  directory = join(root, 'data');
});

const logs = (): string[] => readdirSync(join(directory, 'db')).filter((name) => name.endsWith('.log'));
const isLog = (path: string): boolean => /([/\\]db|\.log)$/.test(path);
const kept = (): string[] => readdirSync(directory).filter((name) => name.startsWith('logs.tmp-'));

async function append(from: number, to: number): Promise<void> {
  const storage = levelStorage({ directory });
  await storage.open(identity);
  const hardState = { term: 2, votedFor: undefined, commitIndex: 0 };
  await storage.append({ hardState, entries: entries(from, to, 1) });
  await storage.close();
}

async function open(): Promise<{ content: Content; repairs: readonly string[] }> {
  const storage = levelStorage({ directory });
  const restored = await storage.open(identity);
  const content = await contentOf(storage, restored);
  await storage.close();
  return { content, repairs: restored.repairs };
}

function keep(): void {
  mkdirSync(join(directory, 'logs.tmp-kept'));
  for (const name of logs()) cpSync(join(directory, 'db', name), join(directory, 'logs.tmp-kept', name));
}

/** Returns a copy of the superblock whose durability mark records the given number of writes. */
function markOf(note: Buffer, writes: number): Buffer {
  const { databaseId } = JSON.parse(note.toString('utf8', 8, 8 + note.readUInt32LE(4))) as { databaseId: string };
  const marked = Buffer.from(note);
  marked.writeUIntLE(writes, 8196, 6);
  marked.writeUInt32LE(crc32(marked.subarray(8196, 8208), crc32(databaseId)), 8192);
  return marked;
}

/** Simulates an open that was killed after LevelDB failed to read its WAL. Returns the expected contents. */
async function skipped(): Promise<Content> {
  await append(1, 10);
  const { content } = await open();
  await append(11, 20);
  await append(21, 30);
  keep();
  const before = join(root, 'before');
  cpSync(directory, before, { recursive: true });
  const whole = await open();
  rmSync(directory, { recursive: true });
  cpSync(before, directory, { recursive: true });
  for (const name of logs()) truncateSync(join(directory, 'db', name), 0);
  assert.notDeepEqual(whole.content, content);
  return whole.content;
}

describe('storage-level: WALs that LevelDB skipped', () => {
  test('are replayed and reported by the next open', async () => {
    const expected = await skipped();
    const { content, repairs } = await open();
    assert.deepEqual(content, expected);
    assert.equal(repairs.length, 1);
    assert.match(repairs[0]!, /LevelDB skipped its write-ahead log/);
    assert.deepEqual(kept(), []);
    assert.deepEqual(await open(), { content: expected, repairs: [] });
  });

  test('are visible to an inspector', async () => {
    const expected = await skipped();
    const inspector = await inspectLevelStorage({ directory });
    const { problems, groups } = await inspector.verify();
    await inspector.close();
    assert.deepEqual([problems, groups[0]?.lastIndex], [[], expected.entries.length]);
    assert.deepEqual((await open()).content, expected);
  });

  test('are replayed when LevelDB skipped the first of two but applied the second', async () => {
    const both = join(root, 'logs.tmp-kept');
    const copyLogs = (): void => cpSync(join(directory, 'db'), both, { recursive: true, filter: isLog });
    await append(1, 10);
    copyLogs();
    await append(11, 20);
    copyLogs();
    assert.equal(readdirSync(both).length, 2);
    const { content } = await open();
    cpSync(both, join(directory, 'logs.tmp-kept'), { recursive: true });
    const level = new ClassicLevel<Buffer, Buffer>(join(directory, 'db'), { keyEncoding: 'buffer' });
    const entryKeys = { gte: Buffer.from([Kind.entry]), limit: 5 };
    for await (const key of level.keys(entryKeys)) await level.del(key);
    await level.close();
    assert.deepEqual((await open()).content, content);
    assert.deepEqual(kept(), []);
  });

  test('are saved only once, no matter how often the database fails to open', async () => {
    await append(1, 10);
    await append(11, 20);
    const expected = await open();
    await append(21, 30);
    const database = join(directory, 'db');
    const table = readdirSync(database).find((name) => name.endsWith('.ldb'))!;
    renameSync(join(database, table), join(root, table));
    for (let start = 0; start < 20; start++) await assert.rejects(open(), { code: 'RAFT_STORAGE_CORRUPT' });
    assert.deepEqual(kept(), ['logs.tmp-kept']);
    renameSync(join(root, table), join(database, table));
    const { content, repairs } = await open();
    assert.deepEqual([content.entries.length, repairs, kept()], [30, [], []]);
    assert.deepEqual(content.entries.slice(0, 20), expected.content.entries);
  });

  test('are kept until an open finds all durable writes', async () => {
    const expected = await skipped();
    const note = readFileSync(join(directory, 'raft-level'));
    // Write a valid mark that claims more writes than the database has.
    writeFileSync(join(directory, 'raft-level'), markOf(note, 1000));
    for (let start = 0; start < 5; start++) await assert.rejects(open(), { code: 'RAFT_STORAGE_CORRUPT' });
    assert.deepEqual(kept(), ['logs.tmp-kept']);
    writeFileSync(join(directory, 'raft-level'), note);
    assert.deepEqual((await open()).content, expected);
    assert.deepEqual(kept(), []);
  });

  test('are dropped when the database has newer writes', async () => {
    await append(1, 10);
    keep();
    cpSync(join(directory, 'logs.tmp-kept'), join(root, 'logs.tmp-kept'), { recursive: true });
    await append(11, 20);
    const storage = levelStorage({ directory });
    await storage.open(identity);
    await storage.append({ truncateFrom: 5, entries: entries(5, 8, 2) });
    await storage.close();
    const expected = await open();
    cpSync(join(root, 'logs.tmp-kept'), join(directory, 'logs.tmp-kept'), { recursive: true });
    assert.deepEqual(await open(), expected);
    assert.deepEqual(kept(), []);
  });
});
