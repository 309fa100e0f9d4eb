import { describe, expect, test } from 'vitest';
import type { Choices } from './deployment/draw.js';
import type { Instance } from './deployment/instance.js';
import { except, restrict } from './deployment/scenarios/groups.js';
import { scratch } from './deployment/scenarios/scratch.js';
import { simulateDeployment } from './deployment/simulation.js';
import type { Scenario, World } from './deployment/world.js';

// Situations that few random deployments reach. Each script fixes the profile and the steps, so the seed only varies the
// delays. The world fails a run that loses a write, has two leaders, or forms a cluster that the script has not allowed.

const profile: Choices = {
  family: 'scripts',
  opening: 'simultaneousStarts',
  storage: 'memory',
  app: 'none',
  instances: 3,
  voters: 3,
  removeAfterMs: 10_000,
  ttlMs: 5000,
  roundTripMs: 5,
  hasNamedCommands: true,
};

async function play(choices: Choices, script: Scenario): Promise<void> {
  const { failure, log } = await simulateDeployment({ seed: 1, log: true }, { ...profile, ...choices }, script);
  expect(failure && log.slice(-40).join('\n')).toBeUndefined();
}

/** Starts the first instances, adds others up to `count`, and makes a write that must survive. Returns the first ones. */
async function deploy(world: World, count: number = world.profile.instances): Promise<Instance[]> {
  await world.growTo(world.profile.instances);
  const founders = world.running;
  await world.growTo(count);
  await world.serving(0);
  world.clusters.expectNoMore(world.leader!);
  world.excuse(Infinity);
  return founders;
}

function replaceInPlace(world: World, victims: readonly Instance[]): void {
  for (const victim of victims) victim.crash();
  for (const { address } of victims) world.start({ address });
}

async function expectHealing(world: World): Promise<void> {
  world.clusters.allowed++;
  await world.serving(world.bounds.healMs);
  await world.settle();
  expect(world.running.some(({ events }) => events.has('cluster_healed'))).toBe(true);
}

describe('a cluster heals with its data', () => {
  test('once the survivor can take a snapshot', () =>
    play({ app: 'unsnapshottable' }, async (world) => {
      const [survivor, ...victims] = await deploy(world);
      world.canSnapshot = false;
      survivor!.events.clear();
      replaceInPlace(world, victims);
      await world.sleep(15_000);
      expect([survivor!.state, world.leader]).toEqual(['ready', undefined]);
      expect(survivor!.events).toContain('healing_failed');
      expect(survivor!.events).not.toContain('cluster_forming');
      world.canSnapshot = true;
      await expectHealing(world);
    }));

  test('if all seeds restart empty, and only an unlisted instance has the data', () =>
    play({ platform: 'seeds' }, async (world) => {
      replaceInPlace(world, await deploy(world, 4));
      await expectHealing(world);
    }));

  test('if all listed instances restart empty before DNS lists the instance that has the data', () =>
    play({}, async (world) => {
      const founders = await deploy(world);
      const address = world.newAddress();
      world.discovery.omitted.add(address);
      await world.ready([world.start({ address })]);
      await world.serving(0);
      replaceInPlace(world, founders);
      await expectHealing(world);
    }));

  test('although a removed instance stays in DNS', () =>
    play({}, async (world) => {
      const founders = await deploy(world, 4);
      const dead = except(world.running, founders)[0]!;
      world.network.isolate([dead]);
      dead.crash();
      world.discovery.extra.add(dead.address);
      const isRemoved = (): boolean => founders.every(({ status }) => !status!.membership.addresses[dead.id]);
      await world.until('the dead member to be removed', 30_000, isRemoved);
      await world.sleep(2000);
      replaceInPlace(world, founders.slice(1));
      await expectHealing(world);
    }));
});

describe('instances that are isolated and dropped from DNS join the healed cluster', () => {
  async function isolateAndReplace(world: World, victims: Instance[], lookups: Instance[] | 'fail'): Promise<void> {
    const reconnect = world.network.isolate(victims);
    restrict(world, victims, lookups);
    for (const { address } of victims) world.discovery.omitted.add(address);
    world.clusters.givenUp = victims;
    world.clusters.allowed++;
    world.startMany(victims.length);
    await world.serving(world.bounds.healMs, except(world.running, victims));
    expect(victims.some(({ view }) => view.role === 'leader')).toBe(world.clusters.maySplit);
    reconnect();
    world.discovery.clear();
    await world.serving(world.bounds.healMs);
    for (const { events } of victims) expect(events).toContain('cluster_replaced');
  }

  const majorityOf = ({ leader, voters }: World): Instance[] => [leader!, except(voters, [leader!])[0]!];

  test('the leader of two, which stops leading first', () =>
    play({ instances: 2 }, async (world) => {
      await deploy(world);
      await isolateAndReplace(world, [world.leader!], 'fail');
    }));

  test('two voters of three, which stop leading first', () =>
    play({}, async (world) => {
      await deploy(world);
      await isolateAndReplace(world, majorityOf(world), 'fail');
    }));

  test('two voters of three, which keep serving because their lookups list only them', () =>
    play({}, async (world) => {
      await deploy(world);
      world.clusters.maySplit = true;
      await isolateAndReplace(world, majorityOf(world), majorityOf(world));
    }));
});

describe('permanent instances do not form a second cluster', () => {
  test('if the only seed is replaced with an empty directory', () =>
    play({ storage: 'directory', platform: 'seeds', instances: 1 }, async (world) => {
      replaceInPlace(world, await deploy(world, 3));
      await world.serving(world.bounds.healMs);
    }));

  test('while the founders of the first are silent for longer than removeAfterMs', () =>
    play({ storage: 'directory' }, async (world) => {
      const [common, ...rest] = world.startMany(5) as [Instance, ...Instance[]];
      const [first, second] = [rest.slice(0, 2), rest.slice(2)];
      restrict(world, [common, ...first], [common, ...first]);
      restrict(world, second, [common, ...second]);
      await world.until('a confirmation', 10_000, () => common.events.has('cluster_forming'), 1);
      restrict(world, [common], [common, ...second]);
      const reconnect = world.network.isolate(first);
      await world.sleep(3 * world.profile.removeAfterMs);
      expect(common.events).toContain('formation_abandoned');
      for (const { events } of second) expect(events).not.toContain('cluster_forming');
      reconnect();
      world.discovery.clear();
      await world.settle();
    }));
});

describe('with scratch directories', () => {
  test('an instance that has left logs no warning when it restarts and replays its removal', () =>
    play({ storage: 'scratch' }, async (world) => {
      await deploy(world, 4);
      const leaver = except(world.voters, [world.leader!])[0]!;
      await world.stop([leaver], { leave: true });
      world.isPlanned = true;
      const restarted = world.restart(leaver, leaver.address, true);
      await world.ready([restarted]);
      expect(restarted.events).toContain('removed');
    }));

  test('a majority that has no seed waits until the seeds have restarted too', () =>
    play({ storage: 'scratch', platform: 'seeds', advertisesNames: true }, async (world, rng) => {
      const seeds = await deploy(world, 6);
      await world.stop(seeds, { leave: true });
      for (const { address } of seeds) world.start({ address });
      await world.settle();
      expect(world.voters.filter(({ address }) => world.discovery.seeds!.includes(address))).toEqual([]);
      await scratch['stopsTogether']!(world, rng);
    }));
});
