import { createHash } from 'node:crypto';
import { open, readdir, rename, rm } from 'node:fs/promises';
import { resolve } from 'node:path';
import { RaftError, StorageError } from '@raft/core';
import type { GroupId } from '@raft/core';
import { closeAfter } from './closing.js';
import { retryWhileBusy, retryWhileOutOfDescriptors, syncDirectory } from './sync.js';

/*
 * THE STATES OF A MEMBER THAT DIFFERED FROM THE OTHERS
 *
 *   differing.backup          the first state that a snapshot has overwritten; only the operator deletes it
 *   differing.latest.backup   the latest of all further ones
 *   differing.partial         a backup that is being written; the next one replaces it
 *
 * The first is never replaced, because it may have the last copy of a write. Groups other than the default one have
 * names such as `differing-1a2b3c4d5e6f7a8b.backup`, because a group id is not always a valid file name.
 */

/** Implements `Storage.saveDifferingState` for a data directory. */
export async function saveDifferingState(
  directory: string,
  groupId: GroupId,
  backup: AsyncIterable<Uint8Array>,
): Promise<string> {
  const hash = createHash('sha256').update(groupId).digest('hex').slice(0, 16);
  const name = groupId === 'default' ? 'differing' : `differing-${hash}`;
  const partial = resolve(directory, `${name}.partial`);
  try {
    await closeAfter(await retryWhileOutOfDescriptors(() => open(partial, 'w', 0o600)), async (handle) => {
      for await (const chunk of backup) await handle.appendFile(chunk);
      await handle.sync();
    });
    const isFirst = !(await retryWhileOutOfDescriptors(() => readdir(directory))).includes(`${name}.backup`);
    const path = resolve(directory, isFirst ? `${name}.backup` : `${name}.latest.backup`);
    await retryWhileBusy(() => rename(partial, path));
    await syncDirectory(directory);
    return path;
  } catch (cause) {
    await rm(partial, { force: true }).catch(() => 'the first error is the cause');
    const { code, message, syscall } = cause as NodeJS.ErrnoException;
    if (cause instanceof RaftError || syscall === undefined) throw cause;
    const isFull = code === 'ENOSPC' || code === 'EDQUOT';
    throw new StorageError(isFull ? 'RAFT_STORAGE_FULL' : 'RAFT_STORAGE_IO', `cannot write ${partial}: ${message}`, {
      cause,
    });
  }
}
