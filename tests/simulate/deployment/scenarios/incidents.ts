import type { Rng } from '../../../../packages/testkit/src/simulator/shared/rng.js';
import type { Instance } from '../instance.js';
import type { Scenario, World } from '../world.js';
import { blockingVoters, except, isSeed, restrict } from './groups.js';

// What happens to any deployment, whatever its platform and size. The checks work out what may be lost.

function someInstances(world: World, rng: Rng): Instance[] {
  const { running, voters, leader } = world;
  const random = rng.shuffled(running).slice(0, rng.whole(1, running.length));
  return rng.pick([random, voters, [leader!], blockingVoters(world, rng), blockingVoters(world, rng)]);
}

/** Ephemeral instances that a list of seeds omits look dead as soon as they are unreachable, and cannot know that. */
const areUnlisted = (world: World, instances: readonly Instance[]): boolean =>
  world.ephemeral && world.profile.platform === 'seeds' && !instances.some((one) => isSeed(world, one));

/** Starts the next process of each instance after a while, in place or on another machine. */
async function bringBack(world: World, rng: Rng, instances: readonly Instance[]): Promise<void> {
  const [inPlace, maxDelayMs] = [rng.pick([0, 0.5, 1, 1]), rng.pick([200, 5000])];
  const restart = async (old: Instance): Promise<void> => {
    const staysPut = isSeed(world, old) || rng.chance(inPlace);
    if (staysPut && world.profile.platform !== 'healthChecked') world.listRefusing(old.address);
    await world.sleep(rng.spread(50, maxDelayMs));
    world.discovery.extra.delete(old.address);
    world.restart(old, staysPut ? old.address : world.newAddress());
  };
  await Promise.all(instances.map(restart));
}

/** Sometimes scales the deployment up just before the incident, and down again after it. */
const incident =
  (happen: (world: World, rng: Rng, victims: Instance[]) => Promise<void>): Scenario =>
  async (world, rng) => {
    const { app, instances } = world.profile;
    if (rng.chance(0.3)) await world.growTo(2 * instances);
    world.canSnapshot = app !== 'unsnapshottable';
    if (world.ephemeral) world.clusters.allowed = Infinity;
    await happen(world, rng, someInstances(world, rng));
    // Healing needs a snapshot. Until one succeeds, the survivors must keep running and keep their data.
    if (!world.canSnapshot) await world.sleep(rng.between(5000, 25_000));
    world.canSnapshot = true;
    await world.serving(world.bounds.healMs);
    world.discovery.clear();
    await world.settle();
    const removable = rng.shuffled(world.running.filter((one) => !isSeed(world, one)));
    await world.stop(removable.slice(0, world.running.length - instances));
  };

/** With permanent directories, a group that has most voters serves, whatever has happened to the other instances. */
async function majorityServes(world: World, group: readonly Instance[]): Promise<void> {
  const isMajority = (ids: readonly string[]): boolean =>
    ids.length === 0 || 2 * group.filter(({ id }) => ids.includes(id)).length > ids.length;
  const hasQuorum = group.every(
    ({ status }) => isMajority(status!.membership.voters) && isMajority(status!.membership.outgoing),
  );
  if (!world.ephemeral && hasQuorum)
    await Promise.all(group.map(({ client }) => client!.write(world.bounds.electionMs)));
}

async function crash(world: World, rng: Rng, victims: readonly Instance[]): Promise<void> {
  for (const victim of victims) victim.crash();
  await bringBack(world, rng, victims);
}

export const incidents: Readonly<Record<string, Scenario>> = {
  /** More instances may crash while the cluster recovers. */
  crashes: incident(async (world, rng, victims) => {
    await crash(world, rng, victims);
    while (rng.chance(0.35)) {
      await world.sleep(rng.between(0, rng.pick([3000, 20_000])));
      await crash(world, rng, rng.some(world.running, 0.4));
    }
  }),

  restarts: incident(async (world, rng, victims) => {
    if (victims.length < world.running.length) world.clusters.allowed = 0;
    await world.stop(victims, { leave: false });
    await bringBack(world, rng, victims);
  }),

  rollouts: incident(async (world, _rng, victims) => {
    world.clusters.allowed = 0;
    for (const old of victims) {
      await world.ready([world.start()]);
      await world.stop([old]);
      if (isSeed(world, old)) await world.ready([world.start({ address: old.address })]);
    }
  }),

  pauses: incident(async (world, rng, victims) => {
    world.clusters.allowed = 0;
    for (const { process } of victims) process.pause();
    await world.sleep(rng.spread(500, 25_000));
    await majorityServes(world, except(world.running, victims));
    for (const { process } of victims) process.resume();
    await world.sleep(2000);
  }),

  /** DNS fails, and machines with any learners and a minority of the voters may die at the same time. */
  dnsOutages: incident(async (world, rng) => {
    const { bounds, membership, profile, running, voters } = world;
    world.clusters.allowed = 0;
    // Other clusters suspend themselves if they miss a member, because that member may be healing the cluster.
    const neverSuspends = !world.ephemeral || profile.completeDiscovery === 'all';
    if (world.ephemeral && neverSuspends) await world.sleep(profile.cacheMs + 6000);
    const majority = rng.shuffled(voters).slice(0, Math.floor(membership!.voters.length / 2) + 1);
    const dead = rng.some(except(running, majority), rng.pick([0, 0.8]));
    const reconnect = world.network.isolate(dead);
    for (const victim of dead) victim.crash();
    restrict(world, running, rng.pick(['fail', 'hang', []]));
    const missesMember = Object.keys(membership!.addresses).length > world.running.length;
    if (neverSuspends || !missesMember) world.excuse(bounds.recoveryMs);
    await world.sleep(rng.between(5000, 25_000));
    world.discovery.clear();
    world.excuse(Infinity);
    reconnect();
    await bringBack(world, rng, dead);
  }),

  /** A firewall refuses the connections to a majority of the voters, which discovery keeps listing. */
  majoritiesRefuse: incident(async (world, rng) => {
    await world.growTo(world.profile.voters + 2);
    await world.sleep(world.profile.cacheMs);
    const { clusters, network, profile, voters } = world;
    const majority = rng.shuffled(voters).slice(0, Math.floor(voters.length / 2) + 1);
    // A list of seeds may omit these voters, and they then count as gone.
    if (world.ephemeral && profile.platform === 'seeds' && !majority.every((one) => isSeed(world, one))) return;
    clusters.allowed = 0;
    const reconnect = network.isolate(majority);
    network.refusesAcross = true;
    await world.sleep(25_000);
    await majorityServes(world, majority);
    reconnect();
  }),

  /** A machine dies and stays in DNS. After the cluster has removed its instance, other instances crash. */
  deadMachines: incident(async (world, rng) => {
    await world.growTo(Math.max(4, world.running.length + 1));
    // A name can be matched to its listed IP address only while the instance responds there.
    if (world.profile.advertisesNames) await world.sleep(world.profile.cacheMs + 6000);
    const dead = rng.pick(world.running.filter((one) => !isSeed(world, one)));
    world.network.isolate([dead]);
    dead.crash();
    if (world.profile.platform !== 'healthChecked') world.discovery.extra.add(dead.address);
    // A dead voter is removed only when it has a successor.
    if (world.running.length < world.profile.voters) world.start();
    const isRemoved = (): boolean => world.running.every(({ status }) => !status?.membership.addresses[dead.id]);
    await world.until('the dead member to be removed', world.profile.removeAfterMs + world.bounds.joinMs, isRemoved);
    await world.settle();
    await crash(world, rng, blockingVoters(world, rng));
  }),

  /** Machines lose their network. The platform may drop their instances from DNS, and replace them. */
  isolations: incident(async (world, rng, victims) => {
    const { clusters, discovery, profile } = world;
    const isEveryone = victims.length === world.running.length;
    const canLead = 2 * except(world.voters, victims).length <= world.voters.length;
    const reconnect = world.network.isolate(victims);
    const isComplete = profile.completeDiscovery !== 'none';
    const sight = rng.pick(['fail', 'hang', 'platform', isComplete ? 'fail' : 'own'] as const);
    if (sight !== 'platform') restrict(world, victims, sight === 'own' ? victims : sight);
    const evicts = profile.platform === 'healthChecked' || (profile.platform !== 'seeds' && rng.chance(0.7));
    world.note(`-- isolate ${victims.map(({ id }) => id).join()}; their lookups: ${sight}; evicted: ${evicts}`);
    if (areUnlisted(world, victims)) Object.assign(clusters, { givenUp: victims, maySplit: canLead });
    await world.sleep(rng.spread(100, 8000));
    const sides = [victims, except(world.running, victims)];
    if (evicts) {
      for (const { address } of victims) discovery.omitted.add(address);
      if (isComplete && world.ephemeral) for (const victim of victims) victim.crash();
      clusters.givenUp = victims;
      // A majority whose lookups confirm that it is alone keeps serving, while the other side heals.
      clusters.maySplit = world.ephemeral && (isEveryone || (sight === 'own' && canLead));
      // Replacements that discover no old instance are a first deployment. A permanent cluster must not yield to theirs.
      world.startMany(victims.length, { isForeign: !world.ephemeral && isEveryone });
    }
    await world.sleep(rng.pick([rng.between(0, 20_000), 32_000 + profile.cacheMs]));
    for (const side of sides) await majorityServes(world, side);
    // The replacements have never met the old cluster, so theirs is unrelated to it, and an operator must stop one.
    if (clusters.maySplit && isEveryone) for (const victim of victims) victim.crash();
    world.note('-- reconnect');
    reconnect();
    discovery.clear();
    const foreign = world.running.filter(({ options }) => options.isForeign === true);
    if (foreign.length > 0) await world.sleep(profile.cacheMs + 10_000).then(() => world.stop(foreign));
    world.startMany(Math.max(0, profile.instances - world.running.length));
  }),
};
