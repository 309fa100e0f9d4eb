import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { root } from '../repo/files.js';

/** Returns the files that Node.js loads at startup: static imports, but not dynamic ones. */
function loadedAtStartup(program: string): string[] {
  const found = new Set([join(root, program)]);
  for (const file of found) {
    const imports = readFileSync(file, 'utf8').matchAll(/\b(?:from|import) ?"(\.\/[^"]+)"/g);
    for (const [, name = ''] of imports) found.add(join(file, '..', name));
  }
  return [...found];
}

// Startup time grows with both the file count and the total size. yargs accounts for about 250 kB. The server is larger
// than the client because it also includes the key-value store and logging.
it.each([
  ['apps/client/dist/main.js', 6, 850_000],
  ['apps/server/dist/main.js', 16, 1_400_000],
  ['apps/server/dist/cluster.js', 16, 950_000],
])('%s loads at most %i files and %i bytes at startup, and no optional modules', (program, files, bytes) => {
  const loaded = loadedAtStartup(program);
  expect(loaded.length).toBeLessThanOrEqual(files);
  expect(loaded.reduce((sum, file) => sum + statSync(file).size, 0)).toBeLessThan(bytes);
  expect(loaded.filter((file) => /\/(transport|storage|config-text)-/.test(file))).toEqual([]);
  // A single non-ASCII character doubles the memory that Node.js uses for a file's source.
  expect(loaded.filter((file) => statSync(file).size !== readFileSync(file, 'utf8').length)).toEqual([]);
});
