import type { LogIndex } from '@raft/core';
import { nextIteration } from '@raft/service/internal';
import type { StoreAnswer } from '../types.js';
import { ChangeScan, type PendingWatch } from './change-scan.js';
import type { StoreNode } from './node.js';

/**
 * Maximum changes per response, and the approximate total across all watches. When many watches match, each gets a
 * smaller batch.
 */
const maxResponseChanges = 1000;
const maxFoundChanges = 1_000_000;

export interface ScanEvents<Watch> {
  /** The watch has left the scans. Its `found` list has every matching change below `next`. */
  found(watch: Watch, next: LogIndex): void;
  /** The watch has seen the whole history. Returns whether it still has time to wait. */
  caughtUp(watch: Watch): boolean;
  /** The watch is about to wait for new changes. Returns whether it may. */
  goesLive(watch: Watch): boolean;
  /** The history no longer has the revisions from `from` to just before `oldest`. The watch must be deleted. */
  forgotten(watch: Watch, gap: { from: LogIndex; oldest: LogIndex; latestDeletion: LogIndex }): void;
  /** The history could not be read. The watch must be deleted. */
  failed(watch: Watch, error: unknown): void;
  /** A part of the history has been read. */
  advanced(): void;
  /** The number of watches that have not ended, in the scans or not. */
  total(): number;
}

/**
 * Finds the changes of all watches with two scans of the history: one follows new changes, and the other catches up
 * watches that start at older revisions.
 */
export class WatchScans<Watch extends PendingWatch> {
  readonly #node: StoreNode;
  readonly #events: ScanEvents<Watch>;
  readonly #queryType: 'changes' | 'detailedChanges';
  /** The watches that have seen every change and wait for new ones. */
  readonly #caughtUp: ChangeScan = this.#newScan();
  #catchingUp: ChangeScan = this.#newScan();
  /** Watches that arrived during the current catch-up scan. They form the next one. */
  #next: ChangeScan = this.#newScan();
  /** The node has applied something that `#caughtUp` may not have seen. */
  #hasNewChanges = false;
  #isReading = false;
  #isListening = false;

  constructor(node: StoreNode, events: ScanEvents<Watch>, queryType: 'changes' | 'detailedChanges' = 'changes') {
    this.#queryType = queryType;
    this.#node = node;
    this.#events = events;
  }

  /** The watches that wait for new changes. */
  get live(): Iterable<Watch> {
    return this.#caughtUp as Iterable<Watch>;
  }

  get liveCount(): number {
    return this.#caughtUp.size;
  }

  /** The watches in {@link live} have seen every change below this revision. */
  get liveNext(): LogIndex {
    return this.#caughtUp.next;
  }

  add(watch: Watch): void {
    this.#enqueue(watch);
    this.#listen();
    this.#read();
  }

  delete(watch: Watch): void {
    for (const scan of [this.#caughtUp, this.#catchingUp, this.#next]) scan.delete(watch);
  }

  #newScan(): ChangeScan {
    return new ChangeScan(
      (watch, next) => this.#events.found(watch as Watch, next),
      (matched) => {
        const unsent = this.#events.total() - this.#caughtUp.size - this.#catchingUp.size - this.#next.size;
        return Math.min(maxResponseChanges, Math.ceil(maxFoundChanges / Math.max(1, matched + unsent)));
      },
    );
  }

  #enqueue(watch: Watch): void {
    const { size, next } = this.#next;
    this.#next.next = size === 0 ? watch.from : Math.min(next, watch.from);
    this.#next.add(watch);
  }

  #listen(): void {
    if (this.#isListening) return;
    this.#isListening = true;
    const onChange = (): void => {
      this.#hasNewChanges = true;
      if (this.#caughtUp.size > 0) this.#read();
    };
    this.#node.on('applied', onChange);
    // An installed snapshot replaces the history.
    this.#node.on('snapshot', onChange);
  }

  #read(): void {
    if (this.#isReading) return;
    this.#isReading = true;
    void this.#readAll();
  }

  /** Reads the history in parts until every watch has seen all of it. */
  async #readAll(): Promise<void> {
    // Yield so that watches added together share the first scan.
    await Promise.resolve();
    for (;;) {
      let hasMore = false;
      if (this.#hasNewChanges && this.#caughtUp.size > 0) {
        this.#hasNewChanges = false;
        hasMore = await this.#readPart(this.#caughtUp);
        this.#hasNewChanges ||= hasMore;
      }
      if (this.#catchingUp.size === 0) {
        this.#catchingUp = this.#next;
        this.#next = this.#newScan();
      }
      if (this.#catchingUp.size > 0) {
        if (await this.#readPart(this.#catchingUp)) hasMore = true;
        else this.#joinCaughtUp();
      }
      this.#events.advanced();
      const isDone = this.#catchingUp.size + this.#next.size === 0 && !(this.#hasNewChanges && this.#caughtUp.size > 0);
      if (isDone) {
        // Clear the flag synchronously with the check, so a change applied in the next microtask starts a new read.
        this.#isReading = false;
        return;
      }
      if (hasMore) await nextIteration();
    }
  }

  /** Advances a scan by one event-loop iteration's budget. Returns whether there is more to read. */
  async #readPart(scan: ChangeScan): Promise<boolean> {
    try {
      const { next: from, skip, visit, selects: needsValue } = scan;
      const query = { type: this.#queryType, from, skip, visit, needsValue } as const;
      const answer = await this.#node.read(query, { level: 'local' });
      if (answer.type === 'forgotten') {
        this.#endForgotten(scan, answer);
        return true;
      }
      const { next, more } = answer as StoreAnswer & { type: 'changes' };
      scan.next = next;
      if (!more) scan.finishMatched();
      return more;
    } catch (error) {
      for (const watch of scan as Iterable<Watch>) this.#events.failed(watch, error);
      return false;
    }
  }

  /** Reports the watches whose position is no longer in the history. The rest continue from its oldest revision. */
  #endForgotten(scan: ChangeScan, { oldest, latestDeletion = oldest }: StoreAnswer & { type: 'forgotten' }): void {
    scan.finishMatched();
    for (const watch of scan as Iterable<Watch>) {
      const from = Math.max(watch.from, scan.next);
      if (from < oldest) this.#events.forgotten(watch, { from, oldest, latestDeletion });
    }
    scan.next = oldest;
  }

  /** Moves the watches that have read the whole history to those that wait for new changes. */
  #joinCaughtUp(): void {
    const { next } = this.#catchingUp;
    if (this.#caughtUp.size === 0) this.#caughtUp.next = next;
    for (const watch of this.#catchingUp as Iterable<Watch>) {
      this.#catchingUp.delete(watch);
      watch.from = Math.max(watch.from, next);
      if (!this.#events.caughtUp(watch)) continue;
      // The live scan has advanced in the meantime, so this watch must catch up again.
      if (this.#caughtUp.next > next) this.#enqueue(watch);
      else if (this.#events.goesLive(watch)) this.#caughtUp.add(watch);
    }
  }
}
