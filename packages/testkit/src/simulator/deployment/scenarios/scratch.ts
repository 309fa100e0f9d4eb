import type { Rng } from '../../shared/rng.js';
import type { Instance } from '../instance.js';
import type { Scenario, World } from '../world.js';
import { blockingVoters } from './groups.js';

// What happens to instances with scratch directories. A crash also loses the writes that were not synced.

/** Crashes the instance, unless it is down already, and restarts it on the same disk. */
async function restartInPlace(world: World, old: Instance, downMs: number, keepsDisk = true): Promise<void> {
  old.crash();
  if (world.profile.platform !== 'healthChecked') world.listRefusing(old.address);
  await world.sleep(downMs);
  world.discovery.extra.delete(old.address);
  world.restart(old, old.address, keepsDisk);
}

/** For `lastsMs`, crashes instances just after they have logged a step. */
async function crashAtSteps(world: World, rng: Rng, lastsMs: number): Promise<void> {
  const restarts: Promise<void>[] = [];
  const rate = rng.pick([0.1, 0.3]);
  const crash = async (victim: Instance): Promise<void> => {
    await world.sleep(rng.spread(0.1, 100));
    // The scenario restarts the instances that it stops.
    if (victim.state === 'stopping') victim.crash();
    else if (victim.state !== 'down') await restartInPlace(world, victim, rng.spread(50, 5000));
  };
  world.onLogged = (_, instance) => rng.chance(rate) && restarts.push(crash(instance));
  await world.sleep(lastsMs);
  world.onLogged = undefined;
  await Promise.all(restarts);
}

export const scratch: Readonly<Record<string, Scenario>> = {
  /** Every instance keeps crashing, with a growing backoff. The cluster must keep its history and every write. */
  async releasesCrash(world, rng) {
    const crashLoop = async ({ address }: Instance): Promise<void> => {
      for (const backoffMs of [100, 10_000, 20_000]) {
        await world.sleep(rng.spread(10, 8000));
        await restartInPlace(
          world,
          world.running.find((one) => one.address === address)!,
          backoffMs,
        );
      }
    };
    // Enough instances may be running to heal the cluster while its voters are unlisted.
    if (world.profile.platform === 'healthChecked' && world.running.length > 3) world.clusters.allowed = Infinity;
    await Promise.all(world.running.map(crashLoop));
    await world.serving(world.bounds.healMs);
  },

  async majoritiesRestart(world, rng) {
    await Promise.all(blockingVoters(world, rng).map((one) => restartInPlace(world, one, rng.spread(50, 1000))));
    await world.serving(5000);
  },

  /** Some or all instances leave and start again. The last one keeps the data. */
  async crashesWhileLeaving(world, rng) {
    const leaving = rng.shuffled(world.running).slice(0, rng.whole(1, world.running.length));
    const leave = async (instance: Instance): Promise<void> => {
      await world.stop([instance]);
      await restartInPlace(world, instance, rng.spread(50, 5000));
    };
    await Promise.all([crashAtSteps(world, rng, 6000), ...leaving.map(leave)]);
    await world.serving(world.bounds.healMs);
  },

  /** All instances stop, and restart at each other's addresses. The one that has the last writes is late. */
  async addressesRotate(world, rng) {
    await world.growTo(4);
    const old = rng.shuffled(world.running);
    for (const instance of old) await world.stop([instance]);
    for (const [at, instance] of old.entries()) {
      // If it is unlisted for much longer, the others start a new cluster without its data.
      if (at === old.length - 1) await world.sleep(rng.between(5000, 12_000));
      world.restart(instance, old[(at + 1) % old.length]!.address, true);
    }
    await world.serving(world.bounds.healMs);
  },

  async crashesWhileHealing(world, rng) {
    world.clusters.allowed = Infinity;
    await Promise.all(blockingVoters(world, rng).map((one) => restartInPlace(world, one, 500, false)));
    await crashAtSteps(world, rng, 12_000);
    await world.serving(2 * world.bounds.healMs);
  },

  /** The voters return with their directories while or after their replacements heal the cluster. */
  async directoriesReturn(world, rng) {
    world.clusters.allowed = Infinity;
    const victims = rng.pick([world.voters, blockingVoters(world, rng)]);
    for (const victim of victims) victim.crash();
    for (const { address } of victims) world.start(world.discovery.seeds?.includes(address) ? { address } : {});
    await world.sleep(rng.between(14_000, 20_000) + world.profile.cacheMs);
    for (const victim of victims) world.restart(victim, world.newAddress(), true);
    await crashAtSteps(world, rng, rng.pick([0, 5000]));
    await world.serving(2 * world.bounds.healMs);
  },
};
