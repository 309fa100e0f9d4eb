import { describe, expect, test } from 'vitest';
import { seed } from '../support/seed.js';
import { failureOf, failureWithThreeVoters, gateScenarios, scenarioNames } from './deployment-cases.js';

describe(`a deployment keeps its guarantees (seed ${seed})`, () => {
  test.each(scenarioNames.filter((name) => !gateScenarios.includes(name)))('in %s', async (name) => {
    expect(await failureWithThreeVoters(name, seed)).toBeUndefined();
  });

  test.each([
    ['crashes', { instances: 7, platform: 'partial', storage: 'memory' }],
    ['locksResume', { instances: 5, advertisesNames: true, app: 'plain', storage: 'memory' }],
    ['rollouts', { instances: 2, platform: 'cached', storage: 'directory' }],
    ['majoritiesReplaced', { instances: 3, storage: 'directory' }],
    ['majoritiesRefuse', { instances: 3, voters: 3, platform: 'exact', advertisesNames: true, storage: 'memory' }],
    ['refusingAddresses', { instances: 3, storage: 'directory' }],
  ] as const)('in %s with %j', async (name, fixed) => {
    expect(await failureOf(name, seed, fixed)).toBeUndefined();
  });
});
