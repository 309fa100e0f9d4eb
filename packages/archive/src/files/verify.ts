import { createReadStream } from 'node:fs';
import { BackupCheck } from '@raft/core/internal';
import { type Catalog, readCatalog, sizeOf } from './catalog.js';
import { fileError } from './errors.js';
import { type Backup, listNumbers, pathOf } from './format.js';

export interface Findings {
  readonly catalog: Catalog;
  /** The usable backups, oldest first. */
  readonly backups: readonly Backup[];
  readonly corrupt: Catalog['corrupt'];
  /** One sentence for each file that is corrupt, truncated or missing. */
  readonly problems: readonly string[];
}

/**
 * Reads the newest backup with the log after it, and the files that were corrupt before, which may have been restored from a copy.
 * With `turn`, it also reads one older backup with its log, so that consecutive turns cover the whole archive.
 */
export async function verifyFiles(directory: string, turn?: number, signal?: AbortSignal): Promise<Findings> {
  const listed = await readCatalog(directory, { omitsCorrupt: true });
  const at = turn === undefined ? -1 : turn % Math.max(1, listed.backups.length - 1);
  const [older, next, newest] = [listed.backups[at], listed.backups[at + 1], listed.backups.at(-1)];
  const verifies = (number: number): boolean => {
    signal?.throwIfAborted();
    return (
      number >= (newest?.number ?? Infinity) || (number >= (older?.number ?? Infinity) && number < (next?.number ?? 0))
    );
  };
  const catalog = await readCatalog(directory, { omitsCorrupt: true, verifies });
  const problems = catalog.brokenSegments.map(
    ({ number, index }) =>
      `the entries after index ${index} are lost: ${pathOf(directory, number, 'log')} or the next segment is corrupt, truncated or missing`,
  );
  const [backups, corrupt]: [Backup[], number[]] = [[], []];
  const [firstSegment = 0] = await listNumbers(directory, 'log');
  for (const backup of [...catalog.backups, ...catalog.lostBackups].sort((a, b) => a.number - b.number)) {
    const path = pathOf(directory, backup.number, 'backup');
    // The oldest segment describes a backup that has expired, or whose loss is reported below.
    if (backup.number < firstSegment && (await sizeOf(path)) === undefined) continue;
    const isChosen = catalog.lostBackups.includes(backup) || backup.id === newest?.id || backup.id === older?.id;
    const problem = isChosen ? await checkBackup(path, backup, signal) : undefined;
    if (problem === undefined) backups.push(backup);
    else {
      corrupt.push(backup.number);
      problems.push(`cannot use ${path}: ${problem}`);
    }
  }
  const { oldest } = catalog;
  const hasLostOldest =
    oldest !== undefined && (oldest.number < firstSegment || oldest.number < (backups[0]?.number ?? Infinity));
  if (hasLostOldest && !corrupt.includes(oldest.number))
    problems.push(
      `the oldest history, from ${new Date(oldest.time).toISOString()} on, is lost before its expiry: ${pathOf(directory, oldest.number, 'backup')} or the log after it is missing; check whether another job deletes files`,
    );
  const log = catalog.brokenSegments.map(({ number }) => number);
  return { catalog, backups, corrupt: { log, backup: corrupt }, problems };
}

/** Resolves with the reason if the file is unusable. */
async function checkBackup(path: string, backup: Backup, signal?: AbortSignal): Promise<string | undefined> {
  const check = new BackupCheck();
  try {
    for await (const chunk of createReadStream(path, { signal })) check.add(chunk as Uint8Array);
    const { bytes, index } = check.describe();
    return index === backup.index && bytes === backup.bytes ? undefined : 'it has been replaced with another backup';
  } catch (error) {
    // A bad sector concerns only this file too.
    return ((error as NodeJS.ErrnoException).code === 'EIO' ? (error as Error) : fileError(error)).message;
  }
}
