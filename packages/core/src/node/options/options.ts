import type { Clock, Random } from '../../clock.js';
import type { Logger } from '../../logger.js';
import type { StateMachine } from '../../state-machine.js';
import type { Storage } from '../../storage.js';
import type { Transport } from '../../transport.js';
import type { Address, GroupId, NodeId } from '../../types.js';
import type { CommandVersions } from '../commands/command-versions.js';

/**
 * Options for {@link createNode}. A test checks the documented defaults against the actual ones. Error messages use the
 * option names shown here.
 */
export interface RaftNodeOptions<Command, Result, Query, Answer> {
  // Identity and components.

  /** This node's ID, 1 to 64 characters. It must never be reused in the cluster, even after the member is removed. */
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
   * The initial voters and their addresses, including this node. Must be identical on every node. The cluster forms
   * once all voters confirm that they are not in a cluster yet, or once a majority has after 300 election timeouts.
   * From then on, members and addresses come from the log, and these addresses are only a fallback for unreachable
   * members.
   * @defaultValue none: the node waits to be added to a cluster.
   */
  readonly bootstrap?: Readonly<Record<NodeId, Address>>;

  // Elections (paper, section 5.2).

  /**
   * Milliseconds between the heartbeats that a leader sends to an idle follower.
   * @defaultValue 100: five fit in the minimum election timeout, so one lost heartbeat does not trigger an election.
   */
  readonly heartbeatIntervalMs?: number;
  /**
   * Milliseconds without a leader before a node starts an election, chosen randomly from [min, max) for each term.
   * `min` must be at least twice `heartbeatIntervalMs`.
   * @defaultValue 500 to 1000: well above a round trip, an fsync or a GC pause (paper, section 5.6), while failover
   * takes about a second.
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
   * Leadership priority, a non-negative integer. A leader transfers leadership to a voter with a higher priority. A
   * node with priority 0 campaigns only after four election timeouts without a leader, in case no other node has the
   * latest entries.
   * @defaultValue 1: all nodes are equal, and an individual node can still be ranked lower.
   */
  readonly priority?: number;
  /**
   * How much faster one node's clock may run than another's, as a fraction from 0 to below 1. A leader's lease is
   * shorter than the smallest election timeout by that much (thesis, section 6.4.1).
   * @defaultValue 0.1: far more than clocks drift, and a lease still lasts for most of the timeout.
   */
  readonly maxClockDrift?: number;
  /**
   * Whether an idle group stops sending heartbeats. Requires a transport that reports `peerDown`.
   * @defaultValue false: it only helps processes that host many groups.
   */
  readonly quiesce?: boolean;

  // Commands.

  /**
   * Gates new commands during a rolling upgrade. A command is rejected with {@link CommandVersionError} until every
   * member supports its version ({@link NodeStatus.commandVersion}). After that, nodes that only support older versions
   * cannot start or join.
   * @defaultValue none: every command has version 0.
   */
  readonly commandVersions?: CommandVersions<Command>;
  /**
   * Whether a follower forwards commands, membership changes and leadership transfers to the leader, waiting for an
   * election if necessary. If false, these calls reject immediately with {@link NotLeaderError}.
   * @defaultValue true: callers do not have to find the leader.
   */
  readonly forward?: boolean;
  /**
   * Maximum size of a command in bytes. Larger commands are rejected.
   * @defaultValue 4 MiB: every member holds the whole entry in memory, and a large entry delays later ones.
   */
  readonly maxEntryBytes?: number;
  /**
   * Maximum bytes of entries per AppendEntries message. A larger entry is sent on its own.
   * @defaultValue 1 MiB: per-message overhead is negligible, and a lost message is quick to resend.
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
   * Maximum bytes of uncommitted commands. Further proposals reject with {@link OverloadedError}.
   * @defaultValue 64 MiB: bounds memory use while there is no quorum.
   */
  readonly maxUncommittedBytes?: number;
  /**
   * Maximum number of pending calls. Further calls reject with {@link OverloadedError}.
   * @defaultValue 100,000: bounds memory use when callers outpace the cluster.
   */
  readonly maxPending?: number;
  /**
   * Most bytes of entries kept in memory for a follower or a state machine that lags; older ones are read from the storage.
   * @defaultValue 32 MiB: twice what is in flight to a follower, so one that is caught up costs no read.
   */
  readonly cacheBytes?: number;

  // Snapshots (paper, section 7).

  /**
   * Number of applied entries that triggers a snapshot; 0 disables this trigger. To stagger snapshots across members,
   * some take the first one early, as well as the one after a requested or received snapshot.
   * @defaultValue 100,000: bounds log replay on restart.
   */
  readonly snapshotThresholdEntries?: number;
  /**
   * Bytes of applied entries that trigger a snapshot; 0 disables this trigger.
   * @defaultValue 64 MiB: bounds the log's disk usage and the data read on restart.
   */
  readonly snapshotThresholdBytes?: number;
  /**
   * Number of entries covered by the snapshot that are kept in the log.
   * @defaultValue 10,000: a briefly unreachable follower can catch up without a snapshot.
   */
  readonly retainedEntries?: number;
  /**
   * Bytes, roughly, that `retainedEntries` may take; fewer are retained when they are larger. Also the base of the limit
   * on the entries that a leader retains for a follower that is catching up after a snapshot.
   * @defaultValue 64 MiB: the log stays small with large entries too.
   */
  readonly retainedBytes?: number;
  /**
   * Maximum bytes of snapshot data per message.
   * @defaultValue 256 KiB: a chunk delays other messages by 20 ms at 100 Mbit/s.
   */
  readonly snapshotChunkBytes?: number;
  /**
   * Maximum number of concurrent snapshot transfers. Other followers wait.
   * @defaultValue 2: each transfer competes with writes for disk and network bandwidth.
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
   * Maximum number of sessions in the cluster. Opening a session through this node evicts up to 64 of the least
   * recently used sessions over the limit.
   * @defaultValue 10,000: bounds the space that sessions use in memory and in snapshots.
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
   * Receives the node's log messages.
   * @defaultValue `silent`: a library should not log unless asked to. Only misspelled options are reported on the
   * console.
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
