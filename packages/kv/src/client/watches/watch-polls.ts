import { type Address, type LogIndex, TimeoutError } from '@raft/core';
import { type Dispatcher, type History, type LongPoll, LongPolls, type PreparedRequest } from '@raft/service/internal';
import { pollGroupBytes } from '../../limits.js';
import type { KvChanges } from '../../types.js';
import type { KeyValueResponse, PollResult } from '../../wire/response.js';
import { abortedError, unlessAborted } from '../signals.js';

/** The fields of a WatchRequest that a shared poll sets. */
export interface PollPosition {
  fromRevision: LogIndex;
  readonly pollGroup?: Uint8Array;
  readonly pollId?: number;
}

export interface WatchPoll extends LongPoll<'watch'> {
  readonly request: (waitMs: number, position?: PollPosition) => PreparedRequest<'watch'>;
}

function pendingResult(): PromiseWithResolvers<KvChanges> {
  const result = Promise.withResolvers<KvChanges>();
  // Each waiting watch reports the failure, and there may be none.
  result.promise.catch(() => {});
  return result;
}

interface SharedPoll {
  readonly name: string;
  readonly position: Required<PollPosition>;
  readonly controller: AbortController;
  /** The server of the first attempt. */
  readonly server: Address;
  /** Settles with the response, or earlier with progress, and is then replaced. */
  result: PromiseWithResolvers<KvChanges>;
  watchers: number;
}

/** Each client has its own `History` objects. */
const instances = new WeakMap<History, WatchPolls>();

/**
 * A client's polls in one history.
 *
 * Watches that have caught up get the same next revision from the server, so they meet here. Nothing is buffered: a watch
 * that falls behind asks for another revision, and so gets its own poll.
 */
export class WatchPolls {
  readonly #dispatcher: Dispatcher<KeyValueResponse>;
  /** Not from the `random` option: two clients with the same seed would skip changes on each other's progress. */
  readonly #group = crypto.getRandomValues(new Uint8Array(pollGroupBytes));
  readonly #byKey = new Map<string, SharedPoll>();
  readonly #byId = new Map<number, SharedPoll>();
  #lastId = 0;

  static of(dispatcher: Dispatcher<KeyValueResponse>): WatchPolls {
    const { current } = dispatcher.history;
    if (!instances.has(current)) instances.set(current, new WatchPolls(dispatcher));
    return instances.get(current)!;
  }

  private constructor(dispatcher: Dispatcher<KeyValueResponse>) {
    this.#dispatcher = dispatcher;
  }

  /**
   * Sends a poll, or joins the one in flight that has the same `name` and revision. The result is shared, so it must not
   * reach the application without a copy.
   */
  async share(name: string, from: LogIndex, poll: WatchPoll): Promise<KvChanges> {
    const { signal, timeoutMs } = poll;
    if (signal.aborted) throw abortedError(signal);
    const { clock } = this.#dispatcher.options;
    const deadline = clock.now() + timeoutMs;
    const joined = this.#byKey.get(keyOf(name, from));
    const shared = joined ?? this.#send(name, from, poll);
    shared.watchers++;
    try {
      return await unlessAborted(shared.result.promise, signal);
    } catch (error) {
      if (!(error instanceof TimeoutError) || joined === undefined || clock.now() >= deadline) throw error;
      // This watch joined late, and has time left. That may be too little to find out what is wrong, so keep the error.
      const alone = LongPolls.of(this.#dispatcher).send(poll, deadline);
      return await alone.catch((later: unknown) => Promise.reject(later instanceof TimeoutError ? error : later));
    } finally {
      this.#leave(shared);
    }
  }

  #send(name: string, fromRevision: LogIndex, poll: WatchPoll): SharedPoll {
    const position = { fromRevision, pollGroup: this.#group, pollId: ++this.#lastId };
    const controller = new AbortController();
    const server = this.#dispatcher.servers.target;
    const shared: SharedPoll = { name, position, controller, server, result: pendingResult(), watchers: 0 };
    this.#remember(shared);
    LongPolls.of(this.#dispatcher)
      .send({ ...poll, request: (waitMs) => poll.request(waitMs, position), signal: controller.signal })
      .then(
        (response) => {
          this.#forget(shared);
          shared.result.resolve(response);
          this.#advanceIdle(response);
        },
        (error: unknown) => {
          this.#forget(shared);
          shared.result.reject(error);
        },
      );
    return shared;
  }

  /**
   * Gives the watches of each idle poll an empty result, as if the server had responded. The request stays in flight
   * under the new revision, so they join it again.
   */
  #advanceIdle({ idlePollIds = [], next }: PollResult): void {
    const { servers, options } = this.#dispatcher;
    const isCurrent = WatchPolls.of(this.#dispatcher) === this;
    const kept: SharedPoll[] = [];
    for (const id of idlePollIds) {
      const shared = this.#byId.get(id);
      if (shared === undefined || next < shared.position.fromRevision) continue;
      this.#forget(shared);
      shared.result.resolve({ changes: [], next });
      // Let the watches join an equal poll, or follow the client to another server or history.
      if (this.#byKey.has(keyOf(shared.name, next)) || shared.server !== servers.target || !isCurrent) {
        shared.controller.abort();
        continue;
      }
      shared.position.fromRevision = next;
      shared.result = pendingResult();
      shared.watchers++;
      this.#remember(shared);
      kept.push(shared);
    }
    // Watches return within a few microtasks, unless they have ended.
    if (kept.length > 0)
      options.clock.setTimer(options.clock.now(), () => kept.forEach((shared) => this.#leave(shared)));
  }

  #leave(shared: SharedPoll): void {
    if (--shared.watchers === 0 && this.#forget(shared)) shared.controller.abort();
  }

  #remember(shared: SharedPoll): void {
    this.#byId.set(shared.position.pollId, shared);
    this.#byKey.set(keyOf(shared.name, shared.position.fromRevision), shared);
  }

  /** Returns false if the poll was already forgotten. */
  #forget({ name, position }: SharedPoll): boolean {
    return this.#byId.delete(position.pollId) && this.#byKey.delete(keyOf(name, position.fromRevision));
  }
}

function keyOf(name: string, from: LogIndex): string {
  return `${from} ${name}`;
}
