import type { HardState, LogBatch, TermRun } from '@raft/core';
import { LogBounds } from '@raft/storage-common';
import { checkConsecutive, compactionError } from '@raft/core/internal';
import type { GroupRecord, SnapshotRecord } from '../format/records.js';

/** A change to one group. Its parts are applied in this order: resetTo, truncateFrom, entries, compactTo. */
export interface Change extends LogBatch {
  readonly compactTo?: TermRun | undefined;
  readonly snapshot?: SnapshotRecord | undefined;
}

/** The in-memory state of a group: everything except the entry payloads. */
export class LogState extends LogBounds {
  readonly storeId: string;
  snapshot: SnapshotRecord | undefined;

  constructor(storeId: string) {
    super();
    this.storeId = storeId;
  }

  /** Builds the state from a record. `terms` is derived from the entries and starts at the log's base index. */
  static of(record: GroupRecord, hardState: HardState, terms: readonly TermRun[]): LogState {
    const state = new LogState(record.storeId);
    state.hardState = hardState;
    state.lastIndex = record.last.index;
    state.snapshot = record.snapshot;
    state.runs = [...terms];
    return state;
  }

  get record(): GroupRecord {
    const { storeId, hardState, last, snapshot } = this;
    const { index, term } = this.base;
    return { storeId, hardState, base: { index, term }, last, snapshot };
  }

  clone(): LogState {
    return LogState.of(this.record, this.hardState, this.runs);
  }

  /** Throws {@link InvalidArgumentError} if the change is inconsistent with the log. */
  check(change: Change): void {
    const { entries, compactTo } = change;
    let next = this.nextIndex(change);
    for (const { index } of entries) checkConsecutive(index, next++);
    if (compactTo && compactTo.index >= next) throw compactionError(compactTo.index, next - 1);
  }

  /** The change must have passed {@link check}. */
  apply(change: Change): void {
    const { entries, compactTo, snapshot } = change;
    this.begin(change);
    for (const { index, term } of entries) {
      this.lastIndex = index;
      if (term !== this.runs.at(-1)!.term) this.runs.push({ index, term });
    }
    if (compactTo && compactTo.index >= this.firstIndex) {
      const later = this.runs.filter((run) => run.index > compactTo.index);
      this.runs = [compactTo, ...later];
    }
    if (snapshot) this.snapshot = snapshot;
  }
}
