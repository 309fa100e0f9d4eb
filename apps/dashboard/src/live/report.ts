import type { KvStatus } from '@raft/kv';
import type { StoreOverview } from '@raft/kv/internal';
import type { LiveNode, LiveReport as MonitorReport } from '@raft/monitor/internal';

export type { AppReport, LiveNode } from '@raft/monitor/internal';

/** One event from `/events`. */
export interface LiveReport extends MonitorReport {
  /** Present if the nodes run the key-value store. */
  readonly store?: StoreOverview;
}

/** If a node's status is unavailable but a peer in the latest term names it as the leader, returns that term. */
export function reportedLeaderTerm({ id, unavailable }: LiveNode, { nodes }: LiveReport): number | undefined {
  if (unavailable === undefined) return undefined;
  const latest = Math.max(...nodes.map(({ status }) => status?.term ?? 0));
  const isNamed = nodes.some(({ status, isSilent }) => !isSilent && status?.term === latest && status.leaderId === id);
  return isNamed ? latest : undefined;
}

/** Returns the leader of the highest term that any node reports, if that leader is responding. */
export function leaderOf({ nodes }: LiveReport): LiveNode | undefined {
  const leaders = nodes.filter(({ status, isSilent }) => status?.role === 'leader' && !isSilent);
  const latest = Math.max(...nodes.map(({ status }) => status?.term ?? 0));
  return leaders.find(({ status }) => status?.term === latest);
}

export function hasLeader(report: LiveReport): boolean {
  return leaderOf(report) !== undefined || report.nodes.some((node) => reportedLeaderTerm(node, report) !== undefined);
}

/** Returns how many entries a node is behind the leader. */
export function lagOf({ id, status }: LiveNode, leader: LiveNode | undefined): number {
  if (leader?.status === undefined || leader.id === id) return 0;
  // A new leader has no match index for an unreachable follower, so use its last commit index as a lower bound.
  const match = leader.status.peers.find((peer) => peer.id === id)?.matchIndex ?? 0;
  const { firstIndex, lastIndex } = leader.status;
  // The match index may describe a lost disk until the leader reaches the node. After that, it is fresher than `status`.
  const stored = status === undefined || status.leaderId === leader.id ? match : Math.min(match, status.lastIndex);
  const lag = Math.max(0, lastIndex - Math.max(stored, status?.commitIndex ?? 0));
  // Forming or healing a cluster skips indexes. A node from before that gap lacks at least the leader's whole log.
  return lag < 1e9 ? lag : lastIndex - firstIndex + 1;
}

/** Returns the most recent configuration that any node reports. */
export function membershipOf({ nodes }: LiveReport): KvStatus['membership'] | undefined {
  const known = nodes.flatMap(({ status }) => (status === undefined ? [] : [status.membership]));
  return known.toSorted((a, b) => b.index - a.index)[0];
}

export interface MemberView {
  readonly node: LiveNode;
  readonly role: 'leader' | 'voter' | 'learner' | 'none';
  /** Milliseconds since the leader last heard from the node. Undefined for the leader, and if unknown. */
  readonly lastContactMs: number | undefined;
}

/** Returns every node with its role, and the learners last. The order does not change with the leader. */
export function membersOf(report: LiveReport): MemberView[] {
  const { voters = [], outgoing = [], learners = [] } = membershipOf(report) ?? {};
  const leader = leaderOf(report);
  const roleOf = (id: string): MemberView['role'] => {
    if (id === leader?.id) return 'leader';
    if ([...voters, ...outgoing].includes(id)) return 'voter';
    return learners.some((learner) => learner === id) ? 'learner' : 'none';
  };
  return report.nodes
    .map((node) => ({
      node,
      role: roleOf(node.id),
      lastContactMs: leader?.status?.peers.find(({ id }) => id === node.id)?.lastContactMs,
    }))
    .toSorted((a, b) => Number(a.role === 'learner') - Number(b.role === 'learner'));
}
