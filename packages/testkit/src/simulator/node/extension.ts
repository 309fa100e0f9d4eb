import type { Applied, Message, NodeId, NodeStatus } from '@raft/core';
import type { FaultTable } from '../shared/faults.js';
import type { Process } from '../shared/process.js';
import type { Rng } from '../shared/rng.js';
import type { Application } from './clients/application.js';
import type { LoadScene } from './clients/caller.js';
import type { Machine } from './cluster/machine.js';
import type { NodeMember, SimulatedNode, World } from './cluster/member.js';
import type { NodeScene } from './faults/scene.js';
import type { NodeProfile } from './profile.js';

export type ExtensionScene = LoadScene &
  World &
  Pick<NodeScene, 'electionTimeoutMs' | 'writeThrough'> & {
    readonly application: Application;
    readonly isInFault: boolean;
    track(calls: Promise<unknown>): void;
    /** Advances virtual time. */
    runUntil(time: number): Promise<void>;
    /** Advances virtual time until the work is done. Throws a violation with the message `failure` if it hangs. */
    complete(work: Promise<void>, failure: string): Promise<void>;
  };

/** Adds clients, faults and checks to a run, and turns on the automatic check. Only the levels in tests/simulate have one. */
export interface Extension {
  readonly counts: Readonly<Record<string, number>>;
  readonly faults: FaultTable<NodeScene>;
  /** A new process has created its state machine. */
  machineCreated(id: NodeId, machine: Machine, process: Process): void;
  /** It has wrapped the state machine for its node. */
  machineWrapped(wrapper: Machine): void;
  /** The process has created its node, which has not started yet. */
  nodeCreated(id: NodeId, node: SimulatedNode, process: Process, options: NodeProfile): void;
  applied(member: NodeMember, entries: readonly Applied<Uint8Array>[], results: readonly unknown[]): void;
  sending(from: NodeId, messages: readonly Message[]): void;
  /** Called after each step in which the member's process ran, also when its node has stopped. */
  stepped(member: NodeMember, status: NodeStatus): void;
  /** A crash or a pause is about to interrupt the member. */
  interrupting(member: NodeMember): void;
  finalSnapshotTaken(): void;
  clockJumped(ms: number): void;
  /** Starts the clients of the fault phase. */
  run(rng: Rng, isOver: () => boolean): Promise<void>[];
  /** Called when the calls have ended. If the cluster has lost its quorum, it cannot recover. */
  finish(hasRecovered: boolean): Promise<void>;
  /** Called when the recovered cluster has served a last write and read. */
  checkServing(rng: Rng): Promise<void>;
  /** Called after all other checks. */
  end(): Promise<void>;
}
