import { open } from 'node:fs/promises';
import { realTime } from '@raft/core/internal';

/**
 * Exceeds the handshake timeout, so that idle connections that exhaust file descriptors cannot stop the storage
 * backend.
 */
const retryForMs = 15_000;
const retryEveryMs = 50;

/** Retries while the process or the system is out of file descriptors, which is temporary and not a disk failure. */
export async function retryWhileOutOfDescriptors<T>(operation: () => Promise<T>): Promise<T> {
  const deadline = realTime.now() + retryForMs;
  for (;;) {
    try {
      return await operation();
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if ((code !== 'EMFILE' && code !== 'ENFILE') || realTime.now() > deadline) throw error;
      await new Promise<void>((resolve) => realTime.setTimeout(resolve, retryEveryMs));
    }
  }
}

export async function syncFile(path: string): Promise<void> {
  // Windows can only fsync a file that is open for writing.
  await sync(path, process.platform === 'win32' ? 'r+' : 'r');
}

export async function syncDirectory(path: string): Promise<void> {
  // Windows cannot open a directory. NTFS journals directory entries itself.
  if (process.platform !== 'win32') await sync(path, 'r');
}

async function sync(path: string, flags: string): Promise<void> {
  const handle = await retryWhileOutOfDescriptors(() => open(path, flags));
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}
