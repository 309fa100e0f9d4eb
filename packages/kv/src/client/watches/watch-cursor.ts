import { type CallOptions, type LogIndex, RaftError } from '@raft/core';
import { allocateResult, checkInteger, checkTimeout, fromDecimal } from '@raft/core/internal';
import { allocate } from '@raft/proto/internal';
import {
  type Dispatcher,
  type History,
  HistoryChangedError,
  LongPolls,
  type PreparedRequest,
  protoRequest,
} from '@raft/service/internal';
import { toBinary } from '../../bytes.js';
import { HistoryGoneError } from '../../errors.js';
import type { KvChange, KvChanges, KvSelection } from '../../types.js';
import type { KeyValueResponse } from '../../wire/response.js';
import { KeyBatches, type PolledKeys } from './key-batches.js';
import { type PollPosition, WatchPolls } from './watch-polls.js';

/**
 * How long a server waits for a change before sending an empty response, in milliseconds. Reduced for short timeouts.
 */
const waitMs = 10_000;

/** A key with larger results polls alone, so that it does not delay the other keys of a batch. */
const maxBatchedChanges = 32;
const maxBatchedBytes = 32 * 1024;

const watchRequest = { type: 'watch', kind: 'read', cancelsOnTimeout: true } as const;

/** A position in the changes to a selection. It fetches the following ones from any server that has them. */
export class WatchCursor {
  /** The first revision to fetch, or 0 to ask for the current position. */
  next: LogIndex;
  readonly timeoutMs: number;
  readonly #dispatcher: Dispatcher<KeyValueResponse>;
  readonly #select: KvSelection;
  readonly #selectionKey: string;
  /**
   * Identifies the cluster history that `next` refers to. Restoring a backup starts a new history, in which earlier
   * revisions are meaningless. Undefined until the watch has a revision.
   */
  #history: History | undefined;
  /** The selected key as a binary string. Undefined for a prefix. */
  readonly #key: string | undefined;
  /** The last poll had a small result. So the watch has caught up, and needs a request for each change. */
  #isBatched = false;

  constructor(
    dispatcher: Dispatcher<KeyValueResponse>,
    select: KvSelection,
    from: LogIndex | undefined,
    timeoutMs: number = 60_000,
  ) {
    checkTimeout(timeoutMs);
    this.#dispatcher = dispatcher;
    // The caller may reuse its buffer, which must not change a poll that other watches share.
    this.#select = 'key' in select ? { key: new Uint8Array(select.key) } : { prefix: new Uint8Array(select.prefix) };
    this.#key = 'key' in select ? toBinary(select.key) : undefined;
    this.#selectionKey = 'key' in select ? `key ${this.#key}` : `prefix ${toBinary(select.prefix)}`;
    this.timeoutMs = timeoutMs;
    // A revision often arrives as a string, such as in a Last-Event-ID header.
    this.next = checkInteger('from', fromDecimal(from ?? 0), 0);
    this.#history = this.next === 0 ? undefined : dispatcher.history.ofStart(this.next);
  }

  get history(): History | undefined {
    return this.#history;
  }

  /** Fetches the available changes without waiting for new ones. It counts toward `maxInFlight`. */
  async fetch(options: CallOptions): Promise<KvChanges> {
    const send = (): Promise<KvChanges> => this.#dispatcher.call(this.#request(0), options);
    const { changes, next } = await this.#receive(send, options);
    return { changes: changes.map((change) => copyChange(change)), next };
  }

  /**
   * Waits for the next changes, which are whole revisions. There may be none. Polls are exempt from `maxInFlight`:
   * otherwise a burst of calls would end a running watch, and idle watches would block other calls.
   * Other cursors may get the same changes, so pass them to the application through {@link copyChange}.
   */
  poll(signal: AbortSignal, maxWaitMs: number = waitMs): Promise<KvChanges> {
    // Reads fail over to another server after half their timeout, so the long poll must end before then.
    const waitMs = Math.floor(Math.min(maxWaitMs, this.timeoutMs / 4));
    const send = (): Promise<KvChanges> =>
      this.#key === undefined ? this.#pollAlone(waitMs, signal) : this.#pollKey(this.#key, waitMs, signal);
    return this.#receive(send, { timeoutMs: this.timeoutMs, signal });
  }

  /** Like {@link poll}, but copies the changes and moves `next` past them. */
  async advance(signal: AbortSignal, maxWaitMs?: number): Promise<readonly KvChange[]> {
    const { changes, next } = await this.poll(signal, maxWaitMs);
    this.next = Math.max(this.next, next);
    // A mirror keeps these. In a pool, a key that rarely changes would keep the old values of its neighbors alive.
    return changes.map((change) => copyChange(change, allocate));
  }

  /** A request for the current state must not get the response to an earlier request. */
  #mayShare(waitMs: number): boolean {
    return this.next > 0 && waitMs > 0 && this.#history?.isCurrent === true;
  }

  #pollAlone(waitMs: number, signal: AbortSignal): Promise<KvChanges> {
    const { next, timeoutMs } = this;
    const request = (waitMs: number, position: PollPosition = { fromRevision: next }): PreparedRequest<'watch'> =>
      this.#request(waitMs, position);
    const poll = { request, waitMs, timeoutMs, signal };
    return this.#mayShare(waitMs)
      ? WatchPolls.of(this.#dispatcher).share(`${waitMs} ${timeoutMs} ${this.#selectionKey}`, next, poll)
      : LongPolls.of(this.#dispatcher).send(poll);
  }

  async #pollKey(key: string, waitMs: number, signal: AbortSignal): Promise<KvChanges> {
    const poll = { cursor: this, key, waitMs, request: this.#request.bind(this) };
    const result = await (this.#isBatched && this.#mayShare(waitMs)
      ? KeyBatches.of(this.#dispatcher).poll(poll, signal)
      : this.#pollAlone(waitMs, signal));
    this.#isBatched = isSmall(result.changes);
    return result;
  }

  async #receive(send: () => Promise<KvChanges>, options: CallOptions): Promise<KvChanges> {
    const asked = this.#dispatcher.servers.target;
    try {
      const found = await send();
      this.#history ??= this.#dispatcher.history.current;
      return found;
    } catch (error) {
      if (error instanceof HistoryChangedError) throw await this.#goneWithHistory(options);
      if (error instanceof HistoryGoneError) return this.#pollElsewhere(asked, error, options.signal);
      throw error;
    }
  }

  /** Reports a history change as an ordinary gap, which applications already handle by listing the keys again. */
  async #goneWithHistory(options: CallOptions): Promise<HistoryGoneError> {
    const encode = protoRequest({ watch: { ...this.#select, fromRevision: 0 } });
    const { history } = this.#dispatcher;
    const { current } = history;
    const { next } = await this.#dispatcher.call({ ...watchRequest, encode }, options, 'own');
    history.noteStart(current, next);
    return new HistoryGoneError(this.next, next);
  }

  /** Tries the other servers. Their histories differ in length, and before command version 2 a restart shortens one. */
  async #pollElsewhere(asked: string, gone: HistoryGoneError, signal: AbortSignal | undefined): Promise<KvChanges> {
    let best = gone;
    const request = this.#request(0);
    for (const address of this.#dispatcher.servers.addresses.filter((address) => address !== asked)) {
      try {
        return await this.#dispatcher.callServer(address, request, { timeoutMs: this.timeoutMs / 4, signal });
      } catch (error) {
        if (error instanceof HistoryGoneError && error.oldest < best.oldest) best = error;
        if (!(error instanceof RaftError) || error.code === 'RAFT_ABORTED') throw error;
      }
    }
    // The error names a revision from which a new watch may start.
    const { history } = this.#dispatcher;
    if (this.#history?.isCurrent === true) history.note(this.#history, best.oldest - 1);
    throw best;
  }

  #request(
    waitMs: number,
    position: PollPosition = { fromRevision: this.next },
    select: KvSelection | PolledKeys = this.#select,
  ): PreparedRequest<'watch'> {
    // The position of a shared poll can advance between attempts.
    const encode: PreparedRequest['encode'] = (header) =>
      protoRequest({ watch: { ...select, ...position, waitMs } })(header);
    return { ...watchRequest, encode, history: this.#history, isLongPoll: waitMs > 0 };
  }
}

function isSmall(changes: readonly KvChange[]): boolean {
  if (changes.length === 0 || changes.length > maxBatchedChanges) return false;
  return changes.reduce((sum, change) => sum + (change.type === 'put' ? change.value.length : 0), 0) <= maxBatchedBytes;
}

/** The copy can be modified, and does not keep the whole response in memory. */
export function copyChange(change: KvChange, allocateCopy: typeof allocate = allocateResult): KvChange {
  const key = copyBytes(change.key, allocateCopy);
  if (change.type === 'delete') return { ...change, key };
  return { ...change, key, value: copyBytes(change.value, allocateCopy) };
}

function copyBytes(bytes: Uint8Array, allocateCopy: typeof allocate): Uint8Array {
  const copy = allocateCopy(bytes.length);
  copy.set(bytes);
  return copy;
}
