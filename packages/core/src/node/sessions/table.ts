import { assert } from '../../consensus/assert.js';
import { OverloadedError, ResultForgottenError, SessionExpiredError } from '../../errors.js';
import type { RaftError } from '../../errors.js';
import { EntryType } from '../../types.js';
import type { Entry, LogIndex } from '../../types.js';
import { decodeSessionCommand, decodeSessionEntry } from './entries.js';
import type { SessionCommand, SessionEntry } from './entries.js';
import { ResultCache, MAX_RESULT_BYTES } from './results.js';
import { SessionState } from './session-state.js';

/**
 * Maximum unacknowledged commands per session. Every replica must enforce the same limit, so changing it requires a new
 * entry version.
 */
export const MAX_UNACKNOWLEDGED = 1024;

/** Maximum sessions evicted per registration, so that lowering the limit does not evict thousands in one step. */
export const MAX_EVICTED = 64;

/** `#byUse` is not compacted until it has this many more gaps than sessions. */
const MAX_GAPS = 64;

/**
 * What remains to be done for the entries of a batch after the state machine has applied it. Each entry adds the log
 * indexes of the results that it drops, and then its {@link Verdict}. A new command allocates nothing this way.
 */
export type Step = LogIndex | Verdict;

export type Verdict =
  | { /** The state machine applies the command. */ readonly kind: 'run' }
  | {
      /** The command was applied before, at index `first`. */
      readonly kind: 'repeat';
      readonly first: LogIndex;
      readonly id: LogIndex;
      readonly sequence: number;
    }
  | { /** Only the table changed. */ readonly kind: 'done'; readonly value: LogIndex | undefined }
  | { readonly kind: 'reject'; readonly error: RaftError };

const run: Verdict = { kind: 'run' };
const done: Verdict = { kind: 'done', value: undefined };

export interface TableView {
  /** Least recently used first. */
  readonly sessions: Iterable<SessionState>;
  /** In log order. */
  readonly results: Iterable<readonly [LogIndex, Uint8Array]>;
}

/**
 * The sessions of a group and the cached results of their commands (thesis, section 6.3). The table is part of the
 * replicated state: after a given entry it is identical on every replica, regardless of how entries were batched.
 *
 * To guarantee this, `begin` uses only information that does not depend on results: which sessions exist and which of
 * their commands have been applied. `outcomesOf` then caches, drops and looks up results, also one entry at a time.
 */
export class SessionTable {
  #sessions = new Map<LogIndex, SessionState>();
  /** Least recently used first. A session that is used moves to the end and leaves a gap. */
  #byUse: (SessionState | undefined)[] = [];
  /** `#byUse` has only gaps before this position. */
  #oldest = 0;
  #views = 0;
  #results: ResultCache;
  #isInBatch = false;

  /** Only tests override the limit. A replica with a different limit would diverge. */
  constructor(maxResultBytes: number = MAX_RESULT_BYTES) {
    this.#results = new ResultCache(maxResultBytes);
  }

  get results(): ResultCache {
    return this.#results;
  }

  get size(): number {
    return this.#sessions.size;
  }

  has(id: LogIndex): boolean {
    return this.#sessions.has(id);
  }

  /** Iterates over the sessions, least recently used first. The table must not be modified during iteration. */
  sessions(): Iterable<SessionState> {
    return withoutGaps(this.#byUse, this.#oldest);
  }

  /**
   * Returns a point-in-time view that can be read while entries are applied. Must be called between batches. The view
   * shares the sessions, and the table copies each of them before it next modifies it.
   */
  view(): TableView {
    assert(!this.#isInBatch, 'cannot take a view of the session table during a batch');
    this.#views++;
    return { sessions: withoutGaps(this.#byUse.slice(this.#oldest), 0), results: this.#results.view() };
  }

  emptied(): SessionTable {
    return new SessionTable(this.#results.maxBytes);
  }

  /** Adds a session, in the order of `lastUsedIndex`. Throws if it is out of order or exists already. */
  add(session: SessionState): void {
    const { id, lastUsedIndex } = session;
    if (lastUsedIndex <= (this.#byUse.at(-1)?.lastUsedIndex ?? -1)) {
      throw new Error(`cannot add index ${lastUsedIndex}: indexes must be added in increasing order`);
    }
    if (this.#sessions.has(id)) throw new Error(`cannot add session ${id}: it already exists`);
    this.#sessions.set(id, session);
    this.#append(session);
  }

  /** Takes over the content of another table, which must not be used afterwards. */
  replace(other: SessionTable): void {
    this.#sessions = other.#sessions;
    this.#byUse = other.#byUse;
    this.#oldest = other.#oldest;
    this.#views = other.#views;
    this.#results = other.#results;
  }

  /**
   * Processes the next `session` or `sessionCommand` entry and appends its steps. Returns the command if the state
   * machine must apply it. Throws if the entry is malformed.
   */
  begin({ type, index, data }: Entry, steps: Step[]): Uint8Array | undefined {
    const command = type === EntryType.sessionCommand ? decodeSessionCommand(data) : undefined;
    const verdict =
      command === undefined
        ? this.#beginEntry(index, decodeSessionEntry(data), steps)
        : this.#beginCommand(index, command, steps);
    steps.push(verdict);
    this.#isInBatch = true;
    return verdict === run ? command?.command : undefined;
  }

  /** Called when all steps of the batch have been carried out. */
  endBatch(): void {
    this.#isInBatch = false;
  }

  /** Returns an independent copy of the sessions, without their results. */
  fork(): SessionTable {
    const fork = this.emptied();
    for (const session of this.sessions()) fork.add(session.copy());
    return fork;
  }

  /** Like `begin`, for an entry whose result is unknown, such as one that the state machine applied before a restart. */
  replay(entry: Entry): Uint8Array | undefined {
    const steps: Step[] = [];
    const command = this.begin(entry, steps);
    for (const step of steps) if (typeof step === 'number') this.#results.forget(step);
    this.endBatch();
    return command;
  }

  #beginCommand(index: LogIndex, { id, sequence, firstUnacknowledged }: SessionCommand, steps: Step[]): Verdict {
    const session = this.#use(id, index);
    if (session === undefined) return { kind: 'reject', error: new SessionExpiredError(id) };
    session.acknowledge(firstUnacknowledged, steps);
    if (sequence < session.firstUnacknowledged) {
      return { kind: 'reject', error: new ResultForgottenError(id, sequence, 'acknowledged') };
    }
    const first = session.indexOf(sequence);
    if (first !== undefined) return { kind: 'repeat', first, id, sequence };
    if (sequence >= session.firstUnacknowledged + MAX_UNACKNOWLEDGED) {
      const message = `session ${id} has too many unacknowledged results (the limit is ${MAX_UNACKNOWLEDGED}, starting at command ${session.firstUnacknowledged}); acknowledge some before sending command ${sequence}`;
      return { kind: 'reject', error: new OverloadedError(message) };
    }
    session.add(sequence, index);
    return run;
  }

  #beginEntry(index: LogIndex, entry: SessionEntry, steps: Step[]): Verdict {
    switch (entry.kind) {
      case 'register':
        this.#register(index, entry.maxSessions, steps);
        return { kind: 'done', value: index };
      case 'keepAlive': {
        const session = this.#use(entry.id, index);
        if (session === undefined) return { kind: 'reject', error: new SessionExpiredError(entry.id) };
        session.acknowledge(entry.firstUnacknowledged, steps);
        return done;
      }
      case 'close':
        this.#end(entry.id, steps);
        return done;
      case 'expire': {
        const isUnused = this.#sessions.get(entry.id)?.lastUsedIndex === entry.lastUsedIndex;
        if (isUnused) this.#end(entry.id, steps);
        return done;
      }
    }
  }

  /** The limit comes from the entry, so that replicas with different options evict the same sessions. */
  #register(index: LogIndex, maxSessions: number, steps: Step[]): void {
    for (let evicted = 0; evicted < MAX_EVICTED; evicted++) {
      if (this.#sessions.size < maxSessions) break;
      while (this.#byUse[this.#oldest] === undefined) this.#oldest++;
      this.#end((this.#byUse[this.#oldest] as SessionState).id, steps);
    }
    this.add(new SessionState(index, index, 1));
  }

  /** Makes a session the most recently used one, and returns it in a state that is safe to modify. */
  #use(id: LogIndex, index: LogIndex): SessionState | undefined {
    let session = this.#byUse.at(-1);
    // In a run of commands from one session, only the first needs a lookup and a move.
    if (session === undefined || session.id !== id || session.views !== this.#views) {
      session = this.#sessions.get(id);
      if (session === undefined) return undefined;
      this.#byUse[session.position] = undefined;
      if (session.views !== this.#views) this.#sessions.set(id, (session = session.copy()));
      this.#append(session);
    }
    session.lastUsedIndex = index;
    return session;
  }

  #end(id: LogIndex, steps: Step[]): void {
    const session = this.#sessions.get(id);
    if (session === undefined) return;
    this.#sessions.delete(id);
    this.#byUse[session.position] = undefined;
    for (const [, index] of session.commands()) steps.push(index);
    this.#closeGaps();
  }

  #append(session: SessionState): void {
    session.views = this.#views;
    session.position = this.#byUse.push(session) - 1;
    this.#closeGaps();
  }

  /** Compacts `#byUse` only when most of it is gaps, to keep the amortized cost constant. */
  #closeGaps(): void {
    const byUse = this.#byUse;
    if (byUse.length <= 2 * this.#sessions.size + MAX_GAPS) return;
    let length = 0;
    for (const session of byUse) {
      if (session === undefined) continue;
      session.position = length;
      byUse[length++] = session;
    }
    byUse.length = length;
    this.#oldest = 0;
  }
}

function* withoutGaps(sessions: readonly (SessionState | undefined)[], from: number): Generator<SessionState> {
  for (let position = from; position < sessions.length; position++) {
    const session = sessions[position];
    if (session !== undefined) yield session;
  }
}
