// Chunk names contain a content hash, so a new bundle does not overwrite the chunks of the previous one.
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';

/** The manifest in a bundle's directory. It lists the bundle's files, one per line. */
export const listFile = '.bundle';

/**
 * Deletes chunks that are not in the manifest. Does nothing if the directory has no manifest.
 * @param {string} folder
 */
export function removeStaleChunks(folder) {
  if (!existsSync(join(folder, listFile))) return;
  const current = readFileSync(join(folder, listFile), 'utf8').split('\n');
  for (const name of readdirSync(folder))
    if (/\.js(\.map)?$/.test(name) && !current.includes(name)) rmSync(join(folder, name), { force: true });
}
