import type { LogIndex, NodeEvents, NodeId, NodeStatus, Term } from '@raft/core';
import type { Process } from '../../../packages/testkit/src/simulator/shared/process.js';
import type { NodeProfile } from '../../../packages/testkit/src/simulator/node/profile.js';
import { must } from '../../../packages/testkit/src/simulator/shared/violation.js';

/**
 * A leader stops retaining entries for a stalled follower after four election timeouts. The fifth allows for event-loop
 * delay.
 */
const STUCK_TIMEOUTS = 5;

interface ObservedPeer {
  matchIndex: LogIndex;
  /** When the peer last acknowledged new entries, and when it last needed a snapshot. */
  advancedAt: number;
  neededSnapshotAt: number;
}

/** Checks that a process reports its role and health accurately, and that no stalled follower blocks log compaction. */
export class HealthChecks {
  readonly #process: Process;
  readonly #options: NodeProfile;
  #role: NodeEvents['role'] | undefined;
  /** When a hung call was first seen to be overdue, and how often the process had been paused by then. */
  #overdue: { readonly at: number; readonly pauses: number } | undefined;
  #leaderTerm: Term | undefined;
  readonly #peers = new Map<NodeId, ObservedPeer>();
  #snapshotIndex: LogIndex = 0;
  /** The compaction expected after the leader's latest snapshot, and the commit index at that time. */
  #due: { readonly through: LogIndex; readonly commitIndex: LogIndex } | undefined;

  constructor(process: Process, options: NodeProfile) {
    this.#process = process;
    this.#options = options;
  }

  roleEmitted(event: NodeEvents['role']): void {
    this.#role = event;
  }

  /** `hungSince` is the start time of the currently hung state machine call. */
  stepped(status: NodeStatus, hungSince: number | undefined): void {
    this.#checkRole(status);
    this.#checkHang(status, hungSince);
    this.#checkCompaction(status);
  }

  #checkRole({ id, role, term, leaderId }: NodeStatus): void {
    const emitted = this.#role ?? { role: 'follower', term, leaderId: undefined };
    must(
      emitted.role === role && emitted.term === term && emitted.leaderId === leaderId,
      () => `${id} is ${role} in term ${term} with leader ${leaderId}, but emitted ${JSON.stringify(emitted)}`,
    );
  }

  #checkHang({ id, healthy }: NodeStatus, hungSince: number | undefined): void {
    const { min, max } = this.#options.electionTimeoutMs;
    const { blockedMs, pauses } = this.#process;
    // Use a clock that does not jump to measure how long the node has had to detect the hang.
    const at = this.#process.steadyNow();
    if (hungSince === undefined || this.#process.now() < hungSince + max) this.#overdue = undefined;
    // The node cannot notice anything until the current task has ended.
    else if (this.#overdue?.pauses !== pauses) this.#overdue = { at: at + blockedMs, pauses };
    else must(!healthy || at < this.#overdue.at + min, () => `${id} reports healthy while its state machine hangs`);
  }

  #checkCompaction(status: NodeStatus): void {
    const { id, role, term, snapshotIndex, firstIndex, commitIndex } = status;
    const leaderTerm = role === 'leader' ? term : undefined;
    if (leaderTerm === undefined || leaderTerm !== this.#leaderTerm) {
      this.#peers.clear();
      this.#due = undefined;
    } else if (snapshotIndex > this.#snapshotIndex) {
      this.#due = { through: snapshotIndex - this.#options.retainedEntries, commitIndex };
    }
    this.#leaderTerm = leaderTerm;
    this.#snapshotIndex = snapshotIndex;
    if (this.#isCatchingUp(status, this.#due?.through ?? 0)) this.#due = undefined;
    // A higher commit index shows that the Raft core has run since the snapshot.
    if (this.#due === undefined || commitIndex === this.#due.commitIndex) return;
    must(
      firstIndex > this.#due.through,
      () => `${id} retains its log from ${firstIndex} after snapshot ${snapshotIndex}, but no follower is catching up`,
    );
    this.#due = undefined;
  }

  /** Records the peers' progress and returns whether the entries up to `through` must be retained for one of them. */
  #isCatchingUp({ peers }: NodeStatus, through: LogIndex): boolean {
    const now = this.#process.now();
    for (const { id, matchIndex, state } of peers) {
      const peer = this.#peers.get(id) ?? { matchIndex, advancedAt: now, neededSnapshotAt: Number.NEGATIVE_INFINITY };
      this.#peers.set(id, peer);
      if (matchIndex > peer.matchIndex) peer.advancedAt = now;
      if (state === 'snapshot') peer.neededSnapshotAt = now;
    }
    const recently = now - STUCK_TIMEOUTS * this.#options.electionTimeoutMs.max;
    const isCatchingUp = [...this.#peers.values()].some(
      (peer) => peer.neededSnapshotAt >= recently || (peer.matchIndex < through && peer.advancedAt >= recently),
    );
    for (const { id, matchIndex } of peers) (this.#peers.get(id) as ObservedPeer).matchIndex = matchIndex;
    return isCatchingUp;
  }
}
