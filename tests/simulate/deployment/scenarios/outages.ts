import type { Rng } from '../../../../packages/testkit/src/simulator/shared/rng.js';
import type { Instance } from '../instance.js';
import type { Connection } from '../platform/network.js';
import type { Scenario, World } from '../world.js';

// Brief faults under heavy load. Each tells the checks whom it affects, and for how long.

/** No data moves on any connection. */
const stall: Scenario = async (world, rng) => {
  const unblock = world.network.block(() => true);
  world.excuse(Infinity);
  await world.sleep(rng.between(200, 7000));
  unblock();
  world.excuse(world.bounds.recoveryMs);
};

/** Resets connections a few times, which loses the data in flight. */
const resets =
  (choose: (connections: Connection[], rng: Rng) => Connection[]): Scenario =>
  async (world, rng) => {
    const { bounds, network } = world;
    for (let left = 3; left > 0; left--) {
      for (const connection of choose([...network.connections], rng)) {
        world.note(`** resets the connection from ${connection.client.address} to ${connection.to}`);
        connection.close();
      }
      world.excuse(bounds.resetMs);
      // The pause also lets the new connections last long enough to reset their backoff.
      await world.sleep(bounds.resetMs + bounds.callMs + rng.between(1000, 1200));
    }
  };

/** Takes one member away until the others have had to serve calls without it. `begin` returns the undo function. */
const loseMember =
  (role: 'leader' | 'follower', begin: (world: World, victim: Instance, rng: Rng) => () => void): Scenario =>
  async (world, rng) => {
    const { agenda, bounds, leadership } = world;
    const victim = rng.pick(world.running.filter((member) => (member === leadership.leader) === (role === 'leader')));
    const endsAt = agenda.now + rng.between(200, 7000);
    world.note(`** loses ${victim.id}`);
    leadership.cutOff(victim);
    for (const { home, progress } of world.clients) {
      if (home === victim) progress.excuse(Infinity);
      else if (role === 'leader') progress.excuse(bounds.recoveryMs);
    }
    const undo = begin(world, victim, rng);
    await world.demandProgress();
    await world.sleep(endsAt - agenda.now);
    undo();
    leadership.cutOff(undefined);
    for (const { home, progress } of world.clients) if (home === victim) progress.excuse(bounds.recoveryMs);
  };

function partition(world: World, victim: Instance, rng: Rng): () => void {
  const hidesFromClients = rng.chance(0.5);
  world.note(`** remote clients ${hidesFromClients ? 'cannot' : 'can'} reach ${victim.id}`);
  // A remote client may be using the victim, which turns it away only after noticing that it is cut off.
  const { silentServerMs, recoveryMs } = world.bounds;
  const remoteMs = hidesFromClients ? silentServerMs : world.profile.timing.electionTimeoutMs.max + recoveryMs;
  for (const { home, progress } of world.clients) if (home === undefined) progress.excuse(remoteMs);
  return world.network.block(
    (from, to) => (from === victim.address) !== (to === victim.address) && (hidesFromClients || from !== 'remote'),
  );
}

function kill(world: World, victim: Instance): () => void {
  victim.crash();
  world.network.hosts.add(victim.address);
  // A remote client may have been using a follower.
  for (const { home, progress } of world.clients) if (home === undefined) progress.excuse(world.bounds.resetMs);
  return () => world.restart(victim, victim.address);
}

export const outages: Readonly<Record<string, Scenario>> = {
  stalls: stall,
  resetsOfOne: resets((connections, rng) => [rng.pick(connections)]),
  resetsOfAll: resets((connections) => connections),
  leadersPartitioned: loseMember('leader', partition),
  followersPartitioned: loseMember('follower', partition),
  leadersKilled: loseMember('leader', kill),
  followersKilled: loseMember('follower', kill),
};
