import {
  crashFaults,
  isolate,
  networkFaults,
  oftenLeader,
  pauseFaults,
  stallFaults,
} from '../../../packages/testkit/src/simulator/shared/faults.js';
import type { FaultTable } from '../../../packages/testkit/src/simulator/shared/faults.js';
import type { World } from './world.js';

const nothing = (): void => {};

/** The faults that end the session of a running node. */
export const sessionFaults: FaultTable<World> = {
  closeSession(world, rng) {
    const id = rng.pick(world.log.sessionsInUse());
    if (id === undefined) return undefined;
    oftenLeader(world, rng, 0.8).attempt((node) => node.closeSession(id));
    return { description: `close session ${id}`, undo: nothing };
  },
  /** `maxSessions` is 1, so an application's session evicts all others. */
  evictSessions(world, rng) {
    oftenLeader(world, rng, 0.8).attempt((node) => node.registerSession());
    return { description: 'evict all sessions', undo: nothing };
  },
  /** A follower's commands commit, and its session ends, while it hears nothing from the leader. */
  endSessionUnseen(world, rng) {
    const { leader, network } = world;
    const follower = rng.pick(world.members.filter((member) => member !== leader));
    if (leader === undefined || follower === undefined) return undefined;
    network.cut(leader.id, follower.id);
    world.after(rng.between(30, 150), () => leader.attempt((node) => node.registerSession()));
    return {
      description: `cut ${leader.id}->${follower.id}, then evict all sessions`,
      extraMs: 400,
      undo: () => network.restoreLink(leader.id, follower.id),
    };
  },
};

export const faults: FaultTable<World> = {
  ...crashFaults,
  ...pauseFaults,
  ...stallFaults,
  ...networkFaults,
  ...sessionFaults,
  isolateLeader: (world) => world.leader && isolate(world, world.leader.id),
  stop(world, rng) {
    const member = oftenLeader(world, rng, 0.5);
    member.stop();
    return { description: `stop ${member.id}`, undo: () => member.restart() };
  },
  transfer(world, rng) {
    const { id } = rng.pick(world.members);
    world.leader?.attempt((node) => node.transferLeadership(id));
    return { description: `transfer leadership to ${id}`, undo: nothing };
  },
};
