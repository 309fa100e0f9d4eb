import { link, mkdir, mkdtemp, open, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { ClassicLevel } from 'classic-level';
import { exists } from '../disk/file-system.js';
import { changeName, databaseName, scratchPrefix } from '../format/layout.js';
import { lockName } from '../leveldb/file-names.js';

/** The working directory of an offline tool, below the data directory. */
export interface Scratch {
  readonly place: string;
  /** An empty database that holds the lock of the real one. */
  readonly lock: ClassicLevel;
}

/**
 * Acquires a database's LevelDB lock without opening the database, which would modify it. The lock is tied to the file
 * rather than its name, so this opens an empty database with a hard link to the lock file. Throws LevelDB's error if
 * the database is open.
 */
export async function lockDatabase(directory: string): Promise<Scratch> {
  // The database may be missing while a change is being applied. Its replacement shares the same lock file.
  const changing = join(directory, changeName, databaseName, lockName);
  const lock = (await exists(changing)) ? changing : join(directory, databaseName, lockName);
  const place = await mkdtemp(join(directory, scratchPrefix));
  try {
    await mkdir(join(place, 'lock'));
    await mkdir(join(directory, databaseName), { recursive: true, mode: 0o700 });
    await (await open(lock, 'a')).close();
    await link(lock, join(place, 'lock', lockName));
    const level = new ClassicLevel(join(place, 'lock'));
    await level.open();
    return { place, lock: level };
  } catch (error) {
    await rm(place, { recursive: true, force: true });
    throw error;
  }
}

/** Removes scratch directories left by killed tools, other than `except`. The caller must hold the lock. */
export async function removeScratches(directory: string, except?: string): Promise<void> {
  for (const name of await readdir(directory)) {
    const path = join(directory, name);
    if (name.startsWith(scratchPrefix) && path !== except) await rm(path, { recursive: true, force: true });
  }
}
