import type { Instance } from '../instance.js';
import type { World } from '../world.js';

/** Whether the status of a member of a settled cluster tells an operator the truth. */
export function hasTrueStatus(world: World, { status, events }: Instance): boolean {
  const { clusters, leader, profile, running, voters } = world;
  if (status?.autopilot === undefined) return profile.platform === 'peers';
  const { members, dataLosses, targetVoters } = status.autopilot;
  const isShown = (other: Instance): boolean => {
    const { role, label, stopping, lastContactMs = Infinity } = members.find(({ id }) => id === other.id) ?? {};
    const trueRole = other === leader ? 'leader' : voters.includes(other) ? 'voter' : 'learner';
    return role === trueRole && label === other.address && stopping === false && lastContactMs < 3000;
  };
  const hasLoggedLoss = events.has('cluster_healed') || events.has('cluster_replaced');
  const showsLosses = dataLosses === undefined ? !hasLoggedLoss : !clusters.latest.isFirst;
  return targetVoters === profile.voters && showsLosses && running.every(isShown);
}
