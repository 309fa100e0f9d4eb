import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

/**
 * @typedef {object} Mutant
 * @property {string} name
 * @property {string} why
 * @property {string} file Relative to the root of the repository.
 * @property {string} find
 * @property {string} replace
 * @property {string[]} [tests] The tests that should fail. Defaults to the package's tests.
 * @property {string} [title] A pattern that limits `tests` to those with a matching title.
 */

const root = resolve(import.meta.dirname, '..');
/** @type {(path: string) => Mutant[]} */
const readJson = (path) => JSON.parse(readFileSync(join(root, path), 'utf8'));

/** Returns the mutants in tests/mutants (node, sessions and storage backends), followed by the Raft core's. */
export function mutants() {
  const files = readdirSync(join(root, 'tests/mutants')).filter((name) => name.endsWith('.json'));
  const coreMutants = readJson('packages/core/test/mutants/mutants.json').map((mutant) => ({
    tests: ['packages/core/test/consensus'],
    ...mutant,
    file: `packages/core/src/consensus/${mutant.file}`,
  }));
  return [...files.sort().flatMap((name) => readJson(`tests/mutants/${name}`)), ...coreMutants];
}
