import { dirname } from 'node:path';

/**
 * Makes the name of a directory durable, by a sync of its parent. A parent that this user may not read cannot be synced: then another
 * user has made the directory earlier, and its name is taken for durable.
 */
export async function syncName(directory: string, sync: (path: string) => Promise<void>): Promise<void> {
  try {
    await sync(dirname(directory));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EACCES') throw error;
  }
}
