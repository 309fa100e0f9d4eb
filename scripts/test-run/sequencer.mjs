import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { BaseSequencer } from 'vitest/node';
import { repositoryPath } from '../files.mjs';
import { root } from '../packages.mjs';

/** @import { TestSpecification } from 'vitest/node' */

/**
 * The CPU time of each file of the deterministic job, in seconds.
 * @type {Record<string, number>}
 */
const recorded = JSON.parse(readFileSync(join(root, 'tests/durations.json'), 'utf8'));

/** @param {TestSpecification} file */
const secondsOf = ({ moduleId }) => recorded[repositoryPath(moduleId)] ?? 0;

/** Decides in which order the test files run. */
export class Sequencer extends BaseSequencer {
  /**
   * Spreads the background tests, slowest first, among the tests on the real clock, whose idle time they use. The files
   * of `shared` stay together at the end, because Vitest reuses a process only for consecutive files.
   * @override
   * @param {TestSpecification[]} files
   */
  async sort(files) {
    const sorted = await super.sort(files);
    const others = sorted.filter(({ project }) => project.name !== 'background');
    const background = sorted.filter((file) => !others.includes(file)).toSorted((a, b) => secondsOf(b) - secondsOf(a));
    const gap = others.filter(({ project }) => project.name !== 'shared').length / (background.length + 1);
    for (const [index, file] of background.entries()) others.splice(index + Math.floor(index * gap), 0, file);
    return others;
  }
}
