import {
  crashFaults,
  cutLinks,
  isolate,
  networkFaults,
  oftenLeader,
  pauseFaults,
  stallFaults,
} from '../shared/faults.js';
import type { FaultTable } from '../shared/faults.js';
import { wipe } from '../shared/wipe.js';
import type { WipeScene, WipeVictim } from '../shared/wipe.js';
import type { Disk } from './disk.js';

interface CoreVictim extends WipeVictim {
  readonly disk: Disk;
  readonly isUp: boolean;
}

export interface CoreScene extends WipeScene<CoreVictim> {
  /** Stops proposals until the returned function is called. */
  silence(): () => void;
}

/** The faults that the simulator can inject when it runs only the Raft core (level `core`) instead of full nodes. */
export const faultTable: FaultTable<CoreScene> = {
  ...crashFaults,
  ...pauseFaults,
  ...stallFaults,
  ...networkFaults,
  fullDisk(scene, rng) {
    const member = oftenLeader(scene, rng, 0.5);
    scene.coverage.counts.disksFull++;
    member.disk.isFull = true;
    return { description: `fill the disk of ${member.id}`, undo: () => void (member.disk.isFull = false) };
  },
  wipe,
  /**
   * Cuts one follower off from the leader before the others. It must get no votes until their leases expire, even if
   * they restart. Proposals stop meanwhile, so that its log stays up to date and it could win.
   */
  leaderLostOneByOne(scene, rng) {
    const { leader } = scene;
    const [first, ...others] = rng.shuffled(scene.members.filter((member) => member !== leader));
    if (leader === undefined || first === undefined || others.length === 0) return undefined;
    const resumeProposals = scene.silence();
    const cuts = [cutLinks(scene, [[first.id, leader.id]]), cutLinks(scene, [[leader.id, first.id]])];
    const isBounced = rng.chance(0.5);
    scene.after(rng.between(0, 2 * scene.electionTimeoutMs.max), () => {
      if (cuts.length === 0) return;
      cuts.push(isolate(scene, leader.id));
      for (const member of others.filter(({ isUp }) => isBounced && isUp)) {
        member.crash();
        member.restart();
      }
    });
    return {
      description: `cut leader ${leader.id} from ${first.id}, then from all others${isBounced ? ', which restart' : ''}`,
      undo() {
        resumeProposals();
        for (const cut of cuts.splice(0)) cut?.undo();
      },
    };
  },
};
