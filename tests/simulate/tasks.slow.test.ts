import { expect, test } from 'vitest';
import { simulateTasks, tasksCoverage } from './tasks/simulation.js';

const MIN_RUNS = 12;
const MAX_RUNS = 100;

// Any change to the node changes what a seed does, so this takes seeds until each situation has occurred. They detect the bugs in
// tests/mutants/simulated-tasks.json.
test('tasks keep their guarantees through crashes, deploys and restores', async () => {
  const coverage = tasksCoverage();
  for (let seed = 1; seed <= MIN_RUNS || (coverage.missing.length > 0 && seed <= MAX_RUNS); seed++) {
    const result = await simulateTasks({ seed });
    expect(result.failure, `pnpm simulate --level tasks --from ${seed} --seeds 1`).toBeUndefined();
    coverage.add(result);
  }
  expect(coverage.missing).toEqual([]);
});

test('a seed reproduces its run, and restores the globals', async () => {
  const globals = (): unknown[] => [Reflect.get(Math, 'random'), Reflect.get(crypto, 'randomUUID')];
  const before = globals();
  const first = await simulateTasks({ seed: 1, log: true });
  expect(await simulateTasks({ seed: 1, log: true })).toEqual(first);
  expect(globals()).toEqual(before);
});
