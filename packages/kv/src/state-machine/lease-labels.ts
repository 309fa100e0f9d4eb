import type { LogIndex } from '@raft/core';
import { idKey, IdPages } from './id-pages.js';

/** What a grant or renewal says about a lease. The times are as of that command, on the client's monotonic clock. */
export interface Label {
  readonly owner: string;
  readonly ageMs: number;
  /** Undefined unless the lease held a lock. */
  readonly heldMs: number | undefined;
}

interface LabelRecord {
  readonly id: LogIndex;
  /** The latest label. It is replaced with the record, because snapshots share both. */
  readonly label: Label;
  /** Whether every replica has the same label. Only then may a snapshot store it, because checks hash snapshots. */
  readonly isReplicated: boolean;
  /** The owner from the latest command that had one. */
  readonly owner: string;
  /** Local times. Undefined in a record from a snapshot. */
  readonly grantedAt?: number | undefined;
  readonly heldAt?: number | undefined;
  /** Whether the lease may wait indefinitely. Snapshots omit this, and the next renewal restores it. */
  readonly isStandby?: boolean | undefined;
}

export type LabelRecords = IdPages<LabelRecord>;

export const unlabeled: Label = { owner: '', ageMs: 0, heldMs: undefined };
const unknown = { label: unlabeled, isReplicated: false, owner: '' };

/**
 * The owner and age of each lease, for operators. No result of a command depends on them.
 *
 * A restarted replica may not know a lease's owner or age, so a command that used either would make replicas diverge.
 *
 * Ages use no wall clock. Each source gives a lower bound, and the highest is used: the time since this replica applied
 * the grant, which is too low after a replay; the age that the client reported in a renewal; and the ticks since then.
 */
export class LeaseLabels {
  #records: LabelRecords = new IdPages();
  #now: () => number = () => 0;
  #restoredAt = 0;
  #tickedAt = 0;
  #unblockedAt = Number.NEGATIVE_INFINITY;

  /** The clock is paused until the first call, and then continues from its current value. */
  useClock(clock: { now(): number }): void {
    const offset = this.#now() - clock.now();
    this.#now = () => clock.now() + offset;
  }

  /** Records the label of a grant, or of a renewal. */
  set(id: LogIndex, label: Label, isReplicated: boolean, isGrant: boolean): void {
    const now = this.#now();
    const before: LabelRecord = isGrant ? { ...unknown, id, grantedAt: now, heldAt: now } : this.#get(id);
    this.#records.add({
      id,
      label,
      isReplicated,
      isStandby: before.isStandby,
      owner: label.owner === '' || label.owner === before.owner ? before.owner : label.owner,
      grantedAt: Math.min(this.#grantedAt(before), now - label.ageMs),
      heldAt: label.heldMs === undefined ? undefined : Math.min(this.#heldAt(before), now - label.heldMs),
    });
  }

  markStandby(id: LogIndex): void {
    if (!this.isStandby(id)) this.#records.add({ ...this.#get(id), isStandby: true });
  }

  isStandby(id: LogIndex): boolean {
    return this.#get(id).isStandby === true;
  }

  /** Records that a waiter got its lock. */
  acquired(id: LogIndex): void {
    this.#records.add({ ...this.#get(id), heldAt: this.#now() });
  }

  /** Records that locks are granted again after a recovery. */
  unblocked(): void {
    this.#unblockedAt = this.#now();
  }

  ticked(): void {
    this.#tickedAt = this.#now();
  }

  delete(id: LogIndex): void {
    this.#records.delete(idKey(id));
  }

  /**
   * `tickedMs` is the time that ticks have recorded since the latest renewal, or undefined if there has been no tick.
   * `heldMs` is meaningful only if the lease holds a lock.
   */
  describe(id: LogIndex, tickedMs: number | undefined): { owner: string; ageMs: number; heldMs: number } {
    const now = this.#now();
    const record = this.#get(id);
    const { ageMs, heldMs = Number.NEGATIVE_INFINITY } = record.label;
    const sinceRenewal = tickedMs === undefined ? 0 : tickedMs + now - this.#tickedAt;
    return {
      owner: record.owner,
      ageMs: wholeMs(Math.max(now - this.#grantedAt(record), ageMs + sinceRenewal)),
      heldMs: wholeMs(Math.max(now - this.#heldAt(record), heldMs + sinceRenewal)),
    };
  }

  /** Returns a copy-on-write view. */
  view(): LabelRecords {
    return new IdPages(this.#records);
  }

  replaceWith(records: LabelRecords): void {
    this.#records = records;
    this.#restoredAt = this.#tickedAt = this.#now();
    this.#unblockedAt = Number.NEGATIVE_INFINITY;
  }

  #get(id: LogIndex): LabelRecord {
    return this.#records.get(idKey(id)) ?? { ...unknown, id };
  }

  #grantedAt({ grantedAt, label }: LabelRecord): number {
    return grantedAt ?? this.#restoredAt - label.ageMs;
  }

  #heldAt({ heldAt, label }: LabelRecord): number {
    return heldAt ?? Math.max(this.#restoredAt - (label.heldMs ?? 0), this.#unblockedAt);
  }
}

/** A client can report any age, and the result must still be encodable. */
const wholeMs = (ms: number): number => Math.min(Math.floor(ms), Number.MAX_SAFE_INTEGER);
