import { type CallOptions, InvalidArgumentError } from '@raft/core';
import { toBinary } from '../bytes.js';
import type { ExpireResult } from '../types.js';
import type { Arguments } from './arguments.js';
import { GetRequest } from './key-request.js';
import type { KvDispatcher } from './kv-dispatcher.js';
import { Transactions } from './transactions.js';
import { type Attempt, Updates } from './updates.js';
import { onlyResult } from './writes.js';

/** Consecutive `expire` calls for one key, with no other write of that key by this client in between. */
interface Renewals {
  started: number;
  ended: number;
  /** The latest write, if it succeeded, and the number of calls that had started when it was sent. */
  last?: { readonly ttlMs: number; readonly covers: number; readonly result: ExpireResult } | undefined;
}

/** Implements `expire` with a read and a conditional write, for a cluster that cannot use command version 3. */
export class TtlRewrites {
  readonly #dispatcher: KvDispatcher;
  readonly #transactions: Transactions;
  /** Separate from the queue of JSON updates, whose writes may be waiting for an `expire`. */
  readonly #updates: Updates;
  readonly #renewals = new Map<string, Renewals>();

  constructor(dispatcher: KvDispatcher, args: Arguments) {
    this.#dispatcher = dispatcher;
    this.#transactions = new Transactions(
      { history: dispatcher.history, submit: dispatcher.submitNow.bind(dispatcher) },
      args,
    );
    this.#updates = new Updates(dispatcher, 'TTL update');
  }

  isRewriting(key: Uint8Array): boolean {
    return this.#renewals.has(toBinary(key));
  }

  /** Reserves the key before it returns, so that the client's later writes of the key wait. */
  async expire(key: Uint8Array, ttlMs: number, options: CallOptions): Promise<ExpireResult> {
    const { order } = this.#dispatcher;
    const id = toBinary(key);
    const renewals = this.#renewals.get(id) ?? { started: 0, ended: 0 };
    const position = ++renewals.started;
    this.#renewals.set(id, renewals);
    order.reserve(id);
    try {
      return await this.#updates.run(id, options, async (attempt) => {
        // The parallel requests of one web session share a write, if it was sent after they called.
        const { last } = renewals;
        if (last?.ttlMs === ttlMs && position <= last.covers) return { ...last.result };
        return this.#rewrite(key, ttlMs, renewals, attempt);
      });
    } finally {
      if (++renewals.ended === renewals.started) {
        this.#renewals.delete(id);
        order.release(id);
      }
    }
  }

  /** Writes the value again unless it has changed. Undefined means a conflict. */
  async #rewrite(
    key: Uint8Array,
    ttlMs: number,
    renewals: Renewals,
    attempt: Attempt,
  ): Promise<ExpireResult | undefined> {
    renewals.last = undefined;
    // The read can overtake the client's earlier writes, so the transaction also confirms an absent or leased key.
    let { found } = await this.#dispatcher.call(new GetRequest(key), attempt.limits());
    for (let writes = 0; writes < writesPerAttempt; writes++) {
      const covers = renewals.started;
      const success = found && found.lease === undefined ? [{ set: key, value: found.value, ttlMs }] : [];
      const { succeeded, revision, results } = await this.#transactions.run(
        { compare: [{ key, revision: found?.revision ?? 0 }], success, failure: [{ get: key }] },
        attempt.limits(),
      );
      if (!succeeded) found = onlyResult(results, 'get').found;
      if (found?.lease !== undefined)
        throw new InvalidArgumentError(
          `cannot set a TTL: the key is attached to lease ${found.lease}; use set with ttlMs to detach it`,
        );
      if (succeeded || found === undefined) {
        renewals.last = { ttlMs, covers, result: { existed: found !== undefined, revision } };
        return { ...renewals.last.result };
      }
    }
    return undefined;
  }
}

/** A conflict returns the current value, so an immediate retry has a head start on the clients that must read first. */
const writesPerAttempt = 4;
