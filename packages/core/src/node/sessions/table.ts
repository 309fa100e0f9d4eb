import { assert } from '../../consensus/assert.js';
import { OverloadedError, ResultForgottenError, SessionExpiredError } from '../../errors.js';
import type { RaftError } from '../../errors.js';
import { EntryType } from '../../types.js';
import type { Entry, LogIndex } from '../../types.js';
import { decodeSessionCommand, decodeSessionEntry } from './entries.js';
import type { SessionCommand, SessionEntry } from './entries.js';
import { ResultCache, MAX_RESULT_BYTES } from './results.js';
import { IndexedList } from './indexed-list.js';

/**
 * Maximum unacknowledged commands per session. Every replica must enforce the same limit, so changing it requires a new
 * entry version.
 */
export const MAX_UNACKNOWLEDGED = 1024;

/** Maximum sessions evicted per registration, so that lowering the limit does not evict thousands in one step. */
export const MAX_EVICTED = 64;

/** The immutable state of a session after an entry. Each entry that uses the session creates a new state. */
export interface SessionState {
  readonly id: LogIndex;
  /** Index of the last entry that used the session. */
  readonly lastUsedIndex: LogIndex;
  /** The client has acknowledged all commands before this number, and their results are dropped. */
  readonly firstUnacknowledged: number;
  /**
   * Maps the sequence number of each applied command to its log index. The map is shared with earlier and later states
   * of the session, so it may also contain commands before `firstUnacknowledged` or after `lastUsedIndex`.
   * {@link doneOf} filters those out.
   */
  readonly done: Map<number, LogIndex>;
  /** Number of commands in `done` before `firstUnacknowledged`. */
  readonly acknowledged: number;
}

/** Returns the sequence number and index of each applied, unacknowledged command of this state, in log order. */
export function doneOf({ done, firstUnacknowledged, lastUsedIndex }: SessionState): (readonly [number, LogIndex])[] {
  const pairs: (readonly [number, LogIndex])[] = [];
  for (const pair of done) if (pair[0] >= firstUnacknowledged && pair[1] <= lastUsedIndex) pairs.push(pair);
  return pairs;
}

/** The effect of one entry: `begin` determines it before the batch is applied, and `finish` completes it afterwards. */
export type Step = {
  /** Indexes of the results that the entry acknowledges. */
  readonly forget: readonly LogIndex[];
} & (
  | {
      /** The state machine applies the command. */ readonly kind: 'run';
      readonly index: LogIndex;
      readonly command: Uint8Array;
    }
  | {
      /** The command was applied before, at index `first`. */
      readonly kind: 'repeat';
      readonly first: LogIndex;
      readonly id: LogIndex;
      readonly sequence: number;
    }
  | { /** Only the table changed. */ readonly kind: 'done'; readonly value: LogIndex | undefined }
  | { readonly kind: 'reject'; readonly error: RaftError }
);

export interface TableView {
  /** Keyed by `lastUsedIndex`, least recently used first. */
  readonly sessions: Iterable<readonly [LogIndex, SessionState]>;
  /** In log order. */
  readonly results: Iterable<readonly [LogIndex, Uint8Array]>;
}

interface Used {
  readonly session: SessionState;
  readonly forget: readonly LogIndex[];
}

/** `done` is not compacted until it holds more than this many acknowledged commands. */
const MAX_LEFTOVERS = 16;

const nothing: readonly LogIndex[] = [];

/**
 * The sessions of a group and the cached results of their commands (thesis, section 6.3). The table is part of the
 * replicated state: after a given entry it is identical on every replica, regardless of how entries were batched.
 *
 * To guarantee this, `begin` uses only information that does not depend on results: which sessions exist and which of
 * their commands have been applied. `finish` then caches, drops and looks up results, also one entry at a time.
 */
export class SessionTable {
  #sessions = new Map<LogIndex, SessionState>();
  /** Keyed by `lastUsedIndex`, which is unique because an entry uses at most one session. */
  #byUse = new IndexedList<SessionState>();
  #results: ResultCache;
  /** Number of steps that have begun and not finished. */
  #open = 0;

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

  /** Iterates over the sessions, least recently used first. The table must not be modified during iteration. */
  sessions(): Iterable<readonly [LogIndex, SessionState]> {
    return this.#byUse;
  }

  /** Returns a point-in-time view that can be read while entries are applied. Must be called between batches. */
  view(): TableView {
    assert(this.#open === 0, 'cannot take a view of the session table during a batch');
    return { sessions: this.#byUse.view(), results: this.#results.view() };
  }

  emptied(): SessionTable {
    return new SessionTable(this.#results.maxBytes);
  }

  /** Adds a session, in the order of `lastUsedIndex`. Throws if it is out of order. */
  add(session: SessionState): void {
    this.#byUse.add(session.lastUsedIndex, session);
    this.#sessions.set(session.id, session);
  }

  /** Takes over the content of another table, which must not be used afterwards. */
  replace(other: SessionTable): void {
    this.#sessions = other.#sessions;
    this.#byUse = other.#byUse;
    this.#results = other.#results;
  }

  /** Processes the next `session` or `sessionCommand` entry. Throws if it is malformed. */
  begin(entry: Entry): Step {
    const step =
      entry.type === EntryType.sessionCommand
        ? this.#beginCommand(entry.index, decodeSessionCommand(entry.data))
        : this.#beginEntry(entry.index, decodeSessionEntry(entry.data));
    this.#open++;
    return step;
  }

  #beginCommand(index: LogIndex, { id, sequence, firstUnacknowledged, command }: SessionCommand): Step {
    const used = this.#use(id, index, firstUnacknowledged);
    if (used === undefined) return { kind: 'reject', forget: nothing, error: new SessionExpiredError(id) };
    const { session, forget } = used;
    if (sequence < session.firstUnacknowledged) {
      const error = new ResultForgottenError(id, sequence, 'acknowledged');
      return { kind: 'reject', forget, error };
    }
    const first = session.done.get(sequence);
    if (first !== undefined) return { kind: 'repeat', forget, first, id, sequence };
    if (sequence >= session.firstUnacknowledged + MAX_UNACKNOWLEDGED) {
      const message = `session ${id} has too many unacknowledged results (the limit is ${MAX_UNACKNOWLEDGED}, starting at command ${session.firstUnacknowledged}); acknowledge some before sending command ${sequence}`;
      return { kind: 'reject', forget, error: new OverloadedError(message) };
    }
    session.done.set(sequence, index);
    return { kind: 'run', forget, index, command };
  }

  #beginEntry(index: LogIndex, entry: SessionEntry): Step {
    switch (entry.kind) {
      case 'register':
        return { kind: 'done', forget: this.#register(index, entry.maxSessions), value: index };
      case 'keepAlive': {
        const used = this.#use(entry.id, index, entry.firstUnacknowledged);
        if (used === undefined) return { kind: 'reject', forget: nothing, error: new SessionExpiredError(entry.id) };
        return { kind: 'done', forget: used.forget, value: undefined };
      }
      case 'close':
        return { kind: 'done', forget: this.#end(entry.id), value: undefined };
      case 'expire': {
        const isUnused = this.#sessions.get(entry.id)?.lastUsedIndex === entry.lastUsedIndex;
        return { kind: 'done', forget: isUnused ? this.#end(entry.id) : nothing, value: undefined };
      }
    }
  }

  /** The limit comes from the entry, so that replicas with different options evict the same sessions. */
  #register(index: LogIndex, maxSessions: number): LogIndex[] {
    const forget: LogIndex[] = [];
    for (let evicted = 0; evicted < MAX_EVICTED; evicted++) {
      if (this.#sessions.size < maxSessions) break;
      forget.push(...this.#end((this.#byUse.first as SessionState).id));
    }
    const session = { id: index, lastUsedIndex: index, firstUnacknowledged: 1, done: new Map(), acknowledged: 0 };
    this.add(session);
    return forget;
  }

  #use(id: LogIndex, index: LogIndex, firstUnacknowledged: number): Used | undefined {
    const before = this.#sessions.get(id);
    if (before === undefined) return undefined;
    const used = use(before, index, firstUnacknowledged);
    this.#byUse.move(before.lastUsedIndex, index, used.session);
    this.#sessions.set(id, used.session);
    return used;
  }

  #end(id: LogIndex): readonly LogIndex[] {
    const session = this.#sessions.get(id);
    if (session === undefined) return nothing;
    this.#sessions.delete(id);
    this.#byUse.delete(session.lastUsedIndex);
    return doneOf(session).map(([, index]) => index);
  }

  /**
   * Completes a step. `result` is the encoded result of the applied command, or undefined if it cannot be cached. For a
   * duplicate command, returns the original result if it is still cached.
   */
  finish(step: Step, result: Uint8Array | undefined): Uint8Array | undefined {
    this.#open--;
    for (const index of step.forget) this.#results.forget(index);
    if (step.kind === 'run' && result !== undefined) this.#results.keep(step.index, result);
    return step.kind === 'repeat' ? this.#results.get(step.first) : undefined;
  }
}

/**
 * Returns the session after the entry at `index`, which uses it and acknowledges the commands before `acknowledgedTo`.
 */
function use(before: SessionState, index: LogIndex, acknowledgedTo: number): Used {
  const { id, done } = before;
  const firstUnacknowledged = Math.max(before.firstUnacknowledged, acknowledgedTo);
  const forget = entriesUpTo(before, firstUnacknowledged);
  const acknowledged = before.acknowledged + forget.length;
  const session = { id, lastUsedIndex: index, firstUnacknowledged, done, acknowledged };
  // Compact the map only when most of its commands are acknowledged, to keep the amortized cost constant.
  if (acknowledged <= MAX_LEFTOVERS || 2 * acknowledged <= done.size) return { session, forget };
  return { session: { ...session, done: new Map(doneOf(session)), acknowledged: 0 }, forget };
}

/** Returns the log indexes of the commands that are acknowledged by advancing `firstUnacknowledged`. */
function entriesUpTo(
  { done, firstUnacknowledged: from }: SessionState,
  firstUnacknowledged: number,
): readonly LogIndex[] {
  if (firstUnacknowledged === from) return nothing;
  const entries: LogIndex[] = [];
  // Iterate over the range or the map, whichever is smaller. The range usually covers one or two commands, but it comes
  // from the client and can be arbitrarily large.
  if (firstUnacknowledged - from <= done.size) {
    for (let sequence = from; sequence < firstUnacknowledged; sequence++) {
      const index = done.get(sequence);
      if (index !== undefined) entries.push(index);
    }
  } else {
    for (const [sequence, index] of done) {
      if (sequence >= from && sequence < firstUnacknowledged) entries.push(index);
    }
  }
  return entries;
}
