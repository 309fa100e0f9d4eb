import { dirname } from 'node:path';
import { isDenied } from './system-errors.js';

/**
 * Makes a directory's entry durable by fsyncing its parent. An unreadable parent cannot be fsynced. In that case
 * someone else created the directory earlier, so the entry is assumed to be durable.
 */
export async function syncName(directory: string, sync: (path: string) => Promise<void>): Promise<void> {
  try {
    await sync(dirname(directory));
  } catch (error) {
    if (!isDenied(error)) throw error;
  }
}
