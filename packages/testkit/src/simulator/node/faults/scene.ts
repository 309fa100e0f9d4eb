import type { Coverage } from '../coverage.js';
import type { NodeDisk } from '../cluster/disk.js';
import type { Network } from '../cluster/network.js';
import type { Rng } from '../../shared/rng.js';
import type { DiskLosses } from '../../shared/disk-losses.js';
import type { WipeScene, WipeVictim } from '../../shared/wipe.js';

/** The operations that faults can perform on a node. */
export interface NodeVictim extends WipeVictim {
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
export interface NodeScene extends WipeScene<NodeVictim> {
  readonly network: Network;
  readonly coverage: Coverage;
  readonly diskLosses: DiskLosses;
  /** Starts a write on this node from a new client. */
  writeThrough(victim: NodeVictim, rng: Rng): void;
}
