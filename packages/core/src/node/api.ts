import type { RaftError } from '../errors.js';
import type { StateMachineCodecs } from '../state-machine.js';
import type { Address, GroupId, LogIndex, NodeId, Term, TermRun } from '../types.js';
import type { NodeSettings } from './options/options.js';

/**
 * A `preCandidate` asks whether it could win before it campaigns as a `candidate` (thesis, section 9.6). A `learner`
 * does not vote.
 */
export type Role = 'leader' | 'follower' | 'candidate' | 'preCandidate' | 'learner';

export interface CallOptions {
  /** Milliseconds after which the call rejects. Default 5000. */
  readonly timeoutMs?: number | undefined;
  /** Makes the call reject when it fires. */
  readonly signal?: AbortSignal | undefined;
}

export interface ProposeOptions extends CallOptions {
  /**
   * Position of the command in a session. A command proposed twice with the same position is applied once, and has the
   * first result twice.
   */
  readonly session?: SessionPosition | undefined;
  /**
   * Called when a leader has appended the command to its log at `index`, and again when another leader had to. With the
   * events `commit` and `applied` it shows where a command spends its time.
   */
  readonly onAppended?: ((index: LogIndex) => void) | undefined;
  /**
   * Milliseconds that the command has already spent in the caller's own queue. The node adds them to its own delay when it
   * decides whether to reject the command with `RAFT_OVERLOADED`. They do not shorten `timeoutMs`. Default 0.
   */
  readonly waitedMs?: number | undefined;
}

/**
 * For callers that carry sessions over a network of their own; {@link RaftNode.openSession} numbers the commands
 * itself.
 */
export interface SessionPosition {
  /** The session's id, from {@link RaftNode.registerSession}. */
  readonly id: LogIndex;
  /** Number of the command within the session, from 1. */
  readonly sequence: number;
  /**
   * Acknowledges the results of all commands before this number, so that the cluster forgets them. Default:
   * acknowledges nothing more. A session with 1024 unacknowledged results rejects more commands
   * ({@link OverloadedError}).
   */
  readonly firstUnacknowledged?: number | undefined;
}

export interface KeepSessionOptions extends CallOptions, Pick<SessionPosition, 'firstUnacknowledged'> {}

/**
 * How recent the state has to be that answers a read:
 * - `linearizable` (default): it has every write acknowledged before the call (ReadIndex; thesis, section 6.4);
 * - `lease`: the same, without a round of messages, as long as clocks drift by at most `maxClockDrift` (thesis, section
 *   6.4.1);
 * - `{ atLeast }`: it has the entry of this index, such as that of your own last write;
 * - `{ boundedStalenessMs }`: it has every write acknowledged that many milliseconds before the call;
 * - `local`: it is the state of this node, however old.
 */
export type ReadLevel =
  | 'linearizable'
  | 'lease'
  | 'local'
  | { readonly atLeast: LogIndex }
  | { readonly boundedStalenessMs: number };

export interface ReadOptions extends CallOptions {
  readonly level?: ReadLevel | undefined;
}

/** A change of the membership. Members that it does not name stay what they are. */
export interface MembershipChange {
  /** Nodes that become voters, whether they are members or not. */
  readonly add?: readonly NodeId[] | undefined;
  /** Members that leave the cluster. */
  readonly remove?: readonly NodeId[] | undefined;
  /** Nodes that become learners: present voters lose their vote, others join. */
  readonly learners?: readonly NodeId[] | undefined;
  /** Addresses of new members, and of members that have moved. */
  readonly addresses?: Readonly<Record<NodeId, Address>> | undefined;
}

export interface MembershipOptions extends CallOptions {
  /**
   * The `index` of the membership that the caller has seen. Another one in force rejects the change
   * (`RAFT_CONFIGURATION_CONFLICT`).
   */
  readonly expected?: LogIndex | undefined;
  /**
   * Rejects a new voter that lacks more than 1000 entries (`RAFT_LEARNER_BEHIND`, with the lag), instead of waiting
   * until it has caught up as a learner. Default false.
   */
  readonly failIfBehind?: boolean | undefined;
  /**
   * Accepts addresses where the member does not answer. Default false: nothing is appended before the member has
   * answered at its new address; if it does not within seconds, the change is rejected (`RAFT_MEMBER_UNREACHABLE`, with
   * the reason).
   */
  readonly allowUnreachable?: boolean | undefined;
}

export interface Membership {
  /** Index of the entry that put it into force; 0 before there is one. */
  readonly index: LogIndex;
  readonly voters: readonly NodeId[];
  readonly learners: readonly NodeId[];
  /** The old voters of a joint configuration, which needs majorities of both (thesis, section 4.3); empty otherwise. */
  readonly outgoing: readonly NodeId[];
  readonly addresses: Readonly<Record<NodeId, Address>>;
}

/** The effects that a change would have. */
export interface MembershipPreview {
  readonly before: {
    readonly voters: readonly NodeId[];
    readonly learners: readonly NodeId[];
    readonly quorum: number;
  };
  readonly after: { readonly voters: readonly NodeId[]; readonly learners: readonly NodeId[]; readonly quorum: number };
  /** Whether it needs a joint configuration (thesis, section 4.3). */
  readonly joint: boolean;
  /** New voters that lack entries. `lag` is their number; undefined for a node that has never answered this leader. */
  readonly behind: readonly { readonly id: NodeId; readonly lag: number | undefined }[];
}

/**
 * A client's session: each of its commands is applied once, whatever fails meanwhile (thesis, section 6.3). It keeps
 * itself alive until it is closed or its node stops. Made by {@link RaftNode.openSession}.
 */
export interface Session<Command, Result> {
  readonly id: LogIndex;
  /**
   * Like {@link RaftNode.propose}, but proposes a command with an unknown outcome again until the deadline. Also throws
   * {@link SessionExpiredError}, {@link ResultForgottenError}, and {@link OverloadedError} with 1024 commands in
   * flight.
   */
  propose(command: Command, options?: CallOptions): Promise<Result>;
  /**
   * Checks that the session still exists. Throws {@link SessionExpiredError} if not, and like {@link RaftNode.propose}.
   */
  keepAlive(options?: CallOptions): Promise<void>;
  /** Ends the session and frees its memory in the cluster. Throws like {@link RaftNode.propose}. */
  close(options?: CallOptions): Promise<void>;
  [Symbol.asyncDispose](): Promise<void>;
}

export interface SnapshotInfo {
  /** The last entry whose effects the snapshot has. */
  readonly index: LogIndex;
  readonly term: Term;
}

/** The outcome of {@link RaftNode.check}. */
export interface CheckResult {
  /** Whether every member took part and agrees. */
  readonly ok: boolean;
  /** The log index at which the states were compared; 0 if no member computed a digest. */
  readonly index: LogIndex;
  /** Voters and learners. */
  readonly members: readonly MemberCheck[];
}

export interface MemberCheck {
  readonly id: NodeId;
  /**
   * - `agrees`: it has the most common digest;
   * - `differs`: it has another digest, or no digest is more common than all others;
   * - `unreachable`: it did not respond;
   * - `unsupported`: it runs a version without checks;
   * - `failed`: it responded, but computed no digest.
   */
  readonly status: 'agrees' | 'differs' | 'unreachable' | 'unsupported' | 'failed';
  /** SHA-256 in hexadecimal, if it agrees or differs. */
  readonly digest?: string | undefined;
  /** Why there is no digest. */
  readonly reason?: string | undefined;
}

/** A member of a Raft group. Made by {@link createNode}. */
export interface RaftNode<Command, Result, Query, Answer> {
  readonly id: NodeId;
  /** The codecs of the node's state machine, for code that serves remote clients. */
  readonly codecs: StateMachineCodecs;
  /**
   * Opens the storage, restores the state machine and joins the group. Throws {@link StorageError},
   * {@link InvalidArgumentError}, and {@link NodeStoppedError} if it was stopped meanwhile; then nothing runs.
   */
  start(): Promise<void>;
  /**
   * Replicates a command, and resolves with the state machine's result once the command is committed and applied on
   * this node. A node that does not lead forwards it to the leader, and waits while there is none (option `forward`).
   * Without a codec, do not write to the bytes of the command after the call.
   *
   * If the command was certainly not applied, throws {@link NotLeaderError} (only without `forward`),
   * {@link OverloadedError}, {@link InvalidArgumentError} (too large), {@link ProposalDroppedError},
   * {@link TimeoutError} or {@link AbortedError}. If it may be applied, now or later, throws
   * {@link UnknownOutcomeError}. `maybeDone` of the error says which, also of {@link NodeStoppedError}. A state machine
   * may give {@link CommandRejectedError}; a session also {@link SessionExpiredError} and {@link ResultForgottenError}.
   */
  propose(command: Command, options?: ProposeOptions): Promise<Result>;
  /** Opens a session, in which each command is applied once. Throws like {@link RaftNode.propose}. */
  openSession(options?: CallOptions): Promise<Session<Command, Result>>;
  /**
   * Opens a session for a caller that numbers the commands itself ({@link SessionPosition}), and resolves with its id.
   * Throws like {@link RaftNode.propose}.
   */
  registerSession(options?: CallOptions): Promise<LogIndex>;
  /** Keeps a session from expiring. Throws {@link SessionExpiredError}, and like {@link RaftNode.propose}. */
  keepSession(id: LogIndex, options?: KeepSessionOptions): Promise<void>;
  /** Ends a session, if it has not ended before. Throws like {@link RaftNode.propose}. */
  closeSession(id: LogIndex, options?: CallOptions): Promise<void>;
  /**
   * Answers a query on any node, by default from a state that has every write acknowledged before the call
   * ({@link ReadLevel}). Throws {@link NotLeaderError} (only without `forward`, when no leader is found),
   * {@link OverloadedError}, {@link InvalidArgumentError}, {@link TimeoutError}, {@link AbortedError},
   * {@link NodeStoppedError}.
   */
  read(query: Query, options?: ReadOptions): Promise<Answer>;
  /**
   * Resolves once this node's state is recent enough for a read at the given level, without querying the state machine.
   * Throws like {@link RaftNode.read}.
   */
  barrier(options?: ReadOptions): Promise<void>;
  /**
   * Changes the members by joint consensus (thesis, section 4.3). New voters first catch up as learners. Resolves with
   * the new membership once it is committed. A node that does not lead forwards the call to the leader (option
   * `forward`). Throws {@link MembershipError}, {@link InvalidArgumentError}, {@link NotLeaderError} (also if the
   * leader's version does not accept forwarded calls), and like {@link RaftNode.propose}.
   */
  changeMembership(change: MembershipChange, options?: MembershipOptions): Promise<Membership>;
  /** Returns, on the leader, what a change would do, without doing it. Throws what the change would throw at once. */
  previewMembership(change: MembershipChange, options?: Pick<MembershipOptions, 'expected'>): MembershipPreview;
  /**
   * Transfers the leadership to `target`, or to the voter with the most entries (thesis, section 3.10). Resolves once
   * the other node leads. A node that does not lead forwards the call, like {@link RaftNode.changeMembership}. Throws
   * {@link TransferError}, {@link NotLeaderError}, {@link InvalidArgumentError}, {@link AbortedError},
   * {@link NodeStoppedError}.
   */
  transferLeadership(target?: NodeId, options?: CallOptions): Promise<void>;
  /**
   * Takes a snapshot of this node's applied state, or waits for the one in progress, and compacts the log up to it.
   * Throws {@link InvalidArgumentError} if nothing is applied yet, {@link StorageError}, what the state machine throws,
   * {@link TimeoutError}, {@link AbortedError} and {@link NodeStoppedError}.
   */
  snapshot(options?: CallOptions): Promise<SnapshotInfo>;
  /**
   * Has every member compute a digest of its state at the same log index ({@link StateMachine.digest}), and reports
   * which members differ or could not take part. Writes continue meanwhile. The default timeout is 60 seconds. Throws
   * {@link OverloadedError} during another check, {@link TimeoutError} without a quorum, {@link NotLeaderError} (only
   * without `forward`), {@link AbortedError} and {@link NodeStoppedError}.
   */
  check(options?: CallOptions): Promise<CheckResult>;
  /**
   * Changes settings while the node runs, and returns all that hold now; without arguments it only returns them. They
   * are checked like the options of {@link createNode}, which hold again after a restart: throws
   * {@link InvalidArgumentError} and changes nothing. Also throws {@link NodeStoppedError}.
   */
  configure(changes?: Partial<NodeSettings>): NodeSettings;
  /** Returns what the node knows now; also before the start and after the stop. */
  status(): NodeStatus;
  /**
   * Calls `listener` for each event of this name. Returns the function that removes it. Errors of a listener are
   * logged.
   */
  on<Name extends keyof NodeEvents>(event: Name, listener: (event: NodeEvents[Name]) => void): () => void;
  /**
   * Leaves the group's transport, rejects pending calls with {@link NodeStoppedError}, and closes the storage. Safe to
   * call twice. Throws what closing the storage throws.
   */
  stop(): Promise<void>;
  [Symbol.asyncDispose](): Promise<void>;
}

/**
 * A node whose state machine has results that no session can keep: {@link createNode} gives it where it sees no
 * `resultCodec`.
 */
export interface RaftNodeWithoutSessions<Command, Result, Query, Answer> extends RaftNode<
  Command,
  Result,
  Query,
  Answer
> {
  /** Cannot be called, as `this` is no text: the result of a repeated command could not be kept. */
  openSession(this: 'the state machine needs a resultCodec', options?: CallOptions): Promise<Session<Command, Result>>;
}

/**
 * The node that {@link createNode} makes of a `Machine`. Sessions keep bytes, `undefined`, and what a `resultCodec`
 * encodes.
 */
export type NodeFor<Command, Result, Query, Answer, Machine> = 'resultCodec' extends keyof Machine
  ? RaftNode<Command, Result, Query, Answer>
  : unknown extends Result
    ? RaftNode<Command, Result, Query, Answer>
    : [Result] extends [Uint8Array | undefined | void]
      ? RaftNode<Command, Result, Query, Answer>
      : RaftNodeWithoutSessions<Command, Result, Query, Answer>;

export interface NodeStatus {
  readonly id: NodeId;
  readonly clusterId: string;
  /**
   * Made at random when the cluster began, so that, unlike `clusterId`, no two clusters have the same. Empty while the
   * node knows none.
   */
  readonly clusterUuid?: string | undefined;
  readonly groupId: GroupId;
  /** Identity of this node's storage ({@link Restored.storeId}); empty before the start. */
  readonly storeId: string;
  /** Also `stopped` before the start and after a fatal error. */
  readonly state: 'running' | 'stopped';
  readonly role: Role;
  readonly term: Term;
  readonly leaderId: NodeId | undefined;
  /** The candidate that has this node's vote in this term. */
  readonly votedFor?: NodeId | undefined;
  readonly commitIndex: LogIndex;
  readonly appliedIndex: LogIndex;
  readonly firstIndex: LogIndex;
  readonly lastIndex: LogIndex;
  /** The first entry in the log of each of its last 16 terms, the oldest first. */
  readonly terms?: readonly TermRun[] | undefined;
  /** The last entry that the snapshot covers; 0 without one. */
  readonly snapshotIndex: LogIndex;
  /**
   * Why no snapshot could be taken: the log grows meanwhile. Undefined once one was taken, or installed from the leader.
   */
  readonly snapshotError?: string | undefined;
  readonly membership: Membership;
  /**
   * The latest version of commands that can be proposed now, as every member understands it
   * ({@link RaftNodeOptions.commandVersions}). It never decreases.
   */
  readonly commandVersion?: number | undefined;
  /** The `storeId` with which each member takes part, where it is known. */
  readonly stores?: Readonly<Record<NodeId, string>>;
  /**
   * False while the disk is full or does not answer, the event loop is late, or one call of the state machine's `apply`
   * or `restore` has been pending for an election timeout. Such a node transfers the leadership, or steps down. A leader
   * whose state machine is stalled keeps leading only as long as no other voter can take over.
   */
  readonly healthy: boolean;
  /**
   * Milliseconds that a synced write takes on this node's disk: an average in which the latest count most; undefined
   * before the first. On a slow disk, elections wait up to six times as long, within ten times the election timeout.
   */
  readonly writeMs?: number | undefined;
  readonly diskFull: boolean;
  /** Whether a committed change has removed this node from the cluster. It may be stopped then. */
  readonly removed: boolean;
  /** The other members as the leader sees them; empty on other nodes. */
  readonly peers: readonly PeerStatus[];
}

export interface PeerStatus {
  readonly id: NodeId;
  /** The last entry known to be on its disk (paper, figure 2). */
  readonly matchIndex: LogIndex;
  /** The next entry to send to it (paper, figure 2). */
  readonly nextIndex: LogIndex;
  /**
   * `probe`: the leader searches for the last common entry; `replicate`: it streams entries; `snapshot`: the next entry is
   * compacted.
   */
  readonly state: 'probe' | 'replicate' | 'snapshot';
  readonly inflightMessages: number;
  readonly inflightBytes: number;
  /** Bytes of a snapshot that it has received; undefined when it is sent none. */
  readonly snapshotBytes?: number | undefined;
  /** The latest version of commands that it understands; 0 until it has answered. */
  readonly commandVersion?: number | undefined;
}

export interface NodeEvents {
  /** This node has taken a snapshot, or installed one from the leader. */
  readonly snapshot: SnapshotInfo & { readonly source: 'taken' | 'installed' };
  /** No snapshot could be taken, as the state machine threw or the disk is full. It is tried again, and the log grows. */
  readonly snapshotFailed: { readonly error: unknown };
  /** A committed change has removed this node from the cluster: it may be stopped. */
  readonly removed: { readonly index: LogIndex };
  /** The storage is full, or (`false`) has room again. */
  readonly diskFull: { readonly full: boolean };
  /** A member came back with another storage than before: it has lost its log and its votes. */
  readonly wiped: { readonly id: NodeId };
  /**
   * The role, the term or the known leader changed. `reason` says why in a few words. The latest event always agrees with
   * {@link RaftNode.status}: a node that stops or fails becomes a `follower` without a leader, before `fatal` is emitted.
   */
  readonly role: {
    readonly role: Role;
    readonly term: Term;
    readonly leaderId: NodeId | undefined;
    readonly reason: string;
  };
  /** The commit index has risen. */
  readonly commit: { readonly index: LogIndex };
  /** The state machine shows the entries up to `index`. */
  readonly applied: { readonly index: LogIndex };
  /** Another configuration is in force: from its append on, before it is committed (thesis, section 4.1). */
  readonly membership: Membership;
  /** The node has stopped itself after the error in `error.cause`. */
  readonly fatal: { readonly error: RaftError };
}
