import { readFile, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';

// Earlier releases find the host of a shared node through `workers/host.json`. Writing that file makes nodemon restart
// the application, so a host publishes this copy of its record only if such a process may be running.

export const jsonRecordName = 'host.json';
/** Marks the record as ours, so that it does not count as a trace of an earlier release. */
export const copyMark = { isCopy: true };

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
  if (await hasEarlierReleaseJoined(directory)) return true;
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
