import type { NodeId, StateMachineVersion } from '@raft/core';
import type { KvStatus } from '@raft/kv';
import { oneLine } from '@raft/cli/internal';

/**
 * Combines the members' reports, or returns undefined if none runs a versioned state machine. No single report is
 * enough during a deploy: a leader that still runs the old application does not know of the new version, and a follower
 * does not know the other members' versions.
 */
export function clusterVersion(
  memberIds: readonly NodeId[],
  statuses: readonly KvStatus[],
  leader: KvStatus | undefined,
): StateMachineVersion | undefined {
  const reports = new Map(statuses.map(({ id, stateMachineVersion }) => [id, stateMachineVersion]));
  const versions = memberIds.flatMap((id) => reports.get(id) ?? []);
  if (versions.length === 0) return undefined;
  const active = Math.max(...versions.map((version) => version.active));
  const latest = Math.max(...versions.map((version) => version.latest));
  const failingAlarms = leader?.stateMachineVersion?.failingAlarms;
  const common = { active, latest, ...(failingAlarms !== undefined && { failingAlarms }) };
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

export function describeVersion(version: StateMachineVersion): string {
  const { active, latest, waitingFor, isHeld, error, failingAlarms } = version;
  const alarms = failingAlarms ? `; FAILING ALARMS: ${failingAlarms} (see alarm_failed in the leader's log)` : '';
  const current = `state machine: version ${active} is active${alarms}`;
  if (active >= latest) return current;
  const members = `${waitingFor.length === 1 ? 'node' : 'nodes'} ${waitingFor.join(', ')}`;
  const delays = [
    ...(waitingFor.length === 0 ? [] : [`is waiting for ${members}`]),
    ...(isHeld ? ['is held by automatic: false'] : []),
    ...(error === undefined ? [] : [`FAILED its rehearsal: ${oneLine(error)}`]),
  ];
  return `${current}; the switch to version ${latest} ${delays.join(' and ') || 'is in progress'}`;
}
