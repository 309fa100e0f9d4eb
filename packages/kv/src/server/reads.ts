import type { Call, CallOptions, ReadLevel } from '@raft/core';
import { kvV1 } from '@raft/proto';
import { decodeMessage } from '@raft/proto/internal';
import { readLevelFrom, type RouteOptions, type ServiceContext, whenRoom } from '@raft/service/internal';
import { toBinary } from '../bytes.js';
import { checkKeyBytes, checkStartKey, type KvLimits } from '../limits.js';
import { maxPageBytes } from '../state-machine/queries.js';
import type { StoreAnswer, StoreQuery } from '../types.js';
import { checkRepeated, parseGet } from '../wire/request.js';
import { answerBody, type Body, encodedValueBody, type KeyMetadata } from '../wire/response.js';
import { TaskThrottle } from './task-throttle.js';
import type { StoreNode } from './node.js';

/** Maximum list pages read per event-loop iteration. Each takes a few milliseconds. */
const pagesPerIteration = 4;

/** Maximum keys in one GetMany request. */
const maxKeys = 128;

/** Reading copies the value, so larger values are skipped at first and read once the response can be sent. */
const longValueBytes = 4096;

/** Serves gets and lists from local state, once the node confirms that the state satisfies the read level. */
export class KvReads {
  readonly #node: StoreNode;
  readonly #context: ServiceContext;
  readonly #limits: KvLimits;
  readonly #pages = new TaskThrottle(pagesPerIteration);
  #lastLong: { readonly id: string; readonly body: Body } | undefined;

  constructor(node: StoreNode, context: ServiceContext, limits: KvLimits) {
    this.#node = node;
    this.#context = context;
    this.#limits = limits;
  }

  get(body: Uint8Array, options: RouteOptions): Promise<Body> {
    const { key, level } = parseGet(body);
    checkKeyBytes(key.length, this.#limits);
    if (!options.forward) this.#context.role.checkHasLeader(level);
    return this.#read({ type: 'get', key, maxBytes: longValueBytes }, level, options).then((answer) => {
      const bytes = answer.type === 'get' ? answer.leftOutBytes : undefined;
      return bytes === undefined ? answerBody(answer) : this.#getLong(key, bytes, options, options.call);
    });
  }

  /** Reads a large value once it can be sent. A local read suffices, because the first read met the read level. */
  async #getLong(key: Uint8Array, bytes: number, options: CallOptions, call: Call | undefined): Promise<Body> {
    await new Promise<void>((resolve) => this.#context.answers.schedule(call, bytes, resolve));
    let found: Body | undefined;
    const borrow = (value: Uint8Array, metadata: KeyMetadata): void => {
      // Do not share the buffer with an in-process client, which receives it directly and may modify it.
      found = call?.whenRoom === undefined ? encodedValueBody(value, metadata) : this.#sharedBody(key, value, metadata);
    };
    const answer = await this.#read({ type: 'get', key, borrow }, 'local', options);
    return found ?? answerBody(answer);
  }

  /** Caches the last encoded value. Many clients often read the same one, such as a newly changed configuration. */
  #sharedBody(key: Uint8Array, value: Uint8Array, metadata: KeyMetadata): Body {
    // A key has one value per revision, but one transaction gives several keys the same revision.
    const id = `${Object.values(metadata).join()} ${toBinary(key)}`;
    if (this.#lastLong?.id !== id) this.#lastLong = { id, body: encodedValueBody(value, metadata) };
    return this.#lastLong.body;
  }

  list(body: Uint8Array, { call, ...options }: RouteOptions): Promise<Body> {
    const { prefix, after, limit, timeOnly, level: levelField } = decodeMessage(kvV1.ListRequest, body, 'list request');
    checkStartKey(prefix.length, this.#limits);
    checkStartKey(after.length, this.#limits);
    const level = readLevelFrom(levelField);
    if (!options.forward) this.#context.role.checkHasLeader(level);
    if (timeOnly) return this.#keyTime(prefix, level, options);
    const query = { type: 'list' as const, prefix, after: after.length === 0 ? undefined : after };
    return this.#listPage(limit === 0 ? query : { ...query, limit }, level, options, call);
  }

  async #keyTime(key: Uint8Array, level: ReadLevel, options: CallOptions): Promise<Body> {
    const answer = await this.#read({ type: 'keyTime', key }, level, options);
    const { remainingMs, isAbsent } = answer as StoreAnswer & { type: 'keyTime' };
    if (isAbsent) return { list: {} };
    return {
      list: remainingMs === Infinity ? { items: [{ key }] } : { items: [{ key, ephemeral: true }], remainingMs },
    };
  }

  getMany(body: Uint8Array, { call, ...options }: RouteOptions): Promise<Body> {
    checkRepeated(body, ['keys'], maxKeys);
    const { keys, level: levelField } = decodeMessage(kvV1.GetManyRequest, body, 'get many request');
    for (const key of keys) checkKeyBytes(key.length, this.#limits);
    const level = readLevelFrom(levelField);
    if (!options.forward) this.#context.role.checkHasLeader(level);
    return this.#listPage({ type: 'getMany', keys }, level, options, call);
  }

  listLeases(body: Uint8Array, { call, ...options }: RouteOptions): Promise<Body> {
    const { after } = decodeMessage(kvV1.ListLeasesRequest, body, 'list leases request');
    if (!options.forward) this.#context.role.checkHasLeader('linearizable');
    return this.#listPage({ type: 'listLeases', after, withLabels: true }, 'linearizable', options, call);
  }

  listLocks(body: Uint8Array, { call, ...options }: RouteOptions): Promise<Body> {
    const { prefix, after } = decodeMessage(kvV1.ListLocksRequest, body, 'list locks request');
    checkStartKey(prefix.length, this.#limits);
    checkStartKey(after.length, this.#limits);
    if (!options.forward) this.#context.role.checkHasLeader('linearizable');
    return this.#listPage({ type: 'listLocks', prefix, after }, 'linearizable', options, call);
  }

  /**
   * Confirms the read level first and reads the page later. Otherwise, all reads confirmed by one ReadIndex round would
   * run in a single event-loop iteration.
   */
  async #listPage(query: StoreQuery, level: ReadLevel, options: CallOptions, call: Call | undefined): Promise<Body> {
    if (level !== 'local') await this.#read({ type: 'changes', from: 0 }, level, options);
    // Wait for capacity on the connection first, because a page uses memory as soon as it is read.
    await new Promise<void>((resolve) => whenRoom(call, maxPageBytes, resolve));
    await this.#pages.next();
    return answerBody(await this.#read(query, 'local', options));
  }

  #read(query: StoreQuery, level: ReadLevel, options: CallOptions): Promise<StoreAnswer> {
    return this.#context.read(level, options, (granted) => this.#node.read(query, granted));
  }
}
