import type { NodeId } from '@raft/core';
import type { EventQueue } from '../shared/event-queue.js';
import type { Rng } from '../shared/rng.js';
import type { SimulatedMember } from './member.js';
import type { CoreProfile } from './profile.js';

/** The parts of the simulation that the load generator uses. */
export interface CoreLoadScene {
  readonly agenda: EventQueue;
  readonly rng: Rng;
  readonly profile: CoreProfile;
  readonly members: readonly SimulatedMember[];
  readonly leader: SimulatedMember | undefined;
  readonly isFaultPhase: boolean;
  /** Whether a fault has suspended proposals. */
  readonly isSilent: boolean;
  /** Returns a new id for a command or read. */
  takeId(): number;
}

/** Schedules commands, reads, snapshots, membership changes and leadership transfers for the fault injection phase. */
export function planLoad(scene: CoreLoadScene): void {
  const { proposalGapMs, readGapMs, proposalBurst, maxDataBytes } = scene.profile;
  const again = (gapMs: number, task: () => void): void => {
    scene.agenda.after(scene.rng.between(0, 2 * gapMs), () => {
      if (!scene.isFaultPhase) return;
      task();
      again(gapMs, task);
    });
  };
  again(proposalGapMs, () => {
    if (scene.isSilent) return;
    const member = someMember(scene);
    for (let left = scene.rng.whole(1, proposalBurst); left > 0 && member.isUp; left--)
      member.propose(scene.takeId(), new Uint8Array(scene.rng.whole(0, maxDataBytes)));
  });
  again(readGapMs, () => {
    const member = someMember(scene);
    if (member.isUp) member.read(scene.takeId());
  });
  const { snapshotGapMs, changeGapMs, transferGapMs } = scene.profile;
  if (snapshotGapMs < Number.POSITIVE_INFINITY)
    again(snapshotGapMs, () => scene.rng.pick(scene.members).takeSnapshot());
  if (changeGapMs < Number.POSITIVE_INFINITY) again(changeGapMs, () => change(scene));
  if (transferGapMs < Number.POSITIVE_INFINITY)
    again(transferGapMs, () => {
      const target = scene.rng.chance(0.5) ? scene.rng.pick(scene.profile.ids) : undefined;
      someMember(scene).call((raft, now) => raft.transferLeadership(target, now));
    });
}

/** Adds, removes and demotes members at random. */
function change(scene: CoreLoadScene): void {
  const [add, remove, learners] = [[] as NodeId[], [] as NodeId[], [] as NodeId[]];
  const likely = scene.rng.pick([0.15, 0.15, 0.5]);
  for (const id of scene.profile.ids)
    if (scene.rng.chance(likely)) scene.rng.pick([add, add, remove, learners]).push(id);
  someMember(scene).changeMembership({ add, remove, learners });
}

/** Usually picks the leader, but sometimes a stale leader that has not stepped down yet. */
function someMember(scene: CoreLoadScene): SimulatedMember {
  const leaders = scene.members.filter((member) => member.isUp && member.host.raft.role === 'leader');
  if (leaders.length > 0 && scene.rng.chance(0.7))
    return scene.rng.chance(0.6) ? (scene.leader ?? scene.rng.pick(leaders)) : scene.rng.pick(leaders);
  return scene.rng.pick(scene.members);
}
