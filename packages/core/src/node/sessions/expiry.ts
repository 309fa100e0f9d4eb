import type { Raft } from '../../consensus/raft.js';
import { EntryType } from '../../types.js';
import type { LogIndex, Term } from '../../types.js';
import { encodeSessionEntry } from './entries.js';
import type { SessionTable } from './table.js';

const none: readonly Unused[] = [];

/** Samples taken within the timeout, so a session lives at most an eighth longer. */
const SAMPLES = 8;
/** Sessions that expire at a time, and roughly their results; the others follow soon. */
const MAX_EXPIRED = 250;
const MAX_RESULTS = 10_000;

interface Leadership {
  readonly role: string;
  readonly term: Term;
}

export interface Unused {
  readonly id: LogIndex;
  readonly lastUsedIndex: LogIndex;
}

/**
 * Finds, on the leader, the sessions that were not used for the timeout, and proposes their end. The log decides: a
 * session that is used before the entry lives on. A new leader cannot know its predecessor's clock, and gives every
 * session the whole timeout.
 */
export class SessionExpiry {
  readonly #table: SessionTable;
  readonly #timeoutMs: number;
  #term: Term = 0;
  /**
   * The applied index at earlier times, oldest first: a session that was last used before it is unused since that time.
   */
  readonly #samples: { readonly at: number; readonly appliedIndex: LogIndex }[] = [];
  #nextAt = Number.NEGATIVE_INFINITY;
  /** Sessions whose end this leader has proposed: by id, with `lastUsedIndex`. */
  #proposed = new Map<LogIndex, LogIndex>();

  constructor(table: SessionTable, timeoutMs: number) {
    this.#table = table;
    this.#timeoutMs = timeoutMs;
  }

  /** Time of the next sample, in milliseconds; Infinity while there is nothing to watch. */
  deadline({ role }: Leadership): number {
    return role === 'leader' && this.#table.size > 0 ? this.#nextAt : Number.POSITIVE_INFINITY;
  }

  /**
   * Once in each turn. An entry that the consensus does not take, or that a new leader drops, is proposed again later.
   */
  propose(raft: Raft, now: number, appliedIndex: LogIndex): void {
    for (const session of this.due(raft, now, appliedIndex)) {
      const data = encodeSessionEntry({ kind: 'expire', ...session });
      if (raft.validateProposal(data.length) !== undefined) continue;
      raft.propose(data, now, EntryType.session);
      this.proposed(session);
    }
  }

  due({ role, term }: Leadership, now: number, appliedIndex: LogIndex): readonly Unused[] {
    const isWatching = role === 'leader' && this.#table.size > 0;
    if (!isWatching || term !== this.#term) {
      this.#term = term;
      this.#samples.length = 0;
      this.#nextAt = Number.NEGATIVE_INFINITY;
      // A follower comes here in each turn, and `clear` allocates.
      if (this.#proposed.size > 0) this.#proposed.clear();
    }
    if (!isWatching || now < this.#nextAt) return none;
    const intervalMs = this.#timeoutMs / SAMPLES;
    // Uses of the sessions may have waited while the process stood still.
    if (now - this.#nextAt > intervalMs) this.#samples.length = 0;
    this.#nextAt = now + intervalMs;
    this.#samples.push({ at: now, appliedIndex });
    while ((this.#samples[1]?.at ?? now) <= now - this.#timeoutMs) this.#samples.shift();
    const oldest = this.#samples[0];
    return oldest === undefined || oldest.at > now - this.#timeoutMs
      ? none
      : this.#unusedSince(oldest.appliedIndex, now);
  }

  /**
   * The end of a session is in this leader's log, so `due` does not return the session again before that is applied.
   */
  proposed({ id, lastUsedIndex }: Unused): void {
    this.#proposed.set(id, lastUsedIndex);
  }

  #unusedSince(index: LogIndex, now: number): Unused[] {
    const unused: Unused[] = [];
    const inflight = new Map<LogIndex, LogIndex>();
    let results = 0;
    for (const [lastUsedIndex, { id, done }] of this.#table.sessions()) {
      if (lastUsedIndex > index) break;
      if (unused.length === MAX_EXPIRED || results > MAX_RESULTS) {
        this.#nextAt = now + this.#timeoutMs / SAMPLES / SAMPLES;
        break;
      }
      if (this.#proposed.get(id) === lastUsedIndex) {
        inflight.set(id, lastUsedIndex);
        continue;
      }
      unused.push({ id, lastUsedIndex });
      results += done.size;
    }
    this.#proposed = inflight;
    return unused;
  }
}
