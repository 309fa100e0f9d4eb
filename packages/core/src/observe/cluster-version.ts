import type { NodeStatus, StateMachineVersion } from '../node/api.js';
import type { NodeId } from '../types.js';

type Report = Pick<NodeStatus, 'id' | 'appliedIndex' | 'stateMachineVersion' | 'tables'>;

/**
 * Combines the members' reports, or returns undefined if none runs a versioned state machine. No single report is
 * enough during a deploy: a leader that still runs the old application does not know of the new version, and a follower
 * does not know the other members' versions.
 */
export function clusterVersion(
  memberIds: readonly NodeId[],
  statuses: readonly Report[],
  leader: Report | undefined,
): StateMachineVersion | undefined {
  const reports = new Map(statuses.map(({ id, stateMachineVersion }) => [id, stateMachineVersion]));
  const versions = memberIds.flatMap((id) => reports.get(id) ?? []);
  if (versions.length === 0) return undefined;
  const active = Math.max(...versions.map((version) => version.active));
  const latest = Math.max(...versions.map((version) => version.latest));
  const failingAlarms = leader?.stateMachineVersion?.failingAlarms;
  const replicate = versions.find((version) => version.active === active)?.replicate;
  const common = {
    active,
    latest,
    ...(replicate && { replicate }),
    ...(failingAlarms !== undefined && { failingAlarms }),
  };
  if (active >= latest) return { ...common, waitingFor: [], isHeld: false };

  const leaderReport = leader?.stateMachineVersion?.latest === latest ? leader.stateMachineVersion : undefined;
  // A member that is unreachable from here may have reported its version to the leader. And only the leader knows who
  // has not finished the rehearsal.
  const waitingFor = memberIds.filter((id) =>
    reports.has(id)
      ? reports.get(id)?.latest !== latest || leaderReport?.waitingFor.includes(id)
      : (leaderReport?.waitingFor.includes(id) ?? true),
  );
  // One member without the hold releases it.
  const isHeld = versions.every((version) => version.latest < latest || version.isHeld);
  const error = leaderReport?.error;
  return { ...common, waitingFor, isHeld, ...(error !== undefined && { error }) };
}

/** Returns the row counts of the member that has applied the most. */
export function clusterTables(memberIds: readonly NodeId[], statuses: readonly Report[]): NodeStatus['tables'] {
  const reports = statuses.filter(({ id, tables }) => tables !== undefined && memberIds.includes(id));
  return reports.toSorted((a, b) => b.appliedIndex - a.appliedIndex)[0]?.tables;
}
