import type { Address } from '@raft/core';
import { must } from '../../../../packages/testkit/src/simulator/shared/violation.js';
import type { Rng } from '../../../../packages/testkit/src/simulator/shared/rng.js';
import type { Instance } from '../instance.js';
import type { Scenario, World } from '../world.js';
import { blockingVoters, except } from './groups.js';

// What happens to instances with scratch or permanent directories. A crash also loses the writes that were not synced.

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

/** How long Kubernetes waits before each restart of a container that keeps crashing. */
const BACKOFF_MS = [100, 10_000, 20_000, 40_000, 80_000, 160_000, 300_000];

/** Every instance crashes a few times in a row, out of phase with the others. */
async function crashLoop(world: World, rng: Rng): Promise<void> {
  const first = rng.whole(0, BACKOFF_MS.length - 3);
  const loop = async ({ address }: Instance): Promise<void> => {
    const current = (): Instance => world.instances.findLast((one) => one.address === address)!;
    for (const backoffMs of BACKOFF_MS.slice(first, first + 3)) {
      await world.sleep(rng.spread(10, 8000));
      await restartInPlace(world, current(), backoffMs + rng.between(0, backoffMs / 10));
    }
  };
  // Enough instances may be running to heal the cluster while its voters are unlisted.
  const mayHeal = world.ephemeral && world.profile.platform === 'healthChecked' && world.running.length > 3;
  if (mayHeal) world.clusters.allowed = Infinity;
  await Promise.all(world.running.map(loop));
}

/**
 * Whether restarted instances must suspect a later cluster at the seeds, and so may not lead. It takes `bootstrapExpect`
 * addresses that are down, which is every seed, and one of them must not be a member's.
 */
function waitsForSeeds({ discovery: { seeds = [] }, ephemeral, running }: World, members: readonly Address[]): boolean {
  const areDown = running.every(({ address }) => !seeds.includes(address));
  return ephemeral && areDown && seeds.some((seed) => !members.includes(seed));
}

/** Permanent members do not heal, so these scenarios become crashes at any step of a restart. */
const healing =
  (scenario: Scenario): Scenario =>
  async (world, rng) => {
    if (world.ephemeral) {
      world.clusters.allowed = Infinity;
      await scenario(world, rng);
    } else {
      await Promise.all(blockingVoters(world, rng).map((one) => restartInPlace(world, one, 500)));
      await crashAtSteps(world, rng, 12_000);
    }
    await world.serving(2 * world.bounds.healMs);
  };

export const scratch: Readonly<Record<string, Scenario>> = {
  /** A crash loop ends without a deploy. The cluster must keep its history and every write. */
  async releasesCrash(world, rng) {
    await crashLoop(world, rng);
    await world.serving(world.bounds.healMs);
  },

  /** A deploy ends a crash loop. The new instances inherit only permanent directories, so scratch data is lost. */
  async fixesRollOut(world, rng) {
    await crashLoop(world, rng);
    await world.sleep(100);
    const old = world.running;
    for (const instance of old) instance.crash();
    for (const { address } of old) world.listRefusing(address);
    if (world.ephemeral) world.clusters.allowed++;
    for (const instance of old) {
      await world.sleep(rng.between(5000, 15_000));
      world.discovery.extra.delete(instance.address);
      world.restart(instance, world.discovery.seeds ? instance.address : world.newAddress(), !world.ephemeral);
    }
    await world.serving(world.bounds.healMs);
  },

  /** All instances are stopped within a moment. As after a crash, any majority of the voters can restart the cluster. */
  async stopsTogether(world, rng) {
    const old = world.running;
    const { membership } = old[0]!.status!;
    const stop = (one: Instance): Promise<void> => world.stop([one], { leave: false });
    await Promise.all(old.map((one) => world.sleep(rng.spread(1, 500)).then(() => stop(one))));
    // A learner may have replaced a voter in the meantime.
    const [latest] = old.map(({ status }) => status!.membership).toSorted((a, b) => b.index - a.index);
    const { addresses, voters } = latest!;
    must(
      voters.length >= membership.voters.length,
      () => `stopping all instances left only the voters ${voters.join()}`,
    );
    const majority = rng
      .shuffled(old.filter(({ id }) => voters.includes(id)))
      .slice(0, Math.floor(voters.length / 2) + 1);
    for (const group of [majority, except(old, majority)]) {
      for (const instance of group) world.restart(instance, instance.address, true);
      if (group === majority && waitsForSeeds(world, Object.values(addresses))) await world.sleep(5000);
      else await world.serving(world.bounds.healMs);
    }
  },

  /** A voter is stopped, and others crash while it is down. When it returns, it completes a majority. */
  async crashesDuringRestart(world, rng) {
    await world.growTo(3);
    const count = world.membership!.voters.length;
    const stopped = rng.pick(world.voters);
    const isSpare = 2 * (world.voters.length - 1) > count && world.running.length === world.voters.length;
    await world.stop([stopped], { leave: false });
    const victims = isSpare ? rng.shuffled(world.running).slice(Math.floor(count / 2)) : [];
    for (const victim of victims) victim.crash();
    for (const group of [[stopped], victims]) {
      for (const instance of group) world.restart(instance, instance.address, true);
      await world.serving(world.bounds.healMs);
    }
  },

  /** A voter with a scratch directory is scaled away, and does not stay a member forever. */
  async stopsForGood(world, rng) {
    await world.growTo(3);
    const stopped = rng.pick(world.voters);
    await world.stop([stopped]);
    const isRemoved = (): boolean => world.membership !== undefined && !(stopped.id in world.membership.addresses);
    await world.until('the stopped voter to be removed', world.profile.removeAfterMs + 5000, isRemoved);
    world.restart(stopped, stopped.address);
  },

  async majoritiesRestart(world, rng) {
    await Promise.all(blockingVoters(world, rng).map((one) => restartInPlace(world, one, rng.spread(50, 1000))));
    await world.serving(5000);
  },

  /** Some or all instances stop or leave, and start again. */
  async crashesWhileLeaving(world, rng) {
    const leaving = rng.shuffled(world.running).slice(0, rng.whole(1, world.running.length));
    const leave = async (instance: Instance): Promise<void> => {
      await world.stop([instance], { leave: rng.chance(0.3) });
      await restartInPlace(world, instance, rng.spread(50, 5000));
    };
    await Promise.all([crashAtSteps(world, rng, 6000), ...leaving.map(leave)]);
    await world.serving(world.bounds.healMs);
  },

  /** All instances stop, and restart at each other's addresses. The one that has the last writes is late. */
  async addressesRotate(world, rng) {
    await world.growTo(4);
    const old = rng.shuffled(world.running);
    for (const instance of old) await world.stop([instance], { leave: false });
    for (const [at, instance] of old.entries()) {
      if (at === old.length - 1) await world.sleep(rng.spread(5000, 90_000));
      world.restart(instance, old[(at + 1) % old.length]!.address, true);
    }
    await world.serving(world.bounds.healMs);
  },

  crashesWhileHealing: healing(async (world, rng) => {
    await Promise.all(blockingVoters(world, rng).map((one) => restartInPlace(world, one, 500, false)));
    await crashAtSteps(world, rng, 12_000);
  }),

  /** The voters return with their directories while or after their replacements heal the cluster. */
  directoriesReturn: healing(async (world, rng) => {
    const victims = rng.pick([world.voters, blockingVoters(world, rng)]);
    for (const victim of victims) victim.crash();
    for (const { address } of victims) world.start(world.discovery.seeds?.includes(address) ? { address } : {});
    await world.sleep(rng.between(14_000, 20_000) + world.profile.cacheMs);
    for (const victim of victims) world.restart(victim, world.newAddress(), true);
    await crashAtSteps(world, rng, rng.pick([0, 5000]));
  }),
};
