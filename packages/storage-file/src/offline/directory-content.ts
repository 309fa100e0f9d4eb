import { join } from 'node:path';
import { StorageError } from '@raft/core';
import type { SnapshotMeta } from '@raft/core';
import { readFile } from '../disk/file-system.js';
import type { FileSystem } from '../disk/file-system.js';
import { readSuperblock } from '../disk/superblock-file.js';
import { FileCorruptionError, withContext } from '../errors.js';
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
  readonly storeCorruption: FileCorruptionError | undefined;
  readonly salt: number;
  /** Ids of the segments, ascending. */
  readonly segments: readonly number[];
  readonly log: Examination;
  readonly logCorruption: FileCorruptionError | undefined;
  /** Id of the latest snapshot; 0 when there is none. */
  readonly snapshotId: number;
  readonly snapshot: SnapshotMeta | undefined;
  readonly snapshotCorruption: FileCorruptionError | undefined;
}

export async function readDirectory(fileSystem: FileSystem, directory: string): Promise<DirectoryContent> {
  const names = await withContext(`list ${directory}`, () => fileSystem.list(directory));
  const segments = idsOf(names, 'log');
  const snapshotId = idsOf(names, 'snapshot').at(-1) ?? 0;
  const log: Examination = { builder: new LogBuilder(), scanned: [], spare: undefined, torn: 0 };
  const found = { names, segments, snapshotId, log };
  const [read, storeCorruption] = await catchCorruption(() => readStore(fileSystem, directory, names));
  const store = read ?? (await superblockFromFiles(fileSystem, directory, segments, snapshotId));
  if (store === undefined) {
    const unread = { logCorruption: undefined, snapshot: undefined, snapshotCorruption: undefined };
    return { ...found, ...unread, store, storeCorruption, salt: 0 };
  }
  const { superblock, durable, isMarkCorrupt } = store;
  const salt = saltOf(superblock.frameKey);
  const options = { fileSystem, directory, ids: segments, salt, durable, isMarkCorrupt };
  const [, logCorruption] = await catchCorruption(() => examineLog(options, log));
  const [snapshot, snapshotCorruption] = await catchCorruption(async () => {
    checkLatestSnapshot(directory, snapshotId, undefined, superblock);
    if (snapshotId === 0) return undefined;
    const reader = await openSnapshotFile(fileSystem, snapshotPath(directory, snapshotId), superblock.frameKey);
    await reader.close();
    checkLatestSnapshot(directory, snapshotId, reader.meta, superblock);
    return reader.meta;
  });
  return { ...found, store, storeCorruption, salt, logCorruption, snapshot, snapshotCorruption };
}

/** Throws unless the storage could start from the directory. */
export async function checkStartable(fileSystem: FileSystem, directory: string): Promise<void> {
  const { storeCorruption, logCorruption, snapshotCorruption } = await readDirectory(fileSystem, directory);
  const corruption = storeCorruption ?? logCorruption ?? snapshotCorruption;
  if (corruption)
    throw new Error(
      `the storage would still be corrupt after this operation (${corruption.message}), so nothing was changed`,
    );
}

/** Returns the result of `work`, or the corruption error that it threw. */
async function catchCorruption<T>(work: () => Promise<T>): Promise<[T | undefined, FileCorruptionError | undefined]> {
  try {
    return [await work(), undefined];
  } catch (error) {
    if (error instanceof FileCorruptionError) return [undefined, error];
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
    throw new FileCorruptionError({ path, offset: 0 }, 'the file is missing, but log or snapshot files exist');
  return readFile(fileSystem, path, (file) => readSuperblock(file, path));
}

/** Returns the start of the torn write that startup would truncate, if any. */
export function tornPlace({ log, logCorruption }: DirectoryContent): LogPlace | undefined {
  if (logCorruption) return undefined;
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
