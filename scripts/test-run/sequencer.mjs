import { readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { BaseSequencer } from 'vitest/node';
import { root } from '../packages.mjs';

/** @import { TestSpecification } from 'vitest/node' */

/**
 * The seconds that each file took in a run of the long tier. The record is committed, so that all shards agree on it.
 * @type {Record<string, number>}
 */
const recorded = JSON.parse(readFileSync(join(root, 'tests/durations.json'), 'utf8'));

/** @param {TestSpecification} file */
const secondsOf = ({ moduleId }) => recorded[relative(root, moduleId).replaceAll('\\', '/')] ?? 0;

/** @type {(files: TestSpecification[]) => TestSpecification[]} */
const slowestFirst = (files) => files.toSorted((a, b) => secondsOf(b) - secondsOf(a));

/** Decides which test files belong to a shard, and in which order they run. */
export class Sequencer extends BaseSequencer {
  /**
   * Gives each file, starting with the slowest, to the shard that has the least work so far.
   * @override
   * @param {TestSpecification[]} files
   */
  async shard(files) {
    const { index = 1, count = 1 } = this.ctx.config.shard ?? {};
    const totals = Array.from({ length: count }, () => 0);
    return slowestFirst(files.toSorted((a, b) => (a.moduleId < b.moduleId ? -1 : 1))).filter((file) => {
      const least = Math.min(...totals);
      const shard = totals.indexOf(least);
      // The extra second spreads the files that have no record.
      totals[shard] = least + secondsOf(file) + 1;
      return shard === index - 1;
    });
  }

  /**
   * Spreads the background tests, slowest first, among the tests on the real clock, whose idle time they use. The files
   * of `shared` stay together at the end, because Vitest reuses a process only for consecutive files.
   * @override
   * @param {TestSpecification[]} files
   */
  async sort(files) {
    const sorted = await super.sort(files);
    const others = sorted.filter(({ project }) => project.name !== 'background');
    const background = slowestFirst(sorted.filter((file) => !others.includes(file)));
    const gap = others.filter(({ project }) => project.name !== 'shared').length / (background.length + 1);
    for (const [index, file] of background.entries()) others.splice(index + Math.floor(index * gap), 0, file);
    return others;
  }
}
