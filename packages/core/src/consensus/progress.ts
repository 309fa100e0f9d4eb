import type { LogIndex } from '../types.js';
import { assert } from './assert.js';

export interface Window {
  readonly maxInflightMessages: number;
  readonly maxInflightBytes: number;
}

/** A follower as its leader sees it: nextIndex and matchIndex (figure 2), and the flow control. */
export class Progress {
  readonly #window: Window;
  nextIndex: LogIndex;
  /** The highest entry that the follower's disk is known to share with the leader's log. */
  matchIndex: LogIndex = 0;
  /**
   * `probe` searches for the place where the logs agree, one message at a time. `replicate` sends entries without waiting
   * for replies. `snapshot` needs entries that are compacted.
   */
  state: 'probe' | 'replicate' | 'snapshot' = 'probe';
  /** The leader's heartbeat round when `matchIndex` was learned. A later rejection shows that entries were lost. */
  matchedRound = 0;
  /** The highest heartbeat round that was sent to the follower, and that it has answered. */
  sentRound = 0;
  ackedRound = 0;
  /** When the last heartbeat was sent that may overtake entries, and the last message that may not. */
  signOfLifeAt: number = Number.NEGATIVE_INFINITY;
  sentInOrderAt: number = Number.NEGATIVE_INFINITY;
  /** The commit index in the last message. */
  sentCommit: LogIndex = 0;
  /** When the last reply arrived, or the leadership began. */
  contactAt: number;
  /** A probe is in flight. The next heartbeat or reply releases the next probe. */
  probing = false;
  /** The first entry that the host is reading from the storage for this follower. */
  loadingFrom: LogIndex | undefined;
  hasAnswered = false;
  /** The entry that removes the follower. It still gets the log, so that it learns of its removal, until `leavesAt`. */
  removedBy: LogIndex | undefined;
  leavesAt: number = Number.POSITIVE_INFINITY;

  // Snapshots.
  /** Entries after this one are retained until the follower has caught up, within the limits in `compaction.ts`. */
  keepsAfter: LogIndex | undefined;
  /** When the follower last acknowledged new entries or a snapshot while entries were retained for it. */
  advancedAt = 0;
  /** How much of its latest snapshot the follower was sent. */
  snapshotBytes = 0;
  /** How many times in a row the follower has failed to catch up, and when it may try again. */
  failedCatchUps = 0;
  catchUpAgainAt = 0;
  /** The host sends the snapshot, or is asked to. */
  isStreaming = false;
  streamId = 0;
  snapshotAgainAt = 0;
  snapshotsRefused = 0;

  // Extensions: what the follower reports of itself.
  priority = 1;
  /** The latest version of commands that the follower understands; 0 until it has answered. */
  commandVersion = 0;
  /** Identity of the follower's storage; empty if unknown. */
  storeId = '';
  /** The storage is not the one that the member was admitted with, so its votes and acknowledgements do not count. */
  hasOtherStorage = false;
  readonly reportedStores: Set<string> = new Set();
  /** The cluster's UUID as the follower knows it. Undefined before its first reply, and in versions without UUIDs. */
  clusterUuid: string | undefined;
  /** The follower has reported the cluster's UUID since it was last connected. Another process may answer after that. */
  isSameCluster = false;

  /** The last entry in the present probe: `replicate` continues after it. */
  #probedTo: LogIndex = 0;
  #inflight: { readonly lastIndex: LogIndex; readonly bytes: number }[] = [];
  #inflightBytes = 0;

  constructor(nextIndex: LogIndex, now: number, window: Window) {
    this.nextIndex = nextIndex;
    this.contactAt = now;
    this.#window = window;
  }

  get inflightMessages(): number {
    return this.#inflight.length;
  }

  get inflightBytes(): number {
    return this.#inflightBytes;
  }

  /** Entries are in flight that the follower has not acknowledged. */
  get isAhead(): boolean {
    return this.state === 'replicate' && this.nextIndex - 1 > this.matchIndex;
  }

  get hasRoom(): boolean {
    if (this.state === 'snapshot') return false;
    if (this.state === 'probe') return !this.probing;
    return (
      this.#inflight.length < this.#window.maxInflightMessages && this.#inflightBytes < this.#window.maxInflightBytes
    );
  }

  /** Entries up to `lastIndex` are sent. In `replicate` the next message follows without waiting for the reply. */
  sent(lastIndex: LogIndex, bytes: number): void {
    if (this.state === 'probe') {
      this.probing = true;
      this.#probedTo = lastIndex;
      return;
    }
    assert(lastIndex >= this.nextIndex, `sent up to ${lastIndex} before ${this.nextIndex}`);
    this.nextIndex = lastIndex + 1;
    this.#inflight.push({ lastIndex, bytes });
    this.#inflightBytes += bytes;
  }

  /** The follower's disk holds the leader's log up to `matchIndex`. Returns whether that is new. */
  acknowledged(matchIndex: LogIndex): boolean {
    let done = 0;
    for (const message of this.#inflight) {
      if (message.lastIndex > matchIndex) break;
      this.#inflightBytes -= message.bytes;
      done++;
    }
    if (done > 0) this.#inflight.splice(0, done);
    if (this.state === 'probe' && matchIndex >= this.nextIndex - 1) {
      this.state = 'replicate';
      this.nextIndex = Math.max(matchIndex, this.#probedTo) + 1;
    }
    if (matchIndex <= this.matchIndex) return false;
    this.matchIndex = matchIndex;
    this.nextIndex = Math.max(this.nextIndex, matchIndex + 1);
    return true;
  }

  /** The messages in flight are lost or rejected: starts over at `nextIndex`. */
  probe(nextIndex: LogIndex): void {
    this.#startOver('probe', nextIndex);
  }

  needSnapshot(): void {
    this.#startOver('snapshot', this.nextIndex);
    this.isStreaming = false;
  }

  #startOver(state: 'probe' | 'snapshot', nextIndex: LogIndex): void {
    this.state = state;
    this.nextIndex = Math.max(nextIndex, this.matchIndex + 1);
    this.probing = false;
    this.#probedTo = 0;
    this.#inflight = [];
    this.#inflightBytes = 0;
  }

  /** @deprecated Use `hasOtherStorage`. */
  get isWiped(): boolean {
    return this.hasOtherStorage;
  }
}
