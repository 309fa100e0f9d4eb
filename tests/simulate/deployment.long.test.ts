import { describe, expect, test } from 'vitest';
import { swept } from '../support/tier.js';
import { simulateDeployment } from './deployment/simulation.js';
import { failureOf, scenarioNames } from './deployment-cases.js';

/** Scenarios that draw one of many variants need more seeds. They are not sampled, because few variants reach each rule. */
const seeds: Record<string, number> = { isolations: 20, majoritiesCutOff: 16, majoritiesReplaced: 12, staleRecords: 8 };

test.each(scenarioNames)('a deployment keeps its guarantees in the variants of %s', async (name) => {
  const all = Array.from({ length: seeds[name] ?? 4 }, (_, index) => index + 1);
  for (const seed of name in seeds ? all : swept(all))
    expect(await failureOf(name, seed), `seed ${seed}`).toBeUndefined();
});

describe('a deployment keeps its guarantees', () => {
  test.each([
    ['crashes', { instances: 7, platform: 'partial', storage: 'memory' }],
    ['locksResume', { instances: 5, advertisesNames: true, app: 'plain', storage: 'memory' }],
  ] as const)('in %s with %j', async (name, fixed) => {
    expect(await failureOf(name, 3, fixed)).toBeUndefined();
  });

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
    ['a replacement restarts at the former address of the only voter', 949],
    ['a majority restarts while every seed is down', 824_214_727],
  ])('with scratch directories when %s (seed %i)', async (_, seed) => {
    expect((await simulateDeployment({ seed }, { storage: 'scratch' })).failure).toBeUndefined();
  });
});
