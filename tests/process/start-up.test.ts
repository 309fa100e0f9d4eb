import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { root } from '../repo/files.js';

/** The files that Node.js loads before a program runs: what it imports, but not on demand. */
function loadedAtOnce(program: string): string[] {
  const found = new Set([join(root, program)]);
  for (const file of found) {
    const imports = readFileSync(file, 'utf8').matchAll(/\b(?:from|import) ?"(\.\/[^"]+)"/g);
    for (const [, name = ''] of imports) found.add(join(file, '..', name));
  }
  return [...found];
}

// The time until a program runs grows with both. yargs accounts for about 250 kB.
// The server has the map and its log beside what the client has.
it.each([
  ['apps/client/dist/main.js', 6, 850_000],
  ['apps/server/dist/main.js', 16, 1_400_000],
  ['apps/server/dist/cluster.js', 16, 950_000],
])('%s loads at most %i files and %i bytes, and nothing of a choice that was not made', (program, files, bytes) => {
  const loaded = loadedAtOnce(program);
  expect(loaded.length).toBeLessThanOrEqual(files);
  expect(loaded.reduce((sum, file) => sum + statSync(file).size, 0)).toBeLessThan(bytes);
  expect(loaded.filter((file) => /\/(transport|storage|config-text)-/.test(file))).toEqual([]);
  // One character that is not ASCII doubles what Node.js reads and keeps of a file.
  expect(loaded.filter((file) => statSync(file).size !== readFileSync(file, 'utf8').length)).toEqual([]);
});
