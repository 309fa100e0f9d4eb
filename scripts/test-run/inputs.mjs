import { createHash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { occursInTests, repositoryFiles } from '../files.mjs';
import { root } from '../packages.mjs';

/** @param {unknown[]} parts */
export const hash = (...parts) => createHash('sha256').update(JSON.stringify(parts)).digest('hex').slice(0, 12);

/** Matches a test that reads the manual or other tests. */
const readsRepository = /\.md\b|docs:site|(?<!function )repositoryFiles\(/;

/** Matches a file in the root folder that is neither code nor configuration, such as the redirected output of this run. */
const strayFile = /^[^/]+\.(txt|out|err)$|^(?!raft-|LICENSE)[^/.]+$/;

/** @param {string} path */
const modifiedAt = (path) => statSync(join(root, path), { throwIfNoEntry: false })?.mtimeMs;

/**
 * The files that each test's result depends on, as they were at the start of a run. Every test depends on all code, but
 * few depend on the manual or on other tests. Editing a test or a page therefore keeps most results.
 */
export class Inputs {
  #all = repositoryFiles()
    .toSorted()
    .filter((path) => !strayFile.test(path) && statSync(join(root, path)).isFile())
    .map((path) => ({
      path,
      isCode: !/\.(md|test\.ts)$/.test(path),
      modifiedAt: modifiedAt(path),
      hash: hash(path, readFileSync(join(root, path), 'latin1')),
    }));

  /** A seed that changes with the code, so that all shards and continuations of a run agree on it. */
  get seed() {
    const code = hash(this.#all.filter(({ isCode }) => isCode).map((input) => input.hash));
    return Number.parseInt(code, 16) % 1_000_000_000;
  }

  /**
   * Returns the hash of a test file's inputs, and a function that finds an input that has been edited since.
   * @param {string} file Relative to the repository root.
   */
  of(file) {
    const readsAll = occursInTests(readsRepository, [join(root, file)]);
    const inputs = this.#all.filter(({ path, isCode }) => readsAll || isCode || path === file);
    return {
      hash: hash(inputs.map((input) => input.hash)),
      findEdited: () => inputs.find((input) => modifiedAt(input.path) !== input.modifiedAt)?.path,
    };
  }
}
