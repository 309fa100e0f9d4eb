import type { StateMachineVersion } from '@raft/core';
import type { KvStatus } from '@raft/kv';
import { oneLine } from '@raft/cli/internal';

export function describeVersion(version: StateMachineVersion): string {
  const { active, latest, waitingFor, isHeld, replicate, error, failingAlarms } = version;
  const alarms = failingAlarms ? `; FAILING ALARMS: ${failingAlarms} (see alarm_failed in the leader's log)` : '';
  const current = `state machine: version ${active} is active${replicate === 'rows' ? ' and replicates rows' : ''}${alarms}`;
  if (active >= latest) return current;
  const members = `${waitingFor.length === 1 ? 'node' : 'nodes'} ${waitingFor.join(', ')}`;
  const delays = [
    ...(waitingFor.length === 0 ? [] : [`is waiting for ${members}`]),
    ...(isHeld ? ['is held by automatic: false'] : []),
    ...(error === undefined ? [] : [`FAILED its rehearsal: ${oneLine(error)}`]),
  ];
  return `${current}; the switch to version ${latest} ${delays.join(' and ') || 'is in progress'}`;
}

export function describeMemberVersion({ stateMachineVersion }: KvStatus): string {
  const { active = 0, latest = 0 } = stateMachineVersion ?? {};
  return `definition version ${active}${latest > active ? ` (has ${latest})` : ''}`;
}

export function describeTables(tables: NonNullable<KvStatus['tables']>): string {
  const counts = tables.map(
    ({ name, rows, isUnknown }) => `${oneLine(name)}=${rows}${isUnknown ? ' (not in the definition)' : ''}`,
  );
  return `rows: ${counts.join(' ')}`;
}
