import { join } from 'node:path';
import { StorageError } from '@raft/core';
import type { SnapshotMeta } from '@raft/core';
import type { FileSystem } from '../disk/file-system.js';
import { readSuperblock } from '../disk/superblock-file.js';
import { DamageError, withContext } from '../errors.js';
import { saltOf } from '../format/frame.js';
import { changeName, idsOf, snapshotPath, storeFileName } from '../format/layout.js';
import type { LogPlace } from '../format/records.js';
import type { SuperblockContent } from '../format/superblock.js';
import { checkLatestSnapshot } from '../snapshot/latest-snapshot.js';
import { openSnapshotFile } from '../snapshot/snapshot-reader.js';
import { LogBuilder } from '../start/log-builder.js';
import { examineLog } from '../start/log-examination.js';
import type { Examination } from '../start/log-examination.js';
import { superblockFromFiles } from './superblock-from-files.js';

/** The readable contents of a directory. Each of the three kinds of corruption prevents startup. */
export interface DirectoryContent {
  readonly names: readonly string[];
  /**
   * The superblock, rebuilt from the other files' headers if it is corrupt. Undefined if those are corrupt too, in
   * which case nothing can be read because the checksum key is unknown.
   */
  readonly store: SuperblockContent | undefined;
  readonly storeDamage: DamageError | undefined;
  readonly salt: number;
  /** Ids of the segments, ascending. */
  readonly segments: readonly number[];
  readonly log: Examination;
  readonly logDamage: DamageError | undefined;
  /** Id of the latest snapshot; 0 when there is none. */
  readonly snapshotId: number;
  readonly snapshot: SnapshotMeta | undefined;
  readonly snapshotDamage: DamageError | undefined;
}

export async function readDirectory(fileSystem: FileSystem, directory: string): Promise<DirectoryContent> {
  const names = await withContext(`list ${directory}`, () => fileSystem.list(directory));
  const segments = idsOf(names, 'log');
  const snapshotId = idsOf(names, 'snapshot').at(-1) ?? 0;
  const log: Examination = { builder: new LogBuilder(), scanned: [], spare: undefined, torn: 0 };
  const found = { names, segments, snapshotId, log };
  const [read, storeDamage] = await damageOf(() => readStore(fileSystem, directory, names));
  const store = read ?? (await superblockFromFiles(fileSystem, directory, segments, snapshotId));
  if (store === undefined) {
    const unread = { logDamage: undefined, snapshot: undefined, snapshotDamage: undefined };
    return { ...found, ...unread, store, storeDamage, salt: 0 };
  }
  const { superblock, durable, isMarkDamaged } = store;
  const salt = saltOf(superblock.frameKey);
  const options = { fileSystem, directory, ids: segments, salt, durable, isMarkDamaged };
  const [, logDamage] = await damageOf(() => examineLog(options, log));
  const [snapshot, snapshotDamage] = await damageOf(async () => {
    checkLatestSnapshot(directory, snapshotId, undefined, superblock);
    if (snapshotId === 0) return undefined;
    const reader = await openSnapshotFile(fileSystem, snapshotPath(directory, snapshotId), superblock.frameKey);
    await reader.close();
    checkLatestSnapshot(directory, snapshotId, reader.meta, superblock);
    return reader.meta;
  });
  return { ...found, store, storeDamage, salt, logDamage, snapshot, snapshotDamage };
}

/** Throws unless the storage could start from the directory. */
export async function checkSound(fileSystem: FileSystem, directory: string): Promise<void> {
  const { storeDamage, logDamage, snapshotDamage } = await readDirectory(fileSystem, directory);
  const damage = storeDamage ?? logDamage ?? snapshotDamage;
  if (damage) throw new Error(`the result would still be corrupt (${damage.message}), so nothing was changed`);
}

/** Returns the result of `work`, or the corruption error that it threw. */
async function damageOf<T>(work: () => Promise<T>): Promise<[T | undefined, DamageError | undefined]> {
  try {
    return [await work(), undefined];
  } catch (error) {
    if (error instanceof DamageError) return [undefined, error];
    throw error;
  }
}

async function readStore(
  fileSystem: FileSystem,
  directory: string,
  names: readonly string[],
): Promise<SuperblockContent> {
  const path = join(directory, storeFileName);
  if (!names.includes(storeFileName))
    throw new DamageError({ path, offset: 0 }, 'the file is missing, but log or snapshot files exist');
  return withContext(`read ${path}`, async () => {
    const file = await fileSystem.open(path, 'read');
    try {
      return await readSuperblock(file, path);
    } finally {
      await file.close();
    }
  });
}

/** Returns the start of the torn write that startup would truncate, if any. */
export function tornPlace({ log, logDamage }: DirectoryContent): LogPlace | undefined {
  if (logDamage) return undefined;
  const last = log.scanned.at(-1);
  if (log.torn > 0 && last) return { segment: last.id, offset: last.end.offset };
  return log.spare?.content === 'torn' ? { segment: log.spare.id, offset: 0 } : undefined;
}

/** Throws {@link StorageError} `RAFT_STORAGE_IO` unless the directory holds a storage of this kind. */
export async function checkDirectory(fileSystem: FileSystem, directory: string): Promise<void> {
  const names = await withContext(`list ${directory}`, () => fileSystem.list(directory));
  if (isFileStorage(names)) return;
  throw new StorageError(
    'RAFT_STORAGE_IO',
    `${directory} does not contain file storage; specify the data directory of a single node`,
  );
}

function isFileStorage(names: readonly string[]): boolean {
  return (
    [storeFileName, changeName].some((name) => names.includes(name)) ||
    /\b\d{10}\.(log|snapshot)\b/.test(names.join('\n'))
  );
}
