import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseSync, Visitor } from 'oxc-parser';

/** @import { Mutant } from './mutants-list.mjs' */

const root = resolve(import.meta.dirname, '..');

/**
 * Draws `count` of the conditions of `if`, `while` and `?:` in the source files under `paths`, and negates each.
 * @param {string[]} paths
 * @param {number} count
 * @param {string} seed
 * @returns {Mutant[]}
 */
export function sampleMutants(paths, count, seed) {
  const files = execFileSync('git', ['ls-files', '--', ...paths], { cwd: root, encoding: 'utf8' }).split('\n');
  const all = files.filter((file) => /^(packages|proto).*\/src\/.*\.ts$/.test(file)).flatMap(negations);
  return draw(all, count, seed);
}

/** @type {(all: Mutant[], count: number, seed: string) => Mutant[]} */
export function draw(all, count, seed) {
  if (!Number.isInteger(count) || count < 1) throw new Error('invalid number of mutants: must be a positive integer');
  if (all.length < count) throw new Error(`cannot draw ${count} mutants: found only ${all.length}`);
  /** @type {(mutant: Mutant) => string} */
  const rank = ({ name }) => createHash('sha256').update(`${seed} ${name}`).digest('hex');
  return all.toSorted((a, b) => (rank(a) < rank(b) ? -1 : 1)).slice(0, count);
}

/** @type {(file: string) => Mutant[]} */
function negations(file) {
  const text = readFileSync(join(root, file), 'utf8');
  /** @type {Mutant[]} */
  const found = [];
  /** @type {(node: { test: { start: number, end: number } }) => void} */
  const add = ({ test: { start, end } }) => {
    const [before, condition] = [text.slice(0, start), text.slice(start, end)];
    const name = `${file}:${before.split('\n').length}:${start - before.lastIndexOf('\n')}`;
    // The text before the condition makes the match unique.
    const change = { find: before + condition, replace: `${before}!(${condition})` };
    found.push({ name, why: condition.replaceAll(/\s+/g, ' '), file, ...change });
  };
  new Visitor({ IfStatement: add, WhileStatement: add, ConditionalExpression: add }).visit(
    parseSync(file, text).program,
  );
  return found;
}
