import { expect, test } from 'vitest';
import { isLong } from '../../../../tests/support/tier.js';
import { simulateDeployment } from '../../../../tests/simulate/deployment/simulation.js';
import type { Scenario } from '../../../../tests/simulate/deployment/world.js';
import { simulateEdits, simulateTables, simulateVersions } from '../../src/simulator/node/simulation.js';

test('nodes agree on versions, times and alarms through deploys, rollbacks and faults', async () => {
  const missing = new Set(['switchesInFaultPhase', 'rollbacks', 'rollbacksRefused', 'alarmsFired']);
  // Any change to the node code changes what each seed does, so keep going until every situation has occurred.
  for (let seed = 7; seed <= 23 && missing.size > 0; seed++) {
    const { failure, counts } = await simulateVersions({ seed, nodes: 3 });
    expect(failure, `pnpm simulate --level node-versions --nodes 3 --from ${seed} --seeds 1`).toBeUndefined();
    for (const [name, count] of Object.entries(counts)) if (count > 0) missing.delete(name);
  }
  expect([...missing]).toEqual([]);
});

test('tables match their model while members build indexes at different speeds', async () => {
  const missing = new Set([
    'writesDuringBuild',
    'commandsWaited',
    'snapshotsDuringBuild',
    'commandsRolledBack',
    'alarmsFired',
  ]);
  for (let seed = 23; seed <= 40 && missing.size > 0; seed++) {
    const { failure, counts } = await simulateTables({ seed, nodes: 3 });
    expect(failure, `pnpm simulate --level node-tables --nodes 3 --from ${seed} --seeds 1`).toBeUndefined();
    for (const [name, count] of Object.entries(counts)) if (count > 0) missing.delete(name);
  }
  expect([...missing]).toEqual([]);
});

test('an edited command is reported, and stops only the members that started after the leader', async () => {
  const missing = new Set(['differencesLogged', 'olderMembersKeptRunning', 'snapshotsDiscarded', 'rollbacksRecovered']);
  for (let seed = 4; seed <= 30 && missing.size > 0; seed++) {
    const { failure, counts } = await simulateEdits({ seed, nodes: 3 });
    expect(failure, `pnpm simulate --level node-edits --nodes 3 --from ${seed} --seeds 1`).toBeUndefined();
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
