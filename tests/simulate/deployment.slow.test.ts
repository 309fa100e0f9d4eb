import { describe, expect, test } from 'vitest';
import { simulateDeployment } from './deployment/simulation.js';
import type { Scenario } from './deployment/world.js';
import { failureOf, failureWithThreeVoters, gateScenarios } from './deployment-cases.js';

describe('a deployment keeps its guarantees', () => {
  test('when its only instance crashes', async () => {
    expect(await failureOf('crashes', 3, { instances: 1, platform: 'seeds', storage: 'memory' })).toBeUndefined();
  });

  test.each(gateScenarios)('in %s', async (name) => {
    expect(await failureWithThreeVoters(name, 1)).toBeUndefined();
  });
});

test('voters that restart just after the survivors have agreed to heal join the healed cluster', async () => {
  const script: Scenario = async (world) => {
    await world.growTo(3);
    world.excuse(Infinity);
    const survivor = world.leader!;
    const victims = world.voters.filter((voter) => voter !== survivor);
    const oldUuid = survivor.status!.clusterUuid;
    for (const victim of victims) victim.crash();
    world.clusters.allowed++;
    for (const { address } of victims) world.start({ address });
    await new Promise<void>((resolve) => (world.onLogged = (event) => event === 'cluster_forming' && resolve()));
    const returned = victims.map((victim) => world.restart(victim, world.newAddress(), true));
    world.onLogged = (_, { id, status, view }) =>
      world.check(view.role !== 'leader' || status?.clusterUuid !== oldUuid, () => `${id} leads the old cluster`);
    await world.serving(world.bounds.healMs);
    await world.settle();
    expect(survivor.events).toContain('cluster_healed');
    for (const { events } of returned) expect(events).toContain('cluster_replaced');
  };
  const fixed = {
    family: 'scratch',
    platform: 'exact',
    storage: 'scratch',
    app: 'plain',
    voters: 3,
    roundTripMs: 20,
  } as const;
  expect((await simulateDeployment({ seed: 1, nodes: 3 }, fixed, script)).failure).toBeUndefined();
});

test('members with named commands run automatic checks, and stop with a snapshot', async () => {
  const plan = { family: 'scripts', opening: 'simultaneousStarts', scenarios: ['rollingRestarts'] } as const;
  const { failure, counts } = await simulateDeployment(
    { seed: 1, nodes: 3 },
    { ...plan, voters: 3, storage: 'directory', app: 'plain', hasNamedCommands: true },
  );
  expect(failure).toBeUndefined();
  expect(counts['autoChecks']).toBeGreaterThan(0);
  expect(counts['finalSnapshots']).toBeGreaterThan(0);
});

test('a seed repeats its run exactly', async () => {
  const options = { seed: 1, nodes: 2, onlyFaults: [] };
  expect((await simulateDeployment(options)).hash).toBe((await simulateDeployment(options)).hash);
});

test('an outage of 30 s counts as an overload, but the refusals end within a timeout of the recovery', async () => {
  const script: Scenario = async (world) => {
    await world.growTo(3);
    world.excuse(world.bounds.recoveryMs);
    await world.demandProgress();
    const unblock = world.network.block(() => true);
    world.excuse(Infinity);
    await world.sleep(30_000);
    unblock();
    world.excuse(world.bounds.recoveryMs);
    await world.demandProgress();
  };
  const fixed = { family: 'outages', instances: 3, voters: 3, app: 'none', gapMs: 100, roundTripMs: 300 } as const;
  const { failure, log } = await simulateDeployment({ seed: 1, log: true }, fixed, script);
  expect(failure).toBeUndefined();
  expect(log.some((line) => line.includes('the cluster is overloaded'))).toBe(true);
});
