import { BaseSequencer } from 'vitest/node';

/** @import { TestSpecification } from 'vitest/node' */

/** Decides which test files belong to a shard, and in which order they run. */
export class Sequencer extends BaseSequencer {
  /**
   * Assigns the files of each tier round-robin, so that the expensive files of one folder go to different shards.
   * @override
   * @param {TestSpecification[]} files
   */
  async shard(files) {
    const { index = 1, count = 1 } = this.ctx.config.shard ?? {};
    /** @param {TestSpecification} file */
    const keyOf = ({ moduleId }) => `${/\.(slow|long)\.test\.ts$/.exec(moduleId)?.[1] ?? 'quick'} ${moduleId}`;
    return files.toSorted((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1)).filter((_, at) => at % count === index - 1);
  }

  /**
   * Spreads the background tests among the tests on the real clock, whose idle time they use. The files of `shared`
   * stay together at the end, because Vitest reuses a process only for consecutive files.
   * @override
   * @param {TestSpecification[]} files
   */
  async sort(files) {
    const sorted = await super.sort(files);
    const others = sorted.filter(({ project }) => project.name !== 'background');
    // The model checker takes the longest.
    const background = sorted
      .filter((file) => !others.includes(file))
      .toSorted((a, b) => Number(b.moduleId.includes('/explore.')) - Number(a.moduleId.includes('/explore.')));
    const gap = others.filter(({ project }) => project.name !== 'shared').length / (background.length + 1);
    for (const [index, file] of background.entries()) others.splice(index + Math.floor(index * gap), 0, file);
    return others;
  }
}
