import type { NodeId } from '@raft/core';
import type { PeerStats } from '@raft/net';

export type GrpcPeerStats = PeerStats;

export interface GrpcStats {
  readonly peers: Readonly<Record<NodeId, GrpcPeerStats>>;
  /** Pipelined streams of clients. */
  readonly clients: number;
  /** Requests of clients in flight, including unary ones. */
  readonly requests: number;
}
