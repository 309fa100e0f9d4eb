import { clusterTables, clusterVersion } from '@raft/core/internal';
import type { AppReport, LiveNode } from './report.js';

/** Combines what the responding members report about the application. */
export function appOf(memberIds: readonly string[], nodes: readonly LiveNode[]): AppReport | undefined {
  const statuses = nodes.flatMap(({ id, status, isSilent }) =>
    status === undefined || isSilent ? [] : [{ ...status, id }],
  );
  const [leader] = statuses.filter(({ role }) => role === 'leader').toSorted((a, b) => b.term - a.term);
  const version = clusterVersion(memberIds, statuses, leader);
  if (version === undefined) return undefined;
  const { error, ...rest } = version;
  return { ...rest, hasFailed: error !== undefined, tables: clusterTables(memberIds, statuses) ?? [] };
}

/** Removes the fields that {@link appOf} has summarized. */
export function withoutApp(node: LiveNode): LiveNode {
  if (node.status === undefined) return node;
  const { stateMachineVersion: _version, tables: _tables, ...status } = node.status;
  return { ...node, status };
}
