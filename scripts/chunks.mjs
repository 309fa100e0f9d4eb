// Writes the files of a bundle. Chunk names contain a content hash, so a new bundle does not overwrite the chunks of the
// previous one, and they must be deleted.
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** The manifest in a bundle's directory. It lists the bundle's files, one per line. */
const listFile = '.bundle';

/**
 * Replaces the bundle in `folder`.
 * @param {string} folder
 * @param {Map<string, string>} files The text of each file, by its relative path.
 */
export function writeBundle(folder, files) {
  for (const [name, text] of new Map(files).set(listFile, [...files.keys()].join('\n'))) {
    const file = join(folder, name);
    // Do not rewrite unchanged files, because running processes may be loading them.
    if (existsSync(file) && readFileSync(file, 'utf8') === text) continue;
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
  }
  removeStaleChunks(folder);
}

/**
 * Deletes the JavaScript files that are not in the manifest. Does nothing if the directory has no manifest.
 * @param {string} folder
 */
export function removeStaleChunks(folder) {
  if (!existsSync(join(folder, listFile))) return;
  const current = readFileSync(join(folder, listFile), 'utf8').split('\n');
  for (const name of readdirSync(folder, { recursive: true, encoding: 'utf8' }))
    if (/\.js(\.map)?$/.test(name) && !current.includes(name.replaceAll('\\', '/')))
      rmSync(join(folder, name), { force: true });
}

/**
 * Escapes non-ASCII and control characters. This is safe because they occur only in strings, regular expressions and
 * comments. Even one non-ASCII character doubles the memory that Node.js uses for the source, and slows startup by 10%.
 * @param {string} code
 */
export function escapeNonAscii(code) {
  return code.replace(/[^\t\n\r -~]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
}
