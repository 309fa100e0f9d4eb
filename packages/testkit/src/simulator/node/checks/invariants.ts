import { EntryType } from '@raft/core';
import { decodeConfiguration, encodeConfiguration } from '@raft/core/consensus';
import type { Applied, Entry, LogBatch, LogIndex, Message, NodeId, NodeStatus, Term } from '@raft/core';
import type { Content } from '../../shared/content.js';
import type { NodeDisk } from '../cluster/disk.js';
import type { VersionedCommand } from '../cluster/machine.js';
import { AppendTimes } from './append-times.js';
import { Denials } from './denials.js';
import { checkCommitIndex, checkTermAndVote, isQuorum, isSame, Ledger } from '../../shared/ledger.js';
import type { Membership } from '../../shared/ledger.js';
import { checkMessage, checkSnapshot } from '../../shared/messages.js';
import { digest } from '../../shared/trace.js';
import { must } from '../../shared/violation.js';

/** A command that the state machines applied, and their result. */
export interface AppliedCommand extends VersionedCommand {
  readonly result: unknown;
}

/** Commands that a state machine applied in one call, or the last index of the snapshot that it was restored from. */
type AppliedBatch =
  | { readonly entries: readonly Applied<Uint8Array>[]; readonly results: readonly unknown[] }
  | { readonly restoredTo: LogIndex };

/** The state of a node as observed after its last step. */
interface ObservedNode {
  term: Term;
  role: NodeStatus['role'];
  /** The active configuration; undefined before the first step. */
  membership: Membership | undefined;
  commitIndex: LogIndex;
  /** The index up to which the log was checked against the ledger; below `commitIndex` if the node's own log lags. */
  checkedIndex: LogIndex;
  appliedIndex: LogIndex;
  /**
   * Index of the last command that the state machine applied, or of the end of the snapshot that it was restored from.
   */
  machineIndex: LogIndex;
  /** The disk was full or has failed, so the written log is older than the one in the node's memory. */
  isLagging: boolean;
  /** The node's term at its last write before the log began to lag. */
  logTerm: number;
  /** The disk accepted one write since it was full; the next one brings its log up to date. */
  isTrying: boolean;
  // Events of the current step.
  cutBack: readonly Entry[];
  sent: Message[];
  batches: AppliedBatch[];
}

/**
 * Checks every step of every node against the safety properties of Raft (paper, figure 3; thesis, sections 3.8 and
 * 10.2.1).
 */
export class Invariants {
  readonly ledger: Ledger = new Ledger();
  readonly appendTimes: AppendTimes = new AppendTimes();
  readonly denials: Denials = new Denials(this.ledger);
  readonly #disks: ReadonlyMap<NodeId, NodeDisk>;
  readonly #seen = new Map<NodeId, ObservedNode>();
  /**
   * Hash of the command and its result at each index, which must match on every node. Undefined if the entry was not
   * passed to the state machines.
   */
  readonly #outcomes: (number | undefined)[] = [];
  /** The commands that the state machines applied, in log order. */
  readonly commands: AppliedCommand[] = [];
  /** The highest index with a recorded outcome. */
  #outcomeIndex: LogIndex = 0;
  /** The command version at that index. */
  #commandVersion = 0;

  readonly #describe: (result: unknown) => string;

  /** `describe` must return equal strings for equal results. */
  constructor(disks: ReadonlyMap<NodeId, NodeDisk>, describe: (result: unknown) => string) {
    this.#disks = disks;
    this.#describe = describe;
  }

  /** Resets the observed state to what the disk holds when a process starts. */
  started(id: NodeId): void {
    const { hardState, snapshot } = this.#disk(id).durable;
    const commitIndex = Math.max(hardState.commitIndex, snapshot?.meta.index ?? 0);
    this.denials.forget(id);
    this.#seen.set(id, {
      term: hardState.term,
      role: 'follower',
      membership: undefined,
      commitIndex,
      checkedIndex: snapshot?.meta.index ?? 0,
      appliedIndex: 0,
      machineIndex: 0,
      isLagging: false,
      logTerm: 0,
      isTrying: false,
      cutBack: [],
      sent: [],
      batches: [],
    });
  }

  appending(id: NodeId, { hardState, resetTo, truncateFrom, entries }: LogBatch): void {
    const { written } = this.#disk(id);
    const before = written.hardState;
    if (hardState !== undefined) checkTermAndVote(id, before, hardState);
    // A full disk can delay a truncation until a later leader has committed the same entries without this node. The core
    // level checks each truncation when it happens in memory.
    const seen = this.#node(id);
    if (!seen.isLagging) seen.logTerm = (hardState ?? before).term;
    const cutFrom = resetTo === undefined ? truncateFrom : resetTo.index + 1;
    if (cutFrom !== undefined) {
      const cutBack = written.entries.slice(Math.max(0, cutFrom - written.base.index - 1));
      for (const entry of cutBack) this.ledger.checkDropped(id, seen.logTerm, entry);
      seen.cutBack = cutBack;
    }
    // A full disk may have rejected the entries before these, and the node may not know yet. The storage then rejects
    // these too.
    const isLagging = resetTo === undefined && truncateFrom === undefined && seen.isLagging;
    const first = isLagging ? undefined : entries[0];
    let previous = first && (first.index - 1 === resetTo?.index ? resetTo.term : written.termAt(first.index - 1));
    for (const entry of entries) {
      this.ledger.recordEntry(id, entry, previous);
      // This also covers the step in which the leader is deposed.
      if (this.ledger.isLeader(entry.term, id)) this.ledger.leaderGrew(entry.term, entry.index);
      previous = entry.term;
    }
  }

  /** Records whether the disk accepted the batch, or rejected it because it is full. */
  appended(id: NodeId, { entries, truncateFrom, resetTo }: LogBatch, isTaken: boolean): void {
    const seen = this.#node(id);
    if (!isTaken) {
      seen.isLagging = true;
      seen.isTrying = false;
    } else if (entries.length > 0 || truncateFrom !== undefined || resetTo !== undefined) {
      // The first write only probes for free space. The node sends the changes since then when that write has
      // completed.
      seen.isTrying = seen.isLagging && !seen.isTrying;
      seen.isLagging = seen.isTrying;
    }
  }

  /** The disk accepts no more writes; the node learns of it from the rejected operation. */
  diskFailed(id: NodeId): void {
    const seen = this.#seen.get(id);
    if (seen !== undefined) seen.isLagging = true;
  }

  sending(id: NodeId, messages: readonly Message[]): void {
    this.#node(id).sent.push(...messages);
  }

  applied(id: NodeId, entries: readonly Applied<Uint8Array>[], results: readonly unknown[]): void {
    this.#node(id).batches.push({ entries, results });
  }

  restored(id: NodeId): void {
    this.#node(id).batches.push({ restoredTo: this.#disk(id).durable.snapshot?.meta.index ?? 0 });
  }

  /** Records that the state machine persisted its state up to `index`. */
  continued(id: NodeId, index: LogIndex): void {
    this.#node(id).batches.push({ restoredTo: index });
  }

  /** Checks a snapshot that the node took or installed. */
  snapshotted(id: NodeId): void {
    const { snapshot } = this.#disk(id).durable;
    if (snapshot !== undefined) checkSnapshot(this.ledger, id, snapshot.meta);
  }

  /** Checks the node after each step in which its process ran. */
  stepped(id: NodeId, status: NodeStatus): void {
    const seen = this.#node(id);
    const disk = this.#disk(id);
    const led = seen.role === 'leader' && status.role === 'leader' && seen.term === status.term;
    must(status.term >= seen.term, () => `the term of ${id} goes back from ${seen.term} to ${status.term}`);
    must(
      !led || seen.cutBack.length === 0,
      () => `Leader Append-Only: ${id} drops ${seen.cutBack.length} entries while it leads`,
      'leaderAppendOnly',
    );
    if (status.role === 'leader') this.#checkLeader(id, status, led, disk);
    // A leader that is deposed in this step may have committed entries just before.
    const ledIn = status.role === 'leader' ? status.term : seen.role === 'leader' ? seen.term : undefined;
    this.#checkCommit(id, seen, status, ledIn, disk);
    this.#checkApplied(id, seen, status, disk);
    this.denials.check(id);
    for (const message of seen.sent)
      checkMessage(this.ledger, { id, durable: disk.durable, storeId: disk.storeId }, status, message);
    seen.sent = [];
    seen.cutBack = [];
    seen.term = status.term;
    seen.role = status.role;
    seen.membership = status.membership;
  }

  /** Replaces {@link stepped} for a node that is not running. A leader can commit entries and stop in the same step. */
  stopped(id: NodeId, status: NodeStatus): void {
    const seen = this.#seen.get(id);
    if (seen?.role === 'leader' && status.commitIndex > this.ledger.committedIndex)
      this.#checkCommit(id, seen, status, seen.term, this.#disk(id));
    // Its last snapshot can cover entries that no other node has applied.
    // So can an on-disk state, whose `apply` may finish while the node stops.
    const hasNewBatch = seen?.batches.some(
      (batch) => 'entries' in batch && batch.entries.at(-1)!.index > this.#outcomeIndex,
    );
    if (
      seen !== undefined &&
      (hasNewBatch === true || (seen.role === 'leader' && status.appliedIndex > this.#outcomeIndex))
    )
      this.#checkApplied(id, seen, status, this.#disk(id));
  }

  #disk(id: NodeId): NodeDisk {
    return this.#disks.get(id) as NodeDisk;
  }

  #node(id: NodeId): ObservedNode {
    return this.#seen.get(id) as ObservedNode;
  }

  #checkLeader(
    id: NodeId,
    { term, membership, lastIndex }: NodeStatus,
    led: boolean,
    { written, durable, storeId }: NodeDisk,
  ): void {
    if (!led) {
      this.ledger.voteForSelf(term, id, storeId, durable.hardState);
      const { stores } = written.configuration();
      this.ledger.elect(term, id, { ...membership, stores }, written, this.#node(id).isLagging);
    }
    // Use the in-memory log, because a leader replicates entries while writing them and its own disk may still reject
    // them.
    this.ledger.leaderGrew(term, lastIndex);
  }

  /** A founder with on-disk state stores a snapshot in place of the first entry, which no leader can replace. */
  #commitFirstSnapshot({ snapshot }: Content): void {
    if (snapshot?.meta.index !== 1 || this.ledger.committedIndex > 0) return;
    const data = encodeConfiguration(snapshot.meta.configuration);
    this.ledger.commit(1, [{ index: 1, term: 1, type: EntryType.configuration, data }], () => true);
  }

  #checkCommit(
    id: NodeId,
    seen: ObservedNode,
    status: NodeStatus,
    ledIn: Term | undefined,
    { written }: NodeDisk,
  ): void {
    const { commitIndex } = status;
    checkCommitIndex(id, seen.commitIndex, commitIndex, status.lastIndex);
    seen.commitIndex = commitIndex;
    this.#commitFirstSnapshot(written);
    if (ledIn !== undefined && commitIndex > this.ledger.committedIndex) {
      const news: Entry[] = [];
      for (let index = this.ledger.committedIndex + 1; index <= commitIndex; index++)
        news.push(this.#entryToCommit(id, written, index));
      // The commit may activate the next configuration in the same step, so a quorum of either one is enough.
      const memberships = [seen.membership ?? status.membership, status.membership];
      this.ledger.commit(ledIn, news, ({ index, term }) =>
        memberships.some((membership) => isQuorum(membership, (voter) => this.#isDurable(voter, index, term))),
      );
    }
    must(
      commitIndex <= this.ledger.committedIndex,
      () => `${id} mistakes entry ${commitIndex} for committed, but no leader has committed it`,
      'stateMachineSafety',
    );
    if (seen.isLagging) return;
    const until = Math.min(commitIndex, Math.max(written.lastIndex, written.snapshot?.meta.index ?? 0));
    for (let index = seen.checkedIndex + 1; index <= until; index++)
      this.ledger.checkCommitted(id, index, written.entry(index));
    seen.checkedIndex = Math.max(seen.checkedIndex, until);
  }

  /**
   * A wiped disk still counts: the leader cannot know that it was lost after the voter acknowledged the entry.
   */
  #isDurable(id: NodeId, index: LogIndex, term: Term): boolean {
    const disk = this.#disks.get(id);
    return disk !== undefined && [disk.durable, ...disk.lost.values()].some((log) => log.holds(index, term));
  }

  /** Falls back to other nodes' disks if the leader's disk was full, because the leader can still commit the entry. */
  #entryToCommit(id: NodeId, written: Content, index: LogIndex): Entry {
    const own = written.entry(index);
    if (own !== undefined) return own;
    const others = [...this.#disks.values()].map(({ durable }) => durable.entry(index));
    const latest = others.reduce((a, b) => (b !== undefined && b.term >= (a?.term ?? 0) ? b : a), undefined);
    must(latest !== undefined, () => `${id} commits entry ${index}, which is on no disk`);
    return latest;
  }

  #checkApplied(id: NodeId, seen: ObservedNode, status: NodeStatus, { durable }: NodeDisk): void {
    const { appliedIndex } = status;
    for (const batch of seen.batches) {
      // The replacement for a corrupt snapshot can be older than the on-disk state that the node started with.
      if ('restoredTo' in batch) seen.machineIndex = Math.max(seen.appliedIndex, batch.restoredTo);
      else this.#checkAppliedBatch(id, seen, batch.entries, batch.results);
    }
    seen.batches = [];
    must(appliedIndex >= seen.appliedIndex, () => `the applied index of ${id} goes back to ${appliedIndex}`);
    must(appliedIndex <= status.commitIndex, () => `${id} has applied ${appliedIndex}, which is not committed`);
    must(
      appliedIndex <= Math.max(durable.lastIndex, durable.snapshot?.meta.index ?? 0),
      () => `${id} has applied ${appliedIndex}, which is not on its disk`,
      'durability',
    );
    for (let index = seen.machineIndex + 1; index <= appliedIndex; index++) this.#recordOutcome(id, index, undefined);
    seen.machineIndex = Math.max(seen.machineIndex, appliedIndex);
    seen.appliedIndex = appliedIndex;
  }

  #checkAppliedBatch(
    id: NodeId,
    seen: ObservedNode,
    entries: readonly Applied<Uint8Array>[],
    results: readonly unknown[],
  ): void {
    entries.forEach(({ index, term, command }, position) => {
      must(index > seen.machineIndex, () => `${id} applies ${index} again, after ${seen.machineIndex}`);
      const known = this.ledger.committed(index)?.entry;
      must(known !== undefined, () => `${id} applies ${index}, which no leader has committed`);
      must(
        known.term === term && (known.type !== EntryType.command || isSame(known.data, command)),
        () => `State Machine Safety: ${id} applies ${index}:${term}, but ${index}:${known.term} is committed`,
        'stateMachineSafety',
      );
      for (let skipped = seen.machineIndex + 1; skipped < index; skipped++) this.#recordOutcome(id, skipped, undefined);
      if (index > this.#outcomeIndex)
        this.commands.push({ index, term, command, commandVersion: this.#commandVersion, result: results[position] });
      this.#recordOutcome(id, index, (digest(command) ^ digest(this.#describe(results[position]))) >>> 0);
      seen.machineIndex = index;
    });
  }

  /** Number of retried session commands in the log that the nodes recognized as duplicates and did not apply again. */
  duplicates = 0;

  /** Every node must reach the same outcome at an index as the first node that applied it. */
  #recordOutcome(id: NodeId, index: LogIndex, outcome: number | undefined): void {
    const entry = this.ledger.committed(index)?.entry;
    const type = entry?.type;
    must(type !== EntryType.command || outcome !== undefined, () => `${id} skips the command at ${index}`);
    if (index > this.#outcomeIndex) {
      must(
        index === this.#outcomeIndex + 1,
        () => `${id} applies ${index}, but no node has applied the entry before it`,
      );
      this.#outcomes[index] = outcome;
      this.#outcomeIndex = index;
      if (entry?.type === EntryType.configuration)
        this.#commandVersion = decodeConfiguration(entry.data).commandVersion ?? 0;
      if (type === EntryType.sessionCommand && outcome === undefined) this.duplicates++;
      return;
    }
    must(
      this.#outcomes[index] === outcome,
      () => `State Machine Safety: the command at ${index} has a different result on ${id} than on other nodes`,
      'stateMachineSafety',
    );
  }
}
