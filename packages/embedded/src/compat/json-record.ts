import { existsSync, rmSync } from 'node:fs';
import { readFile, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

// Earlier releases find the host of a shared node through `workers/host.json`. Writing that file makes nodemon restart
// the application, so a host publishes this copy of its record only if such a process may be running. The evidence is
// kept on disk, because the next host may be a process that has only just started.

export const jsonRecordName = 'host.json';
/** Marks the record as ours, so that it does not count as a trace of an earlier release. */
export const copyMark = { isCopy: true };
/**
 * An empty file that exists until an earlier release uses the directory. A host of such a release leaves no file behind
 * when it closes, but it deletes every file with this extension.
 */
export const sentinelName = 'sentinel.sock';

/** Creates the sentinel if no process has ever locked the directory. */
export async function initializeSentinel(directory: string): Promise<void> {
  if (!existsSync(join(directory, 'LOCK'))) await createSentinel(directory);
}

export function createSentinel(directory: string): Promise<void> {
  return writeFile(join(directory, sentinelName), '', { mode: 0o600 });
}

export function removeSentinel(directory: string): void {
  rmSync(join(directory, sentinelName), { force: true });
}

/**
 * A joining process of an earlier release sends nothing until it has read the record, but it always calls `chmod` on the
 * directory. That advances the change time without the modification time. A false positive only costs one copy.
 */
export async function hasEarlierReleaseJoined(directory: string): Promise<boolean> {
  const { ctimeMs, mtimeMs } = await stat(directory);
  return ctimeMs > mtimeMs + 1;
}

/** Decides whether a new host must publish the copy, and otherwise removes what is left of it. Requires the lock. */
export async function inheritJsonRecord(directory: string, isTakeover: boolean): Promise<boolean> {
  if (!existsSync(join(directory, sentinelName))) return true;
  for (const path of [jsonRecordName, `${jsonRecordName}.new`].map((name) => join(directory, name))) {
    const text = await readFile(path, 'utf8').catch(undefinedIfMissing);
    if (text === undefined) continue;
    // The guests of the previous host may be waiting for this one. A draft can be incomplete, so it is not parsed.
    if (isTakeover || !text.includes('"isCopy":true')) return true;
    await rm(path);
  }
  return false;
}

export function undefinedIfMissing(error: NodeJS.ErrnoException): undefined {
  if (error.code !== 'ENOENT') throw error;
}
