// Vitest's global setup. It builds only if a selected test can reach the build.
import { build } from '../build.mjs';
import { repositoryPath } from '../files.mjs';
import { root } from '../packages.mjs';
import { needsBuild } from './needs-build.mjs';

/** @param {import('vitest/node').TestProject} project */
export function setup({ vitest }) {
  if (!needsBuild(vitest.state.getPaths().map(repositoryPath))) return;
  if (!build({ quiet: true })) throw new Error('cannot run the tests: the build failed');
  process.env['BUILT_FOR_TESTS'] = root;
}
