// Chunks are named after their content, so those of an earlier bundle are not overwritten.
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';

/** Lies beside the files of a bundle and names them, one a line. */
export const listFile = '.bundle';

/**
 * Leaves a folder without a bundle as it is.
 * @param {string} folder
 */
export function removeStaleChunks(folder) {
  if (!existsSync(join(folder, listFile))) return;
  const current = readFileSync(join(folder, listFile), 'utf8').split('\n');
  for (const name of readdirSync(folder))
    if (/\.js(\.map)?$/.test(name) && !current.includes(name)) rmSync(join(folder, name), { force: true });
}
