import type { NodeId } from '@raft/core';
import type { Dice } from '../../shared/dice.js';
import { diskOperations } from '../cluster/disk.js';
import type { Fault, FaultScene, Victim } from './scene.js';
import { shortTerms } from './short-terms.js';
import { fullAfterSnapshot, hangMachine } from './sick-member.js';

type Strike = (scene: FaultScene, dice: Dice) => Fault | undefined;

/** The faults by name. Each one injects the fault and returns how to undo it, or undefined if it does not apply at the moment. */
const table: Readonly<Record<string, Strike>> = {
  crash: (scene, dice) => crash(dice.pick(scene.members)),
  crashLeader: (scene) => scene.leader && crash(scene.leader),
  crashAll(scene) {
    scene.coverage.counts.crashesOfAll++;
    for (const member of scene.members) member.crash();
    return { description: 'crash all', undo: () => scene.members.forEach((member) => member.restart()) };
  },
  /** Restarts a node at once: it loses only the writes that were not synced. */
  bounce(scene, dice) {
    const member = dice.pick(scene.members);
    member.crash();
    member.restart();
    return { description: `bounce ${member.id}`, undo: () => {} };
  },
  /** Restarts a node at another address, which the other members must discover. */
  move(scene, dice) {
    const member = dice.pick(scene.members);
    return member.move() ? { description: `move ${member.id}`, undo: () => member.restart() } : undefined;
  },
  moveAll(scene) {
    const moved = scene.members.filter((member) => member.move());
    if (moved.length === 0) return undefined;
    return { description: 'move all', undo: () => moved.forEach((member) => member.restart()) };
  },
  stop(scene, dice) {
    const member = dice.chance(0.5) ? (scene.leader ?? dice.pick(scene.members)) : dice.pick(scene.members);
    member.stop();
    return { description: `stop ${member.id}`, undo: () => member.restart() };
  },
  pause: (scene, dice) => pause(dice.pick(scene.members)),
  pauseLeader(scene) {
    if (scene.leader !== undefined) scene.coverage.counts.leadersPaused++;
    return scene.leader && pause(scene.leader);
  },
  suspend(scene, dice) {
    const member = dice.chance(0.7) ? (scene.leader ?? dice.pick(scene.members)) : dice.pick(scene.members);
    scene.coverage.counts.suspensions++;
    member.suspend();
    return {
      description: `suspend the machine of ${member.id}`,
      /** The network of a resumed machine returns a little later than its processes. */
      undo() {
        const cut = cutLinks(scene, [...linksInto(scene, member.id), ...linksOutOf(scene, member.id)]);
        member.resume();
        scene.after(dice.between(0, scene.electionTimeoutMs.min), () => cut?.undo());
      },
    };
  },
  clockJump(scene, dice) {
    const member = dice.pick(scene.members);
    const ms = dice.spread(scene.electionTimeoutMs.min / 10, scene.electionTimeoutMs.max * 10);
    scene.coverage.counts.clockJumps++;
    member.jump(ms);
    return { description: `move the clock of ${member.id} on by ${ms.toFixed(1)} ms`, undo: () => {} };
  },
  stallDisk: (scene, dice) => stall(scene, dice.pick(scene.members)),
  stallLeaderDisk: (scene) => scene.leader && stall(scene, scene.leader),
  slowDisk(scene, dice) {
    const { disk, id } = dice.pick(scene.members);
    const factor = dice.spread(2, 100);
    scene.coverage.counts.slowDisks++;
    disk.slowness = factor;
    return {
      description: `slow the disk of ${id} ${factor.toFixed(1)} times`,
      undo() {
        disk.slowness = 1;
      },
    };
  },
  /** The cluster is later replaced by this backup, and loses everything that it has done since. */
  restoreBackup(scene, dice) {
    const member = dice.pick(scene.members);
    scene.backUp(member, dice);
    return { description: `back up ${member.id}`, undo: () => {} };
  },
  /** Replaces the disk by an empty one. The node restarts under its old id. */
  wipe(scene, dice) {
    const member = dice.pick(scene.members);
    if (!scene.canLoseDisk(member)) return undefined;
    scene.coverage.counts.disksWiped++;
    member.crash();
    member.disk.wipe();
    return { description: `wipe ${member.id}`, undo: () => member.restart() };
  },
  /** Starts a node with the data directory of another cluster, as an operator may do by mistake. */
  stranger(scene, dice) {
    const member = dice.pick(scene.members);
    const end = scene.replaceByStranger(member, dice);
    if (end === undefined) return undefined;
    scene.coverage.counts.strangers++;
    return {
      description: `a member of another cluster takes the place of ${member.id}`,
      undo() {
        end();
        member.restart();
      },
    };
  },
  /** Damages the present snapshot, or the next one. The node meets the damage when it reads the snapshot: to send, install or restore it. */
  rotSnapshot(scene, dice) {
    const member = dice.chance(0.5) ? (scene.leader ?? dice.pick(scene.members)) : dice.pick(scene.members);
    if (!scene.canLoseSnapshot(member)) return undefined;
    scene.coverage.counts.snapshotsRotted++;
    const { id, disk } = member;
    const { snapshot } = disk.durable;
    const rot = { at: dice.random(), isSeen: dice.chance(0.5) };
    if (snapshot === undefined || dice.chance(0.3)) disk.rotNext = rot;
    else snapshot.rot = rot;
    return { description: `rot the snapshot of ${id}`, undo: () => {} };
  },
  fullDisk: (scene, dice) => fillDisk(scene, dice, dice.pick(scene.members)),
  fullLeaderDisk: (scene, dice) => scene.leader && fillDisk(scene, dice, scene.leader),
  fullAfterSnapshot,
  hangMachine: (scene, dice) => hangMachine(dice.pick(scene.members)),
  hangLeaderMachine: (scene) => scene.leader && hangMachine(scene.leader),
  diskError: (scene, dice) => diskError(dice, dice.pick(scene.members)),
  leaderDiskError: (scene, dice) => scene.leader && diskError(dice, scene.leader),
  partition(scene, dice) {
    const ids = dice.shuffled(idsOf(scene));
    return split(scene, ids.slice(0, dice.whole(1, Math.max(1, ids.length - 1))));
  },
  leaderInMinority: (scene, dice) => splitLeader(scene, dice, (count) => Math.floor((count - 1) / 2)),
  /** Isolates the leader and stalls its disk: its writes are still in flight when the new leader makes it truncate its log. */
  stalledLeaderInMinority(scene, dice) {
    const { leader } = scene;
    const cut = splitLeader(scene, dice, (count) => Math.floor((count - 1) / 2));
    if (leader === undefined || cut === undefined) return undefined;
    const stalled = stall(scene, leader);
    return {
      description: `${cut.description}, ${stalled.description}`,
      undo() {
        cut.undo();
        scene.after(dice.between(0, 2 * scene.electionTimeoutMs.max), stalled.undo);
      },
    };
  },
  leaderInMajority: (scene, dice) => splitLeader(scene, dice, (count) => Math.floor(count / 2) + 1),
  cutOneWay(scene, dice) {
    const [from, to] = dice.shuffled(idsOf(scene)) as [NodeId, NodeId | undefined];
    return to === undefined ? undefined : cutLinks(scene, [[from, to]]);
  },
  deafLeader: (scene) => scene.leader && cutLinks(scene, linksInto(scene, scene.leader.id)),
  muteLeader: (scene) => scene.leader && cutLinks(scene, linksOutOf(scene, scene.leader.id)),
  deafNode: (scene, dice) => cutLinks(scene, linksInto(scene, dice.pick(idsOf(scene)))),
  muteNode: (scene, dice) => cutLinks(scene, linksOutOf(scene, dice.pick(idsOf(scene)))),
  isolate(scene, dice) {
    const id = dice.pick(idsOf(scene));
    return cutLinks(scene, [...linksInto(scene, id), ...linksOutOf(scene, id)]);
  },
  /** Arranges the nodes in a ring: each one reaches only its two neighbours. */
  ring(scene, dice) {
    const ids = dice.shuffled(idsOf(scene));
    if (ids.length < 4) return undefined;
    scene.coverage.counts.rings++;
    const isNext = (a: NodeId, b: NodeId): boolean => ids[(ids.indexOf(a) + 1) % ids.length] === b;
    return cutLinks(
      scene,
      allLinks(scene).filter(([a, b]) => !isNext(a, b) && !isNext(b, a)),
    );
  },
  flap,
  shortTerms,
  /** Breaks some connections. Transfers in progress, such as snapshots, must restart or resume. */
  breakConnections(scene, dice) {
    const links = dice.some(allLinks(scene), 0.3);
    scene.coverage.counts.connectionsBroken += links.length;
    for (const [from, to] of links) scene.network.breakConnection(from, to);
    return { description: `break ${links.map((link) => link.join('->')).join(' ')}`, undo: () => {} };
  },
};

export const faultNames: readonly string[] = Object.keys(table);

export function strike(name: string, scene: FaultScene, dice: Dice): Fault | undefined {
  return table[name]?.(scene, dice);
}

export type Link = readonly [from: NodeId, to: NodeId];

const idsOf = (scene: FaultScene): NodeId[] => scene.members.map((member) => member.id);

const allLinks = (scene: FaultScene): Link[] =>
  idsOf(scene).flatMap((from) =>
    idsOf(scene)
      .filter((to) => to !== from)
      .map((to): Link => [from, to]),
  );

const linksInto = (scene: FaultScene, id: NodeId): Link[] => allLinks(scene).filter(([, to]) => to === id);

const linksOutOf = (scene: FaultScene, id: NodeId): Link[] => allLinks(scene).filter(([from]) => from === id);

function crash(member: Victim): Fault {
  member.crash();
  return { description: `crash ${member.id}`, undo: () => member.restart() };
}

function pause(member: Victim): Fault {
  member.pause();
  return { description: `pause ${member.id}`, undo: () => member.resume() };
}

function stall({ coverage }: FaultScene, { id, disk }: Victim): Fault {
  coverage.counts.diskStalls++;
  disk.stall();
  return { description: `stall the disk of ${id}`, undo: () => disk.free() };
}

function fillDisk({ coverage }: FaultScene, dice: Dice, { id, disk }: Victim): Fault {
  coverage.counts.disksFull++;
  disk.isFull = true;
  disk.hasReserve = dice.chance(0.8);
  return {
    description: `fill the disk of ${id}${disk.hasReserve ? '' : ', even its reserve'}`,
    undo() {
      disk.isFull = false;
    },
  };
}

/** Makes the next operation of one kind fail. The node then stops by itself, and its supervisor restarts it. */
function diskError(dice: Dice, member: Victim): Fault {
  const { id, disk } = member;
  const operation = dice.pick(diskOperations);
  // The node opens its storage only when it starts, and closes it only when it stops.
  if (operation === 'open') member.crash();
  disk.failing = operation;
  if (operation === 'open') member.restart();
  if (operation === 'close') member.stop();
  return {
    description: `the next ${operation} of ${id} fails`,
    undo: () => member.restart(),
  };
}

function cutLinks(scene: FaultScene, links: readonly Link[]): Fault | undefined {
  if (links.length === 0) return undefined;
  scene.coverage.counts.oneWayCuts++;
  for (const [from, to] of links) scene.network.cut(from, to);
  return {
    description: `cut ${links.map((link) => link.join('->')).join(' ')}`,
    undo: () => links.forEach(([from, to]) => scene.network.mend(from, to)),
  };
}

function split(scene: FaultScene, side: readonly NodeId[]): Fault | undefined {
  scene.coverage.counts.partitions++;
  return cutLinks(
    scene,
    allLinks(scene).filter(([from, to]) => side.includes(from) !== side.includes(to)),
  );
}

function splitLeader(scene: FaultScene, dice: Dice, sizeOfSide: (count: number) => number): Fault | undefined {
  const { leader } = scene;
  if (leader === undefined || scene.members.length < 2) return undefined;
  const others = dice.shuffled(idsOf(scene).filter((id) => id !== leader.id));
  const size = Math.max(1, sizeOfSide(scene.members.length));
  scene.coverage.counts[size <= scene.members.length / 2 ? 'leadersInMinority' : 'leadersInMajority']++;
  return split(scene, [leader.id, ...others.slice(0, size - 1)]);
}

/** Cuts and restores a link so often that no election or connection settles. */
function flap(scene: FaultScene, dice: Dice): Fault | undefined {
  const [from, to] = dice.shuffled(idsOf(scene)) as [NodeId, NodeId | undefined];
  if (to === undefined) return undefined;
  scene.coverage.counts.flaps++;
  let over = false;
  let cut = false;
  const turn = (): void => {
    if (cut) scene.network.mend(from, to);
    else if (!over) scene.network.cut(from, to);
    cut = !cut && !over;
    if (!over) scene.after(dice.spread(1, scene.electionTimeoutMs.min), turn);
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
