import type { Clock } from '../../clock.js';
import { membersOf } from '../../consensus/configuration.js';
import type { Raft } from '../../consensus/raft.js';
import type { RaftStatus } from '../../consensus/status.js';
import type { Logger } from '../../logger.js';
import type { RecoveryContext } from '../../state-machine.js';
import type { Transport } from '../../transport.js';
import type { Address, Configuration, LogIndex, NodeId } from '../../types.js';
import type { AutopilotStatus, CallOptions, MembershipChange, MembershipOptions } from '../api.js';
import type { VerifiedBackup } from '../backup/restore.js';
import { validateMemberVersion } from '../commands/command-versions.js';
import type { Founder } from '../founding/founder.js';
import type { Incidents } from '../incidents.js';
import type { ResolvedOptions } from '../options/resolve-options.js';
import type { Snapshots } from '../snapshots/snapshots.js';
import { isDeparting, peerAddresses } from './addresses.js';
import type { MembershipChanges } from './changes.js';

/** What a node needs from the autopilot in `@raft/member`, which manages its membership. */
export interface MembershipManager {
  status(): AutopilotStatus;
  /** What an instance without a leader is waiting for. Undefined while a member awaits an ordinary election. */
  obstacle(): string | undefined;
  /** Handles a serialized request from another instance, and returns the serialized response. */
  respond(request: Uint8Array, from: NodeId): Uint8Array;
  /** The address that a member has advertised, which may be newer than the one in the configuration. */
  addressOf(id: NodeId): Address | undefined;
  /** Whether the member was removed by a configuration that this node has not received yet. */
  hasLeft(id: NodeId): boolean;
  /** Whether it is expected that the peer cannot be reached. */
  isAbsent(id: NodeId): boolean;
  /** The milliseconds until a cluster that has just formed may grant locks. 0 in any other cluster. */
  lockWaitMs(): number;
  /** Called when the node stops. */
  stop(): void;
}

/** The control of each running node. It is not a property, because it is not part of the node's public API. */
export const membershipControls: WeakMap<object, MembershipControl> = new WeakMap();

/** Returns undefined unless `node` is from `createNode` and is running. */
export function membershipControlOf(node: object): MembershipControl | undefined {
  return membershipControls.get(node);
}

export interface ControlHost {
  readonly options: ResolvedOptions;
  readonly storeId: string;
  readonly founder: Founder;
  readonly raft: Raft;
  readonly transport: Transport;
  readonly steps: { enqueue(input: (now: number) => void): void; schedule(): void };
  readonly changes: MembershipChanges;
  readonly snapshots: Snapshots;
  readonly incidents: Incidents;
  readonly failed: (what: string, error: unknown) => void;
}

/** Tells the transport which peers to connect to, and offers the operations that automatic membership needs. */
export class MembershipControl {
  manager: MembershipManager | undefined;
  /** Why this node must not lead, if so. Set by {@link forbidLeading}. */
  suspension: string | undefined;
  readonly #host: ControlHost;
  #peers: ReadonlyMap<NodeId, Address> = new Map();
  /** The peers without a manager, and the IDs of peers that are no longer members. */
  #fixedPeers: ReadonlyMap<NodeId, Address> = new Map();
  #departing: readonly NodeId[] = [];
  /** The last arguments of `setPeers` under a manager, as JSON for change detection. */
  #peersKey = '';
  /** The number of running operations that send messages to every member. */
  #broadcasts = 0;

  constructor(host: ControlHost) {
    this.#host = host;
  }

  get raft(): RaftStatus {
    return this.#host.raft;
  }

  get clock(): Clock {
    return this.#host.options.clock;
  }

  get logger(): Logger {
    return this.#host.options.logger;
  }

  /** The backup that {@link found} would restore. */
  get backup(): VerifiedBackup | undefined {
    return this.raft.lastIndex === 0 ? this.#host.founder.backup : undefined;
  }

  get hasBackup(): boolean {
    return this.#host.founder.backup !== undefined;
  }

  get storeId(): string {
    return this.#host.storeId;
  }

  get options(): Pick<ResolvedOptions['raft'], 'id' | 'electionTimeoutMs' | 'commandVersion' | 'automaticVersion'> {
    return this.#host.options.raft;
  }

  /**
   * Why this node has no working cluster: it has not found one since it started, is suspended, or keeps failing to elect
   * a leader. Undefined while it knows a leader, and during an ordinary election.
   */
  get missingCluster(): string | undefined {
    const { incidents, options, raft } = this.#host;
    if (raft.leaderId !== undefined) return undefined;
    const obstacle = this.manager?.obstacle();
    if (obstacle !== undefined) return `no leader is known: waiting for ${obstacle}`;
    const reported = this.suspension ?? incidents.noLeaderReason;
    if (reported !== undefined || incidents.hasKnownLeader) return reported;
    const { addresses, voters } = raft.configuration;
    const members =
      voters.length > 0 ? voters.map((id) => [id, addresses[id]]) : Object.entries(options.bootstrap ?? {});
    if (members.length === 0) return 'no leader is known: waiting for a cluster to add this node';
    // A sole voter is about to elect itself.
    if (members.every(([id]) => id === options.raft.id)) return undefined;
    const listed = members.map(([id, address]) => (address ? `${id} (${address})` : id)).join(', ');
    return `no leader is known: waiting for the members ${listed} to ${voters.length > 0 ? 'elect one' : 'form a cluster'}`;
  }

  /**
   * Whether the leader that this node follows has been silent for long enough to have been replaced. A voter would have
   * campaigned by then, but a node that cannot campaign, such as a learner, keeps its `leaderId` indefinitely.
   */
  get isLeaderSilent(): boolean {
    const { isQuiescent, leaderContactAt, role } = this.#host.raft;
    return (
      role !== 'leader' && !isQuiescent && this.clock.now() - leaderContactAt > 2 * this.options.electionTimeoutMs.max
    );
  }

  /** Whether this node leads, its configuration is committed, and it could start a change. */
  get canChange(): boolean {
    return this.#host.raft.previewMembership({}).refusal === undefined;
  }

  /** Returns the reason why a node with this command version cannot be a member, if any. */
  validateVersion(id: NodeId, commandVersion: number): string | undefined {
    return validateMemberVersion({ id, commandVersion }, this.raft.configuration)?.message;
  }

  /** See `Transport.reachedAt`. */
  reachedAt(id: NodeId): Address | undefined {
    return this.#host.transport.reachedAt?.(id);
  }

  /** See `Transport.checkForCopy`. */
  checkForCopy(address: Address): void {
    this.#host.transport.checkForCopy?.(address);
  }

  /** See `Raft.expectCluster`. */
  expectCluster(clusterUuid: string): void {
    const { raft, steps } = this.#host;
    steps.enqueue((now) => raft.expectCluster(clusterUuid, now));
  }

  /** See `Raft.allowContinuingAlone`. */
  allowContinuingAlone(isAllowed: boolean): void {
    this.#host.raft.allowContinuingAlone(isAllowed);
  }

  /** See `Raft.expectHealing`. */
  expectHealing(): void {
    this.#host.raft.expectHealing();
  }

  /** See `Raft.expectMembers`. */
  expectMembers(ids: readonly NodeId[], until: number): void {
    this.#host.raft.expectMembers(ids, until);
  }

  /** See `Raft.forbidLeading`. */
  forbidLeading(reason: string | undefined): void {
    const { raft, steps } = this.#host;
    if (reason === this.suspension) return;
    this.suspension = reason;
    steps.enqueue((now) => raft.forbidLeading(reason, now));
  }

  /** See `Raft.heartbeatSoon`. */
  heartbeatSoon(): void {
    const { raft, steps } = this.#host;
    steps.enqueue((now) => raft.heartbeatSoon(now));
  }

  /** Ends quiescence, during which the leader learns nothing about its followers. */
  wake(): void {
    const { raft, steps } = this.#host;
    if (raft.isQuiescent) steps.enqueue((now) => raft.wakeGroup(now));
  }

  /** Stops the node with a fatal error. */
  fail(what: string, error: unknown): void {
    this.#host.failed(what, error);
  }

  /** Resolves once the applied state has a snapshot. Rejects with the error of the state machine. */
  async takeSnapshot(): Promise<void> {
    await this.#host.snapshots.ensure({ reason: 'founding' });
  }

  /** See {@link Founder.found}. */
  found(index: LogIndex, configuration: Configuration, context: RecoveryContext): Promise<void> {
    return this.#host.founder.found(index, configuration, context);
  }

  /** Like `RaftNode.changeMembership` on the leader, for addresses that the caller has checked. */
  change(change: MembershipChange, options: MembershipOptions): Promise<unknown> {
    return new Promise((resolve, reject) => {
      this.#host.changes.add(change, options, { resolve, reject }, { checksMembers: false });
      this.#host.steps.schedule();
    });
  }

  /** Leader only. Rejects as `RaftNode.changeMembership` would if the new voters have no responding majority. */
  confirmQuorum(change: MembershipChange, options: CallOptions): Promise<void> {
    const { changes, raft, steps } = this.#host;
    return new Promise((resolve, reject) => {
      changes.confirmQuorum(raft, change, options, { resolve, reject });
      steps.schedule();
    });
  }

  /** Keeps this node connected to every member while `operation` runs. */
  async withAllPeers<T>(operation: () => Promise<T>): Promise<T> {
    this.#broadcasts++;
    try {
      if (this.manager !== undefined) this.updatePeers();
      return await operation();
    } finally {
      this.#broadcasts--;
    }
  }

  /**
   * With fixed members, every node connects to every other. A managed cluster may have dozens of learners, so only the
   * leader connects to those. Connections that are no longer needed stay open until a call with `prune`, because closing
   * them would drop the last responses of a former leader.
   */
  updatePeers({ prune }: { readonly prune: boolean } = { prune: false }): void {
    const { options, raft, transport } = this.#host;
    const { configuration } = raft;
    const { manager } = this;
    const all = peerAddresses(configuration, options.bootstrap);
    if (manager === undefined) {
      // Without its address, a removed node that advertises none would be unreachable. Managed members always advertise.
      const committed = Object.entries(raft.configurationAt(raft.commitIndex).configuration.addresses);
      const departing = [...committed, ...this.#fixedPeers].filter(
        ([id]) => !all.addresses.has(id) && isDeparting(raft, id),
      );
      this.#departing = departing.map(([id]) => id);
      this.#fixedPeers = new Map([...all.addresses, ...departing]);
      return transport.setPeers(options.groupId, this.#fixedPeers, all.others);
    }
    this.#departing = [];
    const needsAll = raft.role === 'leader' || this.#broadcasts > 0;
    const needed = membersOf(needsAll ? configuration : { ...configuration, learners: [] });
    const isKept = (id: NodeId): boolean => needed.has(id) || (!prune && this.#peers.has(id));
    this.#peers = new Map([...all.addresses].filter(([id]) => isKept(id) && !manager.hasLeft(id)));
    const others = new Map([...this.#peers].map(([id, address]) => [id, [manager.addressOf(id) ?? address]]));
    const key = JSON.stringify([[...this.#peers], [...others]]);
    if (key === this.#peersKey) return;
    this.#peersKey = key;
    transport.setPeers(options.groupId, this.#peers, others, (id) => manager.isAbsent(id));
  }

  /** Called after each step has sent its messages. */
  dropDepartedPeers(): void {
    for (const id of this.#departing) if (!isDeparting(this.#host.raft, id)) return this.updatePeers();
  }
}
