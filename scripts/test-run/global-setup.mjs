// Vitest's global setup. Most tests import the sources, so it builds only if a selected test can reach the build.
import { build } from '../build.mjs';
import { occursInTests } from '../files.mjs';
import { root } from '../packages.mjs';

/** Other processes, threads and bundlers resolve packages to their build. */
const usesBuild = /node:child_process|node:worker_threads|node:cluster|'rolldown'|\bdist\b/;

/** @param {import('vitest/node').TestProject} project */
export function setup({ vitest }) {
  const files = vitest.state.getPaths();
  const built = vitest.projects.filter(({ name }) => name.startsWith('built'));
  const isNeeded =
    files.some((file) => built.some((project) => project.matchesTestGlob(file))) || occursInTests(usesBuild, files);
  if (!isNeeded) return;
  if (!build({ quiet: true })) throw new Error('cannot run the tests: the build failed');
  process.env['BUILT_FOR_TESTS'] = root;
}
