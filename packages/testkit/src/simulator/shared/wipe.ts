import type { MembershipChange, NodeId } from '@raft/core';
import { oftenLeader, split } from './faults.js';
import type { Fault, FaultScene, Victim } from './faults.js';
import type { Rng } from './rng.js';

export interface WipeVictim extends Victim {
  /** The voters of the node's current configuration. */
  readonly voters: readonly NodeId[];
  /** Crashes the node, and replaces its disk with an empty one. */
  wipe(): void;
  /** Requests a change without waiting for the result. */
  changeMembership(change: MembershipChange): void;
}

export interface WipeScene<Member extends WipeVictim = WipeVictim> extends FaultScene<Member> {
  mayWipe(id: NodeId, rng: Rng): boolean;
}

/** Replaces disks with empty ones. The nodes restart under their old ids. */
export function wipe(scene: WipeScene, rng: Rng): Fault | undefined {
  if (scene.leader !== undefined && rng.chance(0.4)) return wipeDuringChange(scene, scene.leader, rng);
  const chosen = rng.chance(0.7) ? [oftenLeader(scene, rng, 0.2)] : rng.some(rng.shuffled(scene.members), 0.5);
  const wiped = chosen.filter((member) => tryWipe(scene, member, rng));
  if (wiped.length === 0) return undefined;
  const restart = (): void => wiped.forEach((member) => member.restart());
  // After an immediate restart, messages from and to the old process are still in flight.
  if (rng.chance(0.5)) restart();
  return { description: `wipe ${wiped.map(({ id }) => id).join(' ')}`, undo: restart };
}

/**
 * Partitions the leader into a minority as it begins a membership change, so that the two sides have different
 * configurations. Once the majority has had time to move on, one node loses its disk and restarts on the other side.
 */
function wipeDuringChange(scene: WipeScene, leader: WipeVictim, rng: Rng): Fault {
  const { voters } = leader;
  const majority = rng.shuffled(voters.filter((id) => id !== leader.id)).slice(0, Math.floor(voters.length / 2) + 1);
  const ids = scene.members.map(({ id }) => id);
  const nonVoters = ids.filter((id) => !voters.includes(id));
  const change = { add: rng.some(nonVoters, 0.7), remove: rng.chance(0.5) ? majority : rng.some(voters, 0.4) };
  const affected = scene.members.filter(({ id }) => [...change.add, ...change.remove].includes(id));
  const victim = rng.pick(affected.length > 0 && rng.chance(0.8) ? affected : scene.members);
  let cut = split(scene, majority);
  let isOver = false;
  leader.changeMembership(change);
  scene.after(rng.between(0, 4 * scene.electionTimeoutMs.max), () => {
    if (isOver || !tryWipe(scene, victim, rng)) return;
    cut?.undo();
    const side = ids.filter((id) => majority.includes(id) !== (id === victim.id));
    cut = split(scene, side);
    victim.restart();
  });
  return {
    description: `cut off ${majority.join(' ')} during the change ${JSON.stringify(change)}, then wipe ${victim.id}`,
    extraMs: 6 * scene.electionTimeoutMs.max,
    undo() {
      isOver = true;
      cut?.undo();
    },
  };
}

function tryWipe(scene: WipeScene, member: WipeVictim, rng: Rng): boolean {
  if (!scene.mayWipe(member.id, rng)) return false;
  scene.coverage.counts.disksWiped++;
  scene.note(() => `** ${member.id} loses its disk`);
  member.wipe();
  return true;
}
