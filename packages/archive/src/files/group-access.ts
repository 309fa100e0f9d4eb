import { chmod, readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { ignoreMissing } from './errors.js';

const GROUP_READ = 0o040;
const GROUP_SEARCH = 0o010;

export const isGroupReadable = async (path: string): Promise<boolean> => ((await stat(path)).mode & GROUP_READ) !== 0;

/** Lets the group read a file or a directory. It changes nothing if the group already can, because only the owner may. */
export async function shareWithGroup(path: string): Promise<void> {
  const stats = await stat(path).catch(ignoreMissing);
  if (stats === undefined) return;
  const bits = stats.isDirectory() ? GROUP_READ | GROUP_SEARCH : GROUP_READ;
  if ((stats.mode & bits) !== bits) await chmod(path, (stats.mode & 0o7777) | bits);
}

export async function shareArchiveWithGroup(directory: string): Promise<void> {
  for (const name of await readdir(directory)) if (/^\d{10}\./.test(name)) await shareWithGroup(join(directory, name));
  await shareWithGroup(directory);
}
