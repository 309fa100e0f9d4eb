import { expect, test } from 'vitest';
import { simulateConstraints } from './deploys.js';
import { constraintSituations } from './rows/model.js';

test('schemas, unique indexes and counts match their model through leader changes', async () => {
  const missing = new Set<string>([...constraintSituations, 'runsOnUncommittedRows', 'runsLost']);
  // The first four seeds detect the bugs in tests/mutants/constraints-simulation.json.
  for (let seed = 1; seed <= 4 || (seed <= 20 && missing.size > 0); seed++) {
    const { failure, counts } = await simulateConstraints({ seed, nodes: 3 });
    expect(failure, `pnpm simulate --level constraints --nodes 3 --from ${seed} --seeds 1`).toBeUndefined();
    for (const [name, count] of Object.entries(counts)) if (count > 0) missing.delete(name);
  }
  expect([...missing]).toEqual([]);
});
