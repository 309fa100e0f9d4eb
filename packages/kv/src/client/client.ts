import { type CallOptions, InvalidArgumentError, type LogIndex, type ReadOptions } from '@raft/core';
import type { ClientOptions } from '@raft/service';
import {
  ClusterClient,
  detached,
  Dispatcher,
  type EncodeRequest,
  protoRequest,
  readLevelToProto,
} from '@raft/service/internal';
import { type Bytes, toBytes } from '../bytes.js';
import { checkKeyBytes, checkValueBytes, type KvLimitOptions, type KvLimits, resolveLimits } from '../limits.js';
import type { CompareAndSetResult, DeleteResult, KvChanges, KvItem, KvPage, KvValue, SetResult } from '../types.js';
import { BodyTag, compareAndSetRequest, type Expected } from '../wire/command.js';
import { keyValueRequest } from '../wire/request.js';
import type { KeyValueResponse } from '../wire/response.js';
import { kvProtocol } from './protocol.js';
import { type KvWatch, Watch, type WatchOptions, type WatchSelection } from './watch.js';

export interface KvClientOptions extends ClientOptions, KvLimitOptions {}

export interface ListOptions extends ReadOptions {
  /** Yields only keys after this one. */
  readonly after?: Bytes | undefined;
  /** Maximum number of keys to yield. Default: all. */
  readonly limit?: number | undefined;
}

/**
 * A client for the key-value store. Keys and values are bytes, which must not be modified until the call completes.
 * Strings are encoded as UTF-8. See {@link ClusterClient} for retries, sessions and errors.
 */
export class KvClient extends ClusterClient {
  readonly #dispatcher: Dispatcher<KeyValueResponse>;
  readonly #limits: KvLimits;

  /** Connects lazily on the first call. Throws `RAFT_INVALID_ARGUMENT` for invalid options. */
  constructor(options: KvClientOptions) {
    const dispatcher = new Dispatcher(options, kvProtocol);
    super(dispatcher);
    this.#dispatcher = dispatcher;
    this.#limits = resolveLimits(options);
  }

  /**
   * Resolves with the key's value, or undefined if the key is absent. By default it sees every write that was
   * acknowledged before the call.
   */
  async get(key: Bytes, options: ReadOptions = {}): Promise<KvValue | undefined> {
    const bytes = this.#key(key);
    const level = readLevelToProto(options.level);
    // A get at the default level is on the hot path, so it bypasses the generated encoder.
    const request =
      level === undefined ? keyValueRequest(BodyTag.get, bytes) : protoRequest({ get: { key: bytes, level } });
    const { found } = await this.#read(
      'get',
      request,
      options,
      this.#dispatcher.history.epochOfLevel(options.level),
      bytes,
    );
    return found && { value: detached(found.value), revision: found.revision };
  }

  async set(key: Bytes, value: Bytes, options: CallOptions = {}): Promise<SetResult> {
    const bytes = this.#key(key);
    const request = keyValueRequest(BodyTag.set, bytes, this.#value(value));
    const { revision } = await this.#command('set', request, options, bytes);
    return { revision };
  }

  async delete(key: Bytes, options: CallOptions = {}): Promise<DeleteResult> {
    const bytes = this.#key(key);
    const request = keyValueRequest(BodyTag.delete, bytes);
    const { existed, revision } = await this.#command('delete', request, options, bytes);
    return { existed, revision };
  }

  /** Sets the value if `expected` holds; otherwise resolves with the current value. */
  async compareAndSet(
    key: Bytes,
    expected: Expected,
    value: Bytes,
    options: CallOptions = {},
  ): Promise<CompareAndSetResult> {
    if ('value' in expected) this.#value(expected.value);
    const bytes = this.#key(key);
    const epoch = 'revision' in expected ? this.#dispatcher.history.epochOf(expected.revision, bytes) : undefined;
    const compareAndSet = compareAndSetRequest(bytes, expected, this.#value(value));
    const result = await this.#command('compareAndSet', protoRequest({ compareAndSet }), options, bytes, epoch);
    if (result.swapped) return { swapped: true, revision: result.revision };
    const { current } = result;
    return { swapped: false, current: current && { value: detached(current.value), revision: current.revision } };
  }

  /**
   * Yields the keys that start with `prefix` (all keys for an empty one), in the order of their bytes. The client reads
   * them page by page: each page is consistent, the whole listing is not. The timeout applies to each page.
   */
  async *list(prefix: Bytes, options: ListOptions = {}): AsyncGenerator<KvItem, void, void> {
    let { after, limit = Number.POSITIVE_INFINITY } = options;
    checkLimit(limit);
    // Pages from two histories must not be joined into one listing.
    let epoch = this.#dispatcher.history.epochOfLevel(options.level);
    while (limit > 0) {
      const page = await this.#listPage(prefix, { ...options, after, limit: Math.min(limit, maxPageItems) }, epoch);
      epoch ??= this.#dispatcher.history.epoch;
      yield* page.items;
      const last = page.items.at(-1);
      if (!page.more || last === undefined) return;
      after = last.key;
      limit -= page.items.length;
    }
  }

  /**
   * Resolves with one page: at most 1000 keys and about 1 MiB, unless a single item is larger. A limit of 0 means no
   * limit.
   */
  async listPage(prefix: Bytes, options: ListOptions = {}): Promise<KvPage> {
    return this.#listPage(prefix, options, this.#dispatcher.history.epochOfLevel(options.level));
  }

  async #listPage(prefix: Bytes, options: ListOptions, epoch: number | undefined): Promise<KvPage> {
    const { after = '', limit = 0 } = options;
    checkLimit(limit);
    const list = {
      prefix: this.#begin(prefix),
      after: this.#begin(after),
      limit: Math.min(limit, maxPageItems),
      level: readLevelToProto(options.level) ?? null,
    };
    const { items, more } = await this.#read('list', protoRequest({ list }), options, epoch);
    return {
      items: items.map(({ key, value, revision }) => ({ key: detached(key), value: detached(value), revision })),
      more,
    };
  }

  /**
   * Yields the changes to a key or prefix, in order and without gaps, starting at a given revision or now. A watch
   * fails over to another server automatically.
   *
   * It fails with `RAFT_HISTORY_GONE` ({@link HistoryGoneError}) if no server still has the next changes, with
   * `RAFT_ABORTED`, or with `RAFT_TIMEOUT` if no server responds for `timeoutMs`. After a timeout, a new watch can
   * resume from `next`.
   */
  watch(select: WatchSelection, options: WatchOptions = {}): KvWatch {
    return this.#watch(select, options);
  }

  #watch(select: WatchSelection, options: WatchOptions): Watch {
    const selection = 'key' in select ? { key: this.#key(select.key) } : { prefix: this.#begin(select.prefix) };
    return new Watch(this.#dispatcher, selection, options);
  }

  /**
   * Resolves with the changes that a watch from this revision would yield immediately. Pass `next` to the following
   * call to continue. Revision 0 returns no changes, and a `next` after every change acknowledged before the call.
   * Rejects with the same errors as {@link watch}.
   */
  async changes(select: WatchSelection, from: LogIndex, options: CallOptions = {}): Promise<KvChanges> {
    const { timeoutMs = this.#dispatcher.options.timeoutMs, signal } = options;
    return this.#watch(select, { from, timeoutMs, signal }).present(options);
  }

  #read<Type extends 'get' | 'list'>(
    type: Type,
    encode: EncodeRequest,
    options: CallOptions,
    epoch?: number,
    key?: Uint8Array,
  ) {
    return this.#dispatcher.call<Type>({ type, encode, kind: 'read', scope: key, epoch }, options);
  }

  #command<Type extends 'set' | 'delete' | 'compareAndSet'>(
    type: Type,
    encode: EncodeRequest,
    options: CallOptions,
    key: Uint8Array,
    epoch?: number,
  ) {
    return this.#dispatcher.call<Type>({ type, encode, kind: 'command', scope: key, epoch }, options);
  }

  #key(key: Bytes): Uint8Array {
    const bytes = toBytes(key);
    checkKeyBytes(bytes.length, this.#limits);
    return bytes;
  }

  /** The key at which a listing starts, or an empty one for the beginning. */
  #begin(key: Bytes): Uint8Array {
    return key.length === 0 ? toBytes(key) : this.#key(key);
  }

  #value(value: Bytes): Uint8Array {
    const bytes = toBytes(value);
    checkValueBytes(bytes.length, this.#limits);
    return bytes;
  }
}

const maxPageItems = 1000;

/** Throws {@link InvalidArgumentError}. */
function checkLimit(limit: number): void {
  if (limit >= 0 && (Number.isSafeInteger(limit) || limit === Number.POSITIVE_INFINITY)) return;
  throw new InvalidArgumentError(`invalid limit ${limit}: must be a non-negative integer`);
}
