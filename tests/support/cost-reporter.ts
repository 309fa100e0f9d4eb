import type { Reporter, TestModule } from 'vitest/node';

const maxLines = 20;
const minCpuMs = 1000;
const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;

/** Prints the most expensive tests, as measured by cpu-time.ts, so that a slow run can be made cheaper test by test. */
export default class CostReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[]): void {
    const costs = modules
      .flatMap((module) =>
        [module, ...module.children.allTests()].map((part) => ({
          name: `${module.relativeModuleId} > ${part.type === 'test' ? part.fullName : '(imports, setup and teardown)'}`,
          cpuMs: part.meta().cpuMs ?? 0,
        })),
      )
      .toSorted((a, b) => b.cpuMs - a.cpuMs);
    const top = costs.slice(0, maxLines).filter(({ cpuMs }) => cpuMs >= minCpuMs);
    if (top.length === 0) return;
    const totalMs = costs.reduce((sum, { cpuMs }) => sum + cpuMs, 0);
    console.log(`\nThe tests used ${seconds(totalMs)} of CPU time. The most expensive:`);
    for (const { name, cpuMs } of top) console.log(`${seconds(cpuMs).padStart(9)}  ${name}`);
  }
}
