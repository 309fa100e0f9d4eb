import type { Address, Logger } from '@raft/core';
import type { KvClient } from '@raft/kv';
import type { Discover, TlsConfig } from '@raft/net';
import type { AppStateMachine } from './app/types.js';
import type { Cron } from './cron.js';
import type { JoinOptions } from './options.js';

export interface ConnectOptions {
  /** Where to look for the instances, as for `joinCluster`. It is looked up again whenever an instance fails. */
  readonly discover?: Discover | undefined;
  /** Fixed members, as for `joinCluster`, or a list of addresses. Use either this or `discover`. */
  readonly peers?: JoinOptions['peers'] | readonly Address[];
  /** One of the cluster's `clientTokens`. The cluster token is not accepted. */
  readonly token?: string | undefined;
  /** `cert` and `key` are needed unless the cluster has `clientAuth: 'token'`. Default: false. */
  readonly tls?: TlsConfig | false | undefined;
  /** Rejects the instances of other clusters. Default: any cluster is accepted. */
  readonly clusterId?: string | undefined;
  /** The state machine that the members run, or its factory, which adds `app`. The client uses only its codecs and types. */
  readonly stateMachine?: AppStateMachine | undefined;
  /** The timeout of each call in milliseconds. Default 5000. */
  readonly timeoutMs?: number | undefined;
  /** Milliseconds that `close` gives running jobs to finish. Default 5000. */
  readonly closeGraceMs?: number | undefined;
  /** Labels this process's leases, locks and runs for operators. Default: host name and pid, as in `web-1:4242`. */
  readonly owner?: string | undefined;
  /** Default: warnings and errors go to stderr. */
  readonly logger?: Logger | undefined;
}

/** A client of a cluster. Its properties and methods can be destructured. */
export interface ClusterConnection {
  /** Keys, leases, locks and `once`. */
  readonly kv: KvClient;
  /** Runs a job on a schedule, on one instance at a time. */
  readonly cron: Cron;
  /** Gives running jobs `closeGraceMs` to finish, releases locks and leases, and disconnects. Safe to call twice. */
  readonly close: () => Promise<void>;
  [Symbol.asyncDispose](): Promise<void>;
}
