import { type Call, type CallOptions, type LogIndex, NotLeaderError, onAbort, OverloadedError } from '@raft/core';
import { AnswerTurns, nextTurn } from '@raft/service/internal';
import { HistoryGoneError } from '../errors.js';
import { changeOf } from '../state-machine/history.js';
import type { KvAnswer, KvChanges, KvSelection } from '../types.js';
import { ChangeScan, type PendingWatch } from './change-scan.js';
import type { KvNode } from './node.js';

export interface WatchRequest {
  readonly select: KvSelection | undefined;
  /** The first revision of interest. 0 asks where to begin: the answer has no changes, and a `next` after every acknowledged write. */
  readonly from: LogIndex;
  /** Milliseconds to wait for a change before the answer is empty. */
  readonly waitMs: number;
}

/** The longest wait, in milliseconds: a watch whose client is gone is dropped by then. */
const maxWaitMs = 60_000;

/** Bytes of answers that are made in one turn of the event loop, and what an answer and a change count beside their content. */
const answerBytesPerTurn = 512 * 1024;
const answerOverheadBytes = 4096;
const changeOverheadBytes = 256;

/** Watches that end without changes in one turn of the event loop: some ten milliseconds of work, with their answers. */
const endsPerTurn = 512;

/** Most changes in one answer, and about as many as all watches hold together: if many find some, each gets fewer at a time. */
const maxAnswerChanges = 1000;
const maxFoundChanges = 1_000_000;

interface WatchOptions extends CallOptions {
  /** The client's call, whose connection sets the pace of answers. */
  readonly call?: Call | undefined;
}

interface WaitingWatch extends PendingWatch {
  readonly call: Call | undefined;
  /** When the watch ends without a change, in milliseconds of `performance.now()`. */
  readonly until: number;
  /** Set once the watch has caught up. */
  timer: NodeJS.Timeout | undefined;
  resolve(answer: KvChanges): void;
  reject(error: unknown): void;
}

type ChangesAnswer = KvAnswer & { type: 'changes' };

/**
 * Answers watches from this node's recent changes, whether it leads or not. All watches share the reading of the history: one scan follows it as
 * it grows, and a second one brings the watches that start further back up to it.
 */
export class Watches {
  readonly #node: KvNode;
  readonly #maxWaiting: number;
  /** The watches that have seen every change and wait for new ones. */
  readonly #caughtUp: ChangeScan = this.#newScan();
  #catchingUp: ChangeScan = this.#newScan();
  /** The watches that came while the others catch up, and do so after them. */
  #next: ChangeScan = this.#newScan();
  /** The node has applied something that `#caughtUp` may not have seen. */
  #hasNews = false;
  #isReading = false;
  #isListening = false;
  readonly #answers = new AnswerTurns(answerBytesPerTurn);
  /** Each end counts as 1. They have turns of their own, so that they do not wait behind long answers. */
  readonly #ends = new AnswerTurns(endsPerTurn);
  /** The watches of all scans, and those whose answers wait. */
  #size = 0;

  constructor(node: KvNode, maxWaiting: number) {
    this.#node = node;
    this.#maxWaiting = maxWaiting;
  }

  #newScan(): ChangeScan {
    return new ChangeScan(
      (watch, next) => this.#answer(watch as WaitingWatch, next),
      (matched) => {
        const unsent = this.#size - this.#caughtUp.size - this.#catchingUp.size - this.#next.size;
        return Math.min(maxAnswerChanges, Math.ceil(maxFoundChanges / Math.max(1, matched + unsent)));
      },
    );
  }

  /**
   * Resolves with the next changes, or with none after `waitMs`. Throws {@link HistoryGoneError}, {@link OverloadedError},
   * {@link NotLeaderError}, and rejects like the node's `read`.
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
    let stopListening = (): void => {};
    this.#size++;
    try {
      return await new Promise((resolve, reject) => {
        const watch: WaitingWatch = {
          select,
          from,
          found: [],
          bytes: 0,
          call,
          until,
          timer: undefined,
          resolve,
          reject,
        };
        // The client has stopped waiting and does not read the answer.
        const abort = (): void => this.#end(watch, () => resolve({ changes: [], next: from }));
        if (signal !== undefined) stopListening = onAbort(signal, abort);
        this.#add(watch);
        this.#listen();
        this.#read();
      });
    } finally {
      this.#size--;
      stopListening();
    }
  }

  /** Aborts the signal of a watch, perhaps in a later turn: a connection that closes may have thousands, and each abort makes an error. */
  cancel(abort: AbortController): void {
    this.#ends.schedule(undefined, 1, () => abort.abort());
  }

  /** Throws {@link NotLeaderError} on a node that receives no changes: its watches would wait for ever. */
  #checkFollows(): void {
    const { leaderId, removed } = this.#node.status();
    if (leaderId === undefined || removed) throw new NotLeaderError(undefined, undefined);
  }

  #overloaded(): OverloadedError {
    return new OverloadedError(`${this.#maxWaiting} watches wait already: try again later`);
  }

  #add(watch: WaitingWatch): void {
    const { size, next } = this.#next;
    this.#next.next = size === 0 ? watch.from : Math.min(next, watch.from);
    this.#next.add(watch);
  }

  /** Takes a watch out of its scan at once. `settle` may run in a later turn, as thousands may end for one reason. */
  #end(watch: WaitingWatch, settle: () => void): void {
    for (const scan of [this.#caughtUp, this.#catchingUp, this.#next]) scan.delete(watch);
    clearTimeout(watch.timer);
    this.#ends.schedule(undefined, 1, settle);
  }

  #listen(): void {
    if (this.#isListening) return;
    this.#isListening = true;
    const onNews = (): void => {
      this.#hasNews = true;
      if (this.#caughtUp.size > 0) this.#read();
    };
    this.#node.on('applied', onNews);
    // An installed snapshot replaces the history.
    this.#node.on('snapshot', onNews);
  }

  #read(): void {
    if (this.#isReading) return;
    this.#isReading = true;
    void this.#readAll();
  }

  /** Reads the history in parts until every watch has seen all of it. */
  async #readAll(): Promise<void> {
    // The watches of one turn share the first scan.
    await Promise.resolve();
    for (;;) {
      let hasMore = false;
      if (this.#hasNews && this.#caughtUp.size > 0) {
        this.#hasNews = false;
        hasMore = await this.#readPart(this.#caughtUp);
        this.#hasNews ||= hasMore;
      }
      if (this.#catchingUp.size === 0) {
        this.#catchingUp = this.#next;
        this.#next = this.#newScan();
      }
      if (this.#catchingUp.size > 0) {
        if (await this.#readPart(this.#catchingUp)) hasMore = true;
        else this.#joinCaughtUp();
      }
      const isDone = this.#catchingUp.size + this.#next.size === 0 && !(this.#hasNews && this.#caughtUp.size > 0);
      if (isDone) {
        // In the same instant as the check: a change that is applied a microtask later starts the next reading.
        this.#isReading = false;
        return;
      }
      if (hasMore) await nextTurn();
    }
  }

  /** Lets a scan read as much as one turn allows. Returns whether there is more to read. */
  async #readPart(scan: ChangeScan): Promise<boolean> {
    try {
      const query = { type: 'changes', from: scan.next, visit: scan.visit } as const;
      const answer = await this.#node.read(query, { level: 'local' });
      if (answer.type === 'forgotten') {
        this.#rejectForgotten(scan, answer.oldest);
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

  /** Ends the watches whose next changes the history has dropped, and lets the others go on at its oldest revision. */
  #rejectForgotten(scan: ChangeScan, oldest: LogIndex): void {
    scan.finishMatched();
    for (const watch of scan as Iterable<WaitingWatch>) {
      const from = Math.max(watch.from, scan.next);
      if (from < oldest) this.#end(watch, () => watch.reject(new HistoryGoneError(from, oldest)));
    }
    scan.next = oldest;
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
      // The other scan has gone further in the meantime: this watch has to catch up again.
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
    // Until the answer has its turn, the scan goes on without this watch.
    const next = Math.max(watch.from, watch.timer ? this.#caughtUp.next : 0);
    this.#end(watch, () => {
      // The scan may be between two of its parts, and beyond changes that it has found for this watch.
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

  /** An answer takes many times the memory of what was found, so it is made only when it can be sent. */
  #answer({ call, found, bytes, timer, resolve }: WaitingWatch, next: LogIndex): void {
    clearTimeout(timer);
    const weight = answerOverheadBytes + found.length * changeOverheadBytes + bytes;
    this.#answers.schedule(call, weight, () => resolve({ changes: found.map(changeOf), next }));
  }
}
