import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryFiles } from './files.mjs';
import { root } from './packages.mjs';

/**
 * @typedef {object} Mutant
 * @property {string} name
 * @property {string} why
 * @property {string} file Relative to the root of the repository.
 * @property {string} find
 * @property {string} replace
 * @property {string[]} [tests] The files or folders of the merge gate's tests that should fail. Defaults to the package's tests.
 * @property {string} [title] A pattern that limits `tests` to those with a matching title.
 */

const folder = join(root, 'tests/mutants');
const gateTests = repositoryFiles().filter((path) => /(?<!\.long)\.test\.ts$/.test(path));

/** @type {() => Mutant[]} */
export const mutants = () =>
  readdirSync(folder)
    .filter((name) => name.endsWith('.json'))
    .flatMap((name) => JSON.parse(readFileSync(join(folder, name), 'utf8')));

/** @param {string} file */
export const packageOf = (file) => file.replace(/\/src\/.*/, '');

/** @param {Mutant} mutant */
const testPathsOf = ({ tests, file }) => tests ?? [`${packageOf(file)}/test`];

/** @param {Mutant} mutant */
export const gateTestsOf = (mutant) =>
  gateTests.filter((file) => testPathsOf(mutant).some((path) => file.startsWith(path)));

/**
 * Returns the reasons why a mutant cannot show that the merge gate detects its bug.
 * @param {Mutant} mutant
 */
export function problemsOf(mutant) {
  const problems = testPathsOf(mutant)
    .filter((path) => !gateTests.some((file) => file.startsWith(path)))
    .map((path) => `the merge gate runs no test in ${path}; name a quick or slow test that detects the bug`);
  if (mutant.tests?.length === 0) problems.push('"tests" is empty');
  if (readFileSync(join(root, mutant.file), 'utf8').split(mutant.find).length !== 2)
    problems.push(`the "find" text must occur exactly once in ${mutant.file}`);
  return problems.map((problem) => `invalid mutant "${mutant.name}": ${problem}`);
}
