import type { LogIndex } from '@raft/core';
import type { Bytes } from '../../bytes.js';
import type { KvChange, KvSelection } from '../../types.js';
import type { KvDispatcher } from '../kv-dispatcher.js';
import { LinkedController, unlessAborted } from '../signals.js';
import { stoppable, type UnlessStopped } from '../stoppable.js';
import { copyChange, WatchCursor } from './watch-cursor.js';

/** Selects one key, or all keys with a prefix; an empty prefix selects every key. Strings are taken as UTF-8. */
export type WatchSelection = { readonly key: Bytes } | { readonly prefix: Bytes };

export interface WatchOptions {
  /** The first revision to yield. Default: the first change after the call to `watch`. */
  readonly from?: LogIndex | undefined;
  /** The watch fails if no server responds for this many milliseconds. Default 60,000. */
  readonly timeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** Yields changes as they happen. It can be iterated once. Ending the iterator cancels its request. */
export interface KvWatch extends AsyncIterable<KvChange> {
  /** The revision from which a new watch can resume without missed or duplicate changes; 0 until the watch starts. */
  readonly next: LogIndex;
}

/** The search for the first revision of a watch without `from`. */
interface Start {
  readonly controller: LinkedController;
  readonly done: Promise<true>;
}

/** Turns a cursor into an async iterator. Between calls to `next`, it holds nothing on the client or the server. */
export class Watch implements KvWatch {
  readonly #dispatcher: KvDispatcher;
  readonly #cursor: WatchCursor;
  readonly #signal: AbortSignal | undefined;
  #start: Start | undefined;

  constructor(dispatcher: KvDispatcher, select: KvSelection, { from, timeoutMs, signal }: WatchOptions) {
    this.#dispatcher = dispatcher;
    this.#cursor = new WatchCursor(dispatcher, select, from, timeoutMs);
    this.#signal = signal;
    if (this.next === 0) this.#start = this.#begin();
  }

  get next(): LogIndex {
    return this.#cursor.next;
  }

  [Symbol.asyncIterator](): AsyncGenerator<KvChange, void, void> {
    return stoppable(
      (unlessStopped) => this.#changes(unlessStopped),
      () => this.#cancelStart(),
    );
  }

  async *#changes(unlessStopped: UnlessStopped): AsyncGenerator<KvChange, void, void> {
    const cursor = this.#cursor;
    if (cursor.next === 0) {
      const { done } = (this.#start ??= this.#begin());
      try {
        if (!(await unlessStopped(this.#signal, (signal) => unlessAborted(done, signal)))) return;
      } finally {
        this.#cancelStart();
      }
    }
    for (;;) {
      const found = await unlessStopped(this.#signal, (signal) => cursor.poll(signal));
      if (found === undefined) return;
      const { changes, next } = found;
      for (const [at, change] of changes.entries()) {
        // Another watch that starts at `next` must see a whole revision, so `next` moves on only after its last change.
        cursor.next = changes[at + 1]?.revision === change.revision ? change.revision : change.revision + 1;
        yield copyChange(change);
      }
      cursor.next = Math.max(cursor.next, next);
    }
  }

  #begin(): Start {
    const controller = new LinkedController(this.#signal);
    const done = this.#findStart(controller.signal).finally(() => controller.unlink());
    // The iterator reports a failure. A watch that is never iterated has no one to report it to.
    done.catch(() => {});
    return { controller, done };
  }

  /**
   * A write that this client issues right after `watch()` can be applied before the server reads its position, because
   * reads are not ordered with writes. The watch then starts at that write.
   */
  async #findStart(signal: AbortSignal): Promise<true> {
    const cursor = this.#cursor;
    let next = 0;
    const firstWrite = await this.#dispatcher.firstWriteDuring(async () => {
      ({ next } = await cursor.fetch({ timeoutMs: cursor.timeoutMs, signal }));
    });
    if (!signal.aborted) cursor.next = Math.min(next, firstWrite);
    return true;
  }

  #cancelStart(): void {
    if (this.next === 0) this.#start?.controller.abort(undefined);
    this.#start = undefined;
  }
}
