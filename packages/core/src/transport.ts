import type { Message } from './messages.js';
import type { Address, GroupId, NodeId } from './types.js';

/**
 * Carries messages between the members of groups. One transport serves all groups of a process, and clients too.
 *
 * - **Order.** Messages of one group to one peer arrive in the order of the `send` calls, or are lost. But small
 *   messages may overtake large ones ({@link isBulk}), and all messages may overtake chunks of snapshots
 *   (`installSnapshot`). No message arrives twice, unless the transport's documentation says so. The consensus copes
 *   with loss, repetition and reordering.
 * - **No waiting.** `send` never blocks or throws, and queues a limited number of bytes for each peer. Messages to a
 *   slow or unreachable peer are dropped, the newest first. Messages may also be dropped while there is no connection
 *   yet.
 * - **Isolation.** A slow, dead or hostile peer does not delay the others.
 * - **Buffers.** Neither side ever writes to a message. The bytes of a received message share memory only with messages
 *   of the same frame.
 * - **Handshake.** Peers of another cluster or protocol version, and peers with another id than expected, are rejected,
 *   with a log line. Without certificates, a peer that knows the cluster's id and is no member is accepted, as it may
 *   be about to join.
 */
export interface Transport {
  /**
   * Resolves once peers and clients can connect. Throws {@link TransportError} `RAFT_ADDRESS_IN_USE`, `RAFT_TRANSPORT`.
   */
  start(): Promise<void>;
  /**
   * Delivers the group's messages to `receiver`. Throws {@link InvalidArgumentError} if the group has a receiver
   * already.
   */
  attach(group: GroupId, receiver: Receiver): void;
  /** Ends the delivery. The group may be attached again. */
  detach(group: GroupId): void;
  /**
   * Sets the addresses of the group's members, in place of the earlier ones. This node's own id is ignored. When an
   * address changes, connections to the old one are closed at once. A peer without an address here that has connected
   * is reached at the address that it has named itself, so that a new node can answer its first leader.
   *
   * A peer that does not answer at its address is also tried at those in `others`, and at the one that it has named
   * itself. A transport may ignore `others`.
   */
  setPeers(
    group: GroupId,
    addresses: ReadonlyMap<NodeId, Address>,
    others?: ReadonlyMap<NodeId, readonly Address[]>,
  ): void;
  /**
   * Returns the address at which a member is connected, or undefined if that is not known. For this node itself,
   * returns the address at which the others have reached it, if it is not the one from `setPeers`. Only for transports
   * that use `others`.
   */
  reachedAt?(node: NodeId): Address | undefined;
  /**
   * Checks by a handshake whether a node answers at an address, and resolves with its identity in each group, as far as
   * it tells. Rejects within seconds: with {@link InvalidArgumentError} for a malformed address, or with
   * {@link ChannelError} `RAFT_CHANNEL_REFUSED` if another node answers, and `RAFT_CHANNEL_LOST` if none does. A
   * transport with this method has addresses of the form `host:port` or `[ipv6]:port`. Without it, new members are not
   * checked.
   */
  probe?(address: Address, nodeId: NodeId): Promise<ReadonlyMap<GroupId, MemberIdentity>>;
  /**
   * Serves clients with `handler`, replacing the option `onCall`. Call it before `start`. It lets `startNode` add a
   * `service` to a transport that was created before the node.
   */
  serve?(handler: CallHandler): void;
  /**
   * Returns a connector to the other members' services, with this node's identity and credentials. Monitoring uses it to
   * show the whole cluster.
   */
  connector?(): Connector;
  /** Sends each message to its `to`. Drops messages to peers that have no address and no connection. */
  send(group: GroupId, messages: readonly Message[]): void;
  /** Stops listening and closes all connections. Nothing is delivered afterwards. Safe to call twice. */
  close(): Promise<void>;
}

/**
 * Identity of a node in one group. Both sides send it in the handshake, so that members of different clusters recognize
 * each other.
 */
export interface MemberIdentity {
  /** `Configuration.clusterUuid` once it is committed; empty before. */
  readonly clusterUuid: string;
  /** `Restored.storeId`; empty if the storage has none. */
  readonly storeId: string;
  /** Whether it has entries or a snapshot. Absent if that is not known. */
  readonly hasLog?: boolean;
  /** The latest version of commands that its state machine understands. Absent: 0. */
  readonly commandVersion?: number;
  /** The storage that is on record for each member. It does not travel. */
  readonly stores?: Readonly<Record<NodeId, string>> | undefined;
}

/** Gets what arrives for one group. */
export interface Receiver {
  /** Returns the identity for the next handshake. */
  identity?(): MemberIdentity;
  /** Takes messages that arrived together from one sender, in order. Must not throw. */
  receive(messages: readonly Message[]): void;
  /**
   * Reports that a peer is unreachable: its connection broke, or it was silent for a while. Quiescent groups expect no
   * messages, and notice it in no other way. Called for every group and every peer that was connected, perhaps more
   * than once. Must not throw.
   */
  peerDown?(peer: NodeId): void;
  /**
   * Reports that a peer is reachable, for the first time or again. Its groups may not have started yet. A group that
   * became quiescent without that peer probes it then. Called for every group, perhaps more than once. Must not throw.
   */
  peerUp?(peer: NodeId): void;
}

/**
 * A client's request on the server. Either `respond` or `fail` ends it. Calls after the end, or after the client has
 * disconnected, are ignored.
 */
export interface Call {
  readonly payload: Uint8Array;
  /** The client that has sent it. Not every transport says. */
  readonly caller?: Caller | undefined;
  /** Sends an answer, which must not change afterwards, and ends the call. */
  respond(payload: Uint8Array): void;
  /**
   * Ends the call without an answer, for a request that is malformed or not served. The client gets
   * `RAFT_CHANNEL_REFUSED`.
   */
  fail(message: string): void;
  /**
   * Runs `ready`, perhaps at once, when the connection has room for an answer of about `bytes`, and reserves that room
   * until the call ends. So large answers to a client that reads slowly are made only when it can take them. Never runs
   * it once the client has disconnected. Not every transport has this method.
   */
  whenRoom?(bytes: number, ready: () => void): void;
  /** The handler may set this. It is called at most once, if the client cancels or disconnects before the answer. */
  oncancel: (() => void) | undefined;
}

/** A connected client. All calls of one connection have the same object. */
export interface Caller {
  /** The secret by which the client wants to be known; undefined if it has sent none. It must not reach a log. */
  readonly token: string | undefined;
  /** The node to which the client belongs, proven as a peer proves it. Undefined for other clients. */
  readonly nodeId: NodeId | undefined;
  /** Logs that the handler has rejected a request, and where the client is. Repetitions are left out. */
  logRejection(reason: string): void;
}

/** Serves requests of clients: an option of the network transports. Must not throw. */
export type CallHandler = (call: Call) => void;

/** A client's connection to one server. It carries many requests at once, answered in any order. */
export interface Channel {
  /**
   * Sends a request and resolves with its answer. Requests of one pass of the event loop travel together. Rejects with
   * {@link ChannelError}: `RAFT_CHANNEL_LOST` (`delivered` says whether the server may have got it),
   * `RAFT_CHANNEL_REFUSED` (by the handler or the handshake), `RAFT_TIMEOUT`, `RAFT_ABORTED`, or `RAFT_CHANNEL_BUSY`
   * (too many bytes wait to be sent).
   */
  request(payload: Uint8Array, options?: RequestOptions): Promise<Uint8Array>;
  readonly closed: boolean;
  /** Rejects requests in flight with `RAFT_CHANNEL_LOST`. */
  close(): void;
}

export interface RequestOptions {
  /** Milliseconds until the request rejects with `RAFT_TIMEOUT`. Default 5000. */
  readonly timeoutMs?: number | undefined;
  /**
   * The same once the answer, or a long request, has begun to arrive, which may take long on a slow link. A channel may
   * ignore it. Default `timeoutMs`.
   */
  readonly receivingTimeoutMs?: number | undefined;
  /**
   * The same for as long as a long request or answer is seen to move, and no later request gets a long answer first. The error
   * of a request that ends so says that bytes were still moving. At least `receivingTimeoutMs`. A channel may ignore it.
   * Default: none.
   */
  readonly movingTimeoutMs?: number | undefined;
  /**
   * Gets an answer that comes after the request has rejected with `RAFT_TIMEOUT`, until `receivingTimeoutMs`. The
   * server is then not notified that no caller waits. A channel may ignore it.
   */
  readonly onLateAnswer?: ((answer: Uint8Array) => void) | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface ConnectOptions {
  /** The handler of the calls gets it as `caller.token`. It travels as it is: only TLS hides it on the way. */
  readonly token?: string | undefined;
}

/** Opens channels. The package of each network transport exports one. */
export interface Connector {
  /** Returns at once. If the address cannot be reached, the requests reject with `delivered: 'no'`. */
  connect(address: Address, options?: ConnectOptions): Channel;
}
