import { EntryType } from '@raft/core';
import type { Configuration, Entry, HardState, LogIndex, NodeId, Term, TermRun } from '@raft/core';
import type { Content } from './content.js';
import { must } from './violation.js';

/** Combines term and index in one number. A log may have up to 2^20 entries. */
const keyOf = (term: Term, index: LogIndex): number => term * 1_048_576 + index;

interface Leadership {
  readonly id: NodeId;
  /**
   * The terms in the leader's log at its election, without the compacted part. All later entries have the leader's own
   * term.
   */
  readonly electedTerms: readonly TermRun[];
  readonly electedIndex: LogIndex;
  /** The leader's disk was full at its election, so it does not show the leader's whole log. */
  readonly isLogUnknown: boolean;
  lastIndex: LogIndex;
}

export type Membership = Pick<Configuration, 'voters' | 'outgoing'>;

/** A membership, with the storage that each member was admitted with. */
type Electorate = Membership & Pick<Configuration, 'stores'>;

/** All nodes that receive the log. */
export function membersOf({ voters, outgoing, learners }: Membership & Pick<Configuration, 'learners'>): Set<NodeId> {
  return new Set([...voters, ...outgoing, ...learners]);
}

/**
 * Whether a majority of voters satisfies `has`. A joint configuration also requires a majority of the outgoing voters.
 */
export function isQuorum({ voters, outgoing }: Membership, has: (id: NodeId) => boolean): boolean {
  return [voters, outgoing].every((set) => set.length === 0 || set.filter(has).length * 2 > set.length);
}

/**
 * The global history of votes, leaders and committed entries, against which the safety properties are checked (paper,
 * figure 3).
 */
export class Ledger {
  /** The entry after which all logs began. It counts as committed. */
  readonly base: TermRun;
  readonly #isSameData: typeof isSame;
  readonly #entries = new Map<number, { readonly entry: Entry; readonly previousTerm: Term | undefined }>();
  /**
   * Votes by term, then by voter and storage: a voter with a replaced storage has lost its votes and may vote again.
   */
  readonly #votes = new Map<Term, Map<string, NodeId>>();
  readonly #leaderships = new Map<Term, Leadership>();
  readonly #committed: { readonly entry: Entry; readonly byTerm: Term }[] = [];
  readonly #configurations: Entry[] = [];
  /** Number of entries from earlier terms that were committed together with an entry of the leader's own term. */
  oldTermsCommitted = 0;
  /** The highest term with an elected leader. */
  lastTerm: Term = 0;

  /** `isSameData` compares the data of two entries; by default, byte by byte. */
  constructor(base: TermRun = { index: 0, term: 0 }, isSameData: typeof isSame = isSame) {
    this.base = base;
    this.#isSameData = isSameData;
  }

  get committedIndex(): LogIndex {
    return this.base.index + this.#committed.length;
  }

  /** Number of terms with votes, but without a leader. */
  get termsWithoutLeader(): number {
    return [...this.#votes.keys()].filter((term) => !this.#leaderships.has(term)).length;
  }

  committed(index: LogIndex): { readonly entry: Entry; readonly byTerm: Term } | undefined {
    return this.#committed[index - this.base.index - 1];
  }

  /** The committed entries from the base up to an index. */
  committedUpTo(index: LogIndex): Entry[] {
    return this.#committed.slice(0, Math.max(0, index - this.base.index)).map(({ entry }) => entry);
  }

  /** The committed configuration entries. */
  get configurations(): readonly Entry[] {
    return this.#configurations;
  }

  /** The last committed configuration entry up to an index. */
  configurationAt(index: LogIndex): Entry | undefined {
    return this.#configurations.findLast((entry) => entry.index <= index);
  }

  /**
   * Log Matching: entries with the same index and term are equal, and so, by induction, are all entries before them.
   */
  recordEntry(id: NodeId, entry: Entry, previousTerm: Term | undefined): void {
    const key = keyOf(entry.term, entry.index);
    const known = this.#entries.get(key);
    if (known === undefined) {
      this.#entries.set(key, { entry, previousTerm });
      return;
    }
    const same = known.entry.type === entry.type && this.#isSameData(known.entry.data, entry.data);
    must(same, () => `Log Matching: ${id} has a different entry ${entry.index} in term ${entry.term}`, 'logMatching');
    must(
      known.previousTerm === previousTerm || known.previousTerm === undefined || previousTerm === undefined,
      () =>
        `Log Matching: the entry before ${entry.index}:${entry.term} has term ${previousTerm} on ${id}, not ${known.previousTerm}`,
      'logMatching',
    );
  }

  /** Each voter grants one vote per term, also across restarts. */
  vote(term: Term, voter: NodeId, storeId: string, candidate: NodeId): void {
    const votes = this.#votes.getOrInsertComputed(term, () => new Map());
    const key = `${voter}@${storeId}`;
    const before = votes.get(key);
    must(
      before === undefined || before === candidate,
      () => `${voter} votes for ${before} and ${candidate} in term ${term}`,
      'oneVotePerTerm',
    );
    votes.set(key, candidate);
  }

  /** A new leader must have stored its term and its vote for itself. */
  voteForSelf(term: Term, id: NodeId, storeId: string, durable: Vote): void {
    must(
      durable.term === term && durable.votedFor === id,
      () => `${id} leads in term ${term}: its disk does not have that term`,
      'durability',
    );
    this.vote(term, id, storeId, id);
  }

  /** Checks Election Safety and Leader Completeness for a new leader. */
  elect(term: Term, id: NodeId, membership: Electorate, log: Content, isLogUnknown: boolean = false): void {
    // Check this first, so that the report of a second leader shows whether it would lose committed entries.
    for (const { entry, byTerm } of this.#committed) {
      must(
        isLogUnknown || byTerm > term || log.holds(entry.index, entry.term),
        () =>
          `Leader Completeness: ${id} leads in term ${term} without the committed entry ${entry.index}:${entry.term}`,
        'leaderCompleteness',
      );
    }
    const { stores } = membership;
    const other = this.#leaderships.get(term)?.id;
    must(other === undefined, () => `Election Safety: ${other} and ${id} lead in term ${term}`, 'electionSafety');
    const votes = [...(this.#votes.get(term) ?? [])].filter(([, candidate]) => candidate === id).map(([key]) => key);
    // A vote counts only if the voter still has the storage that the configuration records for it.
    const hasVote = (voter: NodeId): boolean =>
      votes.some((key) =>
        stores[voter] === undefined ? key.startsWith(`${voter}@`) : key === `${voter}@${stores[voter]}`,
      );
    must(
      isQuorum(membership, hasVote),
      () => `${id} leads in term ${term} without the votes of a quorum`,
      'electionSafety',
    );
    this.lastTerm = Math.max(this.lastTerm, term);
    const electedTerms = log.terms().filter((run) => run.term < term);
    const ownFrom = log.terms().find((run) => run.term >= term)?.index;
    this.#leaderships.set(term, {
      id,
      electedTerms,
      isLogUnknown,
      electedIndex: ownFrom === undefined ? log.lastIndex : ownFrom - 1,
      lastIndex: log.lastIndex,
    });
  }

  leaderGrew(term: Term, lastIndex: LogIndex): void {
    const leadership = this.#leaderships.get(term);
    if (leadership !== undefined) leadership.lastIndex = Math.max(leadership.lastIndex, lastIndex);
  }

  isLeader(term: Term, id: NodeId): boolean {
    return this.#leaderships.get(term)?.id === id;
  }

  /**
   * The term of an entry in the log of the leader of `term`. `none`: the leader has no such entry; undefined: unknown.
   */
  leaderTermAt(term: Term, index: LogIndex): Term | 'none' | undefined {
    const leadership = this.#leaderships.get(term);
    if (leadership === undefined || index > leadership.lastIndex) return 'none';
    if (leadership.isLogUnknown) return undefined;
    if (index > leadership.electedIndex) return term;
    return leadership.electedTerms.findLast((run) => run.index <= index)?.term;
  }

  /** A leader may only commit through an entry of its own term (paper, figure 8) that is durable on a quorum. */
  commit(term: Term, entries: readonly Entry[], isDurable: (entry: Entry) => boolean): void {
    const last = entries.at(-1);
    if (last === undefined) return;
    must(
      last.term === term,
      () => `figure 8: the leader of term ${term} directly commits ${last.index}:${last.term} from an earlier term`,
      'currentTermCommit',
    );
    must(
      isDurable(last),
      () => `the leader of term ${term} commits ${last.index}, which no quorum has on its disks`,
      'durability',
    );
    for (const [later, { id }] of this.#leaderships) {
      const there = later <= term ? term : this.leaderTermAt(later, last.index);
      must(
        there === term || there === undefined,
        () => `Leader Completeness: ${id} leads in term ${later} without the committed entry ${last.index}:${term}`,
        'leaderCompleteness',
      );
    }
    for (const entry of entries) {
      if (entry.term < term) this.oldTermsCommitted++;
      this.#committed.push({ entry, byTerm: term });
      if (entry.type === EntryType.configuration) this.#configurations.push(entry);
    }
  }

  /** A node that has reached the term in which an entry was committed must never drop that entry. */
  checkDropped(id: NodeId, term: Term, entry: Entry): void {
    const committed = this.committed(entry.index);
    const kept = committed === undefined || committed.entry.term !== entry.term || term < committed.byTerm;
    must(
      kept,
      () => `${id} drops the committed entry ${entry.index}:${entry.term} in term ${term}`,
      'leaderCompleteness',
    );
  }

  /** State Machine Safety: no node may hold another entry at a committed index. */
  checkCommitted(id: NodeId, index: LogIndex, entry: Entry | undefined): void {
    const known = this.committed(index)?.entry;
    must(
      known !== undefined,
      () => `${id} mistakes entry ${index} for committed, but no leader has committed it`,
      'stateMachineSafety',
    );
    if (entry === undefined) return;
    must(
      known.term === entry.term && this.#isSameData(known.data, entry.data),
      () => `State Machine Safety: ${id} has ${index}:${entry.term} where ${index}:${known.term} is committed`,
      'stateMachineSafety',
    );
  }
}

export type Vote = Pick<HardState, 'term' | 'votedFor'>;

/** A node's term never decreases, and its vote never changes within a term. */
export function checkTermAndVote(id: NodeId, before: Vote, after: Vote): void {
  must(after.term >= before.term, () => `the term of ${id} goes back from ${before.term} to ${after.term}`);
  must(
    after.term > before.term || before.votedFor === undefined || after.votedFor === before.votedFor,
    () => `${id} changes its vote from ${before.votedFor} to ${after.votedFor} in term ${after.term}`,
    'oneVotePerTerm',
  );
}

/** The commit index never decreases, and never passes the end of the log. */
export function checkCommitIndex(id: NodeId, before: LogIndex, commitIndex: LogIndex, lastIndex: LogIndex): void {
  must(commitIndex >= before, () => `the commit index of ${id} goes back to ${commitIndex}`);
  must(commitIndex <= lastIndex, () => `the commit index of ${id} is past the end of its log`);
}

export function isSame(a: Uint8Array, b: Uint8Array): boolean {
  if (a === b) return true;
  if (a.length !== b.length) return false;
  for (let position = 0; position < a.length; position++) if (a[position] !== b[position]) return false;
  return true;
}
