import { constants } from 'node:fs';
import { copyFile, link, mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ClassicLevel } from 'classic-level';
import { syncFile } from '@raft/storage-common/internal';
import { withContext } from '../errors.js';
import { databaseName } from '../format/layout.js';
import { holdsData, isLog, isTable, lostName } from '../leveldb/file-names.js';
import { scanLog } from '../leveldb/log-file.js';
import { checkOrder, mergeLogs } from '../leveldb/log-order.js';
import { rescueCopy } from '../leveldb/log-rescue.js';
import { namedTables } from '../leveldb/manifest.js';
import { levelOptions } from '../leveldb/options.js';
import { findUnreadable } from '../leveldb/table-check.js';
import { savable } from '../leveldb/table-salvage.js';
import { cutTornEdit } from '../leveldb/torn-manifest.js';

/*
 * Opening a LevelDB database modifies it: unreadable log records are dropped and new tables are written. Offline tools
 * therefore work on a copy. Existing tables are immutable, so they can be hard-linked.
 */

/**
 * Copies the database to a scratch directory, replacing any earlier copy, and opens it. See {@link copyTo} for
 * `salvage`.
 */
export async function openCopy(
  directory: string,
  scratch: string,
  salvage: boolean,
): Promise<ClassicLevel<Buffer, Buffer>> {
  const place = join(scratch, databaseName);
  await rm(place, { recursive: true, force: true });
  return copyTo(directory, place, salvage);
}

/**
 * Copies the database to a new directory and opens the copy. Set `salvage` to repair a database that cannot be opened.
 */
export async function copyTo(
  directory: string,
  place: string,
  salvage: boolean,
): Promise<ClassicLevel<Buffer, Buffer>> {
  await copyDatabase(join(directory, databaseName), place, salvage);
  if (salvage) {
    await ClassicLevel.repair(place);
    // LevelDB's repair moves replaced files to `lost/`. They are not needed, as the original database has them.
    await rm(join(place, lostName), { recursive: true, force: true });
  } else await mergeLogs(place);
  await cutTornEdit(place);
  const level = new ClassicLevel<Buffer, Buffer>(place, { ...levelOptions, createIfMissing: false });
  await level.open();
  try {
    await rescueCopy(directory, level);
  } catch (error) {
    await level.close();
    throw error;
  }
  return level;
}

/** Names of the files with data. */
export async function databaseFiles(database: string): Promise<string[]> {
  const entries = await readdir(database, { withFileTypes: true });
  return entries.filter((each) => each.isFile() && holdsData(each.name)).map(({ name }) => name);
}

async function copyDatabase(from: string, to: string, salvage: boolean): Promise<void> {
  await mkdir(to, { mode: 0o700 });
  const named = salvage ? undefined : await namedTables(from);
  for (const name of await databaseFiles(from)) {
    const [source, target] = [join(from, name), join(to, name)];
    if (salvage && isTable(name)) await salvageTable(source, target);
    else if (salvage && isLog(name)) await salvageLog(source, target);
    // Link only tables listed in the manifest. LevelDB may overwrite the others, so they must be copied.
    else if (named?.has(name) === true) await linkOrCopy(source, target);
    else await copyFile(source, target);
  }
}

async function salvageTable(source: string, target: string): Promise<void> {
  const table = await readFile(source);
  if (findUnreadable(table) === undefined) await linkOrCopy(source, target);
  else await writeFile(target, savable(table));
}

/**
 * Copies a log up to the first corruption. LevelDB's repair does not verify checksums and would accept corrupt writes.
 */
async function salvageLog(source: string, target: string): Promise<void> {
  const log = await readFile(source);
  const end = checkOrder(log, undefined).offset ?? scanLog(log, { batches: true }).corruption?.offset;
  await writeFile(target, log.subarray(0, end));
}

async function linkOrCopy(source: string, target: string): Promise<void> {
  await link(source, target).catch(() => copyFile(source, target));
}

/** Copies the named files of a data directory durably to a new directory. */
export async function copyFiles(directory: string, names: readonly string[], copy: string): Promise<void> {
  await withContext(`copy ${directory} to ${copy}`, async () => {
    // LevelDB's files are readable by everyone, so only their directory keeps them private.
    await mkdir(copy, { recursive: true, mode: 0o700 });
    await mkdir(join(copy, databaseName), { mode: 0o700 });
    for (const name of names) {
      const [source, target] = [join(directory, name), join(copy, name)];
      const copied = (): Promise<void> =>
        copyFile(source, target, constants.COPYFILE_EXCL | constants.COPYFILE_FICLONE);
      await (isTable(name) ? link(source, target).catch(copied) : copied());
      await syncFile(target);
    }
  });
}
