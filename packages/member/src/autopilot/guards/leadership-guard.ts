import type { Address, NodeId } from '@raft/core';
import { idsOf } from '../sources/members.js';
import type { Report, Roster } from '../shared/report.js';
import type { Restart } from './restart.js';
import type { Sources } from '../sources/sources.js';
import { lastSafeAt, mayResume } from '../rules/suspension.js';

const never = Number.NEGATIVE_INFINITY;

/** Keeps an ephemeral instance from leading while others may be healing its cluster. `suspension.ts` has the argument. */
export class LeadershipGuard {
  readonly isEnabled: boolean;
  readonly #sources: Sources;
  readonly #restart: Restart;
  /** When each address last responded to this instance or its leader, without reporting a rival cluster. */
  readonly #heardAt = new Map<Address, number>();
  /** The members that discovery has listed. */
  #listed = new Set<NodeId>();
  /** When `#listed` last included every member. */
  #allListedAt: number;
  #safeAt: number;
  /** When the evidence was last old enough for the others to have healed. Cleared when this instance resumes. */
  #overdueAt: number | undefined;
  #suspendedAt: number | undefined;
  #hasLogged = false;

  constructor(sources: Sources, restart: Restart) {
    const { clock, ephemeral, settings } = sources.context;
    this.#sources = sources;
    this.isEnabled = ephemeral && settings.bootstrapExpect > 0;
    this.#restart = restart;
    this.#allListedAt = clock.now();
    // A restart is like a pause of unknown length.
    this.#safeAt = restart.isPending ? never : clock.now();
  }

  /**
   * Whether a member that has been silent since `contactAt` may be removed. A short `removeAfterMs` must not prevent a
   * suspension.
   */
  mayForget(contactAt: number): boolean {
    return !this.isEnabled || this.#safeAt > contactAt + this.#sources.context.timing.idleMs;
  }

  /** Records a response as evidence. A new instance at a member's address counts, since that member must be gone. */
  receiveResponse(address: Address, report: Report, askedAt: number): void {
    const { raft } = this.#sources.context.control;
    const { clusterUuid } = report.formation ?? report;
    // A survivor of an earlier cluster is waiting for this one to have a leader.
    const isBehind = report.hasLog && report.lastIndex < raft.lastIndex;
    const isWaiting = isBehind && report.formation === null && report.leaderAddress === '';
    if (clusterUuid === '' || clusterUuid === raft.clusterUuid || isWaiting) this.#hear(address, askedAt);
  }

  receiveRoster({ members }: Roster, askedAt: number): void {
    for (const { id, lastContactMs } of members)
      if (lastContactMs !== null) this.#hear(this.#addressOf(id), askedAt - lastContactMs);
  }

  /** Called while this node has no cluster that it could lead, and when it gets a new one. */
  reset(now: number): void {
    this.#safeAt = now;
    this.#overdueAt = this.#suspendedAt = undefined;
    this.#hasLogged = false;
    this.#sources.context.control.forbidLeading(undefined);
  }

  step(now: number): void {
    if (!this.isEnabled) return;
    const { context, lookups, members, occupants } = this.#sources;
    const { control, settings, timing } = context;
    control.expectHealing();
    for (const [address, at] of this.#heardAt) if (now - at > timing.goneMs) this.#heardAt.delete(address);
    if (control.raft.lastIndex === 0) return this.reset(now);
    for (const [id, { hasAnswered, contactAt }] of control.raft.progress)
      if (hasAnswered) this.#hear(this.#addressOf(id), contactAt);

    const ids = idsOf(control.raft.configuration);
    const { listedAt } = lookups;
    const listedIds = new Set([...listedAt.keys()].map((address) => occupants.at(address)));
    this.#listed = new Set(ids.filter((id) => this.#listed.has(id) || listedIds.has(id)));
    const healers = ids
      .filter((id) => members.isAutomatic(id) && !members.hasStopped(id) && !members.get(id)?.hasDirectory)
      .map((id) => this.#addressOf(id));
    const missing = healers.filter((address) => this.#isSilent(address, now));
    if (this.#listed.size === ids.length) this.#allListedAt = now;
    if (missing.length > 0 || this.#listed.size < ids.length) this.#inquire(missing, now);

    // Fact (b) holds from the first listing on, which a DNS cache can delay. So an instance that has found itself in one
    // lookup never suspends.
    if (settings.completeDiscovery && this.#listed.has(context.id)) {
      this.#safeAt = now;
      this.#overdueAt = undefined;
    }
    // Check this before taking new evidence, which says nothing about what happened during a pause.
    if (now - this.#safeAt >= timing.goneMs) this.#overdueAt = now;
    const evidence = {
      heardAt: healers.map((address) => this.#lastHeard(address, now)),
      listings: [...listedAt].map(([address, at]) => ({ listedAt: at, heardAt: this.#lastHeard(address, now) })),
      wasListed: [...this.#listed].some((id) => !this.#isSilent(this.#addressOf(id), now)),
    };
    this.#safeAt = Math.max(this.#safeAt, lastSafeAt(evidence, now));
    const obstacle = this.#restart.obstacle(now);
    if (obstacle !== undefined) return control.forbidLeading(obstacle);
    if (now - this.#safeAt >= timing.suspendMs) {
      const cause = lookups.latest === undefined ? 'is failing' : 'lists no instance that this one can reach';
      return this.#suspend(`${missing.join(', ')}, and discovery ${cause}`, now);
    }
    if (this.#overdueAt !== undefined) {
      const unknown = this.#unknown(now);
      const comeback = { missesMember: missing.length > 0, safeMs: now - this.#overdueAt, unknown: unknown.length };
      if (!mayResume(comeback, settings.bootstrapExpect, timing))
        return this.#suspend([...new Set([...missing, ...unknown])].join(', '), now);
    }
    /** @event cluster_resumed The node may lead again after `cluster_suspended`. */
    if (this.#hasLogged) context.log('info', 'cluster_resumed', 'this instance may lead its cluster again');
    this.reset(this.#safeAt);
  }

  /** A follower makes no lookups once it has seen every member listed, until a member is missing. */
  #inquire(missing: readonly Address[], now: number): void {
    const { context, contacts, lookups, occupants } = this.#sources;
    const { idleMs, scanMs, searchMs } = context.timing;
    // A new member is usually listed within seconds, or never.
    lookups.start(missing.length > 0 || now - this.#allListedAt < scanMs ? searchMs : scanMs);
    const unidentified = (lookups.latest ?? []).filter((address) => occupants.at(address) === undefined);
    for (const address of [...missing, ...unidentified]) contacts.poll(address, idleMs);
  }

  /** See `Comeback.unknown`. */
  #unknown(now: number): Address[] {
    const { contacts, lookups, occupants } = this.#sources;
    const vacant = new Set([...contacts.refusing(), ...occupants.removed]);
    return lookups.recent.filter((address) => this.#isSilent(address, now) && !vacant.has(address));
  }

  #suspend(silent: string, now: number): void {
    const { control, log, timing } = this.#sources.context;
    const reason = `the cluster is suspended, because other instances may heal it: no response from ${silent}`;
    control.forbidLeading(reason);
    this.#suspendedAt ??= now;
    // Nothing is wrong if another voter takes over, or if this process was only paused or restarted.
    const unledMs = now - Math.max(this.#suspendedAt, control.raft.leaderContactAt);
    if (this.#hasLogged || unledMs < (this.#restart.isPending ? timing.warnAfterMs : timing.replaceMs)) return;
    this.#hasLogged = true;
    /**
     * @event cluster_suspended The instance [has stopped leading](docs/operations/healing.md#suspension). Fix the
     * network or DNS, or remove dead machines from discovery.
     */
    log('error', 'cluster_suspended', reason);
  }

  #addressOf(id: NodeId): Address {
    const { address, control, id: self } = this.#sources.context;
    return id === self ? address : (control.raft.configuration.addresses[id] ?? '');
  }

  #hear(address: Address, at: number): void {
    if (this.isEnabled && address !== '') this.#heardAt.set(address, Math.max(at, this.#heardAt.get(address) ?? never));
  }

  #lastHeard(address: Address, now: number): number {
    const { context, occupants } = this.#sources;
    const aliases = [address, this.#addressOf(occupants.at(address) ?? '')];
    return Math.max(...aliases.map((one) => (one === context.address ? now : (this.#heardAt.get(one) ?? never))));
  }

  #isSilent(address: Address, now: number): boolean {
    return now - this.#lastHeard(address, now) >= this.#sources.context.timing.deadMs;
  }
}
