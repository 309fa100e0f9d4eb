import type { Address, CallHandler, NodeId, NodeStatus } from '@raft/core';
import type { EventQueue } from '../shared/event-queue.js';
import type { Process } from '../shared/process.js';
import type { Trace } from '../shared/trace.js';
import type { Bounds } from './bounds.js';
import type { Host, TcpNetwork } from './network.js';
import type { RecoveryProfile } from './profile.js';
import type { PeerTransport } from './transport.js';

export const addressOf = (id: NodeId): Address => `node-${id}:1`;

/** One process of a member, as clients and checks see it. */
export interface Member extends Host {
  readonly service: CallHandler;
  /** From the node's last `role` event. */
  readonly view: Pick<NodeStatus, 'role' | 'term' | 'leaderId'>;
  /** Since when the node has known a leader without interruption. Infinite while it knows none. */
  readonly knowsLeaderSince: number;
}

/** The simulation as its members, clients and checks see it. */
export interface RecoveryScene {
  readonly agenda: EventQueue;
  readonly bounds: Bounds;
  readonly leadership: { readonly electedAt: number; readonly quorumSince: number; update(): void };
  /** The current process of each member, or its last one. */
  readonly members: readonly Member[];
  readonly network: TcpNetwork;
  readonly profile: RecoveryProfile;
  readonly trace: Trace;
  createProcess(): Process;
  transportOf(id: NodeId): PeerTransport;
  note(text: () => string): void;
  violated(error: unknown): void;
}
