import type { KvStatus } from '@raft/kv';

/** What the page shows of a node. */
export type LiveStatus = Pick<
  KvStatus,
  | ('role' | 'term' | 'leaderId' | 'commitIndex' | 'appliedIndex' | 'firstIndex' | 'lastIndex' | 'snapshotIndex')
  | ('membership' | 'peers' | 'diskFull' | 'healthy' | 'writeMs' | 'writeP99Ms' | 'removed')
  | ('votedFor' | 'terms' | 'sent')
>;

export interface LiveNode {
  readonly id: string;
  /** The last that it has answered; undefined before that. */
  readonly status?: LiveStatus | undefined;
  /** Whether the last request had no answer in time. */
  readonly isSilent: boolean;
}

/** An event of the stream: the cluster as the reporting program knows it. The page has the same in `src/live/report.ts`. */
export interface LiveReport {
  readonly clusterId: string;
  /** The node that reports; absent if `raft-cluster` does. */
  readonly self?: string;
  readonly nodes: readonly LiveNode[];
  /** Only under `raft-cluster`, whose page can also change the cluster. */
  readonly local?: LocalReport;
}

export interface LocalReport {
  readonly processes: Readonly<Record<string, 'running' | 'paused' | 'ended'>>;
  /** The nodes that are cut off from their peers. */
  readonly isolated: readonly string[];
  /** The entries that a leader has last replaced in each node's log. */
  readonly dropped: Readonly<Record<string, DroppedEntries | undefined>>;
  /** Writes a second that the program makes. */
  readonly load: number;
}

/** Both indexes are included. */
export interface DroppedEntries {
  readonly from: number;
  readonly to: number;
}
