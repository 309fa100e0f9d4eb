import type { Rng } from '../../shared/rng.js';
import { isolate } from '../../shared/faults.js';
import type { Fault } from '../../shared/faults.js';
import type { NodeScene } from './scene.js';

/**
 * Produces a series of leaders that append entries but cannot replicate them, so that several logs have different
 * entries at the same indexes (paper, figure 8).
 *
 * The network drops the messages that carry entries and delivers the small ones, as a path with a wrong MTU does. A cut
 * link cannot do that: a follower that learns the index of a forwarded command also receives its entry. Each leader is
 * isolated after a short while, until another one is elected. The regular clients soon all wait for a result, so new
 * ones keep writing through one node.
 */
export function shortTerms(scene: NodeScene, rng: Rng): Fault {
  const { network, members, electionTimeoutMs } = scene;
  const gateway = rng.pick(members);
  let isOver = false;
  let isolated: string | undefined;
  let cut: Fault | undefined;
  const isolateLeader = (): void => {
    if (isOver) return;
    const leader = scene.leader?.id;
    if (leader !== undefined && leader !== isolated) {
      cut?.undo();
      isolated = leader;
      cut = isolate(scene, leader);
    }
    scene.after(rng.between(0, electionTimeoutMs.max), isolateLeader);
  };
  const write = (): void => {
    if (isOver) return;
    scene.writeThrough(gateway, rng);
    scene.after(rng.between(0, electionTimeoutMs.min), write);
  };
  network.entryBlocks++;
  write();
  scene.after(rng.between(0, electionTimeoutMs.max), isolateLeader);
  return {
    description: 'drop all entries, and isolate one leader after another',
    undo() {
      isOver = true;
      network.entryBlocks--;
      cut?.undo();
    },
  };
}
