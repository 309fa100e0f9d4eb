import { mkdtempSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { startChild } from '../scripts/child.mjs';
import { buildFlag, count, pattern, positive, UsageError } from './harness/flags.mjs';
import { isBuilt, kill, root, track, workerProgram } from './harness/processes.mjs';
import { groups } from './survey/groups.mjs';

/** @import { Result, Settings } from './survey/measuring.mjs' */

export const description = `Measures the CPU time of each feature, through each interface, on a small and a large input. Each ratio is to a
baseline that does the same job in the same process, usually with a Map of JSON texts. A node and its client share a process,
so a figure includes both, but no replication unless the group's name says so. The report ends with the largest ratios, and
with the cases whose cost grows faster than their input. The groups are:

${Object.keys(groups)
  .map((name) => `  ${name}`)
  .join('\n')}`;

export const flags = {
  build: buildFlag,
  groups: pattern('run only the groups that match'),
  only: pattern('run only the cases that match'),
  rounds: count(12, 'most samples of a case; sampling ends after two rounds without a gain'),
  seconds: positive(0.1, 'CPU time of each sample'),
};

const WORST_CASES = 10;
/** A case is listed if an element of the large input costs this many times as much as an element of the small one. */
const MIN_GROWTH = 1.5;
const GROUP_TIMEOUT_MS = 1_200_000;

/** @type {(values: import('./harness/flags.mjs').Values<typeof flags>, directory: string) => Promise<import('./harness/report.mjs').Report>} */
export async function run({ build = root, groups: selected, only, rounds, seconds }, directory) {
  if (!isBuilt(build)) throw new UsageError(`${build} is not a built checkout`);
  /** @type {Result[]} */
  const results = [];
  const failures = [];
  for (const group of Object.keys(groups).filter((name) => new RegExp(selected).test(name))) {
    console.error(`measuring ${group}`);
    const scratch = mkdtempSync(join(directory, 'group-'));
    try {
      await runGroup({ checkout: resolve(build), directory: scratch, group, only, rounds, seconds }, results);
    } catch (error) {
      failures.push(`${group}: ${String(error)}`);
    }
    rmSync(scratch, { recursive: true, force: true });
  }
  if (results.length + failures.length === 0) throw new UsageError('no case matches --groups and --only');

  const large = results.flatMap((result) => {
    const small = results.find(({ group, name }) => group === result.group && name === result.name) ?? result;
    const growth = result.ours / result.size / (small.ours / small.size);
    return small === result ? [] : [{ row: rowOf(result), growth }];
  });
  const worst = large.map(({ row }) => row).toSorted((a, b) => b.ratio - a.ratio);
  const growing = large.filter(({ growth }) => growth >= MIN_GROWTH);
  const tables = [
    results.map(rowOf),
    worst.slice(0, WORST_CASES).map((row, at) => ({ worst: at + 1, ...row })),
    growing.map(({ row, growth }) => ({ ...row, 'growth per element': growth })),
  ];
  return {
    results: results.map(rowOf),
    tables: tables.filter((rows) => rows.length > 0),
    notes: ['Times are microseconds of CPU time. The list of worst ratios covers only the large inputs.'],
    failures,
  };
}

/** @param {Result} result */
const rowOf = ({ group, name, size, ours, baseline, sqlite }) => ({
  group,
  case: name.replace(/\bN\b/, size.toLocaleString('en')),
  time: ours,
  baseline,
  ratio: ours / baseline,
  'ratio to SQLite': sqlite && ours / sqlite,
});

/**
 * Each group has its own process, so that it does not inherit optimized code or garbage.
 * @type {(settings: Settings, results: Result[]) => Promise<void>}
 */
async function runGroup(settings, results) {
  const { call, child } = startChild(workerProgram('survey-group'), [JSON.stringify(settings)], {
    // Without V8's background threads, the figures depend much less on the machine's load.
    execArgv: ['--single-threaded'],
    onEvent: (result) => void results.push(result),
  });
  track(child);
  const timer = setTimeout(() => child.kill('SIGKILL'), GROUP_TIMEOUT_MS);
  try {
    await call('run');
  } finally {
    clearTimeout(timer);
    await kill([child]);
  }
}
