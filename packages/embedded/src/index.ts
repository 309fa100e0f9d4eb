// join-cluster.ts composes a node from the other packages. `cluster.kv` reaches that node through local-connector.ts.

export { joinCluster } from './join-cluster.js';
export type { Cluster, EmbeddedNode } from './join-cluster.js';
export type { ClientTokens } from './client-tokens.js';
export type { JoinOptions } from './options.js';
export type { JobContext } from '@raft/core';
