import { chmod, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { exists } from '../disk/file-system.js';
import { changeName, databaseName, keptLogsName } from '../format/layout.js';

const others = 0o007;

/**
 * LevelDB creates files that every user can read, so only their directories keep them private. This closes existing
 * directories to other users. The group keeps its access, because the user of a container may depend on it.
 */
export async function makePrivate(path: string, warn: (message: string) => void): Promise<void> {
  if (process.platform === 'win32') return;
  const changed = join(changeName, databaseName);
  for (const directory of [databaseName, changed, keptLogsName].map((name) => join(path, name))) {
    if (!(await exists(directory))) continue;
    const { mode } = await stat(directory);
    if ((mode & others) === 0) continue;
    await chmod(directory, mode & 0o7770).catch(async (error: Error) => {
      if (((await stat(path)).mode & others) === 0) return;
      warn(`other users can read the data in ${directory} (${error.message}); as its owner, run chmod o-rwx on it`);
    });
  }
}
