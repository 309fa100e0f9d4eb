import type { NodeId } from '@raft/core';
import type { Change, InitialState, RaftOptions } from '@raft/core/consensus';
import type { BoundName, Bounds } from './bounds.js';
import type { bugs } from './bugs.js';

// Besides the rules of the paper, the scenarios cover full disks, true and false reports of a lost connection, two
// voters, quiescence, a corrupt snapshot, an outdated disk, and leaders that step down while members remember a slow
// command. They lose each member's disk during joint consensus, and any one disk at any moment of each kind of
// founding.
//
// Messages and disk writes complete in the order in which they started, unless the bounds `losses` and `delays` allow
// otherwise. In `every-order`, both are unlimited. Only `duplicate-reads` delivers a message twice, and only `--deep`
// handles two events in one step.
//
// No scenario has an empty founder that cannot know that it had a cluster. It has the same disk, settings and messages
// as on a first start, when it must found one.

export interface Scenario {
  /** Nodes are numbered from 1, voters first. */
  readonly voters: readonly NodeId[];
  readonly learners?: readonly NodeId[];
  /** Starts before the cluster is founded, instead of with node 1 as its leader. */
  readonly startsEmpty?: boolean;
  /** Nodes that start empty, and wait to be added. Unless the scenario starts empty, they have become voters. */
  readonly joiners?: readonly NodeId[];
  /**
   * How the voters found the cluster. With `written`, each already has the first entry. With `recovered`, node 1 starts
   * with a snapshot that lists them.
   */
  readonly founding?:
    | Pick<InitialState, 'isNew' | 'foundsFromClock' | 'backupId' | 'storesInitialState'>
    | 'written'
    | 'recovered';
  /** A founder that has lost its disk restarts without `bootstrap`. */
  readonly rejoins?: boolean;
  readonly options?: Partial<RaftOptions>;
  /** See `Raft.allowContinuingAlone`. */
  readonly continuesAlone?: boolean;
  /** The node option of the same name. Default true. */
  readonly readmitWiped?: boolean;
  readonly changes?: readonly Change[];
  readonly bounds: Bounds;
  /** Limits a kind of step to these nodes. */
  readonly only?: Readonly<Partial<Record<BoundName, readonly number[]>>>;
  /** The bounds that `--deep` raises. */
  readonly deep: Bounds;
  readonly bug: keyof typeof bugs;
}

const voters = ['1', '2', '3'];
/** Elections as in the paper, where any candidate deposes a leader. Conflicting logs then need fewer steps. */
const paper = { preVote: false, checkQuorum: false };
const replacement = { voters, learners: ['4'], changes: [{ add: ['4'], remove: ['3'] }] };
const lossDuringReplacement = (node: number): Scenario => ({
  ...replacement,
  bounds: { changes: 1, lostDisks: 1, timeouts: 1, losses: 1 },
  only: { changes: [1], lostDisks: [node] },
  deep: { timeouts: 2 },
  bug: 'a vote from a new disk counts during a change',
});

const lossDuringFounding = {
  voters,
  startsEmpty: true,
  options: paper,
  bounds: { timeouts: 4, lostDisks: 1 },
  deep: {},
  bug: 'an unknown store ID matches every ID',
} as const;
const soleFounder = { voters: ['1'], joiners: ['2', '3'], options: { maxMessageBytes: 1 } };

export const scenarios: Readonly<Record<string, Scenario>> = {
  election: {
    voters,
    options: paper,
    bounds: { timeouts: 2, crashes: 1, losses: Infinity },
    deep: { delays: 1 },
    bug: 'a vote is sent before it is durable',
  },
  'late-votes': {
    voters,
    options: paper,
    bounds: { timeouts: 3, delays: 1 },
    only: { timeouts: [1, 2] },
    deep: { writes: 1 },
    bug: 'a vote from an earlier term counts',
  },
  'every-order': {
    voters,
    options: paper,
    bounds: { writes: 1, timeouts: 1, losses: Infinity, delays: Infinity },
    only: { writes: [1], timeouts: [2], crashes: [3] },
    deep: { crashes: 1 },
    bug: 'a voter ignores the election restriction',
  },
  'conflicting-logs': {
    voters,
    bounds: { writes: 1, timeouts: 2, quorumTimeouts: 1 },
    deep: { duplicates: 1, batches: 1 },
    bug: 'the consistency check ignores the term',
  },
  'late-acknowledgment': {
    voters,
    bounds: { timeouts: 2, quorumTimeouts: 1, reads: 1, heartbeats: 1, delays: 1 },
    only: { timeouts: [1, 2], quorumTimeouts: [1], reads: [1], heartbeats: [1], writes: [1] },
    deep: { writes: 1 },
    bug: 'an acknowledgment from an earlier term counts',
  },
  'figure-8': {
    voters,
    options: { ...paper, maxMessageBytes: 1 },
    bounds: { writes: 1, timeouts: 3, losses: Infinity },
    only: { writes: [1], timeouts: [1, 2], crashes: [3] },
    deep: { crashes: 1 },
    bug: 'entries of earlier terms commit by counting replicas',
  },
  'two-writes': {
    voters,
    bounds: { writes: 2, timeouts: 1, crashes: 1, delays: 1 },
    only: { writes: [1], timeouts: [2], crashes: [1] },
    deep: { fullDisks: 1 },
    bug: 'one fsync marks the next write as durable too',
  },
  'full-disk': {
    voters,
    bounds: { writes: 1, timeouts: 1, fullDisks: 1, crashes: 1 },
    deep: { fullDisks: 2, losses: 1 },
    bug: 'a full disk makes a leader drop its entries',
  },
  snapshot: {
    voters,
    bounds: { writes: 1, timeouts: 1, snapshots: 1, heartbeats: 1, crashes: 1 },
    only: { timeouts: [2], snapshots: [2], crashes: [1] },
    deep: { delays: 1, batches: 1 },
    bug: 'a snapshot keeps a conflicting log',
  },
  'snapshot-response': {
    voters,
    bounds: { writes: 2, timeouts: 1, snapshots: 1, heartbeats: 1 },
    only: { writes: [1], timeouts: [2], snapshots: [1], heartbeats: [1] },
    deep: { duplicates: 1 },
    bug: 'an installed snapshot acknowledges the whole log',
  },
  'snapshot-check': {
    voters,
    bounds: { writes: 1, timeouts: 2, snapshots: 2, heartbeats: 1 },
    only: { writes: [1], timeouts: [2, 3], snapshots: [1, 2], heartbeats: [2], crashes: [1] },
    deep: { crashes: 1 },
    bug: 'a snapshot is compared with uncommitted entries',
  },
  'snapshot-after-revert': {
    voters,
    bounds: { writes: 2, reverts: 1, timeouts: 1, snapshots: 1, heartbeats: 1 },
    only: { reverts: [2], timeouts: [2], snapshots: [2], heartbeats: [2], crashes: [1] },
    deep: { crashes: 1 },
    bug: 'compaction forgets the terms of its entries',
  },
  'corrupt-snapshot': {
    voters,
    options: { avoidsReplay: true, retainedEntries: 10 },
    bounds: { writes: 1, heartbeats: 1, snapshots: 1, corruptSnapshots: 1, timeouts: 1 },
    only: { writes: [1], heartbeats: [1], snapshots: [2], corruptSnapshots: [2] },
    deep: { timeouts: 2 },
    bug: 'a voter without a snapshot withholds the entries from before its start',
  },
  joint: {
    ...replacement,
    changes: [...replacement.changes, { add: ['4'], remove: ['1'] }],
    bounds: { changes: 1, timeouts: 1, quorumTimeouts: 1 },
    deep: { crashes: 1, snapshots: 1 },
    bug: 'a joint commit ignores the old voters',
  },
  'joint-overwritten': {
    voters,
    changes: [{ remove: ['1'] }, { learners: ['2', '3'] }],
    bounds: { changes: 1, timeouts: 1 },
    deep: { crashes: 1, heartbeats: 1, losses: 1 },
    bug: 'a truncated configuration stays in effect',
  },
  promotion: {
    ...replacement,
    changes: [{ add: ['4'] }],
    bounds: { changes: 1, timeouts: 1, losses: 1 },
    only: { changes: [1], timeouts: [1, 2, 4] },
    deep: { timeouts: 3, quorumTimeouts: 1 },
    bug: 'a learner that blocks the election never campaigns',
  },
  'joint-leader-disk': lossDuringReplacement(1),
  'joint-staying-disk': lossDuringReplacement(2),
  'joint-outgoing-disk': { ...lossDuringReplacement(3), bug: 'an acknowledgment from a new disk counts' },
  'joint-incoming-disk': lossDuringReplacement(4),
  'late-response': {
    voters,
    readmitWiped: false,
    bounds: { lostDisks: 1, timeouts: 1, reads: 2, delays: 1 },
    only: { lostDisks: [3], timeouts: [2], reads: [1], writes: [1] },
    deep: { writes: 2 },
    bug: 'a late response from a lost disk makes the new disk count',
  },
  readmission: {
    voters,
    bounds: { lostDisks: 1, timeouts: 1, reads: 1, heartbeats: 1, losses: 1 },
    only: { lostDisks: [3], reads: [3] },
    deep: { delays: 1 },
    bug: 'a read from a new disk confirms the leader',
  },
  'follower-reads': {
    voters,
    bounds: { writes: 1, reads: 1, timeouts: 1, delays: 1 },
    only: { timeouts: [2] },
    deep: { crashes: 1, losses: 1 },
    bug: 'a new leader confirms reads before it has committed',
  },
  'duplicate-reads': {
    voters,
    bounds: { writes: 1, reads: 2, duplicates: 1 },
    only: { reads: [3], timeouts: [2] },
    deep: { timeouts: 1 },
    bug: 'any ReadIndex response completes the pending read',
  },
  lease: {
    voters,
    bounds: { clockSteps: 3, heartbeats: 1, timeouts: 1, crashes: 1 },
    deep: { clockSteps: 4, timeouts: 2, losses: 1 },
    bug: 'a voter forgets its promise to the leader',
  },
  'lease-slow-run': {
    voters,
    bounds: { clockSteps: 3, slowRuns: 1, heartbeats: 1, timeouts: 1 },
    deep: { slowRuns: 2, disconnects: 1 },
    bug: 'the tolerance for a slow leader replaces a promise',
  },
  'stepped-down': {
    voters,
    bounds: { longRuns: 3, quorumTimeouts: 1, timeouts: 1 },
    // With further faults, two members can miss a leader altogether. They wait for it by design (`mayHaveLeader`).
    deep: { timeouts: 2 },
    bug: 'a leader that has stepped down waits for itself',
  },
  'lease-stepped-down': {
    voters,
    bounds: { clockSteps: 2, longRuns: 1, quorumTimeouts: 1, disconnects: 1, heartbeats: 1, timeouts: 1 },
    deep: { longRuns: 2, disconnects: 2 },
    bug: 'the end of the tolerance releases a voter from its promise',
  },
  'lease-transfer': {
    voters,
    bounds: { clockSteps: 2, transfers: 1, heartbeats: 1, delays: 1 },
    deep: { clockSteps: 4, timeouts: 1 },
    bug: 'a transfer keeps the lease',
  },
  'early-election': {
    voters,
    bounds: { clockSteps: 1, disconnects: 2, leaseReads: 1, timeouts: 1, delays: 1 },
    only: { leaseReads: [1], timeouts: [2] },
    deep: { heartbeats: 1, crashes: 1 },
    bug: 'a round that asks for no promise earns a lease',
  },
  'lease-disconnect': {
    voters,
    bounds: { clockSteps: 2, disconnects: 2, heartbeats: 1, timeouts: 1 },
    deep: { crashes: 1, losses: 1 },
    bug: 'a closed connection releases a voter from its promise',
  },
  'early-candidate': {
    voters,
    bounds: { clockSteps: 2, disconnects: 2, leaseReads: 1, timeouts: 1 },
    only: { leaseReads: [1], timeouts: [2] },
    deep: { heartbeats: 1, delays: 1 },
    bug: 'a closed connection releases a candidate from its promise',
  },
  'two-voters': {
    voters: ['1', '2'],
    learners: ['3'],
    continuesAlone: true,
    changes: [{ add: ['3'] }, { add: ['2'] }],
    bounds: { changes: 1, quorumTimeouts: 1, timeouts: 1, crashes: 1 },
    deep: { changes: 2, quorumTimeouts: 2 },
    bug: 'the leader of three voters continues alone',
  },
  founding: {
    voters,
    startsEmpty: true,
    options: paper,
    bounds: { timeouts: 4, losses: 1 },
    only: { timeouts: [1, 2] },
    deep: { crashes: 1 },
    bug: 'a voter votes twice in a term',
  },
  'founding-disk': lossDuringFounding,
  'first-election-disk': {
    ...lossDuringFounding,
    founding: 'written',
    bounds: { timeouts: 3, lostDisks: 1 },
    only: { timeouts: [1, 2] },
    deep: { crashes: 1 },
  },
  'first-leader-deposed': {
    ...lossDuringFounding,
    founding: 'written',
    bounds: { timeouts: 2, lostDisks: 1, heartbeats: 2 },
    only: { timeouts: [1, 2], lostDisks: [3], heartbeats: [1], reads: [1, 3] },
    deep: { reads: 1 },
    bug: 'a deposed leader records a new disk',
  },
  'founding-majority': {
    ...lossDuringFounding,
    founding: { isNew: true },
    rejoins: true,
    bug: 'a joining node helps a majority to found a cluster',
  },
  'founding-on-disk': {
    ...lossDuringFounding,
    founding: { storesInitialState: true },
    options: { ...paper, mayHaveImportedState: true },
  },
  'founding-clock': {
    ...lossDuringFounding,
    founding: { foundsFromClock: true },
    bounds: { timeouts: 3, lostDisks: 1, losses: 1 },
    bug: 'a vote from a new disk counts',
  },
  'founding-restore': {
    ...lossDuringFounding,
    founding: { backupId: 1 },
    bounds: { timeouts: 3, lostDisks: 1, losses: 1 },
    bug: 'a vote from a new disk counts',
  },
  'founding-recovered': {
    ...lossDuringFounding,
    founding: 'recovered',
    bounds: { timeouts: 2, lostDisks: 1, losses: 1 },
    deep: { timeouts: 3 },
  },
  'founding-alone': {
    ...soleFounder,
    startsEmpty: true,
    rejoins: true,
    changes: [{ add: ['2', '3'] }],
    bounds: { timeouts: 4, changes: 1, lostDisks: 1, crashes: 1, losses: 1 },
    only: { timeouts: [1, 2], crashes: [1], losses: [1] },
    deep: {},
    bug: 'a sole founder trusts the first entry of its cluster',
  },
  'founding-alone-again': {
    ...soleFounder,
    bounds: { timeouts: 3, lostDisks: 1 },
    only: { crashes: [1] },
    deep: { crashes: 1 },
    bug: 'a sole founder ignores the candidates of its cluster',
  },
  'founding-again': {
    voters,
    bounds: { lostDisks: 2, timeouts: 2, heartbeats: 1 },
    only: { lostDisks: [2, 3], timeouts: [2] },
    deep: { crashes: 1, losses: 1 },
    bug: 'a majority founds a cluster without asking the others',
  },
  quiescence: {
    voters,
    options: { quiesce: true },
    bounds: { writes: 1, timeouts: 1, crashes: 1, disconnects: 1 },
    deep: { heartbeats: 2, losses: 1 },
    bug: 'a campaign does not wake quiescent followers',
  },
};
