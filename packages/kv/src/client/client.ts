import {
  type CallOptions,
  InvalidArgumentError,
  type LogIndex,
  type Membership,
  type MembershipChange,
  type MembershipOptions,
  type MembershipPreview,
  type NodeId,
  type NodeSettings,
  RaftError,
  type ReadOptions,
  type SnapshotInfo,
} from '@raft/core';
import { type Bytes, detached, toBytes } from '../bytes.js';
import { BodyTag, compareAndSetRequest, type Expected } from '../wire/command.js';
import { checkKeyBytes, checkValueBytes } from '../limits.js';
import { changeToProto } from '../wire/membership.js';
import { readLevelToProto } from '../wire/read-level.js';
import { type EncodeRequest, keyValueRequest, otherRequest } from '../wire/request.js';
import { settingsToProto } from '../wire/settings.js';
import type {
  CompareAndSetResult,
  DeleteResult,
  KvChanges,
  KvItem,
  KvPage,
  KvStatus,
  KvValue,
  SetResult,
} from '../types.js';
import { Caller } from './caller.js';
import { type KvClientOptions, resolveClientOptions, type ResolvedClientOptions } from './options.js';
import { type PreparedRequest, statusRequest } from './request.js';
import { Servers } from './servers.js';
import { type KvWatch, Watch, type WatchOptions, type WatchSelection } from './watch.js';

export interface ListOptions extends ReadOptions {
  /** Yields only keys after this one. */
  readonly after?: Bytes | undefined;
  /** The most keys to yield. Default: all. */
  readonly limit?: number | undefined;
}

/**
 * A client of the replicated map. It finds the leader and follows it. Any number of calls may be in flight, over one
 * connection. Keys and values are bytes, which the caller must not modify before the call has ended; strings are taken
 * as UTF-8.
 *
 * The client changes the map in a session, which opens with the first change: a change whose outcome is unknown is
 * repeated until the deadline, and done once. Close the client after use.
 *
 * Every call ends by its deadline, with its result or with an error:
 * - `RAFT_UNKNOWN_OUTCOME`: a change may be done or not, because of the deadline, an abort, or a session that the
 *   cluster has dropped. Reads never end so.
 * - Every other code means that the change is certainly not done: `RAFT_TIMEOUT` (no leader answered in time; the
 *   message has the last reason), `RAFT_INVALID_ARGUMENT` (limits), `RAFT_OVERLOADED` (too many calls in flight here),
 *   `RAFT_ABORTED` (the signal, or the client was closed), and codes of the server, such as `RAFT_STORAGE_FULL`.
 *
 * After the cluster was restored from a backup or restarted empty, the client opens a new session. A call with a revision
 * or membership index from before rejects with `RAFT_HISTORY_CHANGED`: read the current state again.
 */
export class KvClient {
  readonly #servers: Servers;
  readonly #options: ResolvedClientOptions;
  readonly #caller: Caller;

  /** Connects with the first call. Throws `RAFT_INVALID_ARGUMENT` for options that cannot work. */
  constructor(options: KvClientOptions) {
    this.#options = resolveClientOptions(options);
    this.#servers = new Servers(options.peers, options.connector, options.token);
    this.#caller = new Caller(this.#servers, this.#options);
  }

  /**
   * Resolves with the key's value, or undefined if the key is absent. By default it sees every write that was
   * acknowledged before the call.
   */
  async get(key: Bytes, options: ReadOptions = {}): Promise<KvValue | undefined> {
    const bytes = this.#key(key);
    const level = readLevelToProto(options.level);
    // The usual request is on the hot path and needs no generated encoder.
    const request =
      level === undefined ? keyValueRequest(BodyTag.get, bytes) : otherRequest({ get: { key: bytes, level } });
    const { found } = await this.#read('get', request, options, this.#epochOfLevel(options), bytes);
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
    const epoch = 'revision' in expected ? this.#epochOf(expected.revision, bytes) : undefined;
    const compareAndSet = compareAndSetRequest(bytes, expected, this.#value(value));
    const result = await this.#command('compareAndSet', otherRequest({ compareAndSet }), options, bytes, epoch);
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
    let epoch = this.#epochOfLevel(options);
    while (limit > 0) {
      const page = await this.#listPage(prefix, { ...options, after, limit: Math.min(limit, maxPageItems) }, epoch);
      epoch ??= this.#caller.history.epoch;
      yield* page.items;
      const last = page.items.at(-1);
      if (!page.more || last === undefined) return;
      after = last.key;
      limit -= page.items.length;
    }
  }

  /**
   * Resolves with the keys that fit in one answer: at most 1000, and about a mebibyte unless a single key is larger. A
   * limit of 0 means no limit.
   */
  async listPage(prefix: Bytes, options: ListOptions = {}): Promise<KvPage> {
    return this.#listPage(prefix, options, this.#epochOfLevel(options));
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
    const { items, more } = await this.#read('list', otherRequest({ list }), options, epoch);
    return {
      items: items.map(({ key, value, revision }) => ({ key: detached(key), value: detached(value), revision })),
      more,
    };
  }

  /**
   * Yields the changes of a key, or of all keys with a prefix, in order and without gaps, from a revision or from now
   * on. A watch continues at another server after a failure. It fails with `RAFT_HISTORY_GONE` (a {@link
   * HistoryGoneError}) if no server has the next changes any more, with `RAFT_ABORTED`, or with `RAFT_TIMEOUT` if no
   * server answers for `timeoutMs`; another watch can then continue from its `next`.
   */
  watch(select: WatchSelection, options: WatchOptions = {}): KvWatch {
    return this.#watch(select, options);
  }

  #watch(select: WatchSelection, options: WatchOptions): Watch {
    const selection = 'key' in select ? { key: this.#key(select.key) } : { prefix: this.#begin(select.prefix) };
    return new Watch(this.#caller, this.#servers, selection, options);
  }

  /**
   * Resolves with the changes that a watch from this revision would yield at once; the next call goes on at `next`. From
   * revision 0 there are none, and `next` comes after every change that was acknowledged before the call. It rejects like
   * {@link watch}.
   */
  async changes(select: WatchSelection, from: LogIndex, options: CallOptions = {}): Promise<KvChanges> {
    const { timeoutMs = this.#options.timeoutMs, signal } = options;
    return this.#watch(select, { from, timeoutMs, signal }).present(options);
  }

  /**
   * Fetches the status of one server, leader or not, which is given by its node id or its address. The request is sent
   * once, so it rejects also with `RAFT_CHANNEL_LOST` and `RAFT_CHANNEL_REFUSED`.
   */
  async status(server: NodeId, options: CallOptions = {}): Promise<KvStatus> {
    const { status } = await this.#caller.callServer(this.#servers.resolve(server), statusRequest, options);
    this.#servers.learn(status.membership);
    return status;
  }

  /**
   * Takes a snapshot on one server, which is given as for {@link status}; it rejects like that too. A snapshot may take
   * longer than the default timeout.
   */
  async snapshot(server: NodeId, options: CallOptions = {}): Promise<SnapshotInfo> {
    const request = { type: 'snapshot', encode: otherRequest({ snapshot: {} }), kind: 'read' } as const;
    const { index, term } = await this.#caller.callServer(this.#servers.resolve(server), request, options);
    return { index, term };
  }

  /**
   * Changes settings of one server until it stops, and resolves with all that hold now; without changes it only asks for them. The server is given
   * as for {@link status}; it rejects like that too, and with `RAFT_INVALID_ARGUMENT` for settings with which it could not start.
   */
  async configure(
    server: NodeId,
    changes: Partial<NodeSettings> = {},
    options: CallOptions = {},
  ): Promise<NodeSettings> {
    const encode = otherRequest({ configure: { changes: settingsToProto(changes) } });
    const request = { type: 'configure', encode, kind: 'read' } as const;
    return (await this.#caller.callServer(this.#servers.resolve(server), request, options)).settings;
  }

  /** Fetches the current members from the leader. */
  async members(options: CallOptions = {}): Promise<Membership> {
    const { membership } = await this.#read('members', otherRequest({ members: {} }), options);
    this.#servers.learn(membership);
    return membership;
  }

  /** Describes what a change of members would do, or rejects with the error of that change. */
  async previewMembers(
    change: MembershipChange,
    options: CallOptions & Pick<MembershipOptions, 'expected'> = {},
  ): Promise<MembershipPreview> {
    const body = { change: changeToProto(change), expectedIndex: options.expected ?? null };
    const epoch = this.#epochOf(options.expected);
    return (await this.#read('previewMembers', otherRequest({ previewMembers: body }), options, epoch)).preview;
  }

  /**
   * Changes the members in one joint change. New voters catch up first, which may take longer than the default timeout.
   * With `expected`, the index of the membership that the change starts from, it can be repeated safely. Rejects also
   * with `RAFT_CHANGE_IN_PROGRESS`, `RAFT_CONFIGURATION_CONFLICT`, `RAFT_LEARNER_BEHIND`, `RAFT_MEMBER_UNREACHABLE`.
   */
  async changeMembers(change: MembershipChange, options: MembershipOptions = {}): Promise<Membership> {
    const body = {
      change: changeToProto(change),
      expectedIndex: options.expected ?? null,
      failIfBehind: options.failIfBehind ?? false,
      allowUnreachable: options.allowUnreachable ?? false,
    };
    const epoch = this.#epochOf(options.expected);
    const { membership } = await this.#change('changeMembers', otherRequest({ changeMembers: body }), options, epoch);
    this.#servers.learn(membership);
    return membership;
  }

  /**
   * Transfers leadership to `target`, or to the voter with the longest log. Rejects also with `RAFT_TRANSFER_FAILED`.
   */
  async transferLeadership(target?: NodeId, options: CallOptions = {}): Promise<void> {
    const transferLeadership = { target: target ?? '' };
    await this.#change('transferLeadership', otherRequest({ transferLeadership }), options);
  }

  /**
   * Opaque id of the session in which changes are made; undefined before the first change and with `sessions: false`.
   */
  get sessionId(): LogIndex | undefined {
    return this.#caller.sessionId;
  }

  /** Ends the calls in flight: with `RAFT_UNKNOWN_OUTCOME` if a change may be done, otherwise with `RAFT_ABORTED`. */
  close(): void {
    this.#caller.close();
  }

  /** Lets the cluster drop the session, for at most a second, and then closes the client. */
  async [Symbol.asyncDispose](): Promise<void> {
    try {
      await this.#caller.endSession(endSessionTimeoutMs);
    } catch (error) {
      // Without this the session expires in time.
      if (!(error instanceof RaftError)) throw error;
    } finally {
      this.close();
    }
  }

  #read<Type extends PreparedRequest['type']>(
    type: Type,
    encode: EncodeRequest,
    options: CallOptions,
    epoch?: number,
    key?: Uint8Array,
  ) {
    return this.#caller.call<Type>({ type, encode, kind: 'read', key, epoch }, options);
  }

  #command<Type extends 'set' | 'delete' | 'compareAndSet'>(
    type: Type,
    encode: EncodeRequest,
    options: CallOptions,
    key: Uint8Array,
    epoch?: number,
  ) {
    return this.#caller.call<Type>({ type, encode, kind: 'command', key, epoch }, options);
  }

  #change<Type extends PreparedRequest['type']>(
    type: Type,
    encode: EncodeRequest,
    options: CallOptions,
    epoch?: number,
  ) {
    return this.#caller.call<Type>({ type, encode, kind: 'change', epoch }, options);
  }

  #epochOf(index: LogIndex | undefined, key?: Uint8Array): number | undefined {
    return index === undefined || index === 0 ? undefined : this.#caller.history.epochOf(index, key);
  }

  #epochOfLevel({ level }: ReadOptions): number | undefined {
    return typeof level === 'object' && 'atLeast' in level ? this.#epochOf(level.atLeast) : undefined;
  }

  #key(key: Bytes): Uint8Array {
    const bytes = toBytes(key);
    checkKeyBytes(bytes.length, this.#options.limits);
    return bytes;
  }

  /** The key at which a listing starts, or an empty one for the beginning. */
  #begin(key: Bytes): Uint8Array {
    return key.length === 0 ? toBytes(key) : this.#key(key);
  }

  #value(value: Bytes): Uint8Array {
    const bytes = toBytes(value);
    checkValueBytes(bytes.length, this.#options.limits);
    return bytes;
  }
}

const maxPageItems = 1000;
const endSessionTimeoutMs = 1000;

/** Throws {@link InvalidArgumentError}. */
function checkLimit(limit: number): void {
  if (limit >= 0 && (Number.isSafeInteger(limit) || limit === Number.POSITIVE_INFINITY)) return;
  throw new InvalidArgumentError(`limit is ${limit}: give a number of keys from 0`);
}
