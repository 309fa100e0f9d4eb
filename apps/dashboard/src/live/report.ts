import type { KvStatus } from '@raft/kv';

/** An event of `/events`, as `packages/monitor/src/live/report.ts` describes it. */
export interface LiveReport {
  readonly clusterId: string;
  /** The node that serves the page; absent if `raft-cluster` does. */
  readonly self?: string;
  readonly nodes: readonly LiveNode[];
  /** Only under `raft-cluster`, whose page can also change the cluster. */
  readonly local?: {
    readonly processes: Readonly<Record<string, 'running' | 'paused' | 'ended'>>;
    /** The nodes that are cut off from their peers. */
    readonly isolated: readonly string[];
    /** The entries that a leader has last replaced in each node's log. */
    readonly dropped: Readonly<Record<string, { readonly from: number; readonly to: number } | undefined>>;
    /** Writes a second that the program makes. */
    readonly load: number;
  };
}

export interface LiveNode {
  readonly id: string;
  /** The last that it has answered; absent before that. */
  readonly status?: Omit<KvStatus, 'id' | 'clusterId' | 'storeId' | 'version'>;
  /** Whether the last request had no answer in time. */
  readonly isSilent: boolean;
  /** Why the status cannot be fetched from a node that may well be running, such as one without a service. */
  readonly unavailable?: string;
}

/** The term of a leader whose own status is unavailable, according to the nodes in the latest term. */
export function reportedLeaderTerm({ id, unavailable }: LiveNode, { nodes }: LiveReport): number | undefined {
  if (unavailable === undefined) return undefined;
  const latest = Math.max(...nodes.map(({ status }) => status?.term ?? 0));
  const isNamed = nodes.some(({ status, isSilent }) => !isSilent && status?.term === latest && status.leaderId === id);
  return isNamed ? latest : undefined;
}

/** The node that leads, as far as the others' terms show. */
export function leaderOf({ nodes }: LiveReport): LiveNode | undefined {
  const leaders = nodes.filter(({ status, isSilent }) => status?.role === 'leader' && !isSilent);
  const latest = Math.max(...nodes.map(({ status }) => status?.term ?? 0));
  return leaders.find(({ status }) => status?.term === latest);
}

/** How many entries of the leader's log a node lacks. */
export function lagOf({ id, status }: LiveNode, leader: LiveNode | undefined): number {
  if (leader?.status === undefined || leader.id === id) return 0;
  // A new leader knows nothing of a silent follower, which had what it knew to be committed.
  const match = leader.status.peers.find((peer) => peer.id === id)?.matchIndex ?? 0;
  return Math.max(0, leader.status.lastIndex - Math.max(match, status?.commitIndex ?? 0));
}

/** The members in force: those of the latest configuration that any node knows. */
export function membershipOf({ nodes }: LiveReport): KvStatus['membership'] | undefined {
  const known = nodes.flatMap(({ status }) => (status === undefined ? [] : [status.membership]));
  return known.toSorted((a, b) => b.index - a.index)[0];
}
