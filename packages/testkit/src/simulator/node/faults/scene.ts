import type { Coverage } from '../coverage.js';
import type { NodeDisk } from '../cluster/disk.js';
import type { Network } from '../cluster/network.js';
import type { Rng } from '../../shared/rng.js';
import type { FaultScene, Victim } from '../../shared/faults.js';

/** The operations that faults can perform on a node. */
export interface NodeVictim extends Victim {
  readonly disk: NodeDisk;
  readonly isUp: boolean;
  /** Shuts the node down gracefully. */
  stop(): void;
  /** Crashes the node, which then restarts at another address. Returns false if the node cannot move. */
  move(): boolean;
  /** Pauses the node and its clock, as a suspended machine does. */
  suspend(): void;
  jump(ms: number): void;
  /** Makes `apply` and `restore` hang until the returned function is called. */
  hangMachine(): () => void;
}

/** The operations that faults can perform on the cluster. */
export interface NodeScene extends FaultScene<NodeVictim> {
  readonly network: Network;
  readonly coverage: Coverage;
  /** Whether the cluster survives the loss of this node's disk, and can detect it. */
  canLoseDisk(victim: NodeVictim): boolean;
  /**
   * Stops this node and runs one of another cluster at its address, until the returned function is called. Returns
   * undefined if that is not possible at the moment.
   */
  replaceWithForeignNode(victim: NodeVictim, rng: Rng): (() => void) | undefined;
  /** Copies this node's disk, to be restored as a new cluster at the end of the run. */
  backUp(victim: NodeVictim, rng: Rng): void;
  /** Whether the cluster can tolerate corruption of this node's snapshot. */
  canLoseSnapshot(victim: NodeVictim): boolean;
  /** Starts a write on this node from a new client. */
  writeThrough(victim: NodeVictim, rng: Rng): void;
}
