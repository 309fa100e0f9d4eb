import { type FileHandle, open } from 'node:fs/promises';
import { dirname } from 'node:path';
import { realTime } from '@raft/core/internal';
import { closeAfter } from './closing.js';
import { ignoreUnsupported, isBusy, isDenied, isOutOfDescriptors } from './system-errors.js';

/**
 * Exceeds the handshake timeout, so that idle connections that exhaust file descriptors cannot stop the storage
 * backend.
 */
const descriptorWaitMs = 15_000;
const busyWaitMs = 2000;
const retryEveryMs = 50;

/** Retries while the process or the system is out of file descriptors, which is temporary and not a disk failure. */
export function retryWhileOutOfDescriptors<T>(operation: () => Promise<T>): Promise<T> {
  return retry(operation, isOutOfDescriptors, descriptorWaitMs);
}

/** Retries a rename or a deletion while another process briefly holds the file. */
export function retryWhileBusy<T>(operation: () => Promise<T>): Promise<T> {
  return retry(operation, isBusy, busyWaitMs);
}

async function retry<T>(
  operation: () => Promise<T>,
  isTemporary: (error: unknown) => boolean,
  retryForMs: number,
): Promise<T> {
  const deadline = realTime.now() + retryForMs;
  for (;;) {
    try {
      return await operation();
    } catch (error) {
      if (!isTemporary(error) || realTime.now() > deadline) throw error;
      await new Promise<void>((resolve) => realTime.setTimeout(resolve, retryEveryMs));
    }
  }
}

/** The part of a `FileHandle` that an fsync needs. */
type Syncable = Pick<FileHandle, 'sync' | 'close'>;

export function syncFile(path: string): Promise<void> {
  // Windows can only fsync a file that is open for writing.
  return openAndSync(() => open(path, process.platform === 'win32' ? 'r+' : 'r'));
}

/** Makes the entries of a directory durable. A caller with dedicated I/O threads passes `openForReading`. */
export async function syncDirectory(
  path: string,
  openForReading: () => Promise<Syncable> = () => open(path, 'r'),
): Promise<void> {
  // Windows cannot open a directory. NTFS journals directory entries itself. Network and VM file systems that
  // cannot fsync a directory leave its entries to their server.
  if (process.platform !== 'win32') await openAndSync(openForReading).catch(ignoreUnsupported);
}

/**
 * Makes the name of a file or directory durable by fsyncing its parent. The parent belongs to the user, and is skipped
 * if it is unreadable, because it cannot be opened for an fsync.
 */
export async function syncName(
  directory: string,
  sync: (path: string) => Promise<void> = syncDirectory,
): Promise<void> {
  try {
    await sync(dirname(directory));
  } catch (error) {
    if (!isDenied(error)) throw error;
  }
}

async function openAndSync(openHandle: () => Promise<Syncable>): Promise<void> {
  await closeAfter(await retryWhileOutOfDescriptors(openHandle), (handle) => handle.sync());
}
