import type { Rng } from '../../shared/rng.js';
import { diskOperations } from '../cluster/disk.js';
import {
  allLinks,
  crashFaults,
  isolate,
  networkFaults,
  oftenLeader,
  pauseFaults,
  stallFaults,
} from '../../shared/faults.js';
import type { Fault, FaultTable } from '../../shared/faults.js';
import { wipe } from '../../shared/wipe.js';
import type { NodeScene, NodeVictim } from './scene.js';
import { shortTerms } from './short-terms.js';

/** The node-level faults. Their order affects which ones a seed selects. */
export const faultTable: FaultTable<NodeScene> = {
  ...crashFaults,
  /** Restarts a node at another address, which the other members must discover. */
  move(scene, rng) {
    const member = rng.pick(scene.members);
    return member.move() ? { description: `move ${member.id}`, undo: () => member.restart() } : undefined;
  },
  moveAll(scene) {
    const moved = scene.members.filter((member) => member.move());
    if (moved.length === 0) return undefined;
    return { description: 'move all', undo: () => moved.forEach((member) => member.restart()) };
  },
  stop(scene, rng) {
    const member = oftenLeader(scene, rng, 0.5);
    member.stop();
    return { description: `stop ${member.id}`, undo: () => member.restart() };
  },
  ...pauseFaults,
  suspend(scene, rng) {
    const member = oftenLeader(scene, rng, 0.7);
    scene.coverage.counts.suspensions++;
    member.suspend();
    return {
      description: `suspend the machine of ${member.id}`,
      /** After a machine resumes, its network comes back a little later than its processes. */
      undo() {
        const cut = isolate(scene, member.id);
        member.resume();
        scene.after(rng.between(0, scene.electionTimeoutMs.min), () => cut?.undo());
      },
    };
  },
  clockJump(scene, rng) {
    const member = rng.pick(scene.members);
    const ms = rng.spread(scene.electionTimeoutMs.min / 10, scene.electionTimeoutMs.max * 10);
    scene.coverage.counts.clockJumps++;
    member.jump(ms);
    return { description: `advance the clock of ${member.id} by ${ms.toFixed(1)} ms`, undo: () => {} };
  },
  ...stallFaults,
  slowDisk(scene, rng) {
    const { disk, id } = rng.pick(scene.members);
    const factor = rng.spread(2, 100);
    scene.coverage.counts.slowDisks++;
    disk.slowness = factor;
    return {
      description: `slow down the disk of ${id} by a factor of ${factor.toFixed(1)}`,
      undo() {
        disk.slowness = 1;
      },
    };
  },
  wipe,
  /**
   * Corrupts the current or next snapshot. The node detects the corruption when it reads the snapshot to send, install
   * or restore it.
   */
  rotSnapshot(scene, rng) {
    const member = oftenLeader(scene, rng, 0.5);
    if (!scene.diskLosses.shouldLoseData(member.id, rng)) return undefined;
    scene.coverage.counts.snapshotsRotted++;
    const { id, disk } = member;
    const { snapshot } = disk.durable;
    const corruption = { at: rng.random(), isSeen: rng.chance(0.5) };
    if (snapshot === undefined || rng.chance(0.3)) disk.nextCorruption = corruption;
    else snapshot.corruption = corruption;
    return { description: `corrupt the snapshot of ${id}`, undo: () => {} };
  },
  fullDisk: (scene, rng) => fillDisk(scene, rng, rng.pick(scene.members)),
  fullLeaderDisk: (scene, rng) => scene.leader && fillDisk(scene, rng, scene.leader),
  hangMachine: (scene, rng) => hangMachine(rng.pick(scene.members)),
  hangLeaderMachine: (scene) => scene.leader && hangMachine(scene.leader),
  diskError: (scene, rng) => diskError(rng, rng.pick(scene.members)),
  leaderDiskError: (scene, rng) => scene.leader && diskError(rng, scene.leader),
  ...networkFaults,
  shortTerms,
  /** Breaks some connections. Transfers in progress, such as snapshots, must restart or resume. */
  breakConnections(scene, rng) {
    const links = rng.some(allLinks(scene), 0.3);
    scene.coverage.counts.connectionsBroken += links.length;
    for (const [from, to] of links) scene.network.breakConnection(from, to);
    return { description: `break ${links.map((link) => link.join('->')).join(' ')}`, undo: () => {} };
  },
  /** Closes the connections of a live leader, as a proxy does. Half of the time, new ones are refused too. */
  disconnectLeader(scene, rng) {
    const { leader, members, network } = scene;
    if (leader === undefined) return undefined;
    const cut = rng.chance(0.5) ? isolate(scene, leader.id) : undefined;
    for (const { id } of members) if (id !== leader.id) network.breakConnection(leader.id, id);
    return { description: `${cut ? 'refuse' : 'reset'} the connections of ${leader.id}`, undo: () => cut?.undo() };
  },
};

export const faultNames: readonly string[] = Object.keys(faultTable);

function hangMachine(member: NodeVictim): Fault {
  return { description: `hang the state machine of ${member.id}`, undo: member.hangMachine() };
}

function fillDisk({ coverage }: NodeScene, rng: Rng, { id, disk }: NodeVictim): Fault {
  coverage.counts.disksFull++;
  disk.isFull = true;
  disk.hasReserve = rng.chance(0.8);
  return {
    description: `fill the disk of ${id}${disk.hasReserve ? '' : ', including its reserve'}`,
    undo() {
      disk.isFull = false;
    },
  };
}

/** Makes the next operation of one kind fail. The node then shuts down, and its supervisor restarts it. */
function diskError(rng: Rng, member: NodeVictim): Fault {
  const { id, disk } = member;
  const operation = rng.pick(diskOperations);
  // The node opens its storage only when it starts, and closes it only when it stops.
  // It rarely reads a snapshot while it runs, so some read errors come with a restart too.
  const restarts = operation === 'open' || (operation === 'read' && rng.chance(0.5));
  if (restarts) member.crash();
  disk.failing = operation;
  if (restarts) member.restart();
  if (operation === 'close') member.stop();
  return {
    description: `the next ${operation} of ${id} fails`,
    undo: () => member.restart(),
  };
}
