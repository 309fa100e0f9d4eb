import type { CallOptions, JobContext } from '@raft/core';
import type { KvClient } from '@raft/kv';
import type { Cron } from './cron.js';
import type { EmbeddedNode } from './member.js';

export interface CloseOptions {
  /**
   * With `discover`: also gives up the membership, as an in-memory instance always does. Use it to scale down. A voter
   * with a directory waits up to 10 s for the remaining members to take over. `close` resolves even if they do not, so
   * check the log for `leave_failed` before you delete the directory. Not allowed with `peers`. Default false.
   */
  readonly leave?: boolean | undefined;
}

/** This instance's membership in a cluster. Its properties and methods can be destructured. */
export interface Cluster {
  /**
   * Keys, leases, locks and `once`. It calls this instance's node, which forwards writes to the leader. It sees no
   * changes while that node is cut off. `status`, `snapshot` and `configure` reach only that node, by id or advertised
   * address, so use `raft-client` for the others.
   */
  readonly kv: KvClient;
  /** Runs a job on a schedule, on one instance at a time. */
  readonly cron: Cron;
  /** The Raft node, for its status and events, membership changes and `monitor(cluster.node)`. */
  readonly node: EmbeddedNode;
  /**
   * Starts `job` whenever this instance becomes the Raft leader, and aborts its signal when leadership ends. A job that
   * throws restarts after a backoff. Returns a function that aborts the job and waits for it. Throws `NodeStoppedError`
   * after `close`. See `RaftNode.whileLeader`.
   */
  readonly whileLeader: (job: (context: JobContext) => unknown) => () => Promise<void>;
  /**
   * Resolves once this instance is a member and has caught up with a leader. Waits without a limit by default. Throws
   * `TimeoutError`, which says what the instance is waiting for, `AbortedError` or `NodeStoppedError`.
   *
   * With `discover`, a new voter also waits for its promotion.
   *
   * Await this with a timeout before you call `kv` at startup or report healthy. A server should report healthy even
   * after the timeout, or its first deploy may never finish. Cron and `whileLeader` jobs wait automatically.
   */
  readonly ready: (options?: CallOptions) => Promise<void>;
  /**
   * Aborts the `whileLeader` jobs and gives all jobs `closeGraceMs` to finish. As soon as the `whileLeader` jobs have
   * stopped, it hands over leadership and, with `discover`, its vote. After the other jobs, it releases this instance's
   * locks and leases, and stops the node. Afterward, nothing keeps the process alive. With a permanent directory, the
   * instance remains a member and can restart. Later calls wait for the first.
   *
   * A job that outlasts `closeGraceMs` is aborted. If it is still running two seconds later, its lock stays held until
   * the TTL ends.
   *
   * The package installs no signal handlers, so call this on `SIGINT` and `SIGTERM`, after requests in flight have
   * finished.
   */
  readonly close: { (): Promise<void>; (options: CloseOptions): Promise<void> };
  [Symbol.asyncDispose](): Promise<void>;
}

/** The result of `joinCluster` with `shared` or `thread`. The node may be running in another process or thread. */
export type SharedCluster = Omit<Cluster, 'node'>;
