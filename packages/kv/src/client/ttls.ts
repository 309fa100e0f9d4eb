import { type CallOptions, InvalidArgumentError, type LogIndex, type ReadOptions } from '@raft/core';
import { checkTimeout } from '@raft/core/internal';
import { protoRequest, readLevelToProto } from '@raft/service/internal';
import { toBinary } from '../bytes.js';
import type { Arguments } from './arguments.js';
import { GetRequest } from './key-request.js';
import type { KvDispatcher } from './kv-dispatcher.js';
import { Transactions } from './transactions.js';
import { type Attempt, Updates } from './updates.js';
import { onlyResult } from './writes.js';

export interface ExpireResult {
  /** Whether the key existed. If not, nothing was changed. */
  readonly existed: boolean;
  /** Log index of the write. */
  readonly revision: LogIndex;
}

/** Consecutive `expire` calls for one key, with no other write of that key by this client in between. */
interface Renewals {
  started: number;
  ended: number;
  /** The latest write, if it succeeded, and the number of calls that had started when it was sent. */
  last?: { readonly ttlMs: number; readonly covers: number; readonly result: ExpireResult } | undefined;
}

/** Reads and renews the TTLs of keys, with requests that earlier releases accept. */
export class Ttls {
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

  async remainingMs(key: Uint8Array, options: ReadOptions): Promise<number | undefined> {
    const list = { prefix: key, limit: 1, timeOnly: true, level: readLevelToProto(options.level) ?? null };
    const history = this.#dispatcher.history.ofLevel(options.level);
    const page = await this.#dispatcher.call(
      { type: 'list', encode: protoRequest({ list }), kind: 'read', history },
      options,
    );
    const [item] = page.items;
    if (item?.key.length !== key.length) return undefined;
    if (item.ephemeral !== true) return Infinity;
    if (page.remainingMs !== undefined) return page.remainingMs;

    // An earlier release ignores `timeOnly`, and reports only the full TTL, which is an upper bound.
    if (item.ttlMs !== undefined) return item.ttlMs;
    if (item.lease === undefined)
      throw new InvalidArgumentError('cannot read the TTL of the key: the server is too old to report it');
    const encode = protoRequest({ listLeases: { after: item.lease - 1 } });
    const { leases } = await this.#dispatcher.call({ type: 'listLeases', encode, kind: 'read' }, options);
    return leases.find(({ id }) => id === item.lease)?.ttlMs;
  }

  expire(key: Uint8Array, ttlMs: number, options: CallOptions): Promise<ExpireResult> {
    const { order } = this.#dispatcher;
    return order.run({}, options, async ({ signal, timeoutMs = this.#dispatcher.options.timeoutMs }) => {
      checkTimeout(timeoutMs);
      const id = toBinary(key);
      const renewals = this.#renewals.get(id) ?? { started: 0, ended: 0 };
      const position = ++renewals.started;
      this.#renewals.set(id, renewals);
      order.reserve(id);
      try {
        return await this.#updates.run(id, { signal, timeoutMs }, async (attempt) => {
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
    });
  }

  /** No command changes only a TTL, so this writes the value again unless it has changed. Undefined means a conflict. */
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
