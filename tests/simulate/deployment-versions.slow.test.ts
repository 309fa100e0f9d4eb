import { expect, test } from 'vitest';
import { simulateDeployment } from './deployment/simulation.js';
import type { Scenario } from './deployment/world.js';

const cluster = {
  family: 'scripts',
  opening: 'simultaneousStarts',
  storage: 'memory',
  app: 'versioned',
  voters: 3,
} as const;

test('a deployment reaches the newest version', async () => {
  const { failure, counts } = await simulateDeployment({ seed: 1, nodes: 3 }, { ...cluster, scenarios: [] });
  expect(failure).toBeUndefined();
  expect(Object.keys(counts)).toEqual(expect.arrayContaining(['migrationsTo3', 'alarmsFired']));
});

test('a healed cluster does not switch to a version that one of the survivors lacks', async () => {
  const script: Scenario = async (world) => {
    const versions = world.versions!;
    versions.release = { version: 1, isHeld: false };
    await world.growTo(3);
    const victims = world.running;
    const old = world.start();
    await world.ready([old]);
    versions.release = { version: 2, isHeld: false };
    const upgraded = world.start();
    await world.ready([upgraded]);
    world.excuse(Infinity);
    // The survivor with the longest log heals the cluster.
    const reconnect = world.network.isolate([old]);
    await upgraded.client!.write();
    for (const victim of victims) victim.crash();
    await world.sleep(100);
    reconnect();
    world.clusters.allowed++;
    for (const { address } of victims) world.start({ address });
    await world.serving(world.bounds.healMs);
    expect(world.leader).toBe(upgraded);
    expect(upgraded.status?.stateMachineVersion).toMatchObject({ active: 1, waitingFor: [old.id] });
  };
  expect((await simulateDeployment({ seed: 1, nodes: 3 }, cluster, script)).failure).toBeUndefined();
});
