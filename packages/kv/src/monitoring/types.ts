/**
 * What the dashboard shows of the store. It has no values, and it has names, patterns and error messages only if the
 * operator allows them. Times are relative, so the viewer's clock does not matter.
 */
export interface StoreOverview {
  readonly keys: number;
  /** Absent if the store has no memory limit. */
  readonly memory?: { readonly usedBytes: number; readonly limitBytes: number } | undefined;
  readonly showsNames: boolean;
  readonly lockCount: number;
  /** The locks that most need attention. */
  readonly locks: readonly LockOverview[];
  readonly jobCount: number;
  /** The jobs that most need attention. */
  readonly jobs: readonly JobOverview[];
}

export interface LockOverview {
  readonly name?: string | undefined;
  /** The oldest few of `holderCount` holders. */
  readonly holders: readonly { readonly owner: string; readonly token: number; readonly heldMs: number }[];
  readonly holderCount: number;
  readonly waiters: number;
  /** Whether its first waiter has waited for several seconds, and is not a standby of `whileLeader`. */
  readonly isStuck: boolean;
}

export interface JobOverview {
  readonly name?: string | undefined;
  /** Stands in for the name: a cron job's position in `raft-client jobs`, from 1. Absent for a run of `once`. */
  readonly number?: number | undefined;
  readonly pattern?: string | undefined;
  readonly timezone?: string | undefined;
  /** The latest recorded attempt that threw, even if the job has completed since. */
  readonly lastError?: { readonly text: string; readonly startedAgoMs: number } | undefined;
  /** Negative if the time has passed, and absent if no run is scheduled. A requested run is due now. */
  readonly nextInMs?: number | undefined;
  readonly isOverdue: boolean;
  /** Whether the latest run that ended has failed or was abandoned. */
  readonly isFailing: boolean;
  /** Oldest first. */
  readonly runs: readonly RunOverview[];
}

export interface RunOverview {
  readonly outcome: 'running' | 'completed' | 'failed' | 'interrupted';
  readonly owner: string;
  readonly startedAgoMs: number;
  readonly durationMs: number | undefined;
}
