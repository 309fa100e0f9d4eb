import { stat } from 'node:fs/promises';

/** Throws when the file system does not answer. A false "no" would be fatal: callers replace what is missing. */
export async function exists(path: string): Promise<boolean> {
  try {
    await stat(path);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return false;
    throw error;
  }
}
