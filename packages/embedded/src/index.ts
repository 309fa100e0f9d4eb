// member.ts composes a node from the other packages. `cluster.kv` reaches that node through local-connector.ts.
// The entry points import their code when called, so that a member's thread can start before this one has loaded it.

export { connectCluster } from './connect-cluster.js';
export type { ClusterConnection, ConnectOptions } from './connection.js';
export { joinCluster } from './join-cluster.js';
export { saveBackup } from './save-backup.js';
export type { SaveBackupOptions, SavedBackup } from '@raft/storage-common';
export type { CloseOptions, Cluster, SharedCluster } from './cluster.js';
export type { EmbeddedNode } from './member.js';
export type { AnyStateMachine, App, AppStateMachine, CommandOf } from './app/types.js';
export type { JoinOptions } from './options.js';
export type { Cron } from './cron.js';
export type { CronContext, CronJob, CronOptions } from '@raft/kv/internal';
export type { ClientTokens, JobContext } from '@raft/core';
export type { Discover } from '@raft/net';
