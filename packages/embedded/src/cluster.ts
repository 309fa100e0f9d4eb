import type { CallOptions, JobContext } from '@raft/core';
import type { KvClient } from '@raft/kv';
import type { Cron } from './cron.js';
import type { EmbeddedNode } from './member.js';

export interface CloseOptions {
  /** With `discover`: also gives up the membership, as an in-memory instance always does. Default false. */
  readonly leave?: boolean | undefined;
}

/** This instance's membership in a cluster. Its properties and methods can be destructured. */
export interface Cluster {
  /** Keys, leases, locks and `once`. It calls this instance's node, which forwards writes to the leader. */
  readonly kv: KvClient;
  /** Runs a job on a schedule, on one instance at a time. */
  readonly cron: Cron;
  /** The Raft node, for its status and events, membership changes and `monitor(cluster.node)`. */
  readonly node: EmbeddedNode;
  /** Runs `job` whenever this instance is the leader. Returns a function that stops it. See `RaftNode.whileLeader`. */
  readonly whileLeader: (job: (context: JobContext) => unknown) => () => Promise<void>;
  /**
   * Resolves once this instance is a member and has caught up with a leader. Waits without a limit by default. Throws
   * `TimeoutError`, which says what the instance is waiting for, `AbortedError` or `NodeStoppedError`.
   */
  readonly ready: (options?: CallOptions) => Promise<void>;
  /**
   * Aborts the `whileLeader` jobs and gives all jobs `closeGraceMs` to finish. As soon as the `whileLeader` jobs have
   * stopped, it hands over leadership and, with `discover`, its vote. After the other jobs, it releases this instance's
   * locks and leases, and stops the node. Afterward, nothing keeps the process alive. With a permanent directory, the
   * instance remains a member and can restart. Later calls wait for the first.
   */
  readonly close: { (): Promise<void>; (options: CloseOptions): Promise<void> };
  [Symbol.asyncDispose](): Promise<void>;
}

/** The result of `joinCluster` with `shared` or `thread`. The node may be running in another process or thread. */
export type SharedCluster = Omit<Cluster, 'node'>;
