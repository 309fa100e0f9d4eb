import { expect, test } from 'vitest';
import { operatorCoverage, simulateOperator } from './operator/simulation.js';

test('the simulated operator reaches every procedure, slip and outage', async () => {
  const coverage = operatorCoverage();
  for (let seed = 1; seed <= 1000 && coverage.missing.length > 0; seed++) {
    const result = await simulateOperator({ seed });
    expect(result.failure, `pnpm simulate --level operator --from ${seed} --seeds 1`).toBeUndefined();
    coverage.add(result);
  }
  expect(coverage.missing).toEqual([]);
});
