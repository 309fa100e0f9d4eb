import type { Clock, Random } from '../../clock.js';
import type { Logger } from '../../logger.js';
import type { StateMachine } from '../../state-machine.js';
import type { Storage } from '../../storage.js';
import type { Transport } from '../../transport.js';
import type { Address, GroupId, NodeId } from '../../types.js';
import type { CommandVersions } from '../commands/command-versions.js';

/**
 * The options of {@link createNode}. Each says what it means, in which unit, and after `@defaultValue` what holds
 * without it and why. A test compares these defaults with those in force. Errors name the option as it is written here.
 */
export interface RaftNodeOptions<Command, Result, Query, Answer> {
  // Identity, and the parts of the node.

  /** This node's id, 1 to 64 characters: unique in the cluster for ever, also after the member was removed. */
  readonly id: NodeId;
  /**
   * Name of the cluster, 1 to 64 characters. Nodes of clusters with different names reject each other.
   * @defaultValue `raft`: a network with a single cluster needs no names.
   */
  readonly clusterId?: string;
  /**
   * Name of the Raft group, 1 to 64 characters, the same on all its members. Groups that share a transport need
   * different ones.
   * @defaultValue `default`: a process with a single group needs no names.
   */
  readonly groupId?: GroupId;
  /** Keeps the log, the hard state and the snapshot of this group. The node opens and closes it. */
  readonly storage: Storage;
  /** Carries the messages between members. The caller starts and closes it, as several nodes may share it. */
  readonly transport: Transport;
  /** The state machine that the cluster replicates. */
  readonly stateMachine: StateMachine<Command, Result, Query, Answer>;
  /**
   * Voters of a new cluster, and the address of each: the same on every node, this one included. The cluster begins
   * once all of them have answered that they belong to none, or a majority after three hundred election timeouts. Later
   * the log knows the members and their addresses; a member that does not answer there is tried at the address given
   * here.
   * @defaultValue none: the node waits to be added to a cluster.
   */
  readonly bootstrap?: Readonly<Record<NodeId, Address>>;

  // Elections (paper, section 5.2).

  /**
   * Milliseconds between the heartbeats that a leader sends to an idle follower.
   * @defaultValue 100: the shortest election timeout has room for five, so a lost one costs no election.
   */
  readonly heartbeatIntervalMs?: number;
  /**
   * Milliseconds without a leader after which a node campaigns, drawn anew from [min, max) for each term. `min` is at
   * least twice `heartbeatIntervalMs`.
   * @defaultValue 500 to 1000: far more than a round trip, a synced write or a garbage collection takes (paper, section
   * 5.6), and a failed leader is replaced in about a second.
   */
  readonly electionTimeoutMs?: { readonly min: number; readonly max: number };
  /**
   * Whether a node asks if it could win before it campaigns in a new term (thesis, section 9.6).
   * @defaultValue true: a node that was cut off does not depose a healthy leader when it is back.
   */
  readonly preVote?: boolean;
  /**
   * Whether a leader steps down when no quorum has answered it for an election timeout, and voters reject candidates
   * while their leader is alive (thesis, sections 6.2 and 4.2.3).
   * @defaultValue true: clients of a leader that was cut off find the new one.
   */
  readonly checkQuorum?: boolean;
  /**
   * Preference for this node as leader, a whole number: a leader transfers the leadership to a voter of a higher
   * priority. A node of priority 0 campaigns only when there was no leader for four election timeouts, as it may be the
   * only one with the latest entries.
   * @defaultValue 1: all nodes are equal, and a single one can still be given less.
   */
  readonly priority?: number;
  /**
   * How much faster one node's clock may run than another's, as a fraction from 0 to below 1. A leader's lease is
   * shorter than the smallest election timeout by that much (thesis, section 6.4.1).
   * @defaultValue 0.1: far more than clocks drift, and a lease still lasts for most of the timeout.
   */
  readonly maxClockDrift?: number;
  /**
   * Whether a group with nothing to do sends no heartbeats. Needs a transport that reports `peerDown`.
   * @defaultValue false: it pays only where a process has many groups.
   */
  readonly quiesce?: boolean;

  // Commands.

  /**
   * Keeps new kinds of commands from members that do not know them yet: each is rejected with
   * {@link CommandVersionError} until every member understands its version ({@link NodeStatus.commandVersion}). From
   * then on, no node that understands less can start or join.
   * @defaultValue none: every command has version 0.
   */
  readonly commandVersions?: CommandVersions<Command>;
  /**
   * Whether a node that does not lead forwards commands, membership changes and leadership transfers to the leader, and
   * lets calls wait until there is one. Otherwise such calls reject with {@link NotLeaderError} at once.
   * @defaultValue true: callers need not find the leader.
   */
  readonly forward?: boolean;
  /**
   * Bytes of one command; larger ones are rejected.
   * @defaultValue 4 MiB: every member holds an entry in memory as a whole, and those after it wait.
   */
  readonly maxEntryBytes?: number;
  /**
   * Bytes of the entries in one AppendEntries message, which has at least one entry.
   * @defaultValue 1 MiB: the cost of a message hardly counts, and a lost one is soon sent again.
   */
  readonly maxMessageBytes?: number;
  /**
   * AppendEntries messages in flight to one follower.
   * @defaultValue 256: enough for small batches on a long link.
   */
  readonly maxInflightMessages?: number;
  /**
   * Bytes of entries in flight to one follower.
   * @defaultValue 16 MiB: fills a link of 1 Gbit/s with a round trip of 130 ms.
   */
  readonly maxInflightBytes?: number;
  /**
   * Bytes of commands that are proposed and not committed yet; beyond, proposals reject with {@link OverloadedError}.
   * @defaultValue 64 MiB: limits the memory that fills while no quorum answers.
   */
  readonly maxUncommittedBytes?: number;
  /**
   * Calls that wait for their outcome; beyond, more reject with {@link OverloadedError}.
   * @defaultValue 100,000: limits the memory of a process whose callers are faster than the cluster.
   */
  readonly maxPending?: number;
  /**
   * Most bytes of entries kept in memory for a follower or a state machine that lags; older ones are read from the storage.
   * @defaultValue 32 MiB: twice what is in flight to a follower, so one that is caught up costs no read.
   */
  readonly cacheBytes?: number;

  // Snapshots (paper, section 7).

  /**
   * Applied entries after which the node takes a snapshot; 0: it takes none for their number. The first one, and
   * the one after a requested or received one, comes earlier on some members, so that they write theirs in turn.
   * @defaultValue 100,000: limits what a restart applies again.
   */
  readonly snapshotThresholdEntries?: number;
  /**
   * Bytes of applied entries after which the node takes a snapshot; 0: it takes none for their size.
   * @defaultValue 64 MiB: limits what the log takes on the disk, and what a restart reads.
   */
  readonly snapshotThresholdBytes?: number;
  /**
   * Entries up to the snapshot that stay in the log.
   * @defaultValue 10,000: a follower that was unreachable for a moment gets these and not the whole snapshot.
   */
  readonly retainedEntries?: number;
  /**
   * Bytes, roughly, that `retainedEntries` may take; fewer are retained when they are larger. Also the base of the limit
   * on the entries that a leader retains for a follower that is catching up after a snapshot.
   * @defaultValue 64 MiB: the log stays small with large entries too.
   */
  readonly retainedBytes?: number;
  /**
   * Bytes of a snapshot in one message.
   * @defaultValue 256 KiB: whatever waits for a chunk waits for 20 ms at 100 Mbit/s.
   */
  readonly snapshotChunkBytes?: number;
  /**
   * Followers that are sent a snapshot at the same time; the others wait.
   * @defaultValue 2: each costs reads of the disk and bandwidth that writes need too.
   */
  readonly maxSnapshotStreams?: number;
  /**
   * Bytes of snapshots sent in a second, to all followers together.
   * @defaultValue none, so there is no limit: transports let all other messages overtake snapshots.
   */
  readonly maxSnapshotBytesPerSecond?: number;

  // Members and sessions.

  /**
   * Whether a voter that comes back with an empty storage becomes a learner, and a voter again once it has caught up.
   * @defaultValue true: a replaced disk needs no operator.
   */
  readonly readmitWiped?: boolean;
  /**
   * Sessions that the cluster keeps. A session opened through this node closes the least recently used ones beyond, up
   * to 64.
   * @defaultValue 10,000: limits their share of memory and snapshots.
   */
  readonly maxSessions?: number;
  /**
   * Milliseconds without use after which the leader lets a session expire.
   * @defaultValue 3,600,000: an hour is longer than a client keeps trying.
   */
  readonly sessionTimeoutMs?: number;

  // The environment, which a simulator replaces.

  /**
   * The clock that all timers and deadlines follow.
   * @defaultValue `systemClock()`: the monotonic clock of the process.
   */
  readonly clock?: Clock;
  /**
   * Random numbers from [0, 1), for election timeouts and ids.
   * @defaultValue `Math.random`: a seeded one makes a run repeatable.
   */
  readonly random?: Random;
  /**
   * Receives what an operator should know.
   * @defaultValue `silent`: a library writes nothing unasked. Only a misspelt option is reported on the console.
   */
  readonly logger?: Logger;
}

/** The options that can change while a node runs, by {@link RaftNode.configure}. */
export type NodeSettings = Required<
  Pick<
    RaftNodeOptions<never, never, never, never>,
    | ('heartbeatIntervalMs' | 'electionTimeoutMs')
    | ('maxEntryBytes' | 'maxPending' | 'maxUncommittedBytes')
    | ('snapshotThresholdEntries' | 'snapshotThresholdBytes' | 'retainedEntries')
  >
>;
