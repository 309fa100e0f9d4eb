import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { startInstance } from './embedded.mjs';
import { againstFlag, checkoutsOf, comparisonOf, rotated } from './harness/compare.mjs';
import { count, positive } from './harness/flags.mjs';
import { kill } from './harness/processes.mjs';

export const description = `Measures restarts after many small writes. One process calls joinCluster with default settings, writes
keys with 256-byte values and a TTL, takes a snapshot, and increments counters as fast as it can. It is then killed. One copy of its
directory is measured as it is, one after a clean stop, and one after running idle and being killed again. Each restart lasts from
joinCluster to the first write, in a new process.`;

export const flags = {
  against: againstFlag,
  keys: count(300_000, 'number of keys'),
  increments: count(700_000, 'number of increments'),
  idle: positive(115, 'seconds without writes before the second crash'),
  rounds: count(3, 'restarts from each directory'),
};

/**
 * @param {import('./harness/flags.mjs').Values<typeof flags>} values
 * @param {string} root
 */
export async function run({ against, keys, increments, idle, rounds }, root) {
  const builds = [...checkoutsOf(against, root)].map(([name, checkout], at) => ({
    name,
    /**
     * @param {string} label
     * @param {string} [from] The label of a directory to copy.
     */
    async start(label, from) {
      const directory = join(root, `${at}-${label}`);
      rmSync(directory, { recursive: true, force: true });
      if (from !== undefined) cpSync(join(root, `${at}-${from}`), directory, { recursive: true });
      const instance = await startInstance(pathToFileURL(join(checkout, 'packages/embedded/dist/index.js')).href);
      return { ...instance, ms: await instance.call('join', { directory }) };
    },
  }));
  /** @type {Record<string, Record<string, number[]>>} */
  const samples = {};
  /** @type {(figure: string, build: string, ms: number) => void} */
  const note = (figure, build, ms) => void ((samples[figure] ??= {})[build] ??= []).push(ms);

  for (const { name, start } of builds) {
    const writer = await start('crash');
    await writer.call('fill', { keys, ttlMs: 86_400_000 });
    await writer.call('snapshot');
    // The first call may have returned a snapshot that was already in progress.
    await writer.call('snapshot');
    await writer.call('increment', increments);
    await kill([writer.child]);
    const stopping = await start('stop', 'crash');
    note('clean stop (ms)', name, await stopping.call('close'));
    await kill([stopping.child]);
  }
  const idlers = [];
  for (const { start } of builds) idlers.push((await start('idle', 'crash')).child);
  await sleep(1000 * idle);
  await kill(idlers);

  const endings = { stop: 'a clean stop', idle: 'a later crash', crash: 'an immediate crash' };
  for (let round = 0; round < rounds; round++) {
    for (const [label, ending] of Object.entries(endings)) {
      for (const { name, start } of rotated(builds, round)) {
        const { child, ms } = await start('restart', label);
        note(`restart after ${ending} (ms)`, name, ms);
        await kill([child]);
      }
    }
  }
  return { results: Object.entries(samples).map(([figure, byBuild]) => ({ figure, ...comparisonOf(byBuild) })) };
}
