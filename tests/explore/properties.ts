import type { NodeId, Term } from '@raft/core';
import type { Output, Server } from './server.js';
import { cached, copy, fingerprint, idOf } from './values.js';

/** The first five are from figure 3 in the paper. */
export const propertyNames = [
  'election safety',
  'leader append-only',
  'log matching',
  'leader completeness',
  'state machine safety',
  'committed entries stay',
  'linearizable reads',
  'one lease holder',
  'recovery',
  'assertions',
] as const;

export type Property = (typeof propertyNames)[number];

export class Violation extends Error {
  readonly property: Property;

  constructor(property: Property, message: string) {
    super(`${property}: ${message}`);
    this.property = property;
  }
}

/** A compacted entry has no `content`, and without reverts, only the last one has a `term`. */
interface Slot {
  readonly term: Term | undefined;
  readonly content: string | undefined;
}

/** The part of a server that the properties refer to. Many states of a server share one view. */
export interface View {
  readonly id: NodeId;
  readonly term: Term;
  readonly leads: boolean;
  readonly holdsLease: boolean;
  readonly commitIndex: number;
  /** Entry 1 is at position 0. */
  readonly log: readonly Slot[];
  /** Equal for views with the same disk, configuration and last term, which largely decide who can be elected. */
  readonly standing: number;
}

/** What a run has established. It outlives crashes and lost disks. */
export interface History {
  readonly id: number;
  readonly leaders: Readonly<Record<Term, NodeId>>;
  readonly committed: readonly (Slot & { readonly inTerm: Term })[];
  readonly after: Map<View, History>;
}

function conflicts(a: Slot, b: Slot | undefined): boolean {
  if (b === undefined) return true;
  return (a.term ?? b.term) !== (b.term ?? a.term) || (a.content ?? b.content) !== (b.content ?? a.content);
}

export class Properties {
  readonly empty: History = { id: -1, leaders: {}, committed: [], after: new Map() };
  readonly #only: Property | undefined;
  readonly #views = new Map<string, View>();
  readonly #histories = new Map<string, History>();

  /** With `only`, the search continues past violations of other properties. */
  constructor(only?: Property) {
    this.#only = only;
  }

  checks(property: Property): boolean {
    return (this.#only ?? property) === property;
  }

  violated(property: Property, message: string): void {
    if (this.checks(property)) throw new Violation(property, message);
  }

  viewOf(server: Server): View {
    const { raft } = server;
    const { commitIndex, term } = raft;
    const log: Slot[] = [];
    for (let index = 1; index <= raft.lastIndex; index++) {
      const entry = server.entryAt(index);
      log.push({ term: server.termAt(index), content: entry && fingerprint(entry) });
    }
    // Whether a voter without a snapshot can help a candidate depends on where their logs and that snapshot end.
    const ends = server.setup.scenario.bounds.corruptSnapshots && [
      raft.lastIndex,
      server.isSnapshotCorrupt && server.state.startIndex,
    ];
    // Whether a voter waits for a slow leader depends on what it knows about that leader.
    const waits = server.setup.scenario.bounds.longRuns && [term, raft.leaderId, server.state.slowRun?.isLeaderGone];
    const lastTerm = raft.termAt(raft.lastIndex);
    const standing = idOf([server.disk.storeId, raft.configurationIndex, lastTerm, ends, waits].join());
    const leads = raft.role === 'leader';
    const view = {
      id: server.disk.storeId,
      term,
      leads,
      holdsLease: leads && holdsLease(server),
      commitIndex,
      log,
      standing,
    };
    return cached(this.#views, fingerprint(view), () => view);
  }

  /** Checks one step of one server. */
  checkStep(before: View, after: View, { reads }: Output): void {
    if (before.leads && after.leads && before.term === after.term) {
      const index = before.log.findIndex((slot, position) => conflicts(slot, after.log[position])) + 1;
      if (index > 0) this.violated('leader append-only', `leader ${after.id} overwrote or deleted its entry ${index}`);
    }
    const committed = before.log.slice(0, Math.min(before.commitIndex, after.commitIndex));
    const replaced = committed.findIndex((slot, position) => conflicts(slot, after.log[position])) + 1;
    if (replaced > 0) this.violated('committed entries stay', `${after.id} replaced its committed entry ${replaced}`);
    for (const { id: required, index = Infinity } of reads) {
      if (index >= required) continue;
      const message = `${after.id} reads at index ${index}, but entry ${required} was committed before the read began`;
      this.violated('linearizable reads', message);
    }
  }

  /** Checks the cluster after the view of one server has `changed`, and returns the new history. */
  checkCluster(history: History, changed: View, all: readonly View[]): History {
    const next = this.#observe(history, changed);
    for (const other of all) {
      if (other === changed) continue;
      // A deposed leader can commit an entry after its successor was elected.
      if (next !== history) this.#observe(next, other);
      this.#checkLogs(changed, other);
      this.#checkLease(changed, other);
      this.#checkLease(other, changed);
    }
    return next;
  }

  #checkLogs(a: View, b: View): void {
    const last = a.log.findLastIndex(({ term }, position) => term !== undefined && term === b.log[position]?.term);
    for (let position = 0; position <= last; position++) {
      if (!conflicts(a.log[position]!, b.log[position])) continue;
      const entry = `${last + 1}:${a.log[last]!.term}`;
      this.violated(
        'log matching',
        `${a.id} and ${b.id} both have entry ${entry}, but differ at index ${position + 1}`,
      );
    }
  }

  /** Stricter than one holder: a successor can commit writes before it has its own lease. */
  #checkLease(holder: View, other: View): void {
    if (holder.holdsLease && other.leads && other.term >= holder.term)
      this.violated('one lease holder', `${holder.id} holds the lease, but ${other.id} leads in term ${other.term}`);
  }

  #observe(history: History, view: View): History {
    return history.after.get(view) ?? cached(history.after, view, () => this.#extend(history, view));
  }

  #extend(history: History, { commitIndex, holdsLease, id, leads, log, term }: View): History {
    for (const [position, slot] of history.committed.entries()) {
      const entry = `entry ${position + 1}:${slot.term}, which was committed in term ${slot.inTerm}`;
      if (holdsLease && position >= commitIndex)
        this.violated('linearizable reads', `a lease read on ${id} misses ${entry}`);
      if (!conflicts(slot, log[position])) continue;
      if (leads && term >= slot.inTerm)
        this.violated('leader completeness', `${id} leads in term ${term} without ${entry}`);
      if (position < commitIndex)
        this.violated('state machine safety', `${id} commits another entry in place of ${entry}`);
    }
    const leaders = { ...history.leaders };
    if (leads && (leaders[term] ??= id) !== id)
      this.violated('election safety', `${leaders[term]} and ${id} were both elected in term ${term}`);
    const added = log.slice(history.committed.length, commitIndex).map((slot) => ({ ...slot, inTerm: term }));
    const committed = [...history.committed, ...added];
    const next = { id: this.#histories.size, leaders, committed, after: new Map() };
    return cached(this.#histories, JSON.stringify([leaders, committed]), () => next);
  }
}

/** Whether the server would serve a lease read without asking anyone. Leases mean nothing while the clock is stopped. */
function holdsLease(server: Server): boolean {
  if (!server.isTimed) return false;
  const { now, raft } = copy(server);
  raft.read(-1, 'lease', now);
  return raft.flush(now).reads.some(({ id, index }) => id === -1 && index !== undefined);
}
