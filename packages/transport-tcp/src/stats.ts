import type { NodeId } from '@raft/core';
import type { PeerStats } from '@raft/net';

export type TcpPeerStats = PeerStats;

export interface TcpStats {
  readonly peers: Readonly<Record<NodeId, TcpPeerStats>>;
  /** Connected clients. */
  readonly clients: number;
  /** Requests of clients in flight. */
  readonly requests: number;
}
