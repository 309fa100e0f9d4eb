import {
  type CallOptions,
  type Connector,
  InvalidArgumentError,
  type Logger,
  type ProposeOptions,
  silent,
} from '@raft/core';
import { DecodeError, decodeMessage, kvV1 } from '@raft/proto';
import { detached } from '../bytes.js';
import { HistoryGoneError } from '../errors.js';
import {
  checkKeyBytes,
  checkStartKey,
  checkTimeout,
  checkValueBytes,
  type KvLimits,
  resolveLimits,
} from '../limits.js';
import type { KvMemory } from '../state-machine/memory.js';
import type { KvResult, KvSelection, KvStatus } from '../types.js';
import { type CommandSpans, parseCommand } from '../wire/command.js';
import type { RequestType } from '../wire/request.js';
import { type Body, changesBody, statusBody } from '../wire/response.js';
import { settingsFromProto, settingsToProto } from '../wire/settings.js';
import { Access } from './access.js';
import { HistoryGuard } from './history-guard.js';
import { LeaderOperations } from './leader-operations.js';
import { performAtLeader } from './leader-relay.js';
import type { KvNode } from './node.js';
import { NodeRole } from './node-role.js';
import type { KvServiceOptions } from './options.js';
import { type ReadRequestOptions, Reads } from './reads.js';
import { AnswerTurns } from './turns.js';
import { Watches, type WatchOptions } from './watches.js';

/** The longest timeout that a client can ask for, in milliseconds. */
const maxTimeoutMs = 600_000;

/** Bytes of answers that are encoded in one turn of the event loop, for all clients together. */
const answerBytesPerTurn = 256 * 1024;

/** Before a follower forwards a command, the leader must have answered within this many milliseconds. */
const leaderContactMs = 100;

/** Every request but the commands, which change the map. */
export type OtherRequest = Exclude<RequestType, 'set' | 'delete' | 'compareAndSet'>;

export interface WriteOptions extends ProposeOptions {
  /** A node that does not lead forwards the command to the leader, instead of rejecting it with {@link NotLeaderError}. */
  readonly forward: boolean;
}

/**
 * The operations on serialized requests, whichever transport carries them. They throw {@link InvalidArgumentError} or {@link DecodeError}
 * before anything is done, and reject as the node does.
 */
export class KvOperations {
  readonly logger: Logger;
  readonly access: Access;
  readonly history: HistoryGuard;
  readonly answers: AnswerTurns = new AnswerTurns(answerBytesPerTurn);
  readonly #node: KvNode;
  readonly #role: NodeRole;
  readonly #reads: Reads;
  readonly #watches: Watches;
  readonly #leaderOperations: LeaderOperations;
  readonly #limits: KvLimits;
  readonly #defaultTimeoutMs: number;
  readonly #connector: Connector | undefined;
  readonly #memory: KvMemory | undefined;
  readonly #version: string;
  readonly #writeP99Ms: () => number;
  readonly #sent: KvServiceOptions['sent'];

  constructor(node: KvNode, options: KvServiceOptions) {
    this.#node = node;
    this.access = new Access(options.tokens);
    this.history = new HistoryGuard(node);
    this.#role = new NodeRole(node);
    this.#limits = resolveLimits(options);
    this.#reads = new Reads(node, {
      role: this.#role,
      history: this.history,
      answers: this.answers,
      limits: this.#limits,
      leaseReads: options.leaseReads ?? false,
    });
    this.#watches = new Watches(node, options.maxWatches ?? 10_000);
    this.#leaderOperations = new LeaderOperations(node, this.#role);
    this.#defaultTimeoutMs = options.defaultTimeoutMs ?? 5000;
    checkTimeout(this.#defaultTimeoutMs, 'defaultTimeoutMs');
    this.#connector = options.connector;
    this.#memory = options.memory;
    this.#version = options.version ?? '';
    this.#writeP99Ms = options.writeP99Ms ?? (() => 0);
    this.#sent = options.sent;
    this.logger = options.logger ?? silent;
  }

  /** Aborts the signal of a watch, perhaps in a later turn. */
  cancelWatch(abort: AbortController): void {
    this.#watches.cancel(abort);
  }

  /** The timeout of a request in milliseconds; 0 stands for the default. */
  timeout(timeoutMs: number): number {
    return timeoutMs === 0 ? this.#defaultTimeoutMs : Math.min(timeoutMs, maxTimeoutMs);
  }

  /** Proposes a serialized Command as it is. Throws also {@link NotLeaderError}. */
  write(command: Uint8Array, options: WriteOptions): Promise<KvResult> {
    const { type } = checkCommand(command, this.#limits);
    if (type === 'delete' || this.#memory === undefined) return this.#propose(command, options);
    const release = this.#memory.admit(command.length);
    let proposing: Promise<KvResult>;
    try {
      proposing = this.#propose(command, options);
    } catch (error) {
      // A follower rejects the command before there is a promise.
      release();
      throw error;
    }
    // With `finally` the result would pass through two more promises.
    proposing.then(release, release);
    return proposing;
  }

  #propose(command: Uint8Array, options: WriteOptions): Promise<KvResult> {
    // The entry of a command in a session has a copy anyway.
    const { session, forward } = options;
    const own = session === undefined ? detached(command) : command;
    const indexed = session && { ...options, session: { ...session, id: this.history.sessionIndex(session.id) } };
    return this.#throughLeader(forward, indexed ?? options, (left) => this.#node.propose(own, left));
  }

  /**
   * Performs what appends to the log. A follower's node forwards it to the leader; if that leader has just died the outcome is unknown, so
   * the follower first waits until a leader answers. Throws {@link NotLeaderError} on a follower unless `forward` is set.
   */
  #throughLeader<Options extends CallOptions, T>(
    forward: boolean,
    options: Options,
    perform: (options: Options) => Promise<T>,
  ): Promise<T> {
    if (this.#role.isLeader) return perform(options);
    if (!forward) throw this.#role.notLeader();
    const { timeoutMs = this.#defaultTimeoutMs, signal } = options;
    const startedAt = performance.now();
    const confirm = { timeoutMs: timeoutMs / 2, signal, level: { boundedStalenessMs: leaderContactMs } };
    return this.#node
      .read({ type: 'changes', from: 0 }, confirm)
      .then(() => perform({ ...options, timeoutMs: Math.max(1, timeoutMs - (performance.now() - startedAt)) }));
  }

  perform(type: OtherRequest, body: Uint8Array, options: ReadRequestOptions): Promise<Body> {
    switch (type) {
      case 'get':
        return this.#reads.get(body, options);
      case 'list':
        return this.#reads.list(body, options);
      case 'status':
        return Promise.resolve(statusBody(this.status()));
      default:
        return this.#performRare(type, body, options);
    }
  }

  #performRare(
    type: Exclude<OtherRequest, 'get' | 'list' | 'status'>,
    body: Uint8Array,
    { forward, call, caller, ...options }: ReadRequestOptions,
  ): Promise<Body> {
    switch (type) {
      case 'watch':
        return this.#watch(body, { ...options, call }).then((answer) => {
          // It may have waited for a minute, and its token been revoked.
          this.access.check(type, caller);
          return answer;
        });
      case 'openSession':
        return this.#throughLeader(forward, options, (left) => this.#openSession(left));
      case 'keepSession':
        return this.#throughLeader(forward, options, (left) => this.#keepSession(body, left));
      case 'closeSession':
        return this.#throughLeader(forward, options, (left) => this.#closeSession(body, left));
      case 'members':
      case 'previewMembers':
      case 'changeMembers':
      case 'transferLeadership': {
        const perform = (left: CallOptions): Promise<Body> => this.#leaderOperations.perform(type, body, left);
        if (!forward || this.#connector === undefined) return perform(options);
        // The leader decides by the client's own token, as this server has done.
        const request = { type, body, token: caller?.token };
        return performAtLeader(this.#node, this.#connector, request, options, perform);
      }
      case 'snapshot':
        return this.#snapshot(options);
      case 'configure':
        return Promise.resolve(this.#configure(body));
    }
  }

  status(): KvStatus {
    const { id, clusterId, storeId, role, term, leaderId, membership, peers, ...rest } = this.#node.status();
    const { commitIndex, appliedIndex, firstIndex, lastIndex, snapshotIndex, diskFull, healthy, removed } = rest;
    return {
      id,
      clusterId,
      storeId,
      role,
      term,
      leaderId,
      membership,
      peers,
      version: this.#version,
      commitIndex,
      appliedIndex,
      firstIndex,
      lastIndex,
      snapshotIndex,
      diskFull,
      healthy,
      removed,
      ...(this.#memory === undefined ? {} : { memoryLimitBytes: this.#memory.limitBytes }),
      writeMs: rest.writeMs ?? 0,
      writeP99Ms: this.#writeP99Ms(),
      votedFor: rest.votedFor,
      terms: rest.terms,
      sent: this.#sent?.(),
    };
  }

  async #watch(body: Uint8Array, options: WatchOptions): Promise<Body> {
    const request = decodeMessage(kvV1.WatchRequest, body, 'watch request');
    const select = selectionOf(request);
    if (select !== undefined && 'key' in select) checkKeyBytes(select.key.length, this.#limits);
    else if (select !== undefined) checkStartKey(select.prefix.length, this.#limits);
    const { fromRevision: from, waitMs } = request;
    if (!this.history.has(from - 1)) {
      // Waiting for the log to get there would silently skip every change on the way.
      this.#role.checkHasLeader('linearizable');
      this.#role.checkMember();
      const next = await this.history.nextIfUnreached(from - 1, options);
      if (next !== undefined) throw new HistoryGoneError(from, next);
    }
    return changesBody(await this.#watches.next({ select, from, waitMs }, options));
  }

  async #openSession(options: CallOptions): Promise<Body> {
    return { openSession: { id: await this.history.openSession(options) } };
  }

  async #keepSession(body: Uint8Array, options: CallOptions): Promise<Body> {
    const { id } = decodeMessage(kvV1.KeepSessionRequest, body, 'keep-session request');
    await this.#node.keepSession(this.history.sessionIndex(id), options);
    return { keepSession: {} };
  }

  async #closeSession(body: Uint8Array, options: CallOptions): Promise<Body> {
    const { id } = decodeMessage(kvV1.CloseSessionRequest, body, 'close-session request');
    await this.#node.closeSession(this.history.sessionIndex(id), options);
    return { closeSession: {} };
  }

  #configure(body: Uint8Array): Body {
    const { changes } = decodeMessage(kvV1.ConfigureRequest, body, 'configure request');
    if (this.#node.configure === undefined) {
      throw new InvalidArgumentError(
        'this server has no settings that can change while it runs: restart it with others',
      );
    }
    return { configure: { settings: settingsToProto(this.#node.configure(settingsFromProto(changes))) } };
  }

  async #snapshot(options: CallOptions): Promise<Body> {
    const { index, term } = await this.#node.snapshot(options);
    return { snapshot: { index, term } };
  }
}

function selectionOf({ key, prefix }: kvV1.WatchRequest.$Properties): KvSelection | undefined {
  if (key) return { key };
  return prefix ? { prefix } : undefined;
}

/** Throws {@link InvalidArgumentError} for a command that must not be appended to the log. */
function checkCommand(bytes: Uint8Array, limits: KvLimits): CommandSpans {
  let command: CommandSpans;
  try {
    command = parseCommand(bytes);
  } catch (error) {
    throw error instanceof DecodeError ? new InvalidArgumentError(error.message) : error;
  }
  checkKeyBytes(command.keyEnd - command.keyStart, limits);
  checkValueBytes(command.valueEnd - command.valueStart, limits);
  const { expected } = command;
  if (expected?.type === 'value') checkValueBytes(expected.end - expected.start, limits);
  return command;
}
