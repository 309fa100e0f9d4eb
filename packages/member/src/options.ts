import type { Address, CallHandler, Connector, Logger, NodeId, RaftNode, RaftNodeOptions } from '@raft/core';
import type { StateMachine, Storage, Transport } from '@raft/core';
import type { KvAnswer, KvNode, KvQuery, KvResult, KvServiceOptions, KvStateMachine } from '@raft/kv';
import type { Discover, TlsConfig } from '@raft/net';
import type { createDiscovery, findOwnAddress } from '@raft/net/internal';
import type { AutopilotSettings, Scratch } from './autopilot/shared/api.js';
import type { CommandStyle } from './suggestions.js';

export type MemberNode = RaftNode<Uint8Array, KvResult, KvQuery, KvAnswer>;

/** The operator chooses the ids, and adds and removes the members. */
export interface FixedMembers {
  readonly id: NodeId;
  readonly listen: Address;
  readonly advertise: Address;
  /** The members of a new cluster. With `join`, any members that are known. */
  readonly peers: Readonly<Record<NodeId, Address>>;
  /** Waits to be added to a running cluster. */
  readonly join: boolean;
}

/** The autopilot manages the members. */
export interface DiscoveredMembers {
  readonly discover: Discover;
  /** A member that switches from `peers` to `discover` may keep its `id` option, which must match the stored id. */
  readonly id: NodeId | undefined;
  /** Default: the port in `discover`, on all interfaces. */
  readonly listen: Address | undefined;
  /** Default: derived from `listen` and from the lookups. */
  readonly advertise: Address | undefined;
  readonly settings: AutopilotSettings;
  /** Replaces DNS and the machine's network interfaces in the simulator. */
  readonly resolver?: { createDiscovery: typeof createDiscovery; findOwnAddress: typeof findOwnAddress };
}

export interface Identity {
  readonly id: NodeId;
  readonly listen: Address;
  /** Returns the address at which the other members reach this one. A later lookup may correct it. */
  readonly advertise: () => Address;
  /** With discovery, makes the settings accept certificates for the names that are looked up. */
  readonly adaptTls: <Tls extends TlsConfig>(tls: Tls) => Tls;
}

/** Lets a host serve the node in other ways, such as over HTTP. */
export interface Served {
  readonly node: MemberNode;
  readonly service: KvServiceOptions;
}

export interface TransportContext extends Identity {
  readonly logger: Logger;
  readonly onCall: CallHandler;
  /** The node needs the transport, so do not call this before the transport starts. */
  readonly served: () => Served;
}

/** A node's state machine and service. They have the store's types, because only the store is called directly. */
export interface Hosted {
  readonly stateMachine: StateMachine<Uint8Array, KvResult, KvQuery, KvAnswer>;
  readonly serve: (node: KvNode, options: KvServiceOptions) => CallHandler;
  /** Called before the node starts, if it may later give up its state for another cluster's. */
  readonly saveInitialState?: () => Promise<void>;
}

/** The names of the host's flags or options, for use in messages. */
export type OptionNames = Readonly<
  Record<'id' | 'directory' | 'peers' | 'join' | 'bootstrapExpect' | 'maxMemory', string>
>;

type SetByMember = 'id' | 'clusterId' | 'transport' | 'storage' | 'stateMachine' | 'bootstrap' | 'commandVersions';

export interface MemberOptions {
  readonly clusterId: string;
  readonly members: FixedMembers | DiscoveredMembers;
  /** With discovery, the name that dashboards show next to the generated id. Default: the host name. */
  readonly label?: string | undefined;
  readonly storage: Storage;
  /** Where `storage` keeps its data. Undefined if the data ends with the process. */
  readonly directory: string | undefined;
  /** Set if the instance is ephemeral although it has a directory. */
  readonly scratch?: Scratch | undefined;
  /** Creates the transport, which the member starts and closes. */
  readonly createTransport: (context: TransportContext) => Transport | Promise<Transport>;
  readonly logger: Logger;
  readonly tuning: Omit<RaftNodeOptions<Uint8Array, KvResult, KvQuery, KvAnswer>, SetByMember | 'logger'>;
  /** Uses this command version of the store and no higher one, so that the cluster can be rolled back. */
  readonly commandVersion: number | undefined;
  /** The path of a backup that a new cluster starts from. */
  readonly restoreFrom?: string | undefined;
  /** Undefined for the store's default. */
  readonly maxMemoryBytes: number | undefined;
  /** `connector` reaches the other members. The member adds the logger and the memory limit. */
  readonly serviceOptions: (connector: Connector | undefined) => KvServiceOptions;
  /** Adds an application's state machine to the store. */
  readonly extend?: ((store: KvStateMachine) => Hosted) | undefined;
  /** Opens further ports. It runs before the node starts, so that a port conflict leaves no new data behind. */
  readonly beforeStart?: ((served: Served) => Promise<void>) | undefined;
  readonly names: OptionNames;
  readonly commands: CommandStyle;
}
