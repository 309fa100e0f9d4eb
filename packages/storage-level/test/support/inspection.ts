import type { StorageInspector } from '@raft/core';
import { inspectLevelStorage, levelDatabase } from '@raft/storage-level';
import type { Files } from './corruption.js';
import { contentOf, entries, identity, takeSnapshot } from './model.js';
import type { Content } from './model.js';

export async function withInspector<T>(
  directory: string,
  work: (inspector: StorageInspector) => Promise<T>,
  groupId?: string,
): Promise<T> {
  const inspector = await inspectLevelStorage(groupId === undefined ? { directory } : { directory, groupId });
  try {
    return await work(inspector);
  } finally {
    await inspector.close();
  }
}

export const term = (content: Content): number =>
  (JSON.parse(content.state) as { hardState: { term: number } }).hardState.term;
export const storeId = (content: Content): string => (JSON.parse(content.state) as { storeId: string }).storeId;

const groupIds = Array.from({ length: 12 }, (_, i) => `group${i}`);

/** Writes many groups and flushes them to tables. Every third group has a snapshot and a compacted log. */
export async function writtenGroups(directory: string): Promise<void> {
  const database = levelDatabase({ directory });
  const storages = groupIds.map((groupId) => ({ groupId, storage: database.storage(groupId) }));
  for (const [i, { groupId, storage }] of storages.entries()) {
    await storage.open({ ...identity, groupId });
    await storage.append({ entries: entries(1, 20, 2, 100), hardState: { term: 2, votedFor: 'n1', commitIndex: 20 } });
    if (i % 3 > 0) continue;
    await takeSnapshot(storage, 10, 2000);
    await storage.compact(10);
  }
  for (const { storage } of storages) await storage.close();
  // Opening the database makes LevelDB convert its WAL to a table.
  await openGroups(directory);
}

export async function openGroups(directory: string): Promise<Map<string, Content>> {
  const database = levelDatabase({ directory });
  const found = new Map<string, Content>();
  const storages = groupIds.map((groupId) => ({ groupId, storage: database.storage(groupId) }));
  try {
    for (const { groupId, storage } of storages) {
      const restored = await storage.open({ ...identity, groupId });
      found.set(groupId, await contentOf(storage, restored, { snapshots: false }));
    }
  } finally {
    for (const { storage } of storages) await storage.close();
  }
  return found;
}

interface RecordPlace {
  readonly path: string;
  readonly offset: number;
  readonly bytes: number;
  readonly storeId: string;
}

/** Finds the group records in the table files. Each range includes the record's key. */
export function recordsIn(files: Files): RecordPlace[] {
  const tables = [...files].filter(([path]) => path.endsWith('.ldb'));
  return tables.flatMap(([path, bytes]) =>
    Array.from(bytes.toString('latin1').matchAll(/.{24}\{"storeId":"([^"]*)".*?\}\}/gs), (match) => {
      return { path, offset: match.index, bytes: match[0].length, storeId: match[1]! };
    }),
  );
}

export function flip(files: Files, { path, offset }: RecordPlace, bit: number): Files {
  const bytes = Buffer.from(files.get(path)!);
  bytes[offset + (bit >>> 3)]! ^= 1 << (bit & 7);
  return new Map([...files, [path, bytes]]);
}
