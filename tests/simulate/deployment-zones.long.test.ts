import { expect, test } from 'vitest';
import { seed } from '../support/seed.js';
import { isExhaustive } from '../support/tier.js';
import type { Rng } from '../../packages/testkit/src/simulator/shared/rng.js';
import { must } from '../../packages/testkit/src/simulator/shared/violation.js';
import type { Instance } from './deployment/instance.js';
import { simulateDeployment } from './deployment/simulation.js';
import type { Scenario, World } from './deployment/world.js';

const zones = ['a', 'b', 'c'];

const inZone = (instances: readonly Instance[], name: string): Instance[] =>
  instances.filter(({ options }) => options.zone === name);

const isSpread = ({ voters, profile }: World): boolean =>
  zones.every((zone) => 2 * inZone(voters, zone).length < profile.voters);

async function spread(world: World): Promise<void> {
  await world.settle();
  world.clusters.expectNoMore(world.leader!);
  world.excuse(world.bounds.recoveryMs);
  await world.until('the voters to be spread across the zones', 30_000, () => isSpread(world));
  await world.demandProgress();
  await world.settle();
}

/** Each zone crashes or is cut off. The others must serve after one election, and without healing. */
async function loseEachZone(world: World, rng: Rng): Promise<void> {
  for (const zone of rng.shuffled(zones)) {
    const lost = inZone(world.running, zone);
    const others = world.running.filter((one) => !lost.includes(one));
    world.note(`** zone ${zone} is lost`);
    world.excuse(Infinity);
    const reconnect = rng.chance(0.5) ? world.network.isolate(lost) : undefined;
    if (reconnect === undefined) for (const one of lost) one.crash();
    await world.until('a leader in another zone', world.bounds.electionMs, () => others.includes(world.leader!));
    await world.serving(world.bounds.recoveryMs, others);
    await world.sleep(rng.spread(1000, 1.5 * world.profile.removeAfterMs));
    await world.serving(0, others);
    if (reconnect === undefined) for (const one of lost) world.restart(one, world.newAddress());
    else reconnect();
    await spread(world);
  }
}

/** A whole run, with two instances in each of three zones. Two of the three founders share a zone. */
const zoneLosses: Scenario = async (world, rng) => {
  for (const wave of ['aab', 'bcc']) await world.ready(wave.split('').map((zone) => world.start({ zone })));
  await spread(world);
  await loseEachZone(world, rng);

  // Leadership may move, but every call must succeed within a second, and nothing may log a warning.
  world.excuse(Infinity);
  world.isPlanned = true;
  world.deadBeforePlan = world.instances.filter(({ state }) => state === 'down').map(({ id }) => id);
  for (const old of rng.shuffled(world.running)) {
    await world.ready([world.start({ zone: old.options.zone })]);
    await world.stop([old]);
    must(isSpread(world), () => `the successor of ${old.id} gives its zone a majority`);
  }
  world.isPlanned = false;
  await spread(world);
  await loseEachZone(world, rng);

  const voters = (): string => world.voters.map(({ id }) => id).join();
  const before = voters();
  world.onLogged = (event) => world.check(event !== 'zone_majority', () => 'a leader warns about spread voters');
  await world.sleep(40_000);
  must(voters() === before, () => 'the voters keep changing');
};

const defaults = { removeAfterMs: 60_000, timing: { electionTimeoutMs: { min: 500, max: 1000 } } };

const cases = [
  ['directory', 3],
  ['memory', 3],
  ['scratch', 3],
  ['directory', 5],
] as const;

test.each(cases.filter((_, at) => isExhaustive || at % 2 === seed % 2))(
  'writes continue when each zone is lost, before and after a rolling deploy (%s, %i voters)',
  async (storage, voters) => {
    const choices = { ...defaults, family: 'scripts', app: 'none', storage, voters } as const;
    const { failure, log } = await simulateDeployment({ seed, nodes: 6, log: true }, choices, zoneLosses);
    expect(failure && [log[0], ...log.slice(-40)].join('\n')).toBeUndefined();
  },
);
