import type { Clock } from '../clock.js';
import type { InitialState } from '../consensus/options.js';
import type { Logger } from '../logger.js';
import type { Restored, Storage } from '../storage.js';
import type { Transport } from '../transport.js';
import type { LogIndex } from '../types.js';
import type { VerifiedBackup } from './backup/restore.js';
import type { SoleFounder } from './founding/sole-founder.js';
import type { LeasedMachine } from './machine/lease.js';
import type { ResolvedOptions } from './options/resolve-options.js';
import type { SessionTable } from './sessions/table.js';
import type { SnapshotBaseline } from './snapshots/taking/schedule.js';

/** A node whose storage is open, and whose Raft core does not exist yet. */
export interface Starting {
  readonly options: ResolvedOptions;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly storage: Storage;
  readonly transport: Transport;
  readonly machine: LeasedMachine<unknown>;
  readonly sessions: SessionTable;
  /** Whether an autopilot will manage the membership. */
  readonly isManaged: boolean;
  readonly soleFounder: SoleFounder;
  hasStopped(): boolean;
}

/** What the node runs from. */
export interface Startup {
  readonly restored: Restored;
  readonly initial: InitialState;
  readonly appliedIndex: LogIndex;
  readonly baseline: SnapshotBaseline;
  readonly backup: VerifiedBackup | undefined;
}
