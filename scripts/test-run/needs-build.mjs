import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { root } from '../packages.mjs';

/** vitest.config.ts resolves the packages to their build in these files. */
const importsBuild =
  /^(apps\/(client|server)|examples|tests\/(docs|platforms|process))\/.*\.(slow|long)\.test\.ts$|\/test\/contract\//;
/** So do other processes, threads and bundlers. */
const loadsBuild = /node:child_process|node:worker_threads|node:cluster|'rolldown'|\bdist\b/;

/**
 * Whether a test file, or a helper that it imports, can reach the build. Most tests import only the sources.
 * @param {string[]} testFiles Relative to the root of the repository.
 */
export function needsBuild(testFiles) {
  if (testFiles.some((file) => importsBuild.test(file))) return true;
  const files = new Set(testFiles.map((file) => join(root, file)));
  for (const file of files) {
    const text = readFileSync(file, 'utf8');
    if (loadsBuild.test(text)) return true;
    for (const [, path = ''] of text.matchAll(/(?:from |import\()'(\.[^']+)'/g)) {
      const helper = resolve(dirname(file), path.replace(/\.js$/, '.ts'));
      if (!path.includes('/src/') && existsSync(helper)) files.add(helper);
    }
  }
  return false;
}
