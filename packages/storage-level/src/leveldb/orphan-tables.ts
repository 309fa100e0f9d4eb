import { readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { withContext } from '../errors.js';
import { databaseName } from '../format/layout.js';
import { isTable } from './file-names.js';
import { scanLog } from './log-file.js';
import { findManifest, readManifest } from './manifest.js';

/** With less free space, LevelDB may fail to open the database, because it first converts its logs to tables. */
const enoughBytes = 64 * 1024 * 1024;

/**
 * Removes tables left by an interrupted compaction if disk space is low. LevelDB removes them only after opening the
 * database, which may fail on a full disk. The caller must hold the directory lock. Returns a message if any were
 * removed.
 */
export async function removeOrphans(path: string, freeBytes: number): Promise<string[]> {
  if (freeBytes >= enoughBytes) return [];
  return withContext(`remove orphaned tables from ${path}`, async () => {
    const database = join(path, databaseName);
    const orphans = await orphansIn(database);
    for (const name of orphans) await rm(join(database, name));
    if (orphans.length === 0) return [];
    return [`${path} was low on disk space: removed ${orphans.length} tables left by an interrupted compaction`];
  });
}

/**
 * Returns the tables not listed in the manifest. Returns none if the manifest is corrupt or lists missing tables, which
 * LevelDB reports itself.
 */
async function orphansIn(database: string): Promise<string[]> {
  const names = await readdir(database);
  const manifest = await findManifest(database, names);
  if (manifest === undefined) return [];
  const edits = await readFile(manifest);
  // Edits after the corruption could refer to any table.
  if (scanLog(edits, { batches: false }).corruption !== undefined) return [];
  const live = readManifest(edits)?.tables;
  const tables = names.filter(isTable);
  const numbers = new Set(tables.map((name) => Number.parseInt(name)));
  if (live === undefined || [...live.keys()].some((number) => !numbers.has(number))) return [];
  return tables.filter((name) => !live.has(Number.parseInt(name)));
}
