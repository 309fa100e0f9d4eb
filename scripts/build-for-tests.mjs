// Vitest's global setup. Most tests import the sources, so it builds only if a selected test can reach the build.
import { existsSync, readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { build } from './build.mjs';

/** Other processes, threads and bundlers resolve packages to their build. */
const usesBuild = /node:child_process|node:worker_threads|node:cluster|'rolldown'|\bdist\b/;

/** @param {import('vitest/node').TestProject} root */
export function setup({ vitest }) {
  const files = vitest.state.getPaths();
  const built = vitest.projects.filter(({ name }) => name.startsWith('built'));
  const isNeeded = files.some((file) => built.some((project) => project.matchesTestGlob(file))) || canReachBuild(files);
  if (isNeeded && !build({ quiet: true })) throw new Error('cannot run the tests: the build failed');
}

/**
 * Searches the test files and the helpers that they import.
 * @param {string[]} testFiles
 */
export function canReachBuild(testFiles) {
  const files = new Set(testFiles);
  for (const file of files) {
    const text = readFileSync(file, 'utf8');
    if (usesBuild.test(text)) return true;
    for (const [, path = ''] of text.matchAll(/(?:from |import\()'(\.[^']+)'/g)) {
      const helper = resolve(dirname(file), path.replace(/\.js$/, '.ts'));
      if (!path.includes('/src/') && existsSync(helper)) files.add(helper);
    }
  }
  return false;
}
