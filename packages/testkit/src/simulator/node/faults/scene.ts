import type { NodeId } from '@raft/core';
import type { Coverage } from '../coverage.js';
import type { Disk } from '../cluster/disk.js';
import type { Network } from '../cluster/network.js';
import type { Dice } from '../../shared/dice.js';

/** A node, as far as faults can affect it. */
export interface Victim {
  readonly id: NodeId;
  readonly disk: Disk;
  readonly isUp: boolean;
  crash(): void;
  /** Shuts the node down gracefully. */
  stop(): void;
  restart(): void;
  /** Crashes the node, which then restarts at another address. Returns false if the node cannot move. */
  move(): boolean;
  pause(): void;
  /** Pauses the node and its clock, as a suspended machine does. */
  suspend(): void;
  resume(): void;
  jump(ms: number): void;
  /** Makes `apply` and `restore` hang until the returned function is called. */
  hangMachine(): () => void;
}

/** The cluster, as far as faults can affect it. */
export interface FaultScene {
  readonly network: Network;
  readonly coverage: Coverage;
  readonly members: readonly Victim[];
  /** The leader of the highest term: deposed leaders may not know it yet. */
  readonly leader: Victim | undefined;
  /** Whether the cluster survives the loss of this node's disk, and can detect it. */
  canLoseDisk(victim: Victim): boolean;
  /**
   * Stops this node and runs one of another cluster at its address, until the returned function is called. Returns undefined if that is not
   * possible at the moment.
   */
  replaceByStranger(victim: Victim, dice: Dice): (() => void) | undefined;
  /** Copies this node's disk, to be restored as a new cluster at the end of the run. */
  backUp(victim: Victim, dice: Dice): void;
  /** Whether the cluster survives damage to this node's snapshot. */
  canLoseSnapshot(victim: Victim): boolean;
  /** Starts a write on this node from a new client. */
  writeThrough(victim: Victim, dice: Dice): void;
  readonly electionTimeoutMs: { readonly min: number; readonly max: number };
  after(delayMs: number, task: () => void): void;
}

export interface Fault {
  readonly description: string;
  undo(): void;
}
