import type { Entry, HardState, LogIndex, TermRun } from '@raft/core';
import { LogBounds } from '@raft/storage-common';
import { checkConsecutive, compactionError } from '@raft/core/internal';
import type { ControlRecord } from '../format/records.js';

/** The effect of a batch on the log, without the entries' data. */
export interface LogChange extends ControlRecord {
  /** Index of the first entry that is appended. */
  readonly first: LogIndex;
  readonly count: number;
  /** The terms of these entries. */
  readonly runs: readonly TermRun[];
}

/** Groups entries into runs of the same term. Throws {@link InvalidArgumentError} unless indexes are consecutive. */
export function termRuns(entries: readonly Entry[]): TermRun[] {
  const runs: TermRun[] = [];
  let term = -1;
  let next = entries[0]?.index ?? 0;
  for (const entry of entries) {
    checkConsecutive(entry.index, next++);
    if (entry.term === term) continue;
    term = entry.term;
    runs.push({ index: entry.index, term });
  }
  return runs;
}

/** The part of the log that is kept in memory. */
export class LogState extends LogBounds {
  /** Entries up to this index are not in any remaining segment. Startup verifies that they were compacted. */
  missingThrough: LogIndex = 0;

  clone(): LogState {
    const copy = new LogState();
    copy.hardState = this.hardState;
    copy.lastIndex = this.lastIndex;
    copy.missingThrough = this.missingThrough;
    copy.runs = [...this.runs];
    return copy;
  }

  /** Starts from the state that the header of the first segment records. */
  startFrom(hardState: HardState, base: TermRun, last: TermRun): void {
    this.hardState = hardState;
    this.lastIndex = last.index;
    this.missingThrough = last.index;
    this.runs = last.index > base.index && last.term !== base.term ? [base, last] : [base];
  }

  /** Throws {@link InvalidArgumentError} if the change is inconsistent with the log. */
  check(change: LogChange): void {
    const { resetTo, compactTo, first, count } = change;
    const next = this.nextIndex(change);
    if (count > 0) checkConsecutive(first, next);
    if (compactTo && (compactTo.index >= next || compactTo.index < (resetTo ?? this.base).index))
      throw compactionError(compactTo.index, next - 1);
  }

  /** The change must have passed {@link check}. */
  apply(change: LogChange): void {
    const { resetTo, truncateFrom, compactTo, first, count, runs } = change;
    this.begin(change);
    if (resetTo) this.missingThrough = resetTo.index;
    if (truncateFrom !== undefined) this.missingThrough = Math.min(this.missingThrough, this.lastIndex);
    if (count > 0) {
      this.lastIndex = first + count - 1;
      for (const run of runs) if (run.term !== this.runs.at(-1)!.term) this.runs.push(run);
    }
    if (compactTo) {
      const later = this.runs.filter((run) => run.index > compactTo.index);
      if (later[0]?.term === compactTo.term) later.shift();
      this.runs = [compactTo, ...later];
    }
  }
}

/**
 * Returns the newer of the hard states in the log and the superblock. The superblock's commit index may refer to
 * entries that were not written because the disk was full, so it is capped at the end of the log.
 */
export function restoredHardState({ hardState, lastIndex }: LogState, superblock: HardState | undefined): HardState {
  if (superblock === undefined) return hardState;
  const later = laterHardState(hardState, { ...superblock, commitIndex: Math.min(superblock.commitIndex, lastIndex) });
  // A node resets its commit index to 0 while it restores an on-disk state, and must find that after a crash. Within one
  // term, either record may be the newer one, and 0 is always safe.
  const isReset = [hardState, superblock].some(({ term, commitIndex }) => term === later.term && commitIndex === 0);
  return isReset ? { ...later, commitIndex: 0 } : later;
}

/** Terms never decrease, and a vote is never changed within its term. */
function laterHardState(a: HardState, b: HardState): HardState {
  const { term, votedFor } = a.term > b.term || (a.term === b.term && a.votedFor !== undefined) ? a : b;
  const state = { term, votedFor, commitIndex: Math.max(a.commitIndex, b.commitIndex) };
  // Within one term, either record may be the newer one. The longer promise is always safe.
  const promiseMs = Math.max(...[a, b].map((each) => (each.term === term ? (each.promiseMs ?? 0) : 0)));
  return promiseMs === 0 ? state : { ...state, promiseMs };
}
