import { describe, expect, test } from 'vitest';
import { outages } from '../../src/simulator/deployment/scenarios/outages.js';
import { simulateDeployment } from '../../src/simulator/deployment/simulation.js';
import { failureOf, scenarioNames } from './deployment-cases.js';

describe('a deployment keeps its guarantees', () => {
  test.each(scenarioNames)('in %s', async (name) => {
    const hasDirectories =
      name in outages || ['switchesToDiscovery', 'leavesAfterSwitch', 'rollingRestarts', 'fullRestarts'].includes(name);
    expect(
      await failureOf(name, 1, { instances: 3, voters: 3, storage: hasDirectories ? 'directory' : 'memory' }),
    ).toBeUndefined();
  });
});

test('a seed repeats its run exactly', async () => {
  const options = { seed: 1, nodes: 2, onlyFaults: [] };
  expect((await simulateDeployment(options)).hash).toBe((await simulateDeployment(options)).hash);
});
