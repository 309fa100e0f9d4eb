import { stat } from 'node:fs/promises';
import { ignoreMissing } from '@raft/storage-common/internal';

/** Throws on any error except ENOENT. A false negative would lose data, because callers replace missing files. */
export async function exists(path: string): Promise<boolean> {
  return (await stat(path).catch(ignoreMissing)) !== undefined;
}
