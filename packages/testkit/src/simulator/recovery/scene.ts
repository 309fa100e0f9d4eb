import type { NodeId } from '@raft/core';
import type { EventQueue } from '../shared/event-queue.js';
import type { Process } from '../shared/process.js';
import type { Trace } from '../shared/trace.js';
import type { Bounds } from './bounds.js';
import type { SteadyClient } from './client.js';
import type { Leadership } from './leadership.js';
import type { MemberProcess } from './member.js';
import type { TcpNetwork } from './network.js';
import type { RecoveryProfile } from './profile.js';
import type { PeerTransport } from './transport.js';

/** The simulation as its members, clients and faults see it. */
export interface RecoveryScene {
  readonly agenda: EventQueue;
  readonly bounds: Bounds;
  /** The clients whose process is running. */
  readonly clients: readonly SteadyClient[];
  readonly leadership: Leadership;
  /** The current process of each member, or its last one. */
  readonly members: readonly MemberProcess[];
  readonly network: TcpNetwork;
  readonly profile: RecoveryProfile;
  readonly trace: Trace;
  createProcess(): Process;
  /** Starts a new process of the member, with an embedded client. */
  restart(member: MemberProcess): void;
  transportOf(id: NodeId): PeerTransport;
  runFor(ms: number): Promise<void>;
  /** Runs until every client that a fault does not cut off has had to serve calls for a while. */
  demandProgress(): Promise<void>;
  note(text: () => string): void;
  violated(error: unknown): void;
}
