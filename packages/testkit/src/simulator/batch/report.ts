import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { writeHistory } from '../../checker/history.js';
import type { SituationCounter } from '../shared/coverage.js';
import type { RunResult } from '../shared/options.js';
import { execute } from './levels.js';
import type { Levels, Run } from './levels.js';
import { shrink } from './shrink.js';

/** Number of log lines to print. The file contains all of them. */
const LAST_LINES = 40;

/** The coverage counters shown on the last line of a summary, if the simulation level tracks them. */
const highlights = {
  leaderChanges: 'leader changes',
  snapshotsInstalled: 'snapshot installs',
  jointPhases: 'joint phases',
  writesTorn: 'torn writes',
};

export interface Totals {
  seeds: number;
  steps: number;
  virtualMs: number;
  operations: number;
  longestRecovery?: { readonly ms: number; readonly seed: number };
}

/** Shrinks a failure and reports its last events, the files with the whole log and history, and how to reproduce it. */
export async function failureReport(
  levels: Levels,
  options: Run,
  failed: RunResult,
  folder: string,
  command: string | undefined,
): Promise<string[]> {
  const { faults, result } = await shrink(levels, options, failed);
  const { log, history } = await execute(levels, { ...options, onlyFaults: faults, log: true });
  mkdirSync(folder, { recursive: true });
  const write = (name: string, text: string): string => {
    const path = join(folder, `simulation-${options.seed}${name}`);
    writeFileSync(path, text);
    return path;
  };
  const logPath = write('.log', `${log.join('\n')}\n`);
  return [
    ...log.slice(-LAST_LINES),
    `seed ${options.seed} failed: ${failed.failure?.stack ?? failed.failure?.message}`,
    `with ${faults.length} of ${failed.plannedFaults} faults: ${result.failure?.message}`,
    ...log.filter((line) => / \*\* (?:end of )?fault \d+: /.test(line)),
    `event log: ${logPath}`,
    ...(history ? [`client history: ${write('.history.jsonl', writeHistory(history))}`] : []),
    ...(options.level === 'core' ? [`to visualize: pnpm playground '${pageLink(options, faults)}'`] : []),
    `to reproduce: ${replay(options, faults, command)}`,
  ];
}

/** Returns the URL that replays a core-level run on the web page. */
export function pageLink({ seed, nodes }: Run, faults: readonly number[]): string {
  return `#seed=${seed}${nodes === undefined ? '' : `&nodes=${nodes}`}&faults=${faults.join() || 'none'}`;
}

/**
 * Returns the command, or the call of `simulate`, that reproduces a run. `faults` is undefined if the run had all
 * planned faults.
 */
export function replay(
  { level, seed, nodes, checkpoints }: Run,
  faults: readonly number[] | undefined,
  command: string | undefined,
): string {
  if (command === undefined) {
    const settings =
      (nodes === undefined ? '' : `nodes: ${nodes}, `) + (checkpoints === true ? 'checkpoints: true, ' : '');
    const only = faults === undefined ? '' : `onlyFaults: [${faults.join(', ')}], `;
    if (level === 'core')
      return `simulateMany({ level: 'core', from: ${seed}, seeds: 1, ${settings}${only}printLog: true }, …)`;
    return `simulate({ seed: ${seed}, ${settings}${only}log: true, … })`;
  }
  const settings = (nodes === undefined ? '' : ` --nodes ${nodes}`) + (checkpoints === true ? ' --checkpoints' : '');
  const only = faults === undefined ? '' : ` --faults ${faults.join() || 'none'}`;
  return `${command}${level === 'node' ? '' : ` --level ${level}`} --from ${seed} --seeds 1${settings}${only}`;
}

/**
 * Summarizes a batch: faults by feature, the count of each situation, the situations that never occurred, and totals.
 */
export function summary(totals: Totals, coverage: SituationCounter, seconds: number): string[] {
  const { counts, missing } = coverage;
  const { longestRecovery: longest } = totals;
  const hoursPerMinute = totals.virtualMs / 3_600_000 / (seconds / 60);
  return [
    ...coverage.table(),
    ...(missing.length > 0 ? [`not covered: ${missing.join(', ')}`] : []),
    [
      `${totals.seeds} seeds passed in ${seconds.toFixed(1)} s`,
      `${hoursPerMinute.toFixed(2)} simulated hours per minute`,
      `${Math.round(totals.steps / seconds)} events per second`,
      ...Object.entries(highlights).flatMap(([name, label]) => (name in counts ? `${counts[name]} ${label}` : [])),
      ...(longest ? [`longest recovery ${Math.round(longest.ms)} ms (seed ${longest.seed})`] : []),
      ...(totals.operations > 0 ? [`${totals.operations} operations checked`] : []),
    ].join(', '),
  ];
}
