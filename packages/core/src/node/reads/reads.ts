import type { ReadOutcome } from '../../consensus/effects.js';
import type { Raft } from '../../consensus/raft.js';
import { AbortedError, TimeoutError } from '../../errors.js';
import type { NotLeaderError, RaftError } from '../../errors.js';
import type { LogIndex } from '../../types.js';
import type { CallOptions, ReadLevel } from '../api.js';
import { LeaderBackoff } from '../calls/leader-backoff.js';
import type { Expiry, PendingCall, PendingCalls } from '../calls/pending-calls.js';
import { PriorityQueue } from '../calls/priority-queue.js';
import { before, Freshness, isAfter, never } from './freshness.js';
import type { Moment } from './freshness.js';

/** Requests of one level in flight; more reads share the next one. */
const MAX_REQUESTS = 16;

export interface ReadsHost<Query, Answer> {
  moment(): Moment;
  appliedIndex(): LogIndex;
  query(query: Query): Answer | Promise<Answer>;
  notLeader(): NotLeaderError;
  /** Why no leader is known; undefined while one is. */
  noLeader(): string | undefined;
}

export interface ReadsOptions {
  /** Whether reads that no leader confirms wait for one that does. */
  readonly forward: boolean;
  readonly retryDelayMs: number;
}

/** A class for the same reason as a proposal is. */
class Read<Query, Answer> {
  readonly query: Query;
  /** Set as soon as the read is made. */
  call!: PendingCall<Answer>;
  /** The request whose confirmation it waits for; undefined once it waits for its index, or for the state machine. */
  request: ReadRequest<Query, Answer> | undefined;
  /** The read index: the query may be answered once this entry is applied. 0 while it is not known. */
  index: LogIndex = 0;
  isCancelled = false;

  constructor(query: Query) {
    this.query = query;
  }
}

type ConfirmedLevel = 'linearizable' | 'lease';

/** A request for a read index that several reads share (thesis, section 6.4). */
interface ReadRequest<Query, Answer> {
  readonly level: ConfirmedLevel;
  readonly reads: Set<Read<Query, Answer>>;
  /** When the consensus got the request: after every one of its reads was called. */
  requestedAt: Moment;
}

/**
 * Reads from the call to the answer: the consensus confirms an index, if the level needs one; the read waits until that
 * is applied; then the state machine answers.
 */
export class Reads<Query, Answer> {
  readonly #calls: PendingCalls;
  readonly #host: ReadsHost<Query, Answer>;
  readonly #forward: boolean;
  readonly #backoff: LeaderBackoff;
  readonly #freshness = new Freshness();
  /** Requests that the next turn sends. */
  readonly #next = new Map<ConfirmedLevel, ReadRequest<Query, Answer>>();
  /** Requests in flight, by the id that the consensus has for them. */
  readonly #inflight = new Map<number, ReadRequest<Query, Answer>>();
  readonly #confirmed = new PriorityQueue<Read<Query, Answer>>(({ index }) => index);
  #nextId = 1;

  constructor(calls: PendingCalls, host: ReadsHost<Query, Answer>, { forward, retryDelayMs }: ReadsOptions) {
    this.#calls = calls;
    this.#host = host;
    this.#forward = forward;
    this.#backoff = new LeaderBackoff(retryDelayMs);
  }

  /** Time of the next attempt for reads that no leader has confirmed, in milliseconds; Infinity when there is none. */
  get retryAt(): number {
    return this.#next.size === 0 ? Number.POSITIVE_INFINITY : this.#backoff.retryAt;
  }

  add(query: Query, level: ReadLevel, options: CallOptions, caller: PendingCall<Answer>): void {
    const read = new Read<Query, Answer>(query);
    read.call = this.#calls.add(caller, options, (why) => this.#expired(read, why));
    if (level === 'local') this.#answer(read);
    else if (level === 'linearizable' || level === 'lease') join(this.#nextRequest(level), read);
    else if ('atLeast' in level) this.#answerAt(read, level.atLeast);
    else this.#addBounded(read, before(this.#host.moment(), level.boundedStalenessMs));
  }

  /** A state is fresh enough if it holds an index that was requested after `since`. */
  #addBounded(read: Read<Query, Answer>, since: Moment): void {
    const index = this.#freshness.indexSince(since);
    if (index !== undefined) return this.#answerAt(read, index);
    for (const request of this.#inflight.values()) {
      if (request.level === 'linearizable' && isAfter(request.requestedAt, since)) return join(request, read);
    }
    join(this.#nextRequest('linearizable'), read);
  }

  #nextRequest(level: ConfirmedLevel): ReadRequest<Query, Answer> {
    const request = this.#next.get(level) ?? { level, reads: new Set(), requestedAt: never };
    this.#next.set(level, request);
    return request;
  }

  /** Once in each turn: sends one request for all reads of a level that have come since. */
  request(raft: Raft, now: number): void {
    for (const request of this.#next.values()) {
      if (request.reads.size === 0) this.#next.delete(request.level);
      else if (this.#maySend(request, raft, now)) this.#send(request, raft, now);
    }
  }

  #maySend({ level }: ReadRequest<Query, Answer>, raft: Raft, now: number): boolean {
    if (this.#forward && !this.#backoff.maySend(raft, now)) return false;
    let inflight = 0;
    for (const request of this.#inflight.values()) if (request.level === level) inflight++;
    return inflight < MAX_REQUESTS;
  }

  #send(request: ReadRequest<Query, Answer>, raft: Raft, now: number): void {
    this.#next.delete(request.level);
    request.requestedAt = this.#host.moment();
    const id = this.#nextId++;
    this.#inflight.set(id, request);
    raft.read(id, request.level, now);
  }

  settle(outcomes: readonly ReadOutcome[], raft: Raft, now: number): void {
    for (const { id, index } of outcomes) {
      const request = this.#inflight.get(id);
      if (request === undefined) continue;
      this.#inflight.delete(id);
      if (index === undefined) this.#rejected(request, raft, now);
      else this.#confirm(request, index);
    }
    this.#freshness.applied(this.#host.appliedIndex());
  }

  #confirm({ level, reads, requestedAt }: ReadRequest<Query, Answer>, index: LogIndex): void {
    // A lease trusts the clocks of other nodes, and a bounded staleness promises not to.
    if (level === 'linearizable') this.#freshness.confirmed({ requestedAt, index });
    for (const read of reads) this.#answerAt(read, index);
  }

  #rejected(request: ReadRequest<Query, Answer>, raft: Raft, now: number): void {
    if (!this.#forward) {
      for (const read of request.reads) {
        read.request = undefined;
        read.call.reject(this.#host.notLeader());
      }
      return;
    }
    this.#backoff.rejected(raft, now);
    const next = this.#nextRequest(request.level);
    for (const read of request.reads) join(next, read);
  }

  #answerAt(read: Read<Query, Answer>, index: LogIndex): void {
    read.request = undefined;
    if (index <= this.#host.appliedIndex()) return this.#answer(read);
    read.index = index;
    this.#confirmed.add(read);
  }

  applied(appliedIndex: LogIndex): void {
    this.#freshness.applied(appliedIndex);
    for (let read = this.#confirmed.take(appliedIndex); read !== undefined; read = this.#confirmed.take(appliedIndex)) {
      read.index = 0;
      this.#answer(read);
    }
  }

  #answer({ query, call }: Read<Query, Answer>): void {
    try {
      const answer = this.#host.query(query);
      if (!(answer instanceof Promise)) return call.resolve(answer);
      answer.then(
        (value) => call.resolve(value),
        (error: unknown) => call.reject(error),
      );
    } catch (error) {
      call.reject(error);
    }
  }

  #expired(read: Read<Query, Answer>, why: Expiry): RaftError {
    const { request, index } = read;
    request?.reads.delete(read);
    if (request === undefined && index > 0) this.#confirmed.cancel(read);
    if (why === 'abort') return new AbortedError('the caller gave up the read');
    if (request !== undefined) {
      const why = this.#host.noLeader() ?? 'no quorum confirmed the leader, try again';
      return new TimeoutError(`the read was not confirmed in time: ${why}`);
    }
    return new TimeoutError(
      index > 0 ? `index ${index} was not applied here in time: try again` : 'the query was not answered in time',
    );
  }

  stop(): void {
    this.#inflight.clear();
    this.#next.clear();
    this.#confirmed.clear();
  }
}

function join<Query, Answer>(request: ReadRequest<Query, Answer>, read: Read<Query, Answer>): void {
  read.request = request;
  request.reads.add(read);
}
