import type { Rng } from '../../../../packages/testkit/src/simulator/shared/rng.js';
import { must } from '../../../../packages/testkit/src/simulator/shared/violation.js';
import type { Instance } from '../instance.js';
import { discoveryFaults } from '../platform/discovery.js';
import type { Scenario, World } from '../world.js';

// Deploys and failures. Each begins with a settled cluster, and keeps a majority alive unless it says otherwise.

/** The instances whose transport would warn that it cannot reach this peer. */
const missing = ({ running }: World, { id }: Instance): Instance[] =>
  running.filter(({ transport }) => transport?.wanted?.has(id) === true && !transport.wanted.isAbsent(id));

function disturbDiscovery(world: World, rng: Rng): void {
  if (rng.chance(0.7)) world.discovery.disturb(rng.pick(discoveryFaults), rng.between(0, 4000));
}

const planned =
  (change: Scenario): Scenario =>
  async (world, rng) => {
    disturbDiscovery(world, rng);
    world.isPlanned = true;
    const members = Object.keys(world.membership?.addresses ?? {});
    world.deadBeforePlan = members.filter((id) => world.running.every((one) => one.id !== id));
    await change(world, rng);
    await world.settle();
    world.isPlanned = false;
  };

export const changes: Readonly<Record<string, Scenario>> = {
  rollingDeploys: planned(async (world, rng) => {
    for (const old of rng.shuffled(world.running)) {
      await world.ready([world.start()]);
      await world.stop([old]);
    }
  }),

  rollingRestarts: planned(async (world, rng) => {
    await world.growTo(3);
    for (const old of rng.shuffled(world.running)) {
      await world.stop([old], { leave: false });
      if (rng.chance(0.25)) await world.sleep(4000);
      must(missing(world, old).length === 0, () => `a member does not know that ${old.id} has stopped`);
      await world.ready([world.restart(old, rng.pick([old.address, world.newAddress()]))]);
    }
  }),

  blueGreenDeploys: planned(async (world) => {
    const blue = world.running;
    await world.ready(world.startMany(blue.length));
    await world.stop(blue);
  }),

  /** Seven of ten instances stop at the same moment, including all voters. */
  simultaneousStops: planned(async (world, rng) => {
    await world.growTo(10);
    const { voters } = world;
    const learners = rng.shuffled(world.running.filter((instance) => !voters.includes(instance)));
    await world.stop([...voters, ...learners.slice(3)]);
  }),

  scalesToOne: planned(async (world, rng) => {
    while (world.running.length > 1) await world.stop([rng.pick(world.running)]);
    await world.growTo(3);
  }),

  /** Each replacement is ready before the next crash, and may have the address of the instance that it replaces. */
  async crashesInARow(world, rng) {
    await world.growTo(3);
    disturbDiscovery(world, rng);
    for (let crashes = 0; crashes < 3; crashes++) {
      const victim = rng.pick(world.voters);
      victim.crash();
      await world.sleep(rng.spread(10, 6000));
      await world.ready([world.start(rng.chance(0.5) ? { address: victim.address } : {})], 12_000);
      must(world.membership?.voters.includes(victim.id) === false, () => `ready, but ${victim.id} is still a voter`);
    }
  },

  async deadVotersReplaced(world, rng) {
    await world.growTo(world.profile.voters + 1);
    const victim = rng.pick(world.voters);
    victim.crash();
    // A follower that was cut off a moment ago may not know yet that the victim was alive.
    const isHasty = missing(world, victim).some((one) => one === world.leader);
    must(!isHasty, () => `the leader reports ${victim.id} before it could have restarted`);
    await world.until('a learner to take over', 8000, () => world.voters.length === world.profile.voters);
    await world.until('the dead member to be reported', 4000, () => missing(world, victim).length > 0);
    await world.until(
      'the dead member to be removed',
      world.profile.removeAfterMs + 3000,
      () => world.membership?.learners.includes(victim.id) === false,
    );
    world.restart(victim, world.newAddress());
  },

  async crashesDuringHandover(world, rng) {
    await world.growTo(world.profile.voters + 2);
    const [leaver, victim] = rng.shuffled(world.voters) as [Instance, Instance];
    const stopped = world.stop([leaver]);
    await world.sleep(rng.spread(1, 500));
    victim.crash();
    await stopped;
  },

  /** The network splits, perhaps until one side has been removed. That side must then join again without a restart. */
  async partitions(world, rng) {
    await world.growTo(3);
    disturbDiscovery(world, rng);
    const reconnect = world.network.isolate(rng.shuffled(world.running).slice(rng.whole(1, world.running.length - 1)));
    await world.sleep(rng.between(0, 2 * world.profile.removeAfterMs));
    reconnect();
  },

  /** New instances discover the cluster but get no response from it, or discover nothing. */
  async blindNewcomers(world, rng) {
    const newcomers = world.startMany(3);
    const reconnect = world.network.isolate(newcomers);
    const loner = world.start({ bootstrapExpect: 1 });
    world.discovery.overrides.set(loner.address, rng.pick([[], 'fail' as const]));
    await world.sleep(6000);
    reconnect();
    world.discovery.overrides.clear();
    await world.settle();
    await world.stop([...newcomers, loner]);
  },

  /** All instances stop, and start again at new addresses. Without directories, they form a new cluster. */
  async fullRestarts(world, rng) {
    const old = rng.shuffled(world.running);
    const startedAt = world.agenda.now;
    const { voters = [], learners = [] } = world.membership ?? {};
    // Each new leader waits 3 s before it gives up on a silent member, which could be a successor.
    const eachMs = voters.length + learners.length > old.length ? 5000 : 2000;
    if (rng.chance(0.5)) await world.stop(old, { leave: false });
    else for (const instance of old) await world.stop([instance], { leave: false });
    const tookMs = world.agenda.now - startedAt;
    must(tookMs < eachMs * old.length + 1000, () => `stopping all instances took ${Math.round(tookMs)} ms`);
    if (world.ephemeral) world.clusters.allowed++;
    world.hasLostRoster = true;
    disturbDiscovery(world, rng);
    for (const instance of old) world.restart(instance, world.newAddress());
    if (world.ephemeral) world.startMany(Math.max(0, 3 - old.length));
  },

  /** Instances are killed while their jobs are still running, with or without successors. */
  async killsWhileDraining(world, rng) {
    await world.growTo(3);
    const old = world.running;
    // With a directory, a voter without a successor keeps its vote, so the kills would leave no majority.
    const hasSuccessors = !world.ephemeral || rng.chance(0.5);
    if (hasSuccessors) await world.ready(world.startMany(world.profile.voters));
    const draining = hasSuccessors ? old : rng.shuffled(old).slice(1);
    for (const instance of draining) await instance.drain();
    await world.sleep(4000);
    // The jobs can still write.
    await rng.pick(draining).client!.write(500);
    for (const instance of draining) instance.crash();
    await world.serving(2000);
    await world.growTo(3);
  },

  /** All instances begin to stop, and the last one to finish its jobs still has a cluster. */
  async drainsInTurn(world, rng) {
    const [last, ...others] = rng.shuffled(world.running) as [Instance, ...Instance[]];
    for (const instance of [...others, last]) {
      await instance.drain();
      await world.sleep(rng.spread(1, 1000));
    }
    await world.stop(others);
    await last.client!.write(2000);
    await world.ready(world.startMany(3));
    await world.stop([last]);
  },

  /** The only instance is stopped while its successor is listed, but not listening yet. */
  async successorsStartLate(world, rng) {
    while (world.running.length > 1) await world.stop([rng.pick(world.running)]);
    const address = world.newAddress();
    world.discovery.clear();
    await world.sleep(6000);
    world.listRefusing(address);
    const stopped = world.stop(world.running);
    await world.sleep(rng.between(0, 5000));
    world.start({ address });
    await stopped;
    world.discovery.clear();
    await world.growTo(3);
  },

  /** An instance that has been without a leader for a while is stopped just as the network recovers. */
  async stopsAfterOutage(world, rng) {
    await world.growTo(3);
    const stopping = rng.pick(world.voters);
    const reconnect = world.network.isolate([stopping]);
    await world.sleep(rng.between(4500, 6000));
    const stopped = world.stop([stopping], { leave: true });
    await world.sleep(rng.between(0, 500));
    reconnect();
    await stopped;
    must(world.membership?.addresses[stopping.id] === undefined, () => `${stopping.id} stopped without leaving`);
    await world.growTo(3);
  },
};
