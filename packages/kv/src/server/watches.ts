import { type Call, type CallOptions, type LogIndex, NotLeaderError, onAbort, OverloadedError } from '@raft/core';
import { ResponseThrottle, nextIteration } from '@raft/service/internal';
import { HistoryGoneError } from '../errors.js';
import { changeOf } from '../state-machine/history.js';
import type { StoreAnswer, KvChanges, KvSelection } from '../types.js';
import { ChangeScan, type PendingWatch } from './change-scan.js';
import { GapCheck } from './gap-check.js';
import type { StoreNode } from './node.js';

export interface WatchRequest {
  readonly select: KvSelection | undefined;
  /** The first revision to return. With 0, the response has no changes and a `next` after every acknowledged write. */
  readonly from: LogIndex;
  /** Milliseconds to wait for a change before returning an empty response. */
  readonly waitMs: number;
}

/** Maximum wait in milliseconds. Limits how long a watch can outlive its client. */
const maxWaitMs = 60_000;

/**
 * While only other keys change, waiting watches get an empty response this often, so that their clients can resume from
 * a recent revision if this node goes away. With many watches the interval grows, to about 1000 responses per second.
 */
const minProgressMs = 500;
const progressMsPerWatch = 1;

/** Response bytes built per event-loop iteration, and the overhead charged per response and per change. */
const responseBytesPerIteration = 512 * 1024;
const responseOverheadBytes = 4096;
const changeOverheadBytes = 256;

/** Maximum watches ended without changes per event-loop iteration: roughly 10 ms of work, including responses. */
const endsPerIteration = 512;

/**
 * Maximum changes per response, and the approximate total across all watches. When many watches match, each gets a
 * smaller batch.
 */
const maxResponseChanges = 1000;
const maxFoundChanges = 1_000_000;

/** Maximum key and value bytes in the responses that wait for their connections. They are copies of the history. */
const maxQueuedBytes = 64 * 1024 * 1024;

interface WatchOptions extends CallOptions {
  /** The client's call. Its connection applies backpressure to responses. */
  readonly call?: Call | undefined;
}

interface WaitingWatch extends PendingWatch {
  readonly call: Call | undefined;
  /** The revision that the client asked for. It would resume from there after losing this node. */
  readonly requested: LogIndex;
  /** The `performance.now()` time at which the watch ends if nothing has changed. */
  readonly until: number;
  /** Set once the watch has caught up. */
  timer: NodeJS.Timeout | undefined;
  /** The watch's part of `#queuedBytes`. */
  queuedBytes: number;
  /** The connection has reserved space for the response, so it will be sent without a long wait. */
  hasRoom: boolean;
  hasEnded: boolean;
  readonly resolve: (answer: KvChanges) => void;
  readonly reject: (error: unknown) => void;
}

type ChangesAnswer = StoreAnswer & { type: 'changes' };

/**
 * Serves watches from this node's recent changes, on leaders and followers alike. Watches share two scans of the
 * history: one follows new changes, and the other catches up watches that start at older revisions.
 */
export class Watches {
  readonly #node: StoreNode;
  readonly #maxWaiting: number;
  readonly #gaps: GapCheck;
  /** The watches that have seen every change and wait for new ones. */
  readonly #caughtUp: ChangeScan = this.#newScan();
  #catchingUp: ChangeScan = this.#newScan();
  /** Watches that arrived during the current catch-up scan. They form the next one. */
  #next: ChangeScan = this.#newScan();
  /** The node has applied something that `#caughtUp` may not have seen. */
  #hasNewChanges = false;
  #isReading = false;
  #isListening = false;
  #progressTimer: NodeJS.Timeout | undefined;
  readonly #answers = new ResponseThrottle(responseBytesPerIteration);
  /** Each ending watch has weight 1. A separate queue keeps them from waiting behind large responses. */
  readonly #ends = new ResponseThrottle(endsPerIteration);
  /** Number of watches in all scans, plus those with a queued response. */
  #size = 0;
  #queuedBytes = 0;

  constructor(node: StoreNode, maxWaiting: number) {
    this.#node = node;
    this.#maxWaiting = maxWaiting;
    this.#gaps = new GapCheck(node);
  }

  #newScan(): ChangeScan {
    return new ChangeScan(
      (watch, next) => this.#answer(watch as WaitingWatch, next),
      (matched) => {
        const unsent = this.#size - this.#caughtUp.size - this.#catchingUp.size - this.#next.size;
        return Math.min(maxResponseChanges, Math.ceil(maxFoundChanges / Math.max(1, matched + unsent)));
      },
    );
  }

  /**
   * Resolves with the next changes, or with none after `waitMs`. Rejects with {@link HistoryGoneError}, {@link
   * OverloadedError}, {@link NotLeaderError}, or an error from the node's `read`.
   */
  async next({ select, from, waitMs }: WatchRequest, { call, ...options }: WatchOptions): Promise<KvChanges> {
    if (from === 0) {
      const answer = await this.#node.read({ type: 'changes', select, from }, { ...options, level: 'linearizable' });
      return answer as ChangesAnswer;
    }
    this.#checkFollows();
    if (this.#size - this.#caughtUp.size >= this.#maxWaiting) throw this.#overloaded();
    const until = performance.now() + Math.min(waitMs, maxWaitMs, options.timeoutMs ?? maxWaitMs);
    const { signal } = options;
    let release = (): void => {};
    this.#size++;
    try {
      return await new Promise((resolve, reject) => {
        const watch: WaitingWatch = {
          select,
          from,
          requested: from,
          found: [],
          bytes: 0,
          call,
          until,
          timer: undefined,
          queuedBytes: 0,
          hasRoom: false,
          hasEnded: false,
          resolve,
          reject,
        };
        // The client has stopped waiting and will not read the response.
        const abort = (): void => this.#end(watch, () => resolve({ changes: [], next: from }));
        const stopListening = signal && onAbort(signal, abort);
        release = () => {
          stopListening?.();
          this.#queuedBytes -= watch.queuedBytes;
          watch.hasEnded = true;
        };
        this.#add(watch);
        this.#listen();
        this.#read();
      });
    } finally {
      this.#size--;
      release();
    }
  }

  /**
   * Aborts a watch, possibly in a later event-loop iteration. A closing connection may have thousands of watches, and
   * each abort creates an error object.
   */
  cancel(abort: AbortController): void {
    this.#ends.schedule(undefined, 1, () => abort.abort());
  }

  /** Throws {@link NotLeaderError} if this node is not receiving changes, since its watches would wait forever. */
  #checkFollows(): void {
    const { leaderId, removed } = this.#node.status();
    if (leaderId === undefined || removed) throw new NotLeaderError(undefined, undefined);
  }

  #overloaded(): OverloadedError {
    return new OverloadedError(`too many pending watches (the limit is ${this.#maxWaiting}); try again later`);
  }

  #add(watch: WaitingWatch): void {
    const { size, next } = this.#next;
    this.#next.next = size === 0 ? watch.from : Math.min(next, watch.from);
    this.#next.add(watch);
  }

  /** Removes a watch from its scan immediately. `settle` may be deferred, because thousands can end together. */
  #end(watch: WaitingWatch, settle: () => void): void {
    for (const scan of [this.#caughtUp, this.#catchingUp, this.#next]) scan.delete(watch);
    clearTimeout(watch.timer);
    this.#ends.schedule(undefined, 1, settle);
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
      this.#scheduleProgress();
      const isDone = this.#catchingUp.size + this.#next.size === 0 && !(this.#hasNewChanges && this.#caughtUp.size > 0);
      if (isDone) {
        // Clear the flag synchronously with the check, so a change applied in the next microtask starts a new read.
        this.#isReading = false;
        return;
      }
      if (hasMore) await nextIteration();
    }
  }

  #scheduleProgress(): void {
    if (this.#progressTimer !== undefined || this.#caughtUp.size === 0) return;
    const report = (): void => {
      this.#progressTimer = undefined;
      for (const watch of this.#caughtUp as Iterable<WaitingWatch>) {
        if (watch.requested < this.#caughtUp.next) this.#expire(watch);
      }
    };
    this.#progressTimer = setTimeout(report, Math.max(minProgressMs, this.#size * progressMsPerWatch));
    this.#progressTimer.unref?.();
  }

  /** Advances a scan by one event-loop iteration's budget. Returns whether there is more to read. */
  async #readPart(scan: ChangeScan): Promise<boolean> {
    try {
      const query = { type: 'changes', from: scan.next, visit: scan.visit, needsValue: scan.selects } as const;
      const answer = await this.#node.read(query, { level: 'local' });
      if (answer.type === 'forgotten') {
        this.#endForgotten(scan, answer);
        return true;
      }
      const { next, more } = answer as ChangesAnswer;
      scan.next = next;
      if (!more) scan.finishMatched();
      return more;
    } catch (error) {
      for (const watch of scan as Iterable<WaitingWatch>) this.#end(watch, () => watch.reject(error));
      return false;
    }
  }

  /** Ends the watches whose position is no longer in the history. The rest continue from its oldest revision. */
  #endForgotten(scan: ChangeScan, { oldest, latestDeletion = oldest }: StoreAnswer & { type: 'forgotten' }): void {
    scan.finishMatched();
    for (const watch of scan as Iterable<WaitingWatch>) {
      const from = Math.max(watch.from, scan.next);
      if (from >= oldest) continue;
      this.#end(watch, () => {
        if (latestDeletion >= from) watch.reject(new HistoryGoneError(from, oldest));
        else this.#skipGap(watch.select, from, oldest).then(watch.resolve, watch.reject);
      });
    }
    scan.next = oldest;
  }

  async #skipGap(select: KvSelection | undefined, from: LogIndex, oldest: LogIndex): Promise<KvChanges> {
    if (await this.#gaps.isEmpty(select, from, oldest)) return { changes: [], next: oldest };
    throw new HistoryGoneError(from, oldest);
  }

  /** Moves the watches that have read the whole history to those that wait for new changes. */
  #joinCaughtUp(): void {
    const { next } = this.#catchingUp;
    if (this.#caughtUp.size === 0) this.#caughtUp.next = next;
    for (const watch of this.#catchingUp as Iterable<WaitingWatch>) {
      this.#catchingUp.delete(watch);
      watch.from = Math.max(watch.from, next);
      const leftMs = watch.until - performance.now();
      if (leftMs <= 0) this.#expire(watch);
      // The live scan has advanced in the meantime, so this watch must catch up again.
      else if (this.#caughtUp.next > next) this.#add(watch);
      else if (this.#caughtUp.size >= this.#maxWaiting) this.#end(watch, () => watch.reject(this.#overloaded()));
      else {
        this.#caughtUp.add(watch);
        // A waiting watch does not keep the process alive.
        watch.timer = setTimeout(() => this.#expire(watch), leftMs);
        watch.timer.unref?.();
      }
    }
  }

  #expire(watch: WaitingWatch): void {
    // Capture the position now: the scan continues without this watch while the response is queued.
    const next = Math.max(watch.from, watch.timer ? this.#caughtUp.next : 0);
    this.#end(watch, () => {
      // A scan paused between batches may already have passed changes that it found for this watch. Deliver them.
      const last = watch.found.at(-1);
      if (last !== undefined) return this.#answer(watch, last.revision + 1);
      try {
        this.#checkFollows();
        watch.resolve({ changes: [], next });
      } catch (error) {
        watch.reject(error);
      }
    });
  }

  /** Builds the response only once it can be sent, because it uses far more memory than the matched changes. */
  #answer(watch: WaitingWatch, next: LogIndex): void {
    const { call, found, bytes, timer, resolve } = watch;
    clearTimeout(timer);
    if (watch.hasEnded) return;
    const weight = responseOverheadBytes + found.length * changeOverheadBytes + bytes;
    if (watch.hasRoom || this.#queuedBytes < maxQueuedBytes) {
      watch.queuedBytes = bytes;
      this.#queuedBytes += bytes;
      this.#answers.schedule(call, weight, () => resolve({ changes: found.map(changeOf), next }));
      return;
    }
    // Clients that do not read their responses must not fill the heap. Drop the copies, and read the changes again when
    // the connection can send. If the history has evicted them by then, the watch ends like any that lags too far.
    watch.from = found[0]!.revision;
    watch.bytes = found.length = 0;
    watch.timer = undefined;
    this.#answers.schedule(call, weight, () => {
      if (watch.hasEnded) return;
      watch.hasRoom = true;
      this.#add(watch);
      this.#read();
    });
  }
}
