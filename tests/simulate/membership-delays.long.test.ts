import { membershipControlOf } from '@raft/core/internal';
import { describe, expect, it } from 'vitest';
import type { Instance } from './deployment/instance.js';
import { simulateDeployment } from './deployment/simulation.js';
import type { World } from './deployment/world.js';

/** Plays a scenario in virtual time. */
async function simulate(seed: number, play: (world: World) => Promise<void>): Promise<void> {
  const fixed = { family: 'scripts', storage: 'memory', voters: 3, removeAfterMs: 60_000, roundTripMs: 5 } as const;
  expect((await simulateDeployment({ seed, nodes: 3 }, fixed, play)).failure).toBeUndefined();
}

const lockWaitMs = ({ node }: Instance): number => membershipControlOf(node!)!.manager!.lockWaitMs();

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
    return world.voters.find(({ view }) => view.role === role)!;
  }

  it.each(['follower', 'leader'])('replaces a crashed %s within 2.5 s', (role) =>
    simulate(1, async (world) => {
      (await start(world, role)).crash();
      await world.sleep(2500);
      expect([world.voters.length, world.membership?.outgoing]).toEqual([3, []]);
    }),
  );

  it.each(['follower', 'leader'])('does not replace a %s that is silent for 1.5 s', (role) =>
    simulate(1, async (world) => {
      const reconnect = world.network.isolate([await start(world, role)]);
      const { voters } = world.membership!;
      await world.sleep(1500);
      reconnect();
      await world.sleep(1500);
      expect(world.membership?.voters).toEqual(voters);
    }),
  );
});
