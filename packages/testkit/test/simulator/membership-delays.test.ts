import { membershipControlOf } from '@raft/core/internal';
import { loadAutopilot } from '@raft/member/internal';
import { describe, expect, it } from 'vitest';
import type { Instance } from '../../src/simulator/membership/instance.js';
import { World } from '../../src/simulator/membership/world.js';
import { Rng } from '../../src/simulator/shared/rng.js';
import { Trace } from '../../src/simulator/shared/trace.js';

/** Plays a scenario in virtual time. */
async function simulate(seed: number, play: (world: World) => Promise<void>): Promise<void> {
  const deployment = { ephemeral: true, instances: 3, voters: 3, removeAfterMs: 60_000 };
  const world = new World(deployment, new Rng(seed), new Trace({ log: false }), await loadAutopilot());
  const run = { hasEnded: false };
  play(world).then(
    () => (run.hasEnded = true),
    (error: unknown) => world.violated(error),
  );
  while (!run.hasEnded) {
    await new Promise((resolve) => setImmediate(resolve));
    if (world.violation !== undefined) throw world.violation as Error;
    expect(world.agenda.isDue(60_000)).toBe(true);
    world.agenda.runNext();
  }
}

const lockWaitMs = ({ node }: Instance): number => membershipControlOf(node)!.manager!.lockWaitMs();

describe('formation', () => {
  it.each([1, 2, 3])('waits for a stable view, and elects a leader within 1.5 s (seed %i)', (seed) =>
    simulate(seed, async (world) => {
      const all = world.startMany(2);
      await world.sleep(100);
      all.push(world.start());
      await world.sleep(1000);
      expect(all.filter(({ events }) => events.has('cluster_forming'))).toEqual([]);
      await world.sleep(500);
      expect(world.leader?.id).toBe(world.membership!.voters[0]);
    }),
  );

  it('delays locks on founders and early members, but not on later members', () =>
    simulate(1, async (world) => {
      const founders = world.startMany(3);
      await world.ready(founders);
      const early = world.start();
      await world.ready([early]);
      for (const instance of [...founders, early]) expect(lockWaitMs(instance)).toBeGreaterThan(0);
      await world.sleep(1000);
      await world.ready([world.start()]);
      expect(world.running.map(lockWaitMs)).toEqual([0, 0, 0, 0, 0]);
    }));
});

describe('a ready learner', () => {
  async function start(world: World, role: string): Promise<Instance> {
    await world.growTo(4);
    await world.sleep(1200);
    return world.voters.find(({ node }) => node.status().role === role)!;
  }

  it.each(['follower', 'leader'])('replaces a crashed %s within 2.5 s', (role) =>
    simulate(1, async (world) => {
      world.crash(await start(world, role));
      await world.sleep(2500);
      expect([world.voters.length, world.membership?.outgoing]).toEqual([3, []]);
    }),
  );

  it.each(['follower', 'leader'])('does not replace a %s that is silent for 1.5 s', (role) =>
    simulate(1, async (world) => {
      world.network.isolated = new Set([(await start(world, role)).address]);
      const { voters } = world.membership!;
      await world.sleep(1500);
      world.network.isolated = new Set();
      await world.sleep(1500);
      expect(world.membership?.voters).toEqual(voters);
    }),
  );
});
