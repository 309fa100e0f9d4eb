import type { AppendEntries, Configuration, LogBatch, LogIndex, Message, NodeId, Term, TermRun } from '@raft/core';
import type { Progress, Raft } from '@raft/core/consensus';
import { Content } from '../shared/content.js';
import { checkCommitIndex, checkTermAndVote, isQuorum, Ledger } from '../shared/ledger.js';
import { checkMessage } from '../shared/messages.js';
import type { Limits } from '../shared/profile.js';
import { must } from '../shared/violation.js';
import type { Disk } from './disk.js';
import type { Host, Turn } from './host.js';
import { PreVoteChecker } from './pre-votes.js';
import { ReadChecker } from './reads.js';

/** The per-entry overhead that the Raft core adds when it checks size limits. */
const ENTRY_OVERHEAD_BYTES = 64;

/** The state of a node as observed after its last step. */
interface Seen {
  /** The log in memory, including the entries that the node has compacted. */
  readonly log: Content;
  readonly preVotes: PreVoteChecker;
  term: Term;
  votedFor: NodeId | undefined;
  role: Raft['role'];
  configuration: Configuration;
  commitIndex: LogIndex;
  appliedIndex: LogIndex;
  /** The highest index that the node has acknowledged to the leader of a term. */
  acknowledged: { readonly term: Term; readonly matchIndex: LogIndex };
  /** On a leader, the match index of each follower. A follower that was removed and added again starts over. */
  matches: ReadonlyMap<Readonly<Progress>, LogIndex>;
}

type FlowLimits = Pick<Limits, 'maxInflightMessages' | 'maxInflightBytes' | 'maxMessageBytes'>;

/** Checks every step of every node against Raft's invariants (paper, figure 3; thesis, sections 3.8, 6.4, 10.2.1). */
export class Checker {
  readonly ledger: Ledger;
  readonly reads: ReadChecker = new ReadChecker();
  readonly #disks: ReadonlyMap<NodeId, Disk>;
  readonly #limits: FlowLimits;
  readonly #seen = new Map<NodeId, Seen>();
  #largestMessageBytes = 1;

  constructor(base: TermRun, disks: ReadonlyMap<NodeId, Disk>, limits: FlowLimits) {
    // Entries are never serialized at this level, so identity also tells commands with equal bytes apart.
    this.ledger = new Ledger(base, Object.is);
    this.#disks = disks;
    this.#limits = limits;
  }

  /** A node was started from its disk. */
  started({ id, raft, disk, appliedIndex }: Host): void {
    const { term, votedFor, commitIndex } = disk.hardState;
    must(raft.term === term && raft.votedFor === votedFor, () => `${id} restarts with a different term or vote`);
    must(raft.role === 'follower', () => `${id} starts as ${raft.role}`);
    must(
      raft.commitIndex === Math.max(commitIndex, disk.base.index, disk.snapshot?.meta.index ?? 0) &&
        raft.lastIndex === disk.lastIndex,
      () => `${id} restarts with a different commit index or log than its disk has`,
      'durability',
    );
    const log = new Content();
    log.base = disk.base.index < this.ledger.base.index ? disk.base : this.ledger.base;
    log.entries = [...this.ledger.committedUpTo(disk.base.index), ...disk.entries];
    for (const entry of log.entries) this.ledger.recordEntry(id, entry, log.termAt(entry.index - 1));
    this.#seen.set(id, {
      log,
      preVotes: new PreVoteChecker(),
      acknowledged: { term: 0, matchIndex: 0 },
      matches: new Map(),
      term,
      votedFor,
      role: 'follower',
      configuration: raft.configuration,
      commitIndex: raft.commitIndex,
      appliedIndex,
    });
  }

  /** The log in the memory of a node's latest process. */
  logOf(id: NodeId): Content {
    return (this.#seen.get(id) as Seen).log;
  }

  turned(host: Host, turn: Turn): void {
    this.reads.step++;
    const seen = this.#seen.get(host.id) as Seen;
    const led = seen.role === 'leader' && host.raft.role === 'leader' && seen.term === host.raft.term;
    // A leader deposed in this step may have committed entries just before stepping down.
    const ledIn = host.raft.role === 'leader' ? host.raft.term : seen.role === 'leader' ? seen.term : undefined;
    this.#followLog(host, seen, led);
    if (turn.effects.write !== undefined) this.#checkWrite(host.id, seen, turn.effects.write.batch);
    this.#checkTerm(host, seen);
    if (host.raft.role === 'leader') this.#checkLeader(host, seen, led);
    else if (seen.role === 'leader' && host.raft.term === ledIn) this.ledger.leaderGrew(ledIn, host.raft.lastIndex);
    this.#checkKept(host, seen, led);
    this.#checkCommit(host, seen, ledIn);
    if (led) this.#checkChange(host, seen);
    this.#checkApplied(host, seen, turn);
    // A removed leader sends the commit index as it steps down, with a TimeoutNow if a successor is reachable.
    const isLeaving = turn.effects.roleChange?.cause === 'removed';
    for (const message of turn.effects.messages) this.#checkMessage(host, seen, message, isLeaving);
    this.#checkWindows(host);
    seen.preVotes.turned(host, turn, seen.role);
    if (led) this.#checkFollowerReads(host, seen, turn);
    for (const { id, index } of turn.effects.reads) {
      if (index !== undefined && turn.reads.has(id)) this.#checkLease(host);
      // If the configuration changed in this step, a quorum of the old one may have confirmed the read.
      const configurations = [host.raft.configuration, seen.configuration];
      this.reads.ended(id, index, ledIn === undefined ? undefined : { id: host.id, term: ledIn, configurations });
    }
    seen.role = host.raft.role;
    seen.configuration = host.raft.configuration;
  }

  /** Mirrors the entries that the node has dropped and appended since its last step. */
  #followLog({ id, raft }: Host, { log }: Seen, led: boolean): void {
    this.#followReset(id, raft, log, led);
    const { entries } = log;
    for (
      let last = entries.at(-1);
      last !== undefined && raft.termAt(last.index) !== last.term;
      last = entries.at(-1)
    ) {
      if (last.index < raft.firstIndex) break;
      must(!led, () => `Leader Append-Only: ${id} drops entry ${last?.index} while it leads`, 'leaderAppendOnly');
      this.ledger.checkDropped(id, raft.term, last);
      entries.pop();
    }
    for (const entry of raft.cachedEntries(log.lastIndex + 1, raft.lastIndex, Number.POSITIVE_INFINITY) ?? []) {
      must(entry.index === log.lastIndex + 1, () => `${id} appends entry ${entry.index} after a gap`);
      this.ledger.recordEntry(id, entry, log.termAt(log.lastIndex));
      entries.push(entry);
    }
    const lastTerm = log.termAt(log.lastIndex);
    must(
      raft.lastIndex === log.lastIndex && raft.termAt(raft.lastIndex) === lastTerm,
      () =>
        `${id} reports last index ${raft.lastIndex}, but its log was observed to end at ${log.lastIndex}:${lastTerm}`,
    );
  }

  /** An installed snapshot replaces a log that lacks the snapshot's last entry. */
  #followReset(id: NodeId, raft: Raft, log: Content, led: boolean): void {
    const index = raft.firstIndex - 1;
    const term = raft.termAt(index) as Term;
    if (index < this.ledger.base.index || log.termAt(index) === term) return;
    must(!led, () => `Leader Append-Only: ${id} drops its log while it leads`, 'leaderAppendOnly');
    must(
      index <= this.ledger.committedIndex &&
        (this.ledger.committed(index)?.entry.term ?? this.ledger.base.term) === term,
      () => `${id} takes a snapshot that ends with ${index}:${term}, which is not committed`,
    );
    log.base = this.ledger.base;
    log.entries = this.ledger.committedUpTo(index);
  }

  /** A write must match the log in memory. */
  #checkWrite(id: NodeId, { log }: Seen, { entries, resetTo, truncateFrom }: LogBatch): void {
    must(
      entries.every((entry) => entry === log.entry(entry.index)),
      () => `${id} writes entries that differ from its in-memory log`,
    );
    must(
      resetTo === undefined || truncateFrom === undefined,
      () => `${id} resets and truncates its log in the same batch`,
    );
  }

  #checkTerm({ id, raft }: Host, seen: Seen): void {
    checkTermAndVote(id, seen, raft);
    const asked = raft.votedFor === undefined ? undefined : this.#disks.get(raft.votedFor);
    must(
      asked === undefined ||
        [asked, ...asked.lost].some(({ hardState }) => hardState.term >= raft.term) ||
        raft.votedFor === id,
      () => `${id} votes for ${raft.votedFor} in term ${raft.term}, but that node did not request votes in that term`,
      'oneVotePerTerm',
    );
    seen.term = raft.term;
    seen.votedFor = raft.votedFor;
  }

  #checkLeader({ id, raft, disk }: Host, seen: Seen, led: boolean): void {
    if (!led) {
      this.ledger.voteForSelf(raft.term, id, disk.storeId, disk.hardState);
      this.ledger.elect(raft.term, id, raft.configuration, seen.log);
    }
    this.ledger.leaderGrew(raft.term, raft.lastIndex);
  }

  /**
   * Checks that a follower keeps the entries it has acknowledged, and that the leader does not forget acknowledgments.
   */
  #checkKept({ id, raft }: Host, seen: Seen, led: boolean): void {
    const { acknowledged } = seen;
    must(
      raft.term !== acknowledged.term || raft.lastIndex >= acknowledged.matchIndex,
      () => `${id} drops entries that it has acknowledged in the same term, up to ${acknowledged.matchIndex}`,
    );
    for (const [peer, progress] of raft.progress) {
      const before = led ? (seen.matches.get(progress) ?? 0) : 0;
      // The acknowledgment may have come from a disk that was lost in this term or later.
      must(
        progress.matchIndex >= before ||
          (this.#disks.get(peer) as Disk).lost.some(({ hardState }) => hardState.term >= raft.term),
        () => `${id} forgets that ${peer} has acknowledged ${before}`,
      );
    }
    seen.matches = new Map([...raft.progress.values()].map((progress) => [progress, progress.matchIndex]));
  }

  /** A leader must commit an entry of its own term before it changes the membership. */
  #checkChange({ id, raft }: Host, seen: Seen): void {
    if (raft.configuration === seen.configuration || raft.termAt(raft.configurationIndex) !== raft.term) return;
    must(
      (this.ledger.committed(this.ledger.committedIndex)?.entry.term ?? 0) >= raft.term,
      () => `${id} changes the membership before it has committed an entry of its term ${raft.term}`,
    );
  }

  #checkCommit({ id, raft }: Host, seen: Seen, ledIn: Term | undefined): void {
    checkCommitIndex(id, seen.commitIndex, raft.commitIndex, raft.lastIndex);
    const { base, entries } = seen.log;
    const news = entries.slice(Math.max(0, seen.commitIndex - base.index), raft.commitIndex - base.index);
    const own = raft.role === 'leader' ? news.at(-1) : news.findLast((entry) => entry.term === ledIn);
    if (ledIn !== undefined && own !== undefined && own.index > this.ledger.committedIndex) {
      // A voter's copy counts only if it is on the disk that the voter joined with.
      const holds = (disk: Disk | undefined, store: string): boolean =>
        disk !== undefined &&
        ((disk.termAt(own.index) === own.term && (store === '' || store === disk.storeId)) ||
          holds(disk.before, store));
      // If the configuration changed after the commit, a quorum of the previous one may have committed the entry.
      const durable = [raft.configuration, raft.configurationAt(own.index).configuration].some((configuration) =>
        isQuorum(configuration, (voter) => holds(this.#disks.get(voter), configuration.stores[voter] ?? '')),
      );
      const committed = entries.slice(this.ledger.committedIndex - base.index, own.index - base.index);
      this.ledger.commit(ledIn, committed, () => durable);
    }
    for (const entry of news) this.ledger.checkCommitted(id, entry.index, entry);
    seen.commitIndex = raft.commitIndex;
  }

  #checkApplied({ id, disk, appliedIndex }: Host, seen: Seen, { applied, installed }: Turn): void {
    if (installed !== undefined) {
      must(installed > seen.appliedIndex, () => `${id} installs ${installed} over ${seen.appliedIndex}`);
      seen.appliedIndex = installed;
    }
    for (const entry of applied) {
      must(entry.index === ++seen.appliedIndex, () => `${id} applies ${entry.index} instead of ${seen.appliedIndex}`);
      this.ledger.checkCommitted(id, entry.index, entry);
      must(
        disk.holds(entry.index, entry.term),
        () => `${id} applies ${entry.index}, which is not on its disk`,
        'durability',
      );
    }
    must(
      appliedIndex === seen.appliedIndex,
      () => `${id} reports an applied index that does not match the entries it applied`,
    );
  }

  #checkWindows({ id, raft }: Host): void {
    const { maxInflightMessages, maxInflightBytes } = this.#limits;
    for (const [peer, { inflightMessages, inflightBytes, matchIndex, nextIndex }] of raft.progress) {
      // The message that reaches the limit may exceed it.
      must(
        inflightMessages <= maxInflightMessages && inflightBytes < maxInflightBytes + this.#largestMessageBytes,
        () => `${id} has ${inflightMessages} messages, ${inflightBytes} bytes in flight to ${peer}`,
      );
      must(
        matchIndex < nextIndex && nextIndex <= raft.lastIndex + 1,
        () => `${id} has inconsistent progress for ${peer}: match index ${matchIndex}, next index ${nextIndex}`,
      );
    }
  }

  /** Checks the followers' reads that the leader confirms in the step in which they arrive. */
  #checkFollowerReads({ id, raft }: Host, seen: Seen, { effects, received }: Turn): void {
    for (const request of received) {
      if (request.type !== 'readIndex' || request.lease) continue;
      const isConfirmed = effects.messages.some(
        (one) =>
          one.type === 'readIndexResponse' &&
          one.to === request.from &&
          one.id === request.id &&
          one.index !== undefined,
      );
      if (!isConfirmed) continue;
      must(
        raft.termAt(raft.commitIndex) === raft.term,
        () => `${id} confirms a read before it has committed an entry of its term ${raft.term}`,
      );
      this.reads.confirmed(request, { id, term: raft.term, configurations: [raft.configuration, seen.configuration] });
    }
  }

  /** No other leader may be elected while a leader serves reads under its lease (thesis, section 6.4.1). */
  #checkLease({ id, raft }: Host): void {
    must(
      this.ledger.lastTerm <= raft.term,
      () => `${id} serves a lease read in term ${raft.term}, but another node leads in term ${this.ledger.lastTerm}`,
    );
  }

  /** Runs the shared message checks, plus those that need the in-memory log or the heartbeat rounds. */
  #checkMessage({ id, raft, disk }: Host, seen: Seen, message: Message, isLeaving: boolean): void {
    checkMessage(this.ledger, { id, durable: disk, storeId: disk.storeId }, raft, message);
    if (message.type === 'appendEntries') {
      must(raft.role === 'leader' || isLeaving, () => `${id} sends entries but is not the leader`);
      this.#checkEntries(id, seen, message);
      this.reads.roundSent(message.term, message.round);
    } else if (message.type === 'appendEntriesResponse') {
      this.reads.responded(id, message.term, message.round);
      this.#acknowledges(seen, message.term, message.matchIndex);
    } else if (message.type === 'readIndex') {
      this.reads.requested(message, disk.storeId);
    } else if (message.type === 'installSnapshotResponse' && message.outcome === 'installed') {
      must(
        message.index <= Math.max(disk.lastIndex, disk.snapshot?.meta.index ?? 0),
        () => `${id} reports snapshot ${message.index} as installed, but it is not on its disk`,
        'durability',
      );
      this.#acknowledges(seen, message.term, message.index);
    }
  }

  #acknowledges(seen: Seen, term: Term, index: LogIndex): void {
    const before = seen.acknowledged.term === term ? seen.acknowledged.matchIndex : 0;
    seen.acknowledged = { term, matchIndex: Math.max(before, index) };
  }

  #checkEntries(id: NodeId, { log }: Seen, { prevLogIndex, prevLogTerm, entries }: AppendEntries): void {
    const isHeartbeatOnly = prevLogIndex === 0 && entries.length === 0;
    must(
      isHeartbeatOnly ||
        (log.termAt(prevLogIndex) === prevLogTerm &&
          entries.every((entry, offset) => entry === log.entry(prevLogIndex + 1 + offset))),
      () => `${id} sends entries after ${prevLogIndex} that do not match its log`,
    );
    const bytes = entries.reduce((sum, entry) => sum + entry.data.length + ENTRY_OVERHEAD_BYTES, 0);
    must(
      entries.length <= 1 || bytes <= this.#limits.maxMessageBytes,
      () => `${id} exceeds maxMessageBytes with a message of ${entries.length} entries and ${bytes} bytes`,
    );
    this.#largestMessageBytes = Math.max(this.#largestMessageBytes, bytes);
  }

  /** Compares the node's entire log with its mirror. This is too slow to run after every step. */
  checkWholeLog({ id, raft }: Host): void {
    const { log } = this.#seen.get(id) as Seen;
    for (const entry of log.entries)
      if (entry.index >= raft.firstIndex - 1)
        must(raft.termAt(entry.index) === entry.term, () => `${id} forgets the term of entry ${entry.index}`);
    for (let from = raft.lastIndex; from >= raft.firstIndex; from--) {
      const cached = raft.cachedEntries(from, from, 1);
      if (cached === undefined) break;
      must(cached[0] === log.entry(from), () => `${id} has the wrong entry ${from} in its cache`);
    }
  }
}
