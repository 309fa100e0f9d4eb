import { describe, expect, test } from 'vitest';
import { outages } from '../../src/simulator/deployment/scenarios/outages.js';
import { simulateDeployment } from '../../src/simulator/deployment/simulation.js';
import { failureOf, scenarioNames } from './deployment-cases.js';

const withDirectories = new Set(['switchesToDiscovery', 'leavesAfterSwitch', 'rollingRestarts', 'fullRestarts']);

describe('a deployment keeps its guarantees', () => {
  // A change to the order of the draws gives these seeds other runs, so check them with `pnpm simulate --log` afterward.
  test.each([
    ['the state of a survivor cannot be snapshotted', 32],
    ['the seeds restart while other instances have the data', 319],
    ['all listed instances crash before DNS has caught up', 2539],
    ['the leader of two is isolated', 613],
    ['two voters of three are isolated', 342],
    ['a cluster meets its successor', 3295],
    ['a removed instance stays in DNS', 572],
    ['the only voter stops before its learners are promoted', 849],
    ['the only seed is replaced by an empty directory', 1930],
    ['a call times out just after the first election', 1347],
  ])('when %s (seed %i)', async (_, seed) => {
    expect((await simulateDeployment({ seed })).failure).toBeUndefined();
  });

  test.each([
    ['instances that have left restart during a deploy', 246],
    ['the only voter restarts while its replacement is down', 726],
  ])('with scratch directories when %s (seed %i)', async (_, seed) => {
    expect((await simulateDeployment({ seed }, { storage: 'scratch' })).failure).toBeUndefined();
  });

  test.each([
    ['crashes', { instances: 1, platform: 'seeds', storage: 'memory' }],
    ['crashes', { instances: 7, platform: 'partial', storage: 'memory' }],
    ['rollouts', { instances: 2, platform: 'cached', storage: 'directory' }],
    ['locksResume', { instances: 5, advertisesNames: true, app: 'plain', storage: 'memory' }],
    ['majoritiesReplaced', { instances: 3, storage: 'directory' }],
    ['rollingRestarts', { instances: 3, voters: 3, storage: 'directory' }],
    ['refusingAddresses', { instances: 3, storage: 'directory' }],
  ] as const)('in %s with %j', async (name, fixed) => {
    expect(await failureOf(name, 2, fixed)).toBeUndefined();
  });

  test.each(scenarioNames)('in %s', async (name) => {
    const storage = withDirectories.has(name) ? 'directory' : 'memory';
    const fixed = name in outages ? { gapMs: 50 } : ({ storage } as const);
    expect(await failureOf(name, 1, { instances: 3, voters: 3, ...fixed })).toBeUndefined();
  });
});

test('a seed repeats its run exactly', async () => {
  const options = { seed: 1, nodes: 2, onlyFaults: [] };
  expect((await simulateDeployment(options)).hash).toBe((await simulateDeployment(options)).hash);
});
