import { createReadStream } from 'node:fs';
import { rename, stat } from 'node:fs/promises';
import { type BackupInfo, StorageError } from '@raft/core';
import { BackupCheck } from '@raft/core/internal';
import { retryWhileBusy, retryWhileOutOfDescriptors, syncName } from './sync.js';

/** Covers a backup's header and origin. */
const startBytes = 1024 * 1024;

interface StoredBackup {
  /** Undefined if the backup does not name its cluster, or cannot be read. */
  readonly clusterUuid: string | undefined;
  /** Undefined if the backup cannot be read. */
  readonly index: number | undefined;
}

/**
 * Renames `file` unless `next` may replace it, and resolves with the new name. A cluster that has lost its data starts
 * again with another UUID, or at an earlier index, and its first backup would otherwise destroy the last copy of that data.
 * The new name is `FILE.UUID`, or `FILE.unknown` if the file cannot be read or does not name its cluster. If that name is taken, it
 * gets a random suffix.
 */
export async function keepOtherBackup(file: string, next: BackupInfo): Promise<string | undefined> {
  const stored = await identifyBackup(file);
  if (stored === undefined) return undefined;
  if (stored.index !== undefined && stored.index <= next.index && stored.clusterUuid === next.clusterUuid)
    return undefined;
  let kept = `${file}.${encodeURIComponent(stored.clusterUuid ?? 'unknown')}`;
  // Even a higher index does not mean that one backup contains another, because a reverted cluster reuses its indexes.
  if ((await identifyBackup(kept)) !== undefined) kept += `.${crypto.randomUUID().slice(0, 8)}`;
  await retryWhileBusy(() => rename(file, kept));
  await syncName(kept);
  return kept;
}

/** Reads only the start of the file. Resolves with undefined if the file is missing, truncated or not a backup. */
export async function identifyBackup(file: string): Promise<StoredBackup | undefined> {
  try {
    return await retryWhileOutOfDescriptors(async () => {
      const check = new BackupCheck();
      for await (const chunk of createReadStream(file, { end: startBytes })) check.add(chunk as Uint8Array);
      if (check.header === undefined || (await stat(file)).size !== check.progress.totalBytes) return undefined;
      return { clusterUuid: check.peekClusterUuid(), index: check.header.index };
    });
  } catch (error) {
    if (error instanceof StorageError || (error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    // An unreadable file, such as another user's, may be a good backup.
    return { clusterUuid: undefined, index: undefined };
  }
}
