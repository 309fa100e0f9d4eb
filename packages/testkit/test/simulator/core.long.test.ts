import { describe, expect, it } from 'vitest';
import { seed as firstSeed } from '../../../../tests/support/seed.js';
import { simulateMany } from '../../src/index.js';
import { CoreCoverage } from '../../src/simulator/core/coverage.js';
import { simulateCore } from '../../src/simulator/core/simulation.js';
import { bank } from './bank.js';

/** Runs seeds `from` to `from + seeds - 1`, and adds their situations to `coverage`. */
function run(from: number, seeds: number, coverage: CoreCoverage, nodes?: number): void {
  for (let seed = from; seed < from + seeds; seed++) {
    const result = simulateCore({ seed, nodes });
    const replay = `pnpm simulate --level core --from ${seed} --seeds 1${nodes === undefined ? '' : ` --nodes ${nodes}`}`;
    if (result.failure) throw new Error(`seed ${seed} failed; to reproduce: ${replay}`, { cause: result.failure });
    coverage.add(result);
  }
}

describe('a simulated cluster', () => {
  it('stays safe under faults, converges afterward, and reaches every tracked situation', () => {
    const coverage = new CoreCoverage();
    for (let seed = 1; seed <= 1000 && coverage.missing.length > 0; seed++) run(seed, 1, coverage);
    expect(coverage.missing).toEqual([]);
  });

  it.each([1, 2, 3, 4, 5, 6, 7])('works with %i nodes', (nodes) => {
    run(firstSeed, 2, new CoreCoverage(), nodes);
  });

  it('injects only the requested faults', () => {
    const faults = (onlyFaults?: number[]): string[] =>
      simulateCore({ seed: 7, nodes: 5, onlyFaults, log: true }).log.flatMap(
        (line) => /\*\* fault (\d+):/.exec(line)?.[1] ?? [],
      );
    const all = faults();
    expect(all.length).toBeGreaterThan(1);
    expect(faults([Number(all[0])])).toEqual([all[0]]);
    expect(() => faults([999])).toThrow('invalid fault index 999 for seed 7');
  });

  it('runs in a batch, which prints the log on request', async () => {
    const lines: string[] = [];
    const batch = { level: 'core', from: 7, seeds: 1, workers: 1, printLog: true } as const;
    expect(await simulateMany(batch, (line) => lines.push(line))).toBe(0);
    const { log } = simulateCore({ seed: 7, log: true });
    expect(lines.slice(0, log.length)).toEqual(log);
    expect(lines.at(-1)).toMatch(/^1 seeds passed in /);
    expect(await simulateMany(Object.create(batch) as typeof batch, () => {})).toBe(0);
    await expect(simulateMany({ ...batch, stateMachine: bank }, () => {})).rejects.toThrow(
      'stateMachine and storage options are not supported',
    );
    await expect(simulateMany({ ...batch, level: 'cores' as 'core' }, () => {})).rejects.toThrow('invalid level');
  });

  it('produces the same run for the same seed, and a different run for another seed', () => {
    const hashes = [7, 8, 7, 8].map((seed) => simulateCore({ seed, nodes: 5 }).hash);
    expect(hashes[2]).toBe(hashes[0]);
    expect(hashes[3]).toBe(hashes[1]);
    expect(hashes[1]).not.toBe(hashes[0]);
  });
});
