import { open } from 'node:fs/promises';
import { realTime } from '@raft/core/internal';
import { ignoreUnsupported, isBusy, isOutOfDescriptors } from './system-errors.js';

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

export async function syncFile(path: string): Promise<void> {
  // Windows can only fsync a file that is open for writing.
  await sync(path, process.platform === 'win32' ? 'r+' : 'r');
}

export async function syncDirectory(path: string): Promise<void> {
  // Windows cannot open a directory. NTFS journals directory entries itself. Network and VM file systems that
  // cannot fsync a directory leave its entries to their server.
  if (process.platform !== 'win32') await sync(path, 'r').catch(ignoreUnsupported);
}

async function sync(path: string, flags: string): Promise<void> {
  const handle = await retryWhileOutOfDescriptors(() => open(path, flags));
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}
