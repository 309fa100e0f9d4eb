import { copyFile, link, mkdir, readdir, readFile, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { ClassicLevel } from 'classic-level';
import { retryWhileBusy, syncDirectory } from '@raft/storage-common/internal';
import { exists } from '../disk/file-system.js';
import { rootKey } from '../format/keys.js';
import { databaseName, keptLogsName, partialLogsName } from '../format/layout.js';
import { checksumBytes } from '../format/records.js';
import type { RootRecord } from '../format/records.js';
import { isLog } from './file-names.js';
import { batchesIn } from './write-batch.js';
import type { Batch } from './write-batch.js';

/*
 * If LevelDB cannot open or read its log, it opens the database without the log and then deletes it. (`paranoid_checks`
 * prevents this, but classic-level does not expose it.) Each open therefore saves the logs under other names, replays
 * any skipped writes, and removes the saved logs only after finding their last write in the database.
 */

/** Saves the logs of a database that is about to be opened. */
export async function keepLogs(directory: string): Promise<void> {
  const partial = join(directory, partialLogsName);
  await retryWhileBusy(() => rm(partial, { recursive: true, force: true }));
  // An earlier open failed before verifying the database. Nothing has been written since, so its copy is still valid.
  if (await exists(join(directory, keptLogsName))) return;
  const database = join(directory, databaseName);
  await mkdir(partial, { mode: 0o700 });
  for (const name of await logsIn(database)) {
    const [from, to] = [join(database, name), join(partial, name)];
    await link(from, to).catch(async (error: NodeJS.ErrnoException) => {
      // ENOENT means that a process in another container has the database open (see lockDirectory) and removed the log.
      // Any other error suggests that the file system does not support hard links, so fall back to a copy.
      if (error.code !== 'ENOENT') await copyFile(from, to);
    });
  }
  await retryWhileBusy(() => rename(partial, join(directory, keptLogsName)));
}

/** Replays writes that LevelDB skipped in this open or an earlier failed one. Returns a message if there were any. */
export async function rescueLogs(directory: string, level: ClassicLevel<Buffer, Buffer>): Promise<string[]> {
  const isRescued = await rescue(join(directory, keptLogsName), level);
  return isRescued ? [`LevelDB skipped its write-ahead log in ${directory}; the skipped writes were replayed`] : [];
}

/** Like {@link rescueLogs}, but for a copy of the database. The logs are not removed. */
export async function rescueCopy(directory: string, level: ClassicLevel<Buffer, Buffer>): Promise<void> {
  const kept = join(directory, keptLogsName);
  if (await exists(kept)) await rescue(kept, level);
  await rescue(join(directory, databaseName), level);
}

/** Removes the kept logs. If files remain that the next open can remove, calls `onLeftover` instead of failing. */
export async function dropLogs(directory: string, onLeftover?: (error: Error) => void): Promise<void> {
  const kept = join(directory, keptLogsName);
  if (!(await exists(kept))) return;
  const partial = join(directory, partialLogsName);
  await retryWhileBusy(() => rm(partial, { recursive: true, force: true }));
  // Rename first to remove the logs atomically. The next open would mistake a partial set for a complete one.
  await retryWhileBusy(() => rename(kept, partial));
  await syncDirectory(directory);
  await rm(partial, { recursive: true }).catch(onLeftover);
}

async function rescue(place: string, level: ClassicLevel<Buffer, Buffer>): Promise<boolean> {
  const logs = await lastLogs(place);
  const batches = logs.flat();
  const [expected, found] = [lastRoot(batches), writesOf(await level.get(rootKey))];
  // A higher count means that the database has been opened and written to since the logs were saved. An equal count is
  // enough only for a single log: with several, LevelDB may have read the last one but skipped an earlier one.
  if (found > expected || (found === expected && logs.length === 1)) return false;
  // Replay everything in one write. Otherwise a crash could leave the last batch without the earlier ones.
  await level.batch(
    batches.flatMap(({ operations }) => operations),
    { sync: true },
  );
  return found < expected;
}

async function logsIn(directory: string): Promise<string[]> {
  const names = await readdir(directory);
  return names.filter(isLog).toSorted((a, b) => Number.parseInt(a) - Number.parseInt(b));
}

/** Returns the batches of each log in the last contiguous run of logs. */
async function lastLogs(place: string): Promise<Batch[][]> {
  const found: Batch[][] = [];
  for (const name of (await logsIn(place)).toReversed()) {
    const log = batchesIn(await readFile(join(place, name)));
    const next = found[0]?.[0]?.sequence;
    if (log.length === 0) continue;
    if (next !== undefined && log.at(-1)!.nextSequence !== next) break;
    found.unshift(log);
  }
  return found;
}

function lastRoot(batches: readonly Batch[]): number {
  const puts = batches.flatMap(({ operations }) => operations.filter((each) => each.type === 'put'));
  return writesOf(puts.findLast(({ key }) => key.equals(rootKey))?.value);
}

/** The number of writes in a root record, whose checksum is verified later; −1 when there is none. */
function writesOf(root: Buffer | undefined): number {
  if (root === undefined) return -1;
  try {
    return (JSON.parse(root.toString('utf8', checksumBytes)) as RootRecord).writes;
  } catch {
    return -1;
  }
}
