import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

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

const folder = join(import.meta.dirname, '../tests/mutants');

/** @type {() => Mutant[]} */
export const mutants = () =>
  readdirSync(folder)
    .filter((name) => name.endsWith('.json'))
    .flatMap((name) => JSON.parse(readFileSync(join(folder, name), 'utf8')));
