import type { Call, Caller, CallOptions, LogIndex, ReadLevel } from '@raft/core';
import { decodeMessage, kvV1 } from '@raft/proto';
import { checkKeyBytes, checkStartKey, type KvLimits } from '../limits.js';
import { maxPageBytes } from '../state-machine/state-machine.js';
import type { KvAnswer, KvQuery } from '../types.js';
import { readLevelFrom } from '../wire/read-level.js';
import { parseGet } from '../wire/request.js';
import { answerBody, type Body, encodedValueBody } from '../wire/response.js';
import type { HistoryGuard } from './history-guard.js';
import type { KvNode } from './node.js';
import type { NodeRole } from './node-role.js';
import { type AnswerTurns, Turns, whenRoom } from './turns.js';

/** Pages of listings that are read in one turn of the event loop; each takes some milliseconds. */
const pagesPerTurn = 4;

/** A longer value is left out of the first read, because reading copies it, and is read when its answer can be sent. */
const longValueBytes = 4096;

export interface ReadsOptions {
  readonly role: NodeRole;
  readonly history: HistoryGuard;
  readonly answers: AnswerTurns;
  readonly limits: KvLimits;
  /** Grants the level `lease`; otherwise such reads are linearizable. */
  readonly leaseReads: boolean;
}

export interface ReadRequestOptions extends CallOptions {
  /** Waits for a leader if none is known, instead of sending the client elsewhere. */
  readonly forward: boolean;
  /** The client's call, whose connection sets the pace of large answers. */
  readonly call?: Call | undefined;
  /** The client that asks. The leader is asked with the same rights. */
  readonly caller?: Caller | undefined;
}

/** Answers gets and listings from the local state, after the node has confirmed that it is recent enough for their level. */
export class Reads {
  readonly #node: KvNode;
  readonly #options: ReadsOptions;
  readonly #pages = new Turns(pagesPerTurn);
  #lastLong: { readonly value: string; readonly revision: LogIndex; readonly body: Body } | undefined;

  constructor(node: KvNode, options: ReadsOptions) {
    this.#node = node;
    this.#options = options;
  }

  get(body: Uint8Array, options: ReadRequestOptions): Promise<Body> {
    const { key, level } = parseGet(body);
    const { limits, role } = this.#options;
    checkKeyBytes(key.length, limits);
    if (!options.forward) role.checkHasLeader(level);
    return this.#read({ type: 'get', key, maxBytes: longValueBytes }, level, options).then((answer) => {
      const bytes = answer.type === 'get' ? answer.leftOutBytes : undefined;
      return bytes === undefined ? answerBody(answer) : this.#getLong(key, bytes, options, options.call);
    });
  }

  /** A local read is enough: it sees at least what the first read saw. */
  async #getLong(key: Uint8Array, bytes: number, options: CallOptions, call: Call | undefined): Promise<Body> {
    await new Promise<void>((resolve) => this.#options.answers.schedule(call, bytes, resolve));
    let found: Body | undefined;
    const visit = (value: string, revision: LogIndex): void => {
      // Without a connection, the client gets these very bytes and may change them.
      found = call?.whenRoom === undefined ? encodedValueBody(value, revision) : this.#sharedBody(value, revision);
    };
    const answer = await this.#read({ type: 'get', key, visit }, 'local', options);
    return found ?? answerBody(answer);
  }

  /** Many clients often ask for one value at the same time, such as a configuration that has just changed. */
  #sharedBody(value: string, revision: LogIndex): Body {
    if (this.#lastLong?.revision !== revision || this.#lastLong.value !== value) {
      this.#lastLong = { value, revision, body: encodedValueBody(value, revision) };
    }
    return this.#lastLong.body;
  }

  list(body: Uint8Array, { forward, call, ...options }: ReadRequestOptions): Promise<Body> {
    const { prefix, after, limit, level: levelField } = decodeMessage(kvV1.ListRequest, body, 'list request');
    const { limits, role } = this.#options;
    checkStartKey(prefix.length, limits);
    checkStartKey(after.length, limits);
    const level = readLevelFrom(levelField);
    if (!forward) role.checkHasLeader(level);
    const query = { type: 'list' as const, prefix, after: after.length === 0 ? undefined : after };
    return this.#listPage(limit === 0 ? query : { ...query, limit }, level, options, call);
  }

  /** Confirms the level first and reads the page later: all reads that one ReadIndex round confirms would otherwise run in one turn. */
  async #listPage(query: KvQuery, level: ReadLevel, options: CallOptions, call: Call | undefined): Promise<Body> {
    if (level !== 'local') await this.#read({ type: 'changes', from: 0 }, level, options);
    // A page takes memory from the moment that it is read.
    await new Promise<void>((resolve) => whenRoom(call, maxPageBytes, resolve));
    await this.#pages.next();
    return answerBody(await this.#read(query, 'local', options));
  }

  #read(query: KvQuery, level: ReadLevel, { timeoutMs, signal }: CallOptions): Promise<KvAnswer> {
    const { role, history, leaseReads } = this.#options;
    if (level !== 'local') role.checkMember();
    const granted = level === 'lease' && !leaseReads ? 'linearizable' : level;
    const options = { timeoutMs, signal, level: granted };
    // A follower may simply lag, and must be able to wait without a leader.
    if (typeof level === 'object' && 'atLeast' in level && role.isLeader && !history.has(level.atLeast)) {
      return history.checkReached(level.atLeast, options).then(() => this.#node.read(query, options));
    }
    return this.#node.read(query, options);
  }
}
