import { stat } from 'node:fs/promises';

/** Throws on any error except ENOENT. A false negative would lose data, because callers replace missing files. */
export async function exists(path: string): Promise<boolean> {
  try {
    await stat(path);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return false;
    throw error;
  }
}
