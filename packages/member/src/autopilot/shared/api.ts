import { InvalidArgumentError } from '@raft/core';
import type { Address, CallOptions, Connector, Logger, NodeId, Random, SnapshotMeta } from '@raft/core';
import { checkInteger, checkType, validateZone } from '@raft/core/internal';
import type { AbandonedLog } from '@raft/storage-common/internal';

export interface AutopilotSettings {
  /** The target number of voters. Further members are learners. Default 3. */
  readonly voters?: number | undefined;
  /** How many instances must be discovered to form a new cluster. With 0, this instance never forms one. Default 3. */
  readonly bootstrapExpect?: number | undefined;
  /** Milliseconds of silence after which the leader removes a member. Default 60000. */
  readonly removeAfterMs?: number | undefined;
  /** Discovery lists an instance until it can never run again, so an ephemeral one need not suspend. Default false. */
  readonly completeDiscovery?: boolean | undefined;
  /** A name for the instances that fail together. Voters are spread across zones. Default: empty, for none. */
  readonly zone?: string | undefined;
}

export type ResolvedSettings = { readonly [Name in keyof AutopilotSettings]-?: NonNullable<AutopilotSettings[Name]> };

/** The directory of an ephemeral instance. */
export interface Scratch {
  /** Sets the data aside and durably marks it as obsolete, so that the next process starts empty and with a new id. */
  discard(log: AbandonedLog): Promise<void>;
  /** From now on, sets the data aside before storing any snapshot for which `replacedBy` returns a log. */
  setAsideBefore?(replacedBy: (snapshot: SnapshotMeta) => AbandonedLog | undefined): void;
}

export interface AutopilotOptions extends AutopilotSettings {
  /**
   * A running node from `createNode` or `startNode`, without `bootstrap`. Its transport must serve a service for this
   * node, such as `kvService` or `nodeService`. The autopilot uses the node's clock and scales its intervals with the
   * node's election timeout.
   *
   * The node's id must live exactly as long as its data: call {@link generateNodeId} whenever the storage is new, and
   * otherwise use the stored id. A removed member rejoins with its existing id and data. An ephemeral instance may
   * give up its data to join a cluster that has replaced its own. Any other instance only reports the other cluster.
   */
  readonly node: object;
  /** The address at which other instances reach this one. It is read on every use, so a getter can correct it. */
  readonly address: Address;
  /** Connects to other instances as a member, with this node's id and the cluster's credentials. */
  readonly connector: Connector;
  /** Returns the addresses of the instances, with or without this one. It may fail, hang or be out of date. */
  readonly discover: () => Promise<readonly Address[]>;
  /** The data may end with the process, so the cluster must be able to continue without this instance. */
  readonly ephemeral: boolean;
  /** Set if an ephemeral instance keeps its data when it restarts on the same disk. */
  readonly scratch?: Scratch | undefined;
  /** A name that dashboards show next to the id, such as the host name. Truncated to 64 characters. Default: none. */
  readonly label?: string | undefined;
  /** Default: the node's logger. */
  readonly logger?: Logger | undefined;
  /** Default `Math.random`. */
  readonly random?: Random | undefined;
}

export interface VoteHandoverOptions {
  /** Also gives up the membership. An in-memory instance always does. Default false. */
  readonly leave?: boolean | undefined;
  /** Default: ten times the maximum election timeout. */
  readonly timeoutMs?: number | undefined;
}

/** Forms, joins, resizes and leaves a cluster. Its state is in `node.status().autopilot`. It ends when the node stops. */
export interface Autopilot {
  /**
   * Resolves once this node is a member, has caught up with a leader, and votes if the cluster needs its vote. Waits
   * indefinitely by default. Throws {@link TimeoutError}, which says what the node is waiting for, {@link AbortedError}
   * or {@link NodeStoppedError}.
   */
  ready(options?: CallOptions): Promise<void>;
  /**
   * Starts to hand over this node's leadership and vote. The node remains a member, so that it can serve its application
   * until {@link handOver} is called.
   */
  beginHandOver(options?: Pick<VoteHandoverOptions, 'leave'>): void;
  /**
   * Hands over this node's leadership and vote, and tells the other members that it is stopping. Call it after the last
   * write through this node, and then stop the node. Never rejects: if the handover fails, it logs the reason. Later
   * calls return the same promise.
   */
  handOver(options?: VoteHandoverOptions): Promise<void>;
}

/** Starts the autopilot. Call it as soon as the node has started. Throws {@link InvalidArgumentError}. */
export type StartAutopilot = (options: AutopilotOptions) => Autopilot;

/** Applies the defaults. Throws {@link InvalidArgumentError}, so a host can call it before it starts anything. */
export function resolveAutopilotSettings(settings: AutopilotSettings): ResolvedSettings {
  const { voters = 3, bootstrapExpect = 3, removeAfterMs = 60_000, completeDiscovery = false, zone = '' } = settings;
  checkInteger('voters', voters, 1);
  checkInteger('bootstrapExpect', bootstrapExpect, 0);
  checkInteger('removeAfterMs', removeAfterMs, 1);
  checkType('completeDiscovery', completeDiscovery, 'boolean');
  checkType('zone', zone, 'string');
  const problem = validateZone(zone);
  if (problem !== undefined) throw new InvalidArgumentError(`invalid zone: ${problem}`);
  return { voters, bootstrapExpect, removeAfterMs, completeDiscovery, zone };
}

/** Returns an id for a node with new storage. Leaders recognize the format, and know that such a member can rejoin. */
export function generateNodeId(random?: Random): NodeId {
  const bytes = new Uint8Array(6);
  if (random === undefined) crypto.getRandomValues(bytes);
  else for (const index of bytes.keys()) bytes[index] = random() * 256;
  return `node-${bytes.toHex()}`;
}

export function isGeneratedId(id: NodeId): boolean {
  return /^node-[0-9a-f]{12}$/.test(id);
}
