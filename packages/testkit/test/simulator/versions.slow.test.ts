import { expect, test } from 'vitest';
import { isLong } from '../../../../tests/support/tier.js';
import { simulateDeployment } from '../../src/simulator/deployment/simulation.js';
import { simulateVersions } from '../../src/simulator/node/simulation.js';

test('nodes agree on versions, times and alarms through deploys, rollbacks and faults', async () => {
  const missing = new Set(['switchesInFaultPhase', 'rollbacks', 'rollbacksRefused', 'alarmsFired']);
  // Any change to the node code changes what each seed does, so keep going until every situation has occurred.
  for (let seed = 4; seed <= 5 || (seed <= 20 && missing.size > 0); seed++) {
    const { failure, counts } = await simulateVersions({ seed, nodes: 3 });
    expect(failure, `pnpm simulate --level node-versions --nodes 3 --from ${seed} --seeds 1`).toBeUndefined();
    for (const [name, count] of Object.entries(counts)) if (count > 0) missing.delete(name);
  }
  expect([...missing]).toEqual([]);
});

const cluster = {
  family: 'scripts',
  opening: 'simultaneousStarts',
  storage: 'memory',
  app: 'versioned',
  voters: 3,
} as const;

const incidents = isLong ? ['majoritiesReplaced', 'survivorsReturn', 'crashLoops', 'partitions'] : [];

test.for(['none', ...incidents])('a deployment reaches the newest version, with the incident %s', async (name) => {
  const scenarios = name === 'none' ? [] : [name];
  const { failure, counts } = await simulateDeployment({ seed: 1, nodes: 3 }, { ...cluster, scenarios });
  expect(failure).toBeUndefined();
  expect(Object.keys(counts)).toEqual(expect.arrayContaining(['migrationsTo3', 'alarmsFired']));
});
