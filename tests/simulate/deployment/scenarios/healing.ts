import type { Rng } from '../../../../packages/testkit/src/simulator/shared/rng.js';
import { must } from '../../../../packages/testkit/src/simulator/shared/violation.js';
import type { Instance } from '../instance.js';
import { discoveryFaults } from '../platform/discovery.js';
import type { Scenario, World } from '../world.js';
import { blockingVoters, except, restrict } from './groups.js';

// Failures that cost a cluster its majority, or look as if they had. Each begins with a settled cluster.

/** The time in which a cluster must work again once other instances have the addresses of its voters. */
const REPLACED_MS = 8000;
/** The same if the voters have only left discovery. */
const OMITTED_MS = 24_000;
/** Long enough for a cluster to heal by mistake. */
const TEMPTATION_MS = 22_000;

/** Crashes `victims` right after a write, which the followers do not know to be committed. One cluster may then form. */
async function loseMajority(world: World, victims: readonly Instance[]): Promise<void> {
  await world.leader!.client!.write();
  for (const victim of victims) victim.crash();
  world.clusters.allowed++;
  await world.sleep(100);
}

/** With directories, these scenarios check that the cluster waits for its voters instead. */
const ephemeralOnly =
  (scenario: Scenario): Scenario =>
  (world, rng) =>
    world.ephemeral ? scenario(world, rng) : waitsForDirectories(world, rng);

/** The survivors only report the loss, and new instances that have seen them do not start over. */
async function waitsForDirectories(world: World, rng: Rng): Promise<void> {
  await world.growTo(3);
  const victims = blockingVoters(world, rng);
  for (const victim of victims) victim.crash();
  const survivors = world.running;
  await world.until('the loss to be logged', 15_000, () =>
    survivors.every(({ events }) => events.has('majority_lost')),
  );
  const newcomers = [...victims.map(({ address }) => world.start({ address })), world.start()];
  await world.sleep(6000);
  restrict(world, newcomers, newcomers);
  await world.sleep(rng.pick([5000, world.profile.removeAfterMs + 5000]));
  world.discovery.overrides.clear();
  must(world.leader === undefined, () => `${world.leader?.id} leads without a majority`);
  const restarted = victims.map((victim) => world.restart(victim, world.newAddress()));
  await world.until('a leader', 20_000, () => world.leader !== undefined);
  world.hasLostRoster ||= restarted.includes(world.leader!);
}

async function healed(world: World, timeoutMs: number, witnesses: readonly Instance[]): Promise<void> {
  await world.serving(timeoutMs);
  const silent = witnesses.find(({ status }) => status!.autopilot?.dataLosses === undefined);
  must(silent === undefined, () => `${silent?.id} does not report that writes may be missing`);
}

export const healings: Readonly<Record<string, Scenario>> = {
  /** The voters come back without their data, while discovery, the network or the clocks add to the trouble. */
  majoritiesReplaced: ephemeralOnly(async (world, rng) => {
    await world.growTo(rng.pick([3, 5]));
    const victims = blockingVoters(world, rng);
    const survivors = except(world.running, victims);
    // One survivor falls behind, and must not be the one from which the cluster continues.
    const lagging = survivors.length > 1 ? [rng.pick(except(survivors, [world.leader!]))] : [];
    const reconnect = world.network.isolate(lagging);
    await world.sleep(400);
    await loseMajority(world, victims);
    reconnect();
    world.clockOffsetMs = rng.pick([0, -3_600_000]);
    if (rng.chance(0.3)) world.discovery.limit = world.running.length;
    if (rng.chance(0.3)) world.listRefusing(world.newAddress());
    const disturbedMs = rng.pick([0, rng.between(0, 6000)]);
    world.discovery.disturb(rng.pick(discoveryFaults), disturbedMs);
    const keepsAddresses = rng.chance(0.5);
    for (const victim of victims) {
      await world.sleep(rng.spread(1, 2000));
      world.restart(victim, keepsAddresses ? victim.address : world.newAddress(), false);
    }
    if (disturbedMs > 0) await world.sleep(disturbedMs + 5000);
    await healed(world, keepsAddresses ? REPLACED_MS : OMITTED_MS, survivors);
    world.clockOffsetMs = 0;
    world.discovery.clear();
  }),

  /** The old voters have been gone for longer than a TTL by the time the cluster heals, so locks resume with writes. */
  locksResume: ephemeralOnly(async (world, rng) => {
    await world.growTo(3);
    const { opening, ttlMs } = world.profile;
    const { voters, learners } = world.membership!;
    // A founder that crashed before its first report is not known to stop first, so the delay counts from the healing.
    const hasUnknownMember =
      opening === 'crashesWhileForming' && voters.length + learners.length > world.running.length;
    const victims = blockingVoters(world, rng);
    await loseMajority(world, victims);
    world.startMany(victims.length);
    await world.sleep(ttlMs);
    await world.until(
      'locks to resume',
      22_000 - (hasUnknownMember ? 0 : ttlMs),
      () => world.jobs.holders.length === 1,
    );
  }),

  /** The majority is only cut off. Whatever the others see, they must wait for it. */
  async majoritiesCutOff(world, rng) {
    await world.growTo(3);
    const leader = world.leader!;
    const voters = [leader, ...except(rng.shuffled(world.voters), [leader])];
    const majority = voters.slice(0, Math.floor(voters.length / 2) + 1);
    const newcomers = world.startMany(majority.length + 1);
    const others = except(world.running, majority);
    const reconnect = world.network.isolate(others);
    world.network.refusesAcross = rng.chance(0.6);
    await world.sleep(1500);
    const sight = rng.pick(['all', 'all', 'nothing', 'failure', 'brieflyOwnSide', 'oneOmitsMajority'] as const);
    if (sight === 'nothing') restrict(world, others, []);
    if (sight === 'failure') restrict(world, others, 'fail');
    if (sight === 'brieflyOwnSide') restrict(world, others, others);
    if (sight === 'oneOmitsMajority') restrict(world, except(others, newcomers.slice(0, 1)), others);
    // If all lookups omit the majority for longer, it counts as gone.
    await world.sleep(sight === 'brieflyOwnSide' ? 11_000 : TEMPTATION_MS);
    // Time in which lookups failed must not count once they omit the majority.
    if (sight === 'nothing' || sight === 'failure') restrict(world, others, others);
    await world.sleep(3000);
    world.discovery.clear();
    reconnect();
  },

  /** A survivor that is silent may have the most data, and one that was given up joins the healed cluster. */
  survivorsReturn: ephemeralOnly(async (world, rng) => {
    await world.growTo(world.profile.voters + 2);
    const victims = blockingVoters(world, rng);
    const late = rng.pick(except(world.running, victims));
    await loseMajority(world, victims);
    world.clusters.givenUp = [late];
    const reconnect = world.network.isolate([late]);
    for (const victim of victims) world.restart(victim, victim.address, false);
    await world.sleep(REPLACED_MS);
    must(world.leader === undefined, () => `the cluster healed although ${late.id} is discovered and silent`);
    world.discovery.omitted.add(late.address);
    await world.serving(OMITTED_MS, except(world.running, [late]));
    world.discovery.clear();
    reconnect();
    await healed(world, REPLACED_MS, [late]);
  }),

  /** The only survivor is stopped. It passes its data on if it can, and otherwise does not delay a new cluster. */
  survivorsStop: ephemeralOnly(async (world, rng) => {
    await world.growTo(3);
    const [survivor, ...victims] = rng.shuffled(world.running) as [Instance, ...Instance[]];
    const keepsAddresses = rng.chance(0.5);
    await loseMajority(world, victims);
    if (keepsAddresses) for (const { address } of victims) world.listRefusing(address);
    await world.sleep(rng.between(0, 5000));
    if (!keepsAddresses) world.startMany(victims.length + 1);
    await world.sleep(600);
    const stopped = world.stop([survivor]);
    await world.sleep(rng.between(0, 6000));
    if (keepsAddresses) for (const victim of victims) world.restart(victim, victim.address, false);
    await stopped;
    // If its time ran out just after it had healed the cluster, it was still the only voter.
    if (survivor.events.has('cluster_healed') && survivor.events.has('handover_failed')) world.clusters.allowed++;
    world.discovery.clear();
    // A survivor with a scratch directory may return, so the others wait until it has left discovery.
    const timeoutMs = world.profile.storage === 'scratch' ? OMITTED_MS : 6000;
    await healed(
      world,
      timeoutMs,
      world.running.filter(({ events }) => events.has('cluster_formed')),
    );
    await world.growTo(3);
  }),

  /** Instances keep crashing, also while they heal the cluster. */
  async crashLoops(world, rng) {
    await world.growTo(3);
    if (world.ephemeral) world.clusters.allowed = Infinity;
    else world.hasLostRoster = true;
    const endsAt = world.agenda.now + 20_000;
    const crash = async (victim: Instance): Promise<void> => {
      victim.crash();
      world.listRefusing(victim.address);
      await world.sleep(rng.spread(100, 4000));
      world.discovery.extra.delete(victim.address);
      world.restart(victim, rng.chance(0.8) ? victim.address : world.newAddress());
    };
    const restarts: Promise<void>[] = [];
    world.onLogged = (event, instance) => {
      if (event !== 'cluster_forming' || !rng.chance(0.2)) return;
      world.agenda.after(rng.spread(1, 300), () => instance.state === 'down' || restarts.push(crash(instance)));
    };
    while (world.agenda.now < endsAt) {
      restarts.push(...rng.some(world.running, 0.5).map(crash));
      await world.sleep(rng.between(500, 8000));
    }
    world.onLogged = undefined;
    await world.sleep(300);
    await Promise.all(restarts);
    await world.serving(2 * OMITTED_MS);
  },

  /** The second of two instances crashes and stays in discovery. */
  secondInstancesCrash: ephemeralOnly(async (world, rng) => {
    while (world.running.length > 1) await world.stop([rng.pick(world.running)]);
    const [first] = world.running as [Instance];
    const second = world.start();
    await world.ready([second]);
    await world.sleep(rng.between(0, 1000));
    second.crash();
    world.listRefusing(second.address);
    await first.client!.write(1500);
    world.discovery.clear();
    await world.growTo(3);
  }),
};
