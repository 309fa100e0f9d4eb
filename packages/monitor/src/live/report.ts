import type { ServerStatus } from '@raft/service';

/** What the page shows of a node. */
export type LiveStatus = Omit<ServerStatus, 'id' | 'clusterId' | 'storeId' | 'version' | 'memoryLimitBytes'>;

export interface LiveNode {
  readonly id: string;
  /** The last status received; undefined before the first. */
  readonly status?: LiveStatus | undefined;
  /** Whether the last request got no response in time. */
  readonly isSilent: boolean;
  /** Why the status cannot be fetched from a node that may well be running, such as one without a service. */
  readonly unavailable?: string | undefined;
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
  /** Writes per second that `raft-cluster` generates. */
  readonly load: number;
}

/** Both indexes are included. */
export interface DroppedEntries {
  readonly from: number;
  readonly to: number;
}
