import { type CallOptions, type LogIndex, RaftError } from '@raft/core';
import {
  checkTimeout,
  detached,
  type Dispatcher,
  HistoryChangedError,
  type PreparedRequest,
  protoRequest,
} from '@raft/service/internal';
import type { Bytes } from '../bytes.js';
import { HistoryGoneError } from '../errors.js';
import type { KvChange, KvChanges, KvSelection } from '../types.js';
import type { KeyValueResponse } from '../wire/response.js';

/** Selects one key, or all keys with a prefix; an empty prefix selects every key. Strings are taken as UTF-8. */
export type WatchSelection = { readonly key: Bytes } | { readonly prefix: Bytes };

export interface WatchOptions {
  /** The first revision to yield. Default: the first change after the watch starts. */
  readonly from?: LogIndex | undefined;
  /** The watch fails if no server responds for this many milliseconds. Default 60,000. */
  readonly timeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** Yields changes as they happen. It can be iterated once. */
export interface KvWatch extends AsyncIterable<KvChange> {
  /** The revision from which a new watch can resume without missed or duplicate changes; 0 until the watch starts. */
  readonly next: LogIndex;
}

/**
 * How long a server waits for a change before sending an empty response, in milliseconds. Reduced for short timeouts.
 */
const waitMs = 10_000;

export class Watch implements KvWatch {
  readonly #dispatcher: Dispatcher<KeyValueResponse>;
  readonly #select: KvSelection;
  readonly #timeoutMs: number;
  readonly #signal: AbortSignal | undefined;
  #next: LogIndex;
  /**
   * Identifies the cluster history that `#next` refers to. Restoring a backup starts a new history, in which earlier
   * revisions are meaningless. Undefined until the watch has a revision.
   */
  #epoch: number | undefined;

  constructor(dispatcher: Dispatcher<KeyValueResponse>, select: KvSelection, options: WatchOptions) {
    const { from = 0, timeoutMs = 60_000, signal } = options;
    checkTimeout(timeoutMs);
    this.#dispatcher = dispatcher;
    this.#select = select;
    this.#timeoutMs = timeoutMs;
    this.#signal = signal;
    this.#next = from;
    this.#epoch = from === 0 ? undefined : dispatcher.history.epochOfStart(from);
  }

  get next(): LogIndex {
    return this.#next;
  }

  get timeoutMs(): number {
    return this.#timeoutMs;
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<KvChange, void, void> {
    for (;;) {
      const { changes, next } = await this.#longPoll(waitMs);
      for (const [at, change] of changes.entries()) {
        // Another watch that starts at `next` must see a whole revision, so `next` moves on only after its last change.
        this.#next = changes[at + 1]?.revision === change.revision ? change.revision : change.revision + 1;
        yield detachedChange(change);
      }
      this.#next = Math.max(this.#next, next);
    }
  }

  /** Waits for the next changes, which are whole revisions, and moves `next` past them. There may be none. */
  async advance(maxWaitMs: number = waitMs): Promise<KvChange[]> {
    const { changes, next } = await this.#longPoll(maxWaitMs);
    this.#next = Math.max(this.#next, next);
    return changes.map(detachedChange);
  }

  /** Fetches the available changes without waiting for new ones. */
  async present(options: CallOptions): Promise<KvChanges> {
    const { changes, next } = await this.#poll(0, options);
    return { changes: changes.map(detachedChange), next };
  }

  #longPoll(maxWaitMs: number): Promise<KvChanges> {
    // Reads fail over to another server after half their timeout, so the long poll must end before then.
    const waitMs = Math.floor(Math.min(maxWaitMs, this.#timeoutMs / 4));
    return this.#poll(waitMs, { timeoutMs: this.#timeoutMs, signal: this.#signal });
  }

  async #poll(waitMs: number, options: CallOptions): Promise<KvChanges> {
    const request = this.#request(waitMs);
    const asked = this.#dispatcher.servers.target;
    try {
      const found = await this.#dispatcher.call(request, options);
      this.#epoch ??= this.#dispatcher.history.epoch;
      return found;
    } catch (error) {
      if (error instanceof HistoryChangedError) throw await this.#goneWithHistory(options);
      if (error instanceof HistoryGoneError) return this.#pollElsewhere(asked, error);
      throw error;
    }
  }

  /** Reports a history change as an ordinary gap, which applications already handle by listing the keys again. */
  async #goneWithHistory(options: CallOptions): Promise<HistoryGoneError> {
    const encode = protoRequest({ watch: { ...this.#select, fromRevision: 0 } });
    const { next } = await this.#dispatcher.call({ type: 'watch', encode, kind: 'read' }, options);
    return new HistoryGoneError(this.#next, next);
  }

  /** Tries the other servers. One that has restarted may have lost changes that another still has. */
  async #pollElsewhere(asked: string, gone: HistoryGoneError): Promise<KvChanges> {
    let best = gone;
    const request = this.#request(0);
    for (const address of this.#dispatcher.servers.addresses.filter((address) => address !== asked)) {
      try {
        return await this.#dispatcher.callServer(address, request, {
          timeoutMs: this.#timeoutMs / 4,
          signal: this.#signal,
        });
      } catch (error) {
        if (error instanceof HistoryGoneError && error.oldest < best.oldest) best = error;
        if (!(error instanceof RaftError) || error.code === 'RAFT_ABORTED') throw error;
      }
    }
    // The error names a revision from which a new watch may start.
    const { history } = this.#dispatcher;
    if (this.#epoch === history.epoch) history.note(history.epoch, best.oldest - 1);
    throw best;
  }

  #request(waitMs: number): PreparedRequest<'watch'> {
    const watch = { ...this.#select, fromRevision: this.#next, waitMs };
    return { type: 'watch', encode: protoRequest({ watch }), kind: 'read', epoch: this.#epoch };
  }
}

function detachedChange(change: KvChange): KvChange {
  const key = detached(change.key);
  return change.type === 'delete' ? { ...change, key } : { ...change, key, value: detached(change.value) };
}
