import { membersOf } from '../../consensus/configuration.js';
import type { Raft } from '../../consensus/raft.js';
import { ChannelError, InvalidArgumentError, MembershipError } from '../../errors.js';
import type { RaftError } from '../../errors.js';
import { validateMemberVersion } from '../commands/command-versions.js';
import type { MemberIdentity, Transport } from '../../transport.js';
import type { Address, Configuration, GroupId, NodeId } from '../../types.js';
import { describeWipe } from '../../util/remedies.js';
import { hasResponded, MAX_WAIT_MS } from './quorum-check.js';

const RETRY_DELAY_MS = 200;
const NOT_PROBED = 'not probed yet';
const UPGRADE = 'start it with the same version as the cluster';

export interface AddressCheckHost {
  readonly transport: Transport;
  readonly groupId: GroupId;
  /** Schedules a step after a probe succeeds or fails. */
  scheduleStep(): void;
}

/**
 * Waits until members respond at their new addresses. Addresses are checked before they are appended to the log,
 * because a typo would make a voter unreachable.
 */
export class AddressCheck {
  /** Time of the next attempt, in milliseconds; Infinity while probes are in flight. */
  retryAt: number = Number.POSITIVE_INFINITY;
  /** Members that have not responded, with the latest failure reason for each. */
  readonly #missing: Map<NodeId, string>;
  readonly #addresses: Readonly<Record<NodeId, Address>>;
  readonly #configuration: Configuration;
  readonly #deadline: number;
  readonly #raft: Raft;
  readonly #host: AddressCheckHost;
  /** Members that still seem to be connected, although another store has responded at the new address. */
  readonly #contested = new Set<NodeId>();
  /** The heartbeat round that shows whether they really are. */
  #round: number | undefined;
  #now: number;
  #inflight = 0;
  #rejection: RaftError | undefined;

  /** Probes the `addresses` that differ from those in the configuration. */
  constructor(
    addresses: Readonly<Record<NodeId, Address>>,
    raft: Raft,
    { now, timeoutMs }: { readonly now: number; readonly timeoutMs: number },
    host: AddressCheckHost,
  ) {
    const { configuration } = raft;
    const added = Object.entries(addresses).filter(([id, address]) => configuration.addresses[id] !== address);
    this.#missing = new Map(added.map(([id]) => [id, NOT_PROBED]));
    this.#addresses = addresses;
    this.#configuration = configuration;
    this.#deadline = now + Math.min(MAX_WAIT_MS, timeoutMs / 2);
    this.#raft = raft;
    this.#now = now;
    this.#host = host;
    if (host.transport.probe !== undefined) this.#probeAll();
    else this.#missing.clear();
  }

  /** Describes the members that have not responded and why, for error messages. */
  get waitsFor(): string {
    return [...this.#missing].map(([id, reason]) => `node ${id} to respond (${reason})`).join(', ');
  }

  /** Returns true once all members have responded, an error if the check failed, or undefined while it is pending. */
  step(now: number): true | RaftError | undefined {
    this.#now = now;
    if (this.#missing.size === 0) return true;
    if (this.#rejection !== undefined) return this.#rejection;
    if (this.#isOriginalAlive(now)) return this.#unreachable();
    if (this.#inflight > 0) return undefined;
    if (now >= this.#deadline) return this.#unreachable();
    if (this.retryAt === Number.POSITIVE_INFINITY) this.retryAt = Math.min(now + RETRY_DELAY_MS, this.#deadline);
    else if (now >= this.retryAt) this.#probeAll();
    return undefined;
  }

  /**
   * A connection outlives a machine that has lost power by seconds, so only a new response proves that the member still
   * runs. Without one, the probes continue until the connection has timed out.
   */
  #isOriginalAlive(now: number): boolean {
    if (this.#contested.size === 0) return false;
    const round = (this.#round ??= this.#raft.startHeartbeatRound(now));
    return [...this.#contested].some((id) => hasResponded(this.#raft, id, round));
  }

  #probeAll(): void {
    this.retryAt = Number.POSITIVE_INFINITY;
    for (const id of this.#missing.keys()) {
      this.#inflight++;
      void this.#probe(id, this.#addresses[id] as Address);
    }
  }

  async #probe(id: NodeId, address: Address): Promise<void> {
    const { groupId, transport, scheduleStep } = this.#host;
    try {
      const identity = (await transport.probe?.(address, id))?.get(groupId);
      const reason = this.#foreignData(id, address, identity);
      const contest = this.#otherStorage(id, address, identity);
      if (contest === undefined) this.#contested.delete(id);
      else this.#contested.add(id);
      const tooOld =
        identity && validateMemberVersion({ id, commandVersion: identity.commandVersion }, this.#configuration);
      if (tooOld !== undefined) this.#rejection = tooOld;
      else if (reason !== undefined) this.#reject(id, reason);
      else if (contest !== undefined) this.#missing.set(id, contest);
      else if (this.#isUnknown(id, identity))
        this.#missing.set(id, `${address} did not report which cluster its data belongs to; ${UPGRADE}`);
      else this.#missing.delete(id);
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error);
      if (error instanceof InvalidArgumentError) this.#rejection = error;
      else if (error instanceof ChannelError && error.code === 'RAFT_CHANNEL_REFUSED') this.#reject(id, reason);
      else this.#missing.set(id, reason);
    }
    this.#inflight--;
    scheduleStep();
  }

  /**
   * Rejects a new member that has a log but no cluster UUID. The log may come from another cluster and still match this
   * one by index and term. Nodes with a different UUID are already rejected by the handshake.
   *
   * This also rejects a former founder of this cluster that crashed before it stored its commit index (see
   * `stored-commit.ts`), because its UUID is then uncommitted again. The handshake then cannot tell it
   * from another cluster's founder. Wiping it is safe, because a nonmember has no data that the cluster needs.
   */
  #foreignData(id: NodeId, address: Address, identity: MemberIdentity | undefined): string | undefined {
    const isMember = membersOf(this.#configuration).has(id);
    if (isMember || identity?.hasLog !== true || identity.clusterUuid !== '') return undefined;
    if (this.#configuration.clusterUuid === undefined) return undefined;
    return (
      `${address} has data from a cluster that cannot be identified, because the node stopped right after its cluster ` +
      `formed or an early version wrote the data; ${describeWipe(this.#host.groupId)}, as a joining node`
    );
  }

  /**
   * Whether a new member failed to report its identity. It is either still starting, or runs a version that cannot
   * report whose data it holds. Existing members are exempt, to allow rolling upgrades.
   */
  #isUnknown(id: NodeId, identity: MemberIdentity | undefined): boolean {
    const { clusterUuid } = this.#configuration;
    return identity === undefined && clusterUuid !== undefined && !membersOf(this.#configuration).has(id);
  }

  /** Describes a node that has a member's ID but a different store ID, while the real member seems to be connected. */
  #otherStorage(id: NodeId, address: Address, identity: MemberIdentity | undefined): string | undefined {
    const [recorded = '', found = ''] = [this.#configuration.stores[id], identity?.storeId];
    const endpoint = this.#host.transport.reachedAt?.(id);
    const raft = this.#raft;
    const isResponsive = raft.isResponsive(id, this.#now) && raft.progress.get(id)?.hasOtherStorage === false;
    const isPresent = endpoint !== undefined || id === raft.leaderId || isResponsive;
    if (recorded === '' || found === '' || recorded === found || !isPresent) return undefined;
    const where = endpoint ?? this.#configuration.addresses[id];
    return `${address} has a different storage id than the existing member at ${where}`;
  }

  #reject(id: NodeId, reason: string): void {
    this.#missing.set(id, reason);
    this.#rejection = this.#unreachable();
  }

  #unreachable(): MembershipError {
    // Omit members whose first probe is still in flight, because one rejection fails the change immediately.
    const known = [...this.#missing].filter(([, reason]) => reason !== NOT_PROBED);
    const all = known.map(([id, reason]) => `node ${id} cannot be reached: ${reason}`);
    return new MembershipError('RAFT_MEMBER_UNREACHABLE', `${all.join('; ')}; nothing was changed`);
  }
}
