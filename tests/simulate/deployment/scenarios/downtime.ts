import type { Rng } from '../../../../packages/testkit/src/simulator/shared/rng.js';
import { must } from '../../../../packages/testkit/src/simulator/shared/violation.js';
import { DAY_MS, Deadlines } from '../checks/deadlines.js';
import type { Instance } from '../instance.js';
import type { Scenario, World } from '../world.js';

// All voters stop and start again, while keys and leases run out. The wall clocks are right, or step meanwhile.

export const downtimeSituations = [
  'soleVotersRestarted',
  'severalVotersRestarted',
  'learnersKeptRunning',
  'crashesRightAfterWrites',
  'keysExpiredInDowntime',
  'deadlinesKept',
  'endedLeasesRead',
];

/** Calls the cluster through all instances, including those that have only just started. */
async function useKeys(world: World, deadlines: Deadlines, rng: Rng, forMs: number): Promise<void> {
  const calls = [
    (one: Instance) => deadlines.write(one),
    (one: Instance) => deadlines.update(one.client!.kv),
    (one: Instance) => deadlines.read(one.client!.kv),
  ];
  const [endsAt, gapMs] = [world.agenda.now + forMs, rng.pick([100, 400, 3000])];
  while (world.agenda.now < endsAt) {
    rng
      .pick(calls)(rng.pick(world.running))
      .catch((error: unknown) => world.violated(error));
    await world.sleep(rng.between(0, gapMs));
  }
}

/** Returns the instances that have stopped. */
async function stopVoters(world: World, deadlines: Deadlines, rng: Rng): Promise<Instance[]> {
  const { running, voters } = world;
  if (rng.chance(0.4)) {
    await world.stop(running, { leave: false });
    return running;
  }
  // No tick follows this write.
  if (rng.chance(0.7)) {
    await deadlines.write(rng.pick(running));
    world.count('crashesRightAfterWrites');
  }
  const victims = rng.chance(0.6) ? running : voters;
  if (victims.length < running.length) world.count('learnersKeptRunning');
  for (const victim of victims) victim.crash();
  return victims;
}

/** `direction` is 0 for right clocks. Otherwise they step before, during or after each stop. */
const fullStops =
  (direction: -1 | 0 | 1): Scenario =>
  async (world, rng) => {
    const { agenda, bounds } = world;
    const deadlines = new Deadlines(world, rng.fork());
    const step = (): void => {
      if (direction === 0) return;
      world.clockOffsetMs += direction * rng.pick([10_000, 3_600_000, 90 * DAY_MS]);
      world.note(`** the clocks are ${world.clockOffsetMs} ms ahead`);
    };
    await useKeys(world, deadlines, rng, rng.between(500, 8000));
    for (let left = rng.pick([1, 2, 3]); left > 0; left--) {
      if (rng.chance(0.3)) step();
      await world.sleep(rng.pick([0, 0, 5000]));
      const stoppedAt = agenda.now;
      const stopped = await stopVoters(world, deadlines, rng);
      await world.sleep(rng.spread(100, stopped.length < world.profile.instances ? 20_000 : 300_000));
      if (rng.chance(0.7)) step();

      world.hasLostRoster = true;
      const started = stopped.map((one) => world.restart(one, one.address));
      await world.until('the processes to start', 5000, () => started.every(({ client }) => client !== undefined), 1);
      // A clean stop may have been handing the vote to a learner.
      const hasOneVoter = started.some(isOnlyVoter);
      const downMs = agenda.now - stoppedAt + (hasOneVoter ? 0 : bounds.joinMs);
      deadlines.restarted({ downMs, hasOneVoter, direction });
      world.count(hasOneVoter ? 'soleVotersRestarted' : 'severalVotersRestarted');
      await Promise.all(world.running.map(({ client }) => deadlines.read(client!.kv)));
      await world.settle();
      await useKeys(world, deadlines, rng, rng.between(0, 8000));
    }
    must(await deadlines.read(world.leader!.client!.kv), () => 'the last read of the keys failed');
  };

function isOnlyVoter({ id, status }: Instance): boolean {
  const { voters, outgoing } = status!.membership;
  return [...voters, ...outgoing].every((voter) => voter === id);
}

export const downtime: Readonly<Record<string, Scenario>> = {
  stopsWithRightClocks: fullStops(0),
  stopsWithClocksSetAhead: fullStops(1),
  stopsWithClocksSetBack: fullStops(-1),
};
