import { nodeIds } from '../../../../packages/testkit/src/simulator/shared/profile.js';
import { must } from '../../../../packages/testkit/src/simulator/shared/violation.js';
import type { Instance } from '../instance.js';
import { discoveryFaults } from '../platform/discovery.js';
import type { Scenario, World } from '../world.js';
import { restrict } from './groups.js';

// The ways in which a run gets its first cluster.

/** Resolves with the next instance that logs the event. The first to log `cluster_forming` has proposed the formation. */
function nextToLog(world: World, wanted: string): Promise<Instance> {
  return new Promise((resolve) => (world.onLogged = (event, instance) => event === wanted && resolve(instance)));
}

async function startFixed(world: World, count = 3): Promise<Instance[]> {
  const peers = Object.fromEntries(nodeIds(count).map((id) => [id, world.newAddress()]));
  const fixed = Object.entries(peers).map(([id, address]) => world.start({ id, address, peers }));
  await world.ready(fixed);
  return fixed;
}

/** Restarts an instance that has fixed peers with discovery. */
async function switchOver(world: World, instance: Instance): Promise<Instance> {
  await world.stop([instance], { leave: false });
  const next = world.restart(instance, instance.address);
  await world.ready([next]);
  return next;
}

export const openings: Readonly<Record<string, Scenario>> = {
  async simultaneousStarts(world) {
    const { platform, instances } = world.profile;
    await (platform === 'peers' ? startFixed(world, instances) : world.ready(world.startMany(instances)));
  },

  async staggeredStarts(world, rng) {
    world.discovery.disturb(rng.pick(discoveryFaults), rng.between(0, 8000));
    world.network.resetRate = rng.pick([0, 0.02]);
    for (let started = 0; started < world.profile.instances; started++) {
      world.start();
      await world.sleep(rng.pick([0, rng.between(0, 2000)]));
    }
    // A lost request restarts the formation, so only safety can be expected until the losses end.
    if (world.network.resetRate > 0) await world.sleep(rng.between(0, 8000));
    world.network.resetRate = 0;
  },

  async crashesWhileForming(world, rng) {
    const instances = world.startMany(world.profile.instances);
    const first = await nextToLog(world, 'cluster_forming');
    await world.sleep(rng.spread(1, 300));
    const victim = rng.chance(0.7) ? first : rng.pick(instances);
    victim.crash();
    await world.sleep(rng.spread(10, 5000));
    world.restart(victim, rng.pick([victim.address, world.newAddress()]));
  },

  /** Two groups have one instance in common, which sees first the one and then the other. */
  async competingFormations(world, rng) {
    const [common, ...rest] = world.startMany(5) as [Instance, ...Instance[]];
    const [one, other] = [rest.slice(0, 2), rest.slice(2)];
    restrict(world, [common, ...one], [common, ...one]);
    restrict(world, other, [common, ...other]);
    await nextToLog(world, 'cluster_forming');
    await world.sleep(rng.spread(1, 300));
    restrict(world, [common], [common, ...other]);
    const reconnect = world.network.isolate(one);
    // After a longer silence, an ephemeral instance gives up on the first group, which it no longer discovers.
    const { removeAfterMs } = world.profile;
    await world.sleep(rng.between(2000, world.ephemeral ? removeAfterMs - 1000 : 3 * removeAfterMs));
    reconnect();
    await world.sleep(2000);
    world.discovery.overrides.clear();
  },

  /** Groups that cannot discover each other do form two clusters. Both must report it, and neither may change. */
  async separateClusters(world) {
    const count = world.profile.instances;
    const [one, other] = [world.startMany(count), world.startMany(count, { isForeign: true })];
    for (const group of [one, other]) restrict(world, group, group);
    await world.ready(world.running);
    world.discovery.overrides.clear();
    await world.until('every instance to report the other cluster', 10_000, () =>
      world.running.every(({ status }) => status!.autopilot?.otherClusters === 1),
    );
    for (const group of [one, other]) {
      const hasLogged = group.some(({ events }) => events.has('other_cluster'));
      must(hasLogged, () => 'a cluster did not log the other one');
      const members = group.flatMap(({ status }) => Object.keys(status!.membership.addresses));
      const isApart = members.every((id) => group.some((instance) => instance.id === id));
      must(isApart, () => 'the clusters have merged');
    }
    await world.stop(other);
  },

  /** Discovery lists instances that never listen. Without directories, a majority goes ahead without them. */
  async refusingAddresses(world, rng) {
    const count = world.profile.instances;
    const refusing = Array.from({ length: count }, () => world.newAddress());
    for (const address of refusing) world.listRefusing(address);
    const instances = world.startMany(count);
    await world.sleep(7000);
    must(world.leader === undefined, () => 'half of the addresses have formed a cluster');
    for (const address of refusing.slice(rng.whole(1, count - 1))) world.discovery.extra.delete(address);
    const isInMemory = world.profile.storage === 'memory';
    if (isInMemory) await world.ready(instances, 6000);
    else await world.sleep(6000);
    must(isInMemory || world.leader === undefined, () => 'a cluster with directories has ignored an address');
    world.discovery.clear();
  },

  /** A firewall refuses the connections between two groups, or between new instances and a cluster they have seen. */
  async firewalls(world, rng) {
    const hasCluster = rng.chance(0.5);
    const one = world.startMany(world.profile.instances);
    if (hasCluster) await world.ready(one);
    const other = world.startMany(one.length + (hasCluster ? 1 : rng.whole(0, 1)));
    if (hasCluster) await nextToLog(world, 'cluster_joining');
    const reconnect = world.network.isolate(other);
    world.network.refusesAcross = true;
    await world.sleep(20_000);
    reconnect();
  },

  /** Each instance's lookups return only some of the instances: always the same ones, as from a cache, or random ones. */
  async partialAnswers(world, rng) {
    const instances = rng.shuffled(world.startMany(9));
    world.discovery.limit = 5;
    for (const [at, instance] of instances.entries()) {
      if (rng.chance(0.8)) restrict(world, [instance], [...instances, ...instances].slice(at + 1, at + 5));
    }
    await world.ready(instances, 12_000);
    world.discovery.clear();
  },

  /** A stale record leads to another deployment, before or after this one has formed its cluster. */
  async staleRecords(world, rng) {
    const count = world.profile.instances;
    const foreign = world.startMany(count, { isForeign: true });
    restrict(world, foreign, foreign);
    const hasCluster = rng.chance(0.7);
    if (hasCluster) await world.ready(foreign);
    // Records for most of an empty deployment cannot be told from partial lookups of one larger deployment.
    const targets = hasCluster ? foreign : foreign.slice(0, 1);
    const own = [world.start()];
    // The first instance discovers only itself and the stale record.
    restrict(world, own, [...(rng.chance(0.5) ? [rng.pick(targets)] : []), ...own]);
    await world.sleep(rng.between(0, 3000));
    own.push(...world.startMany(count - 1));
    const showStaleRecord = async (instances: readonly Instance[]): Promise<void> => {
      restrict(world, own, own);
      restrict(world, instances, [rng.pick(targets), ...own]);
      await world.sleep(rng.between(2000, 8000));
      restrict(world, own, own);
      await world.ready(own, 35_000);
    };
    await showStaleRecord(rng.chance(0.5) ? own : []);
    own.push(world.start());
    await showStaleRecord(own.slice(-1));
    const clusters = new Set(foreign.map(({ status }) => status!.clusterUuid));
    const stray = own.find(({ status }) => clusters.has(status!.clusterUuid));
    must(stray === undefined, () => `${stray?.id} has joined the cluster of another deployment`);
    await world.stop(foreign);
    world.discovery.clear();
  },

  /** Instances advertise addresses that nobody can reach, until their hosts correct them. */
  async guessedAddresses(world, rng) {
    const instances = world.startMany(world.profile.instances);
    const guessing = rng.shuffled(instances).slice(0, rng.whole(1, instances.length));
    for (const instance of guessing) instance.advertised = `guess-${instance.address}`;
    await world.sleep(6000);
    const stored = instances.flatMap(({ status }) => Object.values(status!.membership.addresses));
    must(!stored.some((address) => address.startsWith('guess')), () => 'an address was stored before it was reached');
    for (const instance of guessing) instance.advertised = instance.address;
  },

  /** A rolling restart from fixed peers to discovery, during which a member with fixed peers is down for long. */
  async switchesToDiscovery(world, rng) {
    // A member with fixed peers needs a permanent directory to keep its id.
    if (world.ephemeral) return openings['staggeredStarts']!(world, rng);
    const [last, ...others] = rng.shuffled(await startFixed(world)) as [Instance, ...Instance[]];
    for (const instance of others) await switchOver(world, instance);
    last.crash();
    await world.ready([world.start()]);
    await world.sleep(world.profile.removeAfterMs + 2000);
    must(world.membership?.voters.includes(last.id) === true, () => `${last.id} has fixed peers, but lost its vote`);
    world.restart(last, last.address);
  },

  /** The leader is the last to switch to discovery, and the other members leave right afterward. */
  async leavesAfterSwitch(world, rng) {
    // A member with fixed peers needs a permanent directory to keep its id.
    if (world.ephemeral) return openings['staggeredStarts']!(world, rng);
    const fixed = await startFixed(world);
    const last = world.leader!;
    const others: Instance[] = [];
    for (const instance of fixed.filter((one) => one !== last)) others.push(await switchOver(world, instance));
    await switchOver(world, last);
    for (const instance of others) await world.stop([instance]);
    world.startMany(2);
  },
};
