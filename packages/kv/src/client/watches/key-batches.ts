import { type LogIndex, RaftError } from '@raft/core';
import { onAbort } from '@raft/core/internal';
import type { Dispatcher, PreparedRequest } from '@raft/service/internal';
import { fromBinary, toBinary } from '../../bytes.js';
import type { KvChanges } from '../../types.js';
import type { KeyValueResponse } from '../../wire/response.js';
import { abortedError } from '../signals.js';
import { type PollPosition, type WatchPoll, WatchPolls } from './watch-polls.js';

/** The most keys that share a request. A change to one resends the others, so more would make each change cost more. */
const maxBatchKeys = 16;

/** After these errors, a poll for one key may still succeed. */
const keyErrorCodes: ReadonlySet<string> = new Set(['RAFT_HISTORY_GONE', 'RAFT_INVALID_ARGUMENT']);

export type PolledKeys = { readonly key: Uint8Array } | { readonly keys: Uint8Array[] };

export interface KeyPoll {
  /** `next` advances while only other keys change. */
  readonly cursor: { next: LogIndex; readonly timeoutMs: number };
  /** A binary string. */
  readonly key: string;
  readonly waitMs: number;
  readonly request: (waitMs: number, position: PollPosition, select: PolledKeys) => PreparedRequest<'watch'>;
}

interface Waiter {
  readonly poll: KeyPoll;
  readonly resolve: (found: KvChanges) => void;
  readonly reject: (error: unknown) => void;
  /** Undefined while the waiter is queued. */
  batch: Batch | undefined;
}

interface Batch {
  readonly waiters: Set<Waiter>;
  readonly controller: AbortController;
}

const instances = new WeakMap<WatchPolls, KeyBatches>();

/**
 * Combines the polls of watches of single keys, because a request costs far more than the change that it returns.
 *
 * Polls share a batch if they start at the same revision in the same event-loop iteration, as they do after their keys
 * have changed together. A response ends the polls whose keys have changed, and the others form new batches with the
 * watches that have come back by then. So nothing is buffered, and no watch waits for another's consumer.
 */
export class KeyBatches {
  readonly #options: Dispatcher<KeyValueResponse>['options'];
  /** Belongs to one history, like the revisions of the waiters. */
  readonly #polls: WatchPolls;
  readonly #queued = new Set<Waiter>();
  #isScheduled = false;

  static of(dispatcher: Dispatcher<KeyValueResponse>): KeyBatches {
    return instances.getOrInsertComputed(WatchPolls.of(dispatcher), (polls) => new KeyBatches(dispatcher, polls));
  }

  private constructor({ options }: Dispatcher<KeyValueResponse>, polls: WatchPolls) {
    this.#options = options;
    this.#polls = polls;
  }

  /** Resolves with the next changes to the key, or with none if the caller must poll alone. */
  async poll(poll: KeyPoll, signal: AbortSignal): Promise<KvChanges> {
    if (signal.aborted) throw abortedError(signal);
    const { promise, resolve, reject } = Promise.withResolvers<KvChanges>();
    const waiter: Waiter = { poll, resolve, reject, batch: undefined };
    const stopListening = onAbort(signal, () => {
      const { batch } = waiter;
      (batch?.waiters ?? this.#queued).delete(waiter);
      if (batch?.waiters.size === 0) batch.controller.abort();
      reject(abortedError(signal));
    });
    this.#enqueue(waiter);
    try {
      return await promise;
    } finally {
      stopListening();
    }
  }

  #enqueue(waiter: Waiter): void {
    waiter.batch = undefined;
    this.#queued.add(waiter);
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#options.clock.defer(() => this.#flush());
  }

  #flush(): void {
    this.#isScheduled = false;
    const groups = Map.groupBy(
      this.#queued,
      ({ poll }) => `${poll.cursor.next} ${poll.cursor.timeoutMs} ${poll.waitMs}`,
    );
    this.#queued.clear();
    for (const group of groups.values()) {
      const byKey = [...Map.groupBy(group, ({ poll }) => poll.key).values()];
      for (let at = 0; at < byKey.length; at += maxBatchKeys) void this.#run(byKey.slice(at, at + maxBatchKeys).flat());
    }
  }

  /** Polls until one of the keys changes. Never rejects. */
  async #run(members: readonly Waiter[]): Promise<void> {
    const batch: Batch = { waiters: new Set(members), controller: new AbortController() };
    for (const waiter of members) waiter.batch = batch;
    const keys = new Set(members.map(({ poll }) => poll.key));
    const { cursor, key, waitMs, request } = members[0]!.poll;
    const { timeoutMs } = cursor;
    const select = keys.size === 1 ? { key: fromBinary(key) } : { keys: Array.from(keys, fromBinary) };
    const name = `${waitMs} ${timeoutMs} ${keys.size === 1 ? `key ${key}` : JSON.stringify([...keys])}`;
    let from = cursor.next;
    const poll: WatchPoll = {
      request: (waitMs, position = { fromRevision: from }) => request(waitMs, position, select),
      waitMs,
      timeoutMs,
      signal: batch.controller.signal,
    };
    try {
      for (;;) {
        const { changes, next } = await this.#polls.share(name, from, poll);
        from = Math.max(from, next);
        if (changes.length > 0) return this.#deliver(batch, { changes, next: from });
        for (const waiter of batch.waiters) waiter.poll.cursor.next = from;
      }
    } catch (error) {
      const mayPollAlone = error instanceof RaftError && keyErrorCodes.has(error.code);
      for (const waiter of batch.waiters) {
        if (mayPollAlone) waiter.resolve({ changes: [], next: from });
        else waiter.reject(error);
      }
    }
  }

  #deliver({ waiters }: Batch, { changes, next }: KvChanges): void {
    const byKey = Map.groupBy(changes, ({ key }) => toBinary(key));
    for (const waiter of waiters) {
      const own = byKey.get(waiter.poll.key);
      if (own !== undefined) waiter.resolve({ changes: own, next });
      else {
        waiter.poll.cursor.next = next;
        this.#enqueue(waiter);
      }
    }
  }
}
