import type { Raft } from '../../consensus/raft.js';
import { EntryType } from '../../types.js';
import type { LogIndex, Term } from '../../types.js';
import { encodeSessionEntry } from './entries.js';
import type { SessionTable } from './table.js';

const none: readonly IdleSession[] = [];

/** Samples per timeout period. A session outlives its timeout by at most one sampling interval. */
const SAMPLES = 8;
/** Limits on the sessions, and approximately the results, expired in one pass. The rest expire shortly afterward. */
const MAX_EXPIRED = 250;
const MAX_RESULTS = 10_000;

interface Leadership {
  readonly role: string;
  readonly term: Term;
}

export interface IdleSession {
  readonly id: LogIndex;
  readonly lastUsedIndex: LogIndex;
}

/**
 * Runs on the leader and proposes expiring sessions that have been idle for the timeout. Log order resolves races: a
 * session that is used before its expire entry stays open. A new leader does not know the previous leader's clock, so
 * it restarts the timeout of every session.
 */
export class SessionExpiry {
  readonly #table: SessionTable;
  readonly #timeoutMs: number;
  #term: Term = 0;
  /**
   * Samples of the applied index, oldest first. A session whose last use is at or before a sample's index has been idle
   * since that sample was taken.
   */
  readonly #samples: { readonly at: number; readonly appliedIndex: LogIndex }[] = [];
  #nextAt = Number.NEGATIVE_INFINITY;
  /** Maps the id of each session whose expiry this leader has proposed to its `lastUsedIndex`. */
  #proposed = new Map<LogIndex, LogIndex>();

  constructor(table: SessionTable, timeoutMs: number) {
    this.#table = table;
    this.#timeoutMs = timeoutMs;
  }

  /** Time of the next sample, in milliseconds; Infinity while there is nothing to watch. */
  deadline({ role }: Leadership): number {
    return role === 'leader' && this.#table.size > 0 ? this.#nextAt : Number.POSITIVE_INFINITY;
  }

  /** Called once per step. If the Raft core rejects an entry or a new leader drops it, it is proposed again later. */
  propose(raft: Raft, now: number, appliedIndex: LogIndex): void {
    for (const session of this.due(raft, now, appliedIndex)) {
      const data = encodeSessionEntry({ kind: 'expire', ...session });
      if (raft.validateProposal(data.length) !== undefined) continue;
      raft.propose(data, now, EntryType.session);
      this.proposed(session);
    }
  }

  due({ role, term }: Leadership, now: number, appliedIndex: LogIndex): readonly IdleSession[] {
    const isWatching = role === 'leader' && this.#table.size > 0;
    if (!isWatching || term !== this.#term) {
      this.#term = term;
      this.#samples.length = 0;
      this.#nextAt = Number.NEGATIVE_INFINITY;
      // Check the size first, because followers reach this line on every step and `clear` allocates.
      if (this.#proposed.size > 0) this.#proposed.clear();
    }
    if (!isWatching || now < this.#nextAt) return none;
    const intervalMs = this.#timeoutMs / SAMPLES;
    // Restart the timeout after a process stall, because requests that use the sessions may still be queued.
    if (now - this.#nextAt > intervalMs) this.#samples.length = 0;
    this.#nextAt = now + intervalMs;
    this.#samples.push({ at: now, appliedIndex });
    while ((this.#samples[1]?.at ?? now) <= now - this.#timeoutMs) this.#samples.shift();
    const oldest = this.#samples[0];
    return oldest === undefined || oldest.at > now - this.#timeoutMs
      ? none
      : this.#unusedSince(oldest.appliedIndex, now);
  }

  /** Records that an expire entry is in the leader's log, so that `due` does not return the session again. */
  proposed({ id, lastUsedIndex }: IdleSession): void {
    this.#proposed.set(id, lastUsedIndex);
  }

  #unusedSince(index: LogIndex, now: number): IdleSession[] {
    const unused: IdleSession[] = [];
    const inflight = new Map<LogIndex, LogIndex>();
    let results = 0;
    for (const { id, lastUsedIndex, size } of this.#table.sessions()) {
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
      results += size;
    }
    this.#proposed = inflight;
    return unused;
  }
}
