import type { LogIndex } from '@raft/core';
import { type DetailedChange, type PendingWatch, type StoreNode, WatchScans } from '@raft/kv/internal';
import type { Id } from '../wire/message.js';

/**
 * One watch of a stream. It alternates between the scans, which collect its changes in `found`, and its stream's queue,
 * where it waits until they are sent. So it never holds more than one response, however slowly its client reads.
 */
export interface Watch extends PendingWatch {
  readonly id: Id;
  readonly owner: WatchOwner;
  readonly found: DetailedChange[];
  /** The first revision that the client asked for. */
  readonly start: LogIndex;
  readonly withPrevious: boolean;
  readonly wantsProgress: boolean;
  /** It has seen the whole history and waits for new changes. */
  isLive: boolean;
  /** No events were sent since the last round of progress notifications. */
  isQuiet: boolean;
  /** Its part of the bytes that wait to be sent. */
  queuedBytes: number;
  /** Nonzero if the history has lost its next changes: the oldest revision that can be watched. */
  compactRevision: LogIndex;
}

export interface WatchOwner {
  /** The watch has left the scans, with changes in `found` or with a `compactRevision`. */
  ready(watch: Watch): void;
  fail(error: unknown): void;
}

/** What the watch streams of a member share: the scans of the history, and the totals that are limited. */
export class WatchHub {
  readonly maxWatches: number;
  readonly scans: WatchScans<Watch>;
  /** Called whenever a part of the history has been read. */
  readonly onAdvance: Set<() => void> = new Set();
  watches = 0;
  queuedBytes = 0;

  constructor(node: StoreNode, maxWatches: number) {
    this.maxWatches = maxWatches;
    const leave = (watch: Watch, next: LogIndex): void => {
      watch.isLive = false;
      watch.from = next;
      watch.owner.ready(watch);
    };
    this.scans = new WatchScans<Watch>(
      node,
      {
        found: leave,
        caughtUp: () => true,
        goesLive: (watch) => (watch.isLive = true),
        forgotten: (watch, { from, oldest }) => {
          this.scans.delete(watch);
          watch.compactRevision = oldest;
          leave(watch, from);
        },
        failed: (watch, error) => {
          this.scans.delete(watch);
          watch.owner.fail(error);
        },
        advanced: () => {
          for (const listener of this.onAdvance) listener();
        },
        total: () => this.watches,
      },
      'detailedChanges',
    );
  }

  /** Returns a revision up to which the watch has no unsent events. */
  sentThrough({ found, from, isLive }: Watch): LogIndex {
    return (found[0]?.revision ?? Math.max(from, isLive ? this.scans.liveNext : 0)) - 1;
  }
}
