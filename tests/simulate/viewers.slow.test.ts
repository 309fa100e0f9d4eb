import { expect, test } from 'vitest';
import { simulateRows, simulateTables } from './deploys.js';

const levels = { rows: simulateRows, 'node-tables': simulateTables };
/** These runs have viewers, and detect the bugs in tests/mutants/time-budget-simulation.json. */
const runs = [
  { level: 'rows', seed: 3 },
  { level: 'node-tables', seed: 3 },
  { level: 'node-tables', seed: 40 },
] as const;

test('reads and subscriptions keep their guarantees beyond the time budget', async () => {
  const missing = new Set([
    'readsQueued',
    'firstResultsShared',
    'rerunsShared',
    'sharedRunsOvertaken',
    'viewersCaughtUp',
    'viewersLeftWhileBehind',
  ]);
  for (const { level, seed } of runs) {
    const { failure, counts } = await levels[level]({ seed, nodes: 3 });
    expect(failure, `pnpm simulate --level ${level} --nodes 3 --from ${seed} --seeds 1`).toBeUndefined();
    for (const [name, count] of Object.entries(counts)) if (count > 0) missing.delete(name);
  }
  expect([...missing]).toEqual([]);
});
