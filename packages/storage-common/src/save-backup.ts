import { open, rename, rm, stat } from 'node:fs/promises';
import { type BackupInfo, type BackupOptions, InvalidArgumentError, type Logger } from '@raft/core';
import { BackupCheck, checkOptional, checkType, guardLogger } from '@raft/core/internal';
import { closeAfter } from './closing.js';
import { keepOtherBackup } from './keep-backup.js';
import { retryWhileBusy, retryWhileOutOfDescriptors, syncName } from './sync.js';

export interface SaveBackupOptions extends BackupOptions {
  /** Receives the warning `backup_kept`. Default: the console. */
  readonly logger?: Logger | undefined;
}

export interface SavedBackup extends BackupInfo {
  /** The new name of the previous file, if that was a backup of another cluster or of a later state. */
  readonly keptFile?: string;
}

/**
 * Saves a backup of a node, a client or `cluster.kv`. The file is replaced only after the backup is complete, verified
 * and on disk, and only its owner can read it. A backup of another cluster or of a later state is never replaced, but renamed to `FILE.UUID`.
 * Rejects with the errors of `backup()` and of `node:fs`.
 */
export async function saveBackup(
  source: { backup(options?: BackupOptions): AsyncIterable<Uint8Array> },
  file: string,
  options?: SaveBackupOptions,
): Promise<SavedBackup> {
  checkType('source.backup', source?.backup, 'function');
  checkType('file', file, 'string');
  checkOptional('logger', options?.logger, 'function');
  // If the path is unusable, `open` reports why.
  const existing = await stat(file).catch(() => undefined);
  if (existing?.isFile() === false)
    throw new InvalidArgumentError(`cannot write a backup to ${file}: not a regular file`);
  // Containers reuse process ids, so a name with one could collide with a file that a crash left behind.
  const partial = `${file}.${crypto.randomUUID().slice(0, 8)}.partial`;
  const check = new BackupCheck();
  try {
    await closeAfter(await retryWhileOutOfDescriptors(() => open(partial, 'wx', 0o600)), async (handle) => {
      for await (const chunk of source.backup(withoutLogger(options))) {
        check.add(chunk);
        await handle.appendFile(chunk);
      }
      await handle.sync();
    });
    const info = check.describe();
    const keptFile = await keepOtherBackup(file, info);
    if (keptFile !== undefined) {
      const message = `renamed the previous ${file} to ${keptFile}, because it is not an earlier backup of this cluster (${info.clusterUuid}, index ${info.index}); if the cluster has lost its data, restore that file`;
      /**
       * @event backup_kept The target file held a backup of another cluster or of a later state, and [was
       * renamed](docs/operations/backups.md#take-a-backup). If the cluster has lost its data, restore that file.
       */
      guardLogger(options?.logger)('warn', message, { event: 'backup_kept', path: keptFile });
    }
    await retryWhileBusy(() => rename(partial, file));
    await syncName(file);
    return keptFile === undefined ? info : { ...info, keptFile };
  } catch (error) {
    await rm(partial, { force: true }).catch(() => 'the first error is the cause');
    throw error;
  }
}

/** Leaves other options, valid or not, for `backup()` to check. */
function withoutLogger(options: SaveBackupOptions | undefined): BackupOptions | undefined {
  if (options?.logger === undefined) return options;
  const { logger: _logger, ...rest } = options;
  return rest;
}
