import type { NodeId } from '@raft/core';
import type { Context } from '../shared/context.js';
import type { LeadershipGuard } from '../guards/leadership-guard.js';
import { idsOf } from '../sources/members.js';
import type { Members } from '../sources/members.js';
import { mayPromote } from '../rules/plan.js';
import type { MemberFacts } from '../rules/plan.js';
import type { Report, RosterEntry } from '../shared/report.js';

export interface Reporter {
  readonly report: Report;
  readonly at: number;
  readonly firstAt: number;
}

export const staysForNow = ({ state, isDraining }: Report): boolean => state === 'running' || isDraining;

/** A leader's observations of the members and applicants during its term. */
export class MemberHealth {
  readonly #context: Context;
  readonly #members: Members;
  readonly #guard: LeadershipGuard;
  readonly #since: number;
  /** The leader that this node followed last, and when it last heard from it. */
  readonly #previous: { readonly id: NodeId; readonly contactAt: number } | undefined;
  /** The latest report of each member and applicant in this term, including this node's. */
  readonly #reporters = new Map<NodeId, Reporter>();
  readonly #currentSince = new Map<NodeId, number>();
  /** When each member was last found to have been silent for an election timeout. */
  readonly #silentAt = new Map<NodeId, number>();
  /** When an instance last arrived or announced its departure. */
  #changedAt: number;
  #observedAt: number;
  /** When this process last resumed. A sole voter keeps its term through a pause, which says nothing about the others. */
  #resumedAt = Number.NEGATIVE_INFINITY;

  constructor(context: Context, members: Members, guard: LeadershipGuard, previousId: NodeId | undefined) {
    this.#context = context;
    this.#members = members;
    this.#guard = guard;
    this.#since = this.#changedAt = this.#observedAt = context.clock.now();
    // After a long outage, the previous leader gets time to reconnect like any other voter.
    const contactAt = Math.max(context.control.raft.leaderContactAt, this.#since - context.timing.idleMs);
    this.#previous = previousId === undefined ? undefined : { id: previousId, contactAt };
  }

  /** Whether the report comes from a second process that uses the id of a live member. */
  isImpostor({ id, storeId }: Report): boolean {
    const { clock, control, timing } = this.#context;
    const progress = control.raft.progress.get(id);
    if (progress?.hasAnswered !== true || progress.removedBy !== undefined) return false;
    return progress.storeId !== storeId && clock.now() - progress.contactAt < timing.responsiveMs;
  }

  /**
   * Whether the member has restarted at an address that is not in the configuration yet. Until it is, the other voters
   * may be waiting for a connection to the old one, so a deploy that stopped the leader now would pause writes. The time
   * is limited because the configuration keeps an old address that still works.
   */
  isMoving({ id, address }: Report): boolean {
    const { clock, control, timing } = this.#context;
    const stored = control.raft.configuration.addresses[id];
    const { firstAt = this.#since } = this.#reporters.get(id) ?? {};
    const current = control.reachedAt(id) ?? (id === this.#context.id ? stored : address);
    return current !== stored && clock.now() - firstAt < timing.warnAfterMs;
  }

  record(report: Report): void {
    const { clock, control, wake } = this.#context;
    const at = clock.now();
    const before = this.#reporters.get(report.id);
    const isNew = before?.report.incarnation !== report.incarnation;
    this.#reporters.set(report.id, { report, at, firstAt: isNew ? at : before.firstAt });
    if (!isNew && before.report.state === report.state && before.report.isDraining === report.isDraining) return;
    this.#changedAt = at;
    // The next decision waits for the members to respond again.
    control.heartbeatSoon();
    if (isNew) this.#currentSince.delete(report.id);
    wake();
  }

  entries(): RosterEntry[] {
    const { clock, control, id: self } = this.#context;
    const { configuration, progress } = control.raft;
    return idsOf(configuration).map((id) => {
      const {
        address = configuration.addresses[id] ?? '',
        state = 'running',
        hasDirectory = false,
        stopsFirst = false,
      } = this.#known(id) ?? {};
      const { hasAnswered = false, contactAt = 0 } = progress.get(id) ?? {};
      const lastContactMs = hasAnswered ? Math.max(0, Math.round(clock.now() - contactAt)) : null;
      const isVoter = configuration.voters.includes(id) || configuration.outgoing.includes(id);
      const role = isVoter ? 'voter' : 'learner';
      const label = this.#members.labelOf(id);
      const zone = this.#members.zoneOf(id);
      const entry = {
        id,
        address,
        label,
        zone,
        state,
        hasDirectory,
        stopsFirst,
        isAutomatic: this.#members.isAutomatic(id),
      };
      return id === self ? { ...entry, role: 'leader', lastContactMs: 0 } : { ...entry, role, lastContactMs };
    });
  }

  observe(now: number): void {
    const { control, timing } = this.#context;
    if (now - this.#observedAt >= timing.deadMs) this.#resumedAt = now;
    this.#observedAt = now;
    const ids = idsOf(control.raft.configuration);
    for (const [id, { at }] of this.#reporters) {
      if (now - at > timing.warnAfterMs && !ids.includes(id)) this.#reporters.delete(id);
    }
    for (const times of [this.#currentSince, this.#silentAt]) {
      for (const id of times.keys()) if (!ids.includes(id)) times.delete(id);
    }
    for (const id of ids) {
      const reportedAt = this.#reporters.get(id)?.at ?? this.#since;
      const contactAt = control.raft.progress.get(id)?.contactAt ?? reportedAt;
      if (contactAt - Math.max(reportedAt, this.#resumedAt) > timing.warnAfterMs) {
        this.#members.forget(id);
        this.#reporters.delete(id);
      }
      if (now - contactAt >= timing.idleMs) this.#silentAt.set(id, now);
      if (!this.#isCurrent(id, now)) this.#currentSince.delete(id);
      else if (!this.#currentSince.has(id)) this.#currentSince.set(id, now);
    }
  }

  isEphemeral(id: NodeId): boolean {
    return this.#members.isAutomatic(id) && !this.#known(id)?.hasDirectory;
  }

  members(now: number): MemberFacts[] {
    const { control, timing } = this.#context;
    const members = idsOf(control.raft.configuration).map((id) => this.#member(id, now, timing.deadMs));
    // Replacing a voter that was only paused costs little, because it stays a member. Giving up on one without a
    // successor can cost the cluster its data, so that takes longer.
    if (!members.some(mayPromote)) return members;
    return members.map((one) => (one.isVoter ? this.#member(one.id, now, timing.replaceMs) : one));
  }

  /** Whether the instances that were stopped together have all had time to announce it. */
  isQuiet(now: number): boolean {
    return now - this.#changedAt >= this.#context.timing.stableMs;
  }

  /** The running instances that are not members and have reported recently. */
  applicants(): Reporter[] {
    const { clock, control, timing } = this.#context;
    const members = idsOf(control.raft.configuration);
    return [...this.#reporters.values()].filter(
      ({ report, at }) => !members.includes(report.id) && staysForNow(report) && clock.now() - at < timing.deadMs,
    );
  }

  /** The leader stops last, because the other stopping members are waiting for its response. */
  hasWaitingMembers(): boolean {
    const { clock, id, timing } = this.#context;
    return [...this.#reporters.values()].some(
      ({ report, at }) =>
        report.id !== id && report.state === 'stopping' && !report.isDraining && clock.now() - at < timing.idleMs,
    );
  }

  #known(id: NodeId): Pick<Report, 'address' | 'state' | 'hasDirectory' | 'stopsFirst'> | undefined {
    return this.#reporters.get(id)?.report ?? this.#members.get(id);
  }

  #isCurrent(id: NodeId, now: number): boolean {
    const { control, timing } = this.#context;
    const reportedAt = this.#reporters.get(id)?.at ?? Number.NEGATIVE_INFINITY;
    return control.raft.hasCaughtUp(id) && (now - reportedAt < timing.deadMs || !this.#members.isAutomatic(id));
  }

  #member(id: NodeId, now: number, deadMs: number): MemberFacts {
    const { control, settings, timing } = this.#context;
    const { addresses, voters } = control.raft.configuration;
    const isLeader = id === this.#context.id;
    const { contactAt = now, hasAnswered = isLeader, priority = 1 } = control.raft.progress.get(id) ?? {};
    const {
      leaves = false,
      willLeave = false,
      mayReturn = false,
      isDraining = false,
      isUrgent = false,
    } = this.#reporters.get(id)?.report ?? {};
    const { state = 'running' } = this.#known(id) ?? {};
    const silentMs = now - contactAt;
    // The previous leader has been silent since before the election, unless it has responded to this one.
    const silentSince = !hasAnswered && id === this.#previous?.id ? this.#previous.contactAt : contactAt;
    const isDead = now - silentSince >= deadMs || state === 'stopped';
    const hasTimedOut =
      Math.min(silentMs, now - this.#resumedAt) >= settings.removeAfterMs && this.#guard.mayForget(contactAt);
    const hasAddress = ({ report, at }: Reporter): boolean =>
      report.id !== id && report.address === addresses[id] && at > contactAt;
    const isExpired = isDead && (hasTimedOut || [...this.#reporters.values()].some(hasAddress));
    const isVoter = voters.includes(id);
    // A stopped scratch member is kept only for its vote, and only until it is clear that it has been scaled away.
    const hasLeft = state === 'stopped' && this.#context.ephemeral && this.isEphemeral(id) && (isExpired || !isVoter);
    const { firstAt = now } = this.#reporters.get(id) ?? {};
    return {
      id,
      zone: this.#members.zoneOf(id),
      isLeader,
      priority,
      isUrgent,
      isDraining,
      isDead,
      isExpired,
      isVoter,
      mayReturn: mayReturn && !hasLeft,
      isAutomatic: this.#members.isAutomatic(id),
      intent: state === 'running' ? 'stay' : leaves || hasLeft ? 'leave' : willLeave ? 'retire' : 'stop',
      isResponsive: !isDead && hasAnswered && silentMs < timing.responsiveMs && contactAt >= this.#changedAt,
      isCurrent: this.#isCurrent(id, now),
      isStable: now - (this.#currentSince.get(id) ?? now) >= timing.stableMs,
      isProven: now - Math.max(firstAt, this.#silentAt.get(id) ?? firstAt) >= timing.provenMs,
    };
  }
}
