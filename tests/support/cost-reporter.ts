import { mkdirSync, writeFileSync } from 'node:fs';
import type { Reporter, TestModule } from 'vitest/node';

const minCostMs = 1000;
const reports = new URL('../../reports/', import.meta.url);
const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;

interface Cost {
  readonly name: string;
  readonly ms: number;
}

const totalMs = (costs: readonly Cost[]): number => costs.reduce((sum, { ms }) => sum + ms, 0);

function printHighest(costs: readonly Cost[], count: number, heading: (total: string) => string): void {
  const highest = costs.filter(({ ms }) => ms >= minCostMs).toSorted((a, b) => b.ms - a.ms);
  if (highest.length === 0) return;
  console.log(`\n${heading(seconds(totalMs(costs)))}`);
  for (const { name, ms } of highest.slice(0, count)) console.log(`${seconds(ms).padStart(9)}  ${name}`);
}

function durationOf(module: TestModule): Cost {
  const { setupDuration, collectDuration, duration } = module.diagnostic();
  return { name: module.relativeModuleId, ms: setupDuration + collectDuration + duration };
}

/** The CPU time comes from cpu-time.ts. */
const cpuTimesOf = (module: TestModule): Cost[] =>
  [module, ...module.children.allTests()].map((part) => ({
    name: `${module.relativeModuleId} > ${part.type === 'test' ? part.fullName : '(imports, setup and teardown)'}`,
    ms: part.meta().cpuMs ?? 0,
  }));

/**
 * Prints where the time of a run went. After the whole deterministic job, it also writes the CPU time of each file to
 * `reports/durations.json`, in the format of `tests/durations.json`.
 */
export default class CostReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[]): void {
    const files = modules.map(durationOf);
    printHighest(modules.flatMap(cpuTimesOf), 20, (sum) => `The tests used ${sum} of CPU time. The most expensive:`);
    printHighest(files, 10, (sum) => `The durations of the files add up to ${sum}. The slowest:`);
    if (process.env['RAFT_RECORD_DURATIONS'] !== '1') return;
    const durations = Object.fromEntries(
      modules.map((module) => [module.relativeModuleId, Math.ceil(totalMs(cpuTimesOf(module)) / 1000)]),
    );
    const text = JSON.stringify(durations, Object.keys(durations).toSorted(), 2);
    mkdirSync(reports, { recursive: true });
    writeFileSync(new URL('durations.json', reports), `${text}\n`);
  }
}
