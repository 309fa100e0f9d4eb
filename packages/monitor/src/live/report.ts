import type { StateMachineVersion } from '@raft/core';
import type { CallCost, HeapUsage } from '@raft/core/internal';
import type { ServerStatus } from '@raft/service';

/** The node status fields that the page displays. */
export type LiveStatus = Omit<
  ServerStatus,
  'id' | 'clusterId' | 'storeId' | 'version' | 'memoryLimitBytes' | 'autopilot'
>;

export interface LiveNode {
  readonly id: string;
  /** With discovery, the member's `owner` or host name. */
  readonly label?: string | undefined;
  /** The last status received; undefined before the first. */
  readonly status?: LiveStatus | undefined;
  /** Whether the last request got no response in time. */
  readonly isSilent: boolean;
  /** Why the status is unavailable for a node that may still be running, such as a node without a service. */
  readonly unavailable?: string | undefined;
}

/** One event in the stream: the reporter's view of the cluster. */
export interface LiveReport {
  readonly clusterId: string;
  /** The reporting node; absent if the report comes from `raft-cluster`. */
  readonly self?: string;
  readonly nodes: readonly LiveNode[];
  /** How many other clusters the reporting node's discovery finds; absent if none. */
  readonly otherClusters?: number;
  /** The condition that the reporting node's discovery is waiting for. */
  readonly waitingFor?: string | undefined;
  /** Present if a member runs a definition with a `version`. */
  readonly app?: AppReport | undefined;
  /** The commands and queries on which the reporting node has spent the most time, in descending order. Absent if none has run. */
  readonly costliest?: readonly CallCost[];
  /** Present if the reporting node has stored the row changes of a command. */
  readonly storesRows?: true;
  /** The reporting node's heap, once it has been measured. */
  readonly heap?: HeapUsage | undefined;
  /** See `Instruments.machineOverview`. */
  readonly store?: object | undefined;
  /** Present if the monitor serves `/rows`. */
  readonly showsRows?: true;
  /** Present if names are left out, because the monitor has no tokens and the client is on another machine. */
  readonly hidesNames?: true;
  /** Set only by `raft-cluster`, whose page can also control the cluster. */
  readonly local?: LocalReport;
}

export interface AppReport extends Omit<StateMachineVersion, 'error'> {
  /** Whether the rehearsal has failed. The error is left out, because it can quote a row. */
  readonly hasFailed: boolean;
  readonly tables: NonNullable<ServerStatus['tables']>;
}

export interface LocalReport {
  readonly processes: Readonly<Record<string, 'running' | 'paused' | 'ended'>>;
  /** The nodes that are cut off from their peers. */
  readonly isolated: readonly string[];
  /** The entries that a leader most recently overwrote in each node's log. */
  readonly dropped: Readonly<Record<string, DroppedEntries | undefined>>;
  /** Whether the nodes keep their data only in memory. */
  readonly isVolatile?: boolean;
  /** Writes per second that `raft-cluster` generates. */
  readonly load: number;
}

/** An inclusive range of log indexes. */
export interface DroppedEntries {
  readonly from: number;
  readonly to: number;
}
