import type { Call, Clock, GroupId, Message, NodeId, Random, Receiver } from '@raft/core';
import type { Faults } from './faults.js';

/** The part of the network that transports and channels use. */
export interface Hub {
  readonly clock: Clock;
  readonly random: Random;
  readonly maxQueuedBytes: number;
  readonly stats: { sent: number; delivered: number; dropped: number };
  faults(): Faults | undefined;
  /** Started endpoints by node id and by address. */
  readonly endpoints: Map<string, Endpoint>;
  deliver(from: NodeId, to: NodeId, group: GroupId, messages: readonly Message[]): void;
  clientConnected(from: string, to: string): boolean;
  /** Adds a started transport under its names, and notifies the others. */
  join(endpoint: Endpoint, names: Iterable<string>): void;
  /** Removes a transport that is being closed, and notifies the others. */
  leave(endpoint: Endpoint): void;
}

/** The network's view of a started transport. */
export interface Endpoint {
  readonly nodeId: NodeId;
  receiver(group: GroupId): Receiver | undefined;
  /** Notifies all groups that a peer is unreachable. */
  peerDown(peer: NodeId): void;
  /** Notifies all groups that a peer is reachable. */
  peerUp(peer: NodeId): void;
  /** Calls `done` once this transport's messages to the peer have arrived. */
  drain(peer: NodeId, done: () => void): void;
  /** Delivers a client's call. `lost` runs if the transport is closed before `release`. */
  call(call: Call, lost: () => void): void;
  release(lost: () => void): void;
}
