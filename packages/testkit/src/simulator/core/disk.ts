import type { LogBatch, LogIndex } from '@raft/core';
import { decodeConfiguration } from '@raft/core/consensus';
import type { InitialState } from '@raft/core/consensus';
import { Content } from '../shared/content.js';
import { checkTermAndVote } from '../shared/ledger.js';
import { must } from '../shared/violation.js';

interface PendingWrite {
  readonly sequence: number;
  readonly batch: LogBatch;
}

/**
 * The durable content of a disk under the Raft core, and a queue of writes that become durable when its owner calls
 * `sync`.
 */
export class Disk extends Content {
  readonly storeId: string;
  /** The disk of the same node that this one replaces. */
  readonly before: Disk | undefined;
  /** Whether the disk is full and rejects new entries. */
  isFull = false;
  /** Replaces the profile's fsync latency. */
  fixedSyncMs: number | undefined;
  /** Writes that are not durable yet, oldest first. */
  readonly unsynced: PendingWrite[] = [];

  constructor(storeId: string = '', before?: Disk) {
    super();
    this.storeId = storeId;
    this.before = before;
  }

  /** The disks that the node has lost, the latest first. */
  get lost(): Disk[] {
    return this.before === undefined ? [] : [this.before, ...this.before.lost];
  }

  write(write: PendingWrite): void {
    must(write.sequence > (this.unsynced.at(-1)?.sequence ?? 0), () => `write ${write.sequence} is out of order`);
    this.unsynced.push(write);
  }

  /** Makes the oldest write durable, and returns its sequence number. */
  sync(): number {
    const write = this.unsynced.shift();
    must(write !== undefined, () => 'nothing to sync');
    const { hardState = this.hardState } = write.batch;
    checkTermAndVote('a disk', this.hardState, hardState);
    const { commitIndex } = hardState;
    must(commitIndex >= this.hardState.commitIndex, () => `the commit index of a disk goes back to ${commitIndex}`);
    this.append(write.batch);
    return write.sequence;
  }

  /**
   * Rejects the oldest write that has entries, and all later ones, as a full disk does. Returns its sequence number.
   */
  refuse(): number | undefined {
    const first = this.unsynced.findIndex(({ batch }) => batch.entries.length > 0);
    return first < 0 ? undefined : this.unsynced.splice(first)[0]?.sequence;
  }

  /** The oldest `survivors` of the unsynced writes become durable; the others are lost. */
  crash(survivors: number): void {
    for (let left = survivors; left > 0 && this.unsynced.length > 0; left--) this.sync();
    this.unsynced.length = 0;
  }

  override compact(through: LogIndex): void {
    const isCovered = through >= this.base.index && through <= (this.snapshot?.meta.index ?? 0);
    must(isCovered, () => `cannot compact through ${through}: already compacted, or not covered by a snapshot`);
    super.compact(through);
  }

  /** Returns the state that the Raft core starts from. */
  restore(): InitialState {
    const snapshot = this.snapshot?.meta;
    // Finish a snapshot installation that a crash interrupted before the log was reset.
    if (snapshot !== undefined && this.termAt(snapshot.index) !== snapshot.term && snapshot.index > this.base.index)
      this.append({ resetTo: { index: snapshot.index, term: snapshot.term }, entries: [] });
    const first = snapshot ? [{ index: snapshot.configurationIndex, configuration: snapshot.configuration }] : [];
    const later = this.configurations()
      .filter(({ index }) => index > (snapshot?.configurationIndex ?? 0))
      .map(({ index, data }) => ({ index, configuration: decodeConfiguration(data) }));
    return {
      hardState: { ...this.hardState, commitIndex: Math.max(this.hardState.commitIndex, snapshot?.index ?? 0) },
      firstIndex: this.base.index + 1,
      lastIndex: this.lastIndex,
      terms: this.terms(),
      configurations: [...first, ...later],
      snapshot,
    };
  }
}
