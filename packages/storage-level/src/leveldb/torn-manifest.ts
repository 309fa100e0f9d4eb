import { readdir, readFile, truncate } from 'node:fs/promises';
import { syncFile } from '@raft/storage-common/internal';
import { scanLog } from './log-file.js';
import { findManifest, readManifest } from './manifest.js';

/**
 * Truncates a torn edit at the end of the manifest. A power failure can leave one, and LevelDB then refuses to open the
 * database unless the file ends with it. An edit is fsynced before the log it replaces is removed, so if that log is
 * missing, the edit was once durable. That is corruption, and the file is left unchanged.
 */
export async function cutTornEdit(database: string): Promise<void> {
  const names = await readdir(database);
  const manifest = await findManifest(database, names);
  if (manifest === undefined) return;
  const bytes = await readFile(manifest);
  const { corruption } = scanLog(bytes, { batches: false });
  if (corruption?.kind !== 'torn') return;
  const log = readManifest(bytes)?.log;
  if (log === undefined || !names.includes(log)) return;
  await truncate(manifest, corruption.offset);
  await syncFile(manifest);
}
