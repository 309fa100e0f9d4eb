import { mkdir, readdir, realpath, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { ClassicLevel } from 'classic-level';
import { RaftError, StorageError } from '@raft/core';
import type { Logger, StorageIdentity } from '@raft/core';
import { lockDirectory } from '@raft/storage-common';
import { isLockSocket } from '@raft/storage-common/internal';
import { Database } from '../database.js';
import type { DatabaseOptions, OpenedDatabase } from '../database.js';
import { freeSpaceIn } from '../disk/space.js';
import { createSuperblock, openSuperblock } from '../disk/superblock-file.js';
import type { OpenSuperblock } from '../disk/superblock-file.js';
import { storageError, withContext } from '../errors.js';
import { databaseName, scratchPrefix, superblockName } from '../format/layout.js';
import { checkFiles } from '../leveldb/corrupt-files.js';
import { dropLogs, keepLogs, rescueLogs } from '../leveldb/log-rescue.js';
import { levelOptions, sizeOptions } from '../leveldb/options.js';
import { removeOrphans } from '../leveldb/orphan-tables.js';
import { cutTornEdit } from '../leveldb/torn-manifest.js';
import { removeScratches } from '../offline/scratch.js';
import { makePrivate } from './permissions.js';
import { checkNew, createContent, readContent } from './database-content.js';
import { finishInterrupted } from './finish-change.js';

/**
 * Opens or creates a database. The caller must verify which node owns it. See `Storage.open` for errors. The steps
 * before and after opening LevelDB work around its known faults; see leveldb/README.md.
 * Without `identity`, resolves to undefined instead of creating a database.
 */
export function openDatabase(options: DatabaseOptions, identity: StorageIdentity): Promise<Database>;
export function openDatabase(options: DatabaseOptions): Promise<Database | undefined>;
export async function openDatabase(
  options: DatabaseOptions,
  identity?: StorageIdentity,
): Promise<Database | undefined> {
  const { directory } = options;
  await withContext(`create ${directory}`, () => mkdir(directory, { recursive: true, mode: 0o700 }));
  const path = await withContext(`resolve ${directory}`, () => realpath(directory));
  // Take a separate lock. The process loses LevelDB's own lock when any of its descriptors for the lock file is closed,
  // which happens when another thread tries to open the database.
  const warn = (message: string): void => options.logger('warn', message, { event: 'storage_degraded' });
  const release = await withContext(`lock ${path}`, () => lockDirectory(path, warn));
  try {
    const { bytes, inodeBytes } = await withContext(`check the free space in ${path}`, () => freeSpaceIn(path));
    if (bytes === Number.POSITIVE_INFINITY && options.reserveBytes > 0) {
      warn(`the file system of ${path} does not report its free space, so a full disk will stop the node`);
    }
    await withContext(`open ${path}`, () => makePrivate(path, warn));
    const opened = await openLocked(path, identity, Math.min(bytes, inodeBytes), options.logger);
    if (opened !== undefined) return new Database(options, { ...opened, path, release });
  } catch (error) {
    await release();
    throw error;
  }
  await release();
  return undefined;
}

type Opened = Omit<OpenedDatabase, 'path' | 'release'>;

async function openLocked(
  path: string,
  identity: StorageIdentity | undefined,
  freeBytes: number,
  logger: Logger,
): Promise<Opened | undefined> {
  const finished = await finishInterrupted(path);
  const known = await withContext(`open ${join(path, superblockName)}`, () => openSuperblock(path, 'write'));
  if (known === undefined) return createDatabase(path, identity, finished);
  try {
    return await openExisting(path, known, finished, freeBytes, logger);
  } catch (error) {
    await known.file.close();
    throw error;
  }
}

async function openExisting(
  path: string,
  known: OpenSuperblock,
  finished: readonly string[],
  freeBytes: number,
  logger: Logger,
): Promise<Opened> {
  const onLeftover = (error: Error): void => {
    const message = `cannot remove obsolete files: ${error.message}; will try again at the next start`;
    logger('warn', message, { event: 'storage_cleanup_failed', error });
  };
  const { file, superblock, isMarkCorrupt } = known;
  const torn = await withContext(`open ${path}`, () => checkFiles(path, isMarkCorrupt));
  await withContext(`open ${path}`, () => cutTornEdit(join(path, databaseName)));
  const removed = (await removeOrphans(path, freeBytes).catch(onLeftover)) ?? [];
  await withContext(`save the write-ahead logs of ${path}`, () => keepLogs(path));
  const level = await openLevel(path, false);
  return closingOnError(path, level, async () => {
    const rescued = await rescueLogs(path, level);
    await removeScratches(path).catch(onLeftover);
    const content = await readContent(path, level, superblock, torn);
    // Record the write count: the cluster may now rely on the restored state, so losing it must be detectable.
    await file.mark(content.root.writes);
    await file.update({ writes: content.root.writes });
    await withContext(`remove the saved write-ahead logs of ${path}`, () => dropLogs(path, onLeftover));
    const repairs = [...finished, ...known.repairs, ...torn, ...removed, ...rescued];
    return { level, superblock: file, content, repairs };
  });
}

/** Creates a database. The superblock is written last; until it is durable, the next startup starts over. */
async function createDatabase(
  path: string,
  identity: StorageIdentity | undefined,
  finished: readonly string[],
): Promise<Opened | undefined> {
  await checkEmpty(path);
  await withContext(`create ${path}`, () => mkdir(join(path, databaseName), { recursive: true, mode: 0o700 }));
  const level = await openLevel(path, true);
  return closingOnError(path, level, async () => {
    await removeScratches(path);
    await checkNew(path, level);
    if (identity === undefined) return level.close().then(() => undefined);
    const content = await createContent(level, identity);
    await rm(join(path, `${superblockName}.tmp`), { force: true });
    const superblock = await createSuperblock(path, content.store);
    return { level, superblock, content, repairs: finished };
  });
}

async function closingOnError<T>(
  path: string,
  level: ClassicLevel<Buffer, Buffer>,
  work: () => Promise<T>,
): Promise<T> {
  try {
    return await work();
  } catch (error) {
    await level.close();
    throw error instanceof RaftError ? error : storageError(error, `open ${path}`);
  }
}

async function openLevel(path: string, createIfMissing: boolean): Promise<ClassicLevel<Buffer, Buffer>> {
  const options = { ...levelOptions, ...sizeOptions, createIfMissing };
  const level = new ClassicLevel<Buffer, Buffer>(join(path, databaseName), options);
  try {
    await level.open();
  } catch (error) {
    const reason = storageError(error, `open ${path}`);
    // Drop the saved logs if a process in another container has the database open (see lockDirectory), because its
    // writes will make them stale. After any other error, the next open may need them.
    if (reason.code === 'RAFT_STORAGE_IN_USE') await dropLogs(path);
    throw reason;
  }
  return level;
}

/** Throws {@link StorageError} `RAFT_STORAGE_IDENTITY` if the directory contains unrelated files. */
async function checkEmpty(path: string): Promise<void> {
  const names = await withContext(`list ${path}`, () => readdir(path));
  const own = new Set([databaseName, `${superblockName}.tmp`, 'LOCK', 'lost+found']);
  const foreign = names.find((name) => !own.has(name) && !name.startsWith(scratchPrefix) && !isLockSocket(name));
  if (foreign === undefined) return;
  const message = `${path} contains unrelated files (${foreign}) and no LevelDB storage; use a dedicated directory`;
  throw new StorageError('RAFT_STORAGE_IDENTITY', message);
}
