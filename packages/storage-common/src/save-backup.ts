import { open, rename, rm, stat } from 'node:fs/promises';
import { type BackupInfo, type BackupOptions, InvalidArgumentError } from '@raft/core';
import { BackupCheck, checkType } from '@raft/core/internal';
import { retryWhileBusy, retryWhileOutOfDescriptors, syncName } from './sync.js';

/**
 * Saves a backup of a node, a client or `cluster.kv`. The file is replaced only after the backup is complete, verified
 * and on disk, and only its owner can read it. Rejects with the errors of `backup()` and of `node:fs`.
 */
export async function saveBackup(
  source: { backup(options?: BackupOptions): AsyncIterable<Uint8Array> },
  file: string,
  options?: BackupOptions,
): Promise<BackupInfo> {
  checkType('source.backup', source?.backup, 'function');
  checkType('file', file, 'string');
  // If the path is unusable, `open` reports why.
  const existing = await stat(file).catch(() => undefined);
  if (existing?.isFile() === false)
    throw new InvalidArgumentError(`cannot write a backup to ${file}: not a regular file`);
  // Containers reuse process ids, so a name with one could collide with a file that a crash left behind.
  const partial = `${file}.${crypto.randomUUID().slice(0, 8)}.partial`;
  const check = new BackupCheck();
  try {
    const handle = await retryWhileOutOfDescriptors(() => open(partial, 'wx', 0o600));
    try {
      for await (const chunk of source.backup(options)) {
        check.add(chunk);
        await handle.appendFile(chunk);
      }
      await handle.sync();
    } finally {
      await handle.close();
    }
    const info = check.describe();
    await retryWhileBusy(() => rename(partial, file));
    await syncName(file);
    return info;
  } catch (error) {
    await rm(partial, { force: true }).catch(() => 'the first error is the cause');
    throw error;
  }
}
