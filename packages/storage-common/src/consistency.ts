import type { HardState, LogIndex, TermRun } from '@raft/core';

export interface StoredState {
  readonly hardState: HardState;
  /** The entry before the first one in the log. */
  readonly base: TermRun;
  readonly last: TermRun;
  /** The last index that the latest snapshot covers; 0 without a snapshot. */
  readonly snapshotIndex: LogIndex;
}

export interface Inconsistency {
  /** `snapshot` if a snapshot from another node fixes it. */
  readonly kind: 'corrupt' | 'snapshot';
  readonly message: string;
}

/** Finds contradictions between a hard state, a log and a snapshot that each passed their own checksums. */
export function checkConsistency({ hardState, base, last, snapshotIndex }: StoredState): Inconsistency[] {
  const found: Inconsistency[] = [];
  if (last.term > hardState.term) {
    const message = `the log ends in term ${last.term}, but the hard state is only at term ${hardState.term}`;
    found.push({ kind: 'corrupt', message });
  }
  if (hardState.commitIndex > Math.max(last.index, snapshotIndex)) {
    const message = `entry ${hardState.commitIndex} was committed, but the log ends at entry ${last.index}`;
    found.push({ kind: 'corrupt', message });
  }
  if (snapshotIndex < base.index) {
    const message = `entries ${snapshotIndex + 1} to ${base.index} are neither in a snapshot nor in the log`;
    found.push({ kind: 'snapshot', message });
  }
  return found;
}
