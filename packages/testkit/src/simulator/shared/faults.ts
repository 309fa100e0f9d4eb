import type { NodeId } from '@raft/core';
import type { SharedCounts } from './coverage.js';
import type { Rng, Range } from './rng.js';
import type { Links } from './links.js';

/** The node interface used by faults at both simulation levels. */
export interface Victim {
  readonly id: NodeId;
  crash(): void;
  /** Without `timeout`, the node draws its election timeout again if the run has different ones. */
  restart(timeout?: 'shortest'): void;
  pause(): void;
  resume(): void;
  /** Stalls the disk until the returned function is called. */
  stallDisk(): () => void;
}

/** The cluster interface used by faults at both simulation levels. */
export interface FaultScene<Member extends Victim = Victim> {
  readonly network: Pick<Links, 'cut' | 'restoreLink'>;
  readonly coverage: { readonly counts: SharedCounts };
  readonly members: readonly Member[];
  /** The leader with the highest term. Stale leaders may not have stepped down yet. */
  readonly leader: Member | undefined;
  readonly electionTimeoutMs: Range;
  after(delayMs: number, task: () => void): void;
  /** Adds a line to the log of the run. */
  note(text: () => string): void;
}

export interface Fault {
  readonly description: string;
  /** Extends the planned duration, for a fault with several stages. */
  readonly extraMs?: number;
  undo(): void;
}

/**
 * Faults by name. Each one injects the fault and returns how to undo it, or undefined if it does not apply at the
 * moment.
 */
export type FaultTable<Scene = FaultScene> = Readonly<Record<string, (scene: Scene, rng: Rng) => Fault | undefined>>;

export const crashFaults: FaultTable = {
  crash: (scene, rng) => crash(rng.pick(scene.members)),
  crashLeader: (scene) => scene.leader && crash(scene.leader),
  crashAll(scene) {
    scene.coverage.counts.crashesOfAll++;
    for (const member of scene.members) member.crash();
    return { description: 'crash all', undo: () => scene.members.forEach((member) => member.restart()) };
  },
  /** Restarts a node immediately. Only unsynced writes are lost. */
  bounce(scene, rng) {
    const member = rng.pick(scene.members);
    member.crash();
    member.restart();
    return { description: `bounce ${member.id}`, undo: () => {} };
  },
};

export const pauseFaults: FaultTable = {
  pause: (scene, rng) => pause(rng.pick(scene.members)),
  pauseLeader(scene) {
    if (scene.leader !== undefined) scene.coverage.counts.leadersPaused++;
    return scene.leader && pause(scene.leader);
  },
};

export const stallFaults: FaultTable = {
  stallDisk: (scene, rng) => stall(scene, rng.pick(scene.members)),
  stallLeaderDisk: (scene) => scene.leader && stall(scene, scene.leader),
};

export const networkFaults: FaultTable = {
  partition(scene, rng) {
    const ids = rng.shuffled(idsOf(scene));
    return split(scene, ids.slice(0, rng.whole(1, Math.max(1, ids.length - 1))));
  },
  leaderInMinority: (scene, rng) => splitLeader(scene, rng, (count) => Math.floor((count - 1) / 2)),
  /**
   * Isolates the leader and stalls its disk: its writes are still in flight when the new leader makes it truncate its
   * log.
   */
  stalledLeaderInMinority(scene, rng) {
    const { leader } = scene;
    const cut = splitLeader(scene, rng, (count) => Math.floor((count - 1) / 2));
    if (leader === undefined || cut === undefined) return undefined;
    const stalled = stall(scene, leader);
    return {
      description: `${cut.description}, ${stalled.description}`,
      undo() {
        cut.undo();
        scene.after(rng.between(0, 2 * scene.electionTimeoutMs.max), stalled.undo);
      },
    };
  },
  leaderInMajority: (scene, rng) => splitLeader(scene, rng, (count) => Math.floor(count / 2) + 1),
  cutOneWay(scene, rng) {
    const [from, to] = rng.shuffled(idsOf(scene)) as [NodeId, NodeId | undefined];
    return to === undefined ? undefined : cutLinks(scene, [[from, to]]);
  },
  deafLeader: (scene) => scene.leader && cutLinks(scene, linksInto(scene, scene.leader.id)),
  muteLeader: (scene) => scene.leader && cutLinks(scene, linksOutOf(scene, scene.leader.id)),
  deafNode: (scene, rng) => cutLinks(scene, linksInto(scene, rng.pick(idsOf(scene)))),
  muteNode: (scene, rng) => cutLinks(scene, linksOutOf(scene, rng.pick(idsOf(scene)))),
  isolate: (scene, rng) => isolate(scene, rng.pick(idsOf(scene))),
  /** Arranges the nodes in a ring: each one reaches only its two neighbors. */
  ring(scene, rng) {
    const ids = rng.shuffled(idsOf(scene));
    // In a smaller ring, all nodes are neighbors.
    if (ids.length < 4) return undefined;
    scene.coverage.counts.rings++;
    const isNext = (a: NodeId, b: NodeId): boolean => ids[(ids.indexOf(a) + 1) % ids.length] === b;
    return cutLinks(
      scene,
      allLinks(scene).filter(([a, b]) => !isNext(a, b) && !isNext(b, a)),
    );
  },
  flap,
};

/**
 * Restarts the followers with the shortest election timeout, and isolates the leader. It is isolated either immediately,
 * while it relies on their earlier promises, or once it has only their new ones.
 */
export function shortenTimeouts(scene: FaultScene, rng: Rng): Fault | undefined {
  const { leader } = scene;
  if (leader === undefined) return undefined;
  for (const member of scene.members.filter((each) => each !== leader)) {
    member.crash();
    member.restart('shortest');
  }
  let cut: Fault | undefined;
  let isOver = false;
  scene.after(rng.pick([0, scene.electionTimeoutMs.min]), () => {
    if (!isOver) cut = isolate(scene, leader.id);
  });
  return {
    description: `shorten the timeouts of the followers, then isolate leader ${leader.id}`,
    undo() {
      isOver = true;
      cut?.undo();
    },
  };
}

/** Picks the leader with the given probability, and any member otherwise. */
export function oftenLeader<Member extends Victim>(scene: FaultScene<Member>, rng: Rng, probability: number): Member {
  return (rng.chance(probability) ? scene.leader : undefined) ?? rng.pick(scene.members);
}

type Link = readonly [from: NodeId, to: NodeId];

const idsOf = (scene: FaultScene): NodeId[] => scene.members.map((member) => member.id);

export const allLinks = (scene: FaultScene): Link[] =>
  idsOf(scene).flatMap((from) =>
    idsOf(scene)
      .filter((to) => to !== from)
      .map((to): Link => [from, to]),
  );

export const linksInto = (scene: FaultScene, id: NodeId): Link[] => allLinks(scene).filter(([, to]) => to === id);

export const linksOutOf = (scene: FaultScene, id: NodeId): Link[] => allLinks(scene).filter(([from]) => from === id);

function crash(member: Victim): Fault {
  member.crash();
  return { description: `crash ${member.id}`, undo: () => member.restart() };
}

function pause(member: Victim): Fault {
  member.pause();
  return { description: `pause ${member.id}`, undo: () => member.resume() };
}

function stall({ coverage }: FaultScene, member: Victim): Fault {
  coverage.counts.diskStalls++;
  return { description: `stall the disk of ${member.id}`, undo: member.stallDisk() };
}

export function cutLinks(scene: FaultScene, links: readonly Link[]): Fault | undefined {
  if (links.length === 0) return undefined;
  scene.coverage.counts.oneWayCuts++;
  for (const [from, to] of links) scene.network.cut(from, to);
  return {
    description: `cut ${links.map((link) => link.join('->')).join(' ')}`,
    undo: () => links.forEach(([from, to]) => scene.network.restoreLink(from, to)),
  };
}

export function isolate(scene: FaultScene, id: NodeId): Fault | undefined {
  return cutLinks(scene, [...linksInto(scene, id), ...linksOutOf(scene, id)]);
}

export function split(scene: FaultScene, side: readonly NodeId[]): Fault | undefined {
  scene.coverage.counts.partitions++;
  return cutLinks(
    scene,
    allLinks(scene).filter(([from, to]) => side.includes(from) !== side.includes(to)),
  );
}

function splitLeader(scene: FaultScene, rng: Rng, sizeOfSide: (count: number) => number): Fault | undefined {
  const { leader } = scene;
  if (leader === undefined || scene.members.length < 2) return undefined;
  const others = rng.shuffled(idsOf(scene).filter((id) => id !== leader.id));
  const size = Math.max(1, sizeOfSide(scene.members.length));
  scene.coverage.counts[size <= scene.members.length / 2 ? 'leadersInMinority' : 'leadersInMajority']++;
  return split(scene, [leader.id, ...others.slice(0, size - 1)]);
}

/** Cuts and restores a link too quickly for elections or connections to stabilize. */
function flap(scene: FaultScene, rng: Rng): Fault | undefined {
  const [from, to] = rng.shuffled(idsOf(scene)) as [NodeId, NodeId | undefined];
  if (to === undefined) return undefined;
  scene.coverage.counts.flaps++;
  let over = false;
  let cut = false;
  const turn = (): void => {
    if (cut) scene.network.restoreLink(from, to);
    else if (!over) scene.network.cut(from, to);
    cut = !cut && !over;
    if (!over) scene.after(rng.spread(1, scene.electionTimeoutMs.min), turn);
  };
  turn();
  return {
    description: `flap ${from}->${to}`,
    undo() {
      over = true;
      if (cut) turn();
    },
  };
}
