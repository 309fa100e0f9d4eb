import type { SnapshotMeta, TermRun } from '@raft/core';
import type { FileSystem } from '../disk/file-system.js';
import type { Leftovers } from '../disk/leftovers.js';
import { FileCorruptionError } from '../errors.js';
import { idsOf, snapshotPath } from '../format/layout.js';
import type { StoredSnapshot, Superblock } from '../format/records.js';
import { openSnapshotFile } from './snapshot-reader.js';

/**
 * Checks the newest snapshot file against the latest durable snapshot recorded in the superblock. `id` is 0 if there is
 * no file. `last` is the last entry that the file covers, if known. Throws `StorageError` `RAFT_STORAGE_CORRUPT`
 * if the snapshot is missing or the file contains a different snapshot.
 */
export function checkLatestSnapshot(
  directory: string,
  id: number,
  last: TermRun | undefined,
  { snapshot }: Superblock,
): void {
  // A snapshot is durable before the superblock is updated, so a crash in between leaves a newer one.
  if (snapshot === undefined || id > snapshot.id) return;
  const place = {
    path: snapshotPath(directory, snapshot.id),
    offset: 0,
    entries: { from: 1, to: snapshot.last.index },
  };
  if (id < snapshot.id) throw new FileCorruptionError(place, 'the snapshot file is missing');
  if (last === undefined || (last.index === snapshot.last.index && last.term === snapshot.last.term)) return;
  throw new FileCorruptionError(place, `the file contains the wrong snapshot (one that ends at index ${last.index})`);
}

export interface LatestSnapshot {
  readonly meta: SnapshotMeta;
  readonly stored: StoredSnapshot;
  readonly repairs: readonly string[];
}

/**
 * Finds the latest snapshot at startup and removes older ones left by a crash. The data is verified later, when it is
 * read. Throws `StorageError` `RAFT_STORAGE_CORRUPT` if the snapshot is missing or its metadata is corrupt.
 */
export async function findLatestSnapshot(
  fileSystem: FileSystem,
  directory: string,
  names: readonly string[],
  superblock: Superblock,
  leftovers: Leftovers,
): Promise<LatestSnapshot | undefined> {
  const ids = idsOf(names, 'snapshot');
  const id = ids.pop() ?? 0;
  checkLatestSnapshot(directory, id, undefined, superblock);
  if (id === 0) return undefined;
  const reader = await openSnapshotFile(fileSystem, snapshotPath(directory, id), superblock.frameKey);
  await reader.close();
  const { meta } = reader;
  checkLatestSnapshot(directory, id, meta, superblock);
  for (const older of ids) await leftovers.removeEventually(snapshotPath(directory, older));
  const { corruption } = reader.header;
  const repairs = corruption ? [`${corruption.what}; used the copy at the end of the file instead`] : [];
  return { meta, stored: { id, last: { index: meta.index, term: meta.term } }, repairs };
}
