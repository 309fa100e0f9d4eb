import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { LogIndex } from '@raft/core';
import { checkDirectoryPath, isLockSocket } from '@raft/storage-common/internal';
import { openArchive, sizeOf } from '../files/catalog.js';
import { keepMsOf, type Position } from '../files/format.js';

/** The archive has the rows at every point from `since` to `until`. */
export interface ArchiveRange {
  readonly since: { readonly index: LogIndex; readonly time: Date };
  readonly until: { readonly index: LogIndex; readonly time: Date };
}

export interface ArchiveStatus {
  /** Random, and the same in each copy. An archiver that starts with an empty directory creates a new one. */
  readonly id: string;
  /** The stored retention in milliseconds, or `Infinity` if nothing expires. */
  readonly keepMs: number;
  /** The last range has every write that was acknowledged before this time. It advances every second, even without writes. */
  readonly completeUntil: Date;
  /** How far `completeUntil` is behind this machine's clock, in milliseconds. Alert if it keeps growing. */
  readonly lagMs: number;
  /** Oldest first. A gap, a migration or a replaced cluster separates each range from the next. */
  readonly ranges: readonly ArchiveRange[];
  /** Set if the oldest files were lost before their expiry. The archive lacks the points from this time until its first range. */
  readonly lostSince?: Date;
  /** The size of the directory. */
  readonly bytes: number;
}

/**
 * Reports which points an archive has. It reads only the headers of the files and the newest segment, so it suits a health check.
 * It notices a missing or truncated file, and corruption that the archiver's regular verification has found.
 */
export async function archiveStatus(directory: string): Promise<ArchiveStatus> {
  checkDirectoryPath(directory);
  const toPoint = ({ index, time }: Position): ArchiveRange['since'] => ({ index, time: new Date(time) });
  const catalog = await openArchive(directory, { omitsCorrupt: true });
  const ranges = catalog.ranges.map(({ backups, until }) => ({ since: toPoint(backups[0]!), until: toPoint(until) }));
  let bytes = 0;
  for (const name of await readdir(directory))
    if (!isLockSocket(name)) bytes += (await sizeOf(join(directory, name))) ?? 0;
  const completeUntil = ranges.at(-1)!.until.time;
  const { segment } = catalog.newest!;
  const [id, keepMs = Infinity] = [segment.archiveId, keepMsOf(segment)];
  const lagMs = Math.max(0, Date.now() - completeUntil.getTime());
  const { backups, oldest } = catalog;
  const loss = oldest !== undefined && oldest.number < backups[0]!.number && { lostSince: new Date(oldest.time) };
  return { id, keepMs, completeUntil, lagMs, ranges, ...loss, bytes };
}
