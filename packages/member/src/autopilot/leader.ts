import type { Address, NodeId, Term } from '@raft/core';
import type { Contacts } from './contacts.js';
import { messageOf } from './context.js';
import type { Context } from './context.js';
import type { Lookups } from './lookups.js';
import { idsOf } from './members.js';
import type { Members } from './members.js';
import { hasJoined, mayPromote, mayStop, planOf, successorOf, withCaretakers } from './plan.js';
import type { Member, Plan, Situation } from './plan.js';
import type { Report, Roster, RosterEntry } from './report.js';

interface Reporter {
  readonly report: Report;
  readonly at: number;
  readonly firstAt: number;
}

/** Observes the members during one term of leadership, and carries out the decisions of `plan.ts`. */
export class Leader {
  readonly term: Term;
  readonly #context: Context;
  readonly #contacts: Contacts;
  readonly #lookups: Lookups;
  readonly #members: Members;
  readonly #since: number;
  /** The leader that this node followed last, and when it last heard from it. */
  readonly #previous: { readonly id: NodeId; readonly contactAt: number } | undefined;
  /** The latest report of each member and applicant in this term, including this node's. */
  readonly #reporters = new Map<NodeId, Reporter>();
  readonly #currentSince = new Map<NodeId, number>();
  readonly #loggedRefusals = new Set<NodeId>();
  /** When an instance last arrived or announced its departure. */
  #changedAt: number;
  /** When this leader first reported that it is leaving. */
  #leavingSince: number | undefined;
  #isBusy = false;
  #retryAt = 0;

  constructor(
    context: Context,
    contacts: Contacts,
    lookups: Lookups,
    members: Members,
    previousId: NodeId | undefined,
  ) {
    this.term = context.control.raft.term;
    this.#context = context;
    this.#contacts = contacts;
    this.#lookups = lookups;
    this.#members = members;
    this.#since = this.#changedAt = context.clock.now();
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

  record(report: Report): void {
    const { clock, control, id, wake } = this.#context;
    const at = clock.now();
    if (report.id === id && report.leaves) this.#leavingSince ??= at;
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

  /** Returns the roster, with the response to the instance that sent `report`. */
  rosterFor(report: Report): Omit<Roster, 'otherClusters'> {
    const { control, id: self } = this.#context;
    const situation = this.#situation();
    const member = situation.members.find(({ id }) => id === report.id);
    // A change in progress may be based on what the instance reported earlier, and may not be committed.
    const isSettled = !this.#isBusy && control.canChange;
    const isDone = member === undefined || mayStop(situation, member);
    const mustWait = report.id === self && this.#hasWaitingMembers();
    return {
      index: control.raft.configurationIndex,
      members: this.entries(),
      hasJoined: isSettled && member !== undefined && !this.isImpostor(report) && hasJoined(situation, member),
      mayStop: isSettled && !staysForNow(report) && isDone && !mustWait,
      refusal: (member === undefined || this.isImpostor(report) ? this.#refusalOf(report) : undefined) ?? '',
    };
  }

  entries(): RosterEntry[] {
    const { clock, control, id: self } = this.#context;
    const { configuration, progress } = control.raft;
    return idsOf(configuration).map((id) => {
      const {
        address = configuration.addresses[id] ?? '',
        state = 'running',
        hasDirectory = false,
      } = this.#known(id) ?? {};
      const { hasAnswered = false, contactAt = 0 } = progress.get(id) ?? {};
      const lastContactMs = hasAnswered ? Math.max(0, Math.round(clock.now() - contactAt)) : null;
      const isVoter = configuration.voters.includes(id) || configuration.outgoing.includes(id);
      const role = isVoter ? 'voter' : 'learner';
      const label = this.#members.labelOf(id);
      const entry = { id, address, label, state, hasDirectory, isAutomatic: this.#members.isAutomatic(id) };
      return id === self ? { ...entry, role: 'leader', lastContactMs: 0 } : { ...entry, role, lastContactMs };
    });
  }

  step(now: number): void {
    const { control, timing } = this.#context;
    control.wake();
    this.#observe(now);
    this.#patrol(now);
    const { voters } = control.raft.configuration;
    const isEphemeral = (id: NodeId): boolean => this.#members.isAutomatic(id) && !this.#known(id)?.hasDirectory;
    control.allowContinuingAlone(voters.every(isEphemeral));
    const applicants = this.#applicants();
    // Calling back shows that the applicant has advertised an address at which it can be reached.
    for (const { report } of applicants) this.#contacts.poll(report.address, timing.searchMs);
    if (this.#isBusy || now < this.#retryAt || !control.canChange) return;
    const situation = this.#situation();
    const successor = successorOf(situation);
    if (successor !== undefined) return void this.#run(() => this.#transfer(successor.id));
    const plan = planOf(situation);
    const admitted = applicants.filter((applicant) => this.#admits(applicant, now)).map(({ report }) => report);
    if (plan.promote.length + plan.demote.length + plan.remove.length + admitted.length > 0)
      void this.#run(() => this.#change(plan, admitted));
  }

  #observe(now: number): void {
    const { control, timing } = this.#context;
    const ids = idsOf(control.raft.configuration);
    for (const [id, { at }] of this.#reporters) {
      if (now - at <= timing.alarmMs || ids.includes(id)) continue;
      this.#reporters.delete(id);
      this.#loggedRefusals.delete(id);
    }
    for (const id of this.#currentSince.keys()) if (!ids.includes(id)) this.#currentSince.delete(id);
    for (const id of ids) {
      const reportedAt = this.#reporters.get(id)?.at ?? this.#since;
      const contactAt = control.raft.progress.get(id)?.contactAt ?? reportedAt;
      if (contactAt - reportedAt > timing.alarmMs) {
        this.#members.forget(id);
        this.#reporters.delete(id);
      }
      if (!this.#isCurrent(id, now)) this.#currentSince.delete(id);
      else if (!this.#currentSince.has(id)) this.#currentSince.set(id, now);
    }
  }

  /** Looks for other clusters, and for a successor, at the addresses that no live member has. */
  #patrol(now: number): void {
    const { timing } = this.#context;
    const isLeaving = this.#leavingSince !== undefined;
    if (this.#leavingSince === undefined) this.#lookups.start(timing.patrolMs);
    else this.#lookups.start(this.#lookups.hasResultSince(this.#leavingSince) ? timing.searchMs : 0);
    for (const address of this.#unclaimed(now))
      this.#contacts.poll(address, isLeaving ? timing.searchMs : timing.deadMs);
  }

  #unclaimed(now: number): Address[] {
    const { address, control, timing } = this.#context;
    const live = [...control.raft.progress].filter(([, { contactAt }]) => now - contactAt < timing.deadMs);
    const taken = new Set([address, ...live.map(([id]) => control.raft.configuration.addresses[id])]);
    return (this.#lookups.latest ?? []).filter((other) => !taken.has(other));
  }

  /** Whether an instance that may want to join has responded, or is at an address that has just been listed. */
  #expectsApplicants(now: number): boolean {
    const since = this.#leavingSince;
    if (since === undefined) return false;
    if (!this.#lookups.hasResultSince(since) && now - since < this.#context.timing.searchMs) return true;
    return this.#unclaimed(now).some((address) => {
      const report = this.#respondent(address);
      if (report === undefined) return this.#lookups.isNew(address) && !this.#members.hasUsed(address);
      return !report.hasLog && report.state === 'running' && this.#refusalOf(report) === undefined;
    });
  }

  #known(id: NodeId): Pick<Report, 'address' | 'state' | 'hasDirectory'> | undefined {
    return this.#reporters.get(id)?.report ?? this.#members.get(id);
  }

  #isCurrent(id: NodeId, now: number): boolean {
    const { control, timing } = this.#context;
    const reportedAt = this.#reporters.get(id)?.at ?? Number.NEGATIVE_INFINITY;
    return control.raft.hasCaughtUp(id) && (now - reportedAt < timing.deadMs || !this.#members.isAutomatic(id));
  }

  #situation(): Situation {
    const { clock, control, settings, timing } = this.#context;
    const now = clock.now();
    let members = idsOf(control.raft.configuration).map((id) => this.#member(id, now, timing.deadMs));
    // Replacing a voter that was only paused costs little, because it stays a member. Giving up on one without a
    // successor can cost the cluster its data, so that takes longer.
    if (members.some(mayPromote))
      members = members.map((one) => (one.isVoter ? this.#member(one.id, now, timing.replaceMs) : one));
    const hasApplicants = this.#applicants().some(({ report }) => this.#refusalOf(report) === undefined);
    const expectsApplicants = this.#expectsApplicants(now);
    return { members: withCaretakers(members), targetVoters: settings.voters, hasApplicants, expectsApplicants };
  }

  #member(id: NodeId, now: number, deadMs: number): Member {
    const { control, settings, timing } = this.#context;
    const { addresses, voters } = control.raft.configuration;
    const isLeader = id === this.#context.id;
    const { contactAt = now, hasAnswered = isLeader } = control.raft.progress.get(id) ?? {};
    const {
      leaves = false,
      willLeave = false,
      isDraining = false,
      isUrgent = false,
    } = this.#reporters.get(id)?.report ?? {};
    const { state = 'running' } = this.#known(id) ?? {};
    const silentMs = now - contactAt;
    // The previous leader has been silent since before the election, unless it has responded to this one.
    const silentSince = !hasAnswered && id === this.#previous?.id ? this.#previous.contactAt : contactAt;
    const isDead = now - silentSince >= deadMs || state === 'stopped';
    const hasAddress = ({ report, at }: Reporter): boolean =>
      report.id !== id && report.address === addresses[id] && at > contactAt;
    return {
      id,
      isLeader,
      isUrgent,
      isDraining,
      isDead,
      isVoter: voters.includes(id),
      isAutomatic: this.#members.isAutomatic(id),
      intent: state === 'running' ? 'stay' : leaves ? 'leave' : willLeave ? 'retire' : 'stop',
      isResponsive: !isDead && hasAnswered && silentMs < timing.responsiveMs && contactAt >= this.#changedAt,
      isExpired: isDead && (silentMs >= settings.removeAfterMs || [...this.#reporters.values()].some(hasAddress)),
      isCurrent: this.#isCurrent(id, now),
      isStable: now - (this.#currentSince.get(id) ?? now) >= timing.stableMs,
    };
  }

  /** The running instances that are not members and have reported recently. */
  #applicants(): Reporter[] {
    const { clock, control, timing } = this.#context;
    const members = idsOf(control.raft.configuration);
    return [...this.#reporters.values()].filter(
      ({ report, at }) => !members.includes(report.id) && staysForNow(report) && clock.now() - at < timing.deadMs,
    );
  }

  #admits({ report, firstAt }: Reporter, now: number): boolean {
    const refusal = this.#refusalOf(report);
    if (refusal === undefined) return this.#respondent(report.address)?.incarnation === report.incarnation;
    if (now - firstAt >= this.#context.timing.alarmMs && !this.#loggedRefusals.has(report.id)) {
      this.#loggedRefusals.add(report.id);
      this.#context.log('warn', 'member_refused', `cannot add node ${report.id}: ${refusal}`);
    }
    return false;
  }

  #refusalOf(report: Report): string | undefined {
    const { id, address, commandVersion } = report;
    if (this.isImpostor(report)) return `another running instance has the id ${id}`;
    const tooOld = this.#context.control.validateVersion(id, commandVersion);
    if (tooOld !== undefined) return tooOld;
    const found = this.#respondent(address);
    if (found?.id === id) return undefined;
    const problem = found === undefined ? this.#contacts.problem([address]) : `${address} is node ${found.id}`;
    return problem && `the leader cannot reach it at its advertised address (${problem})`;
  }

  #respondent(address: Address): Report | undefined {
    return this.#contacts.responses().get(address);
  }

  /** The leader stops last, because the other stopping members are waiting for its response. */
  #hasWaitingMembers(): boolean {
    const { clock, id, timing } = this.#context;
    return [...this.#reporters.values()].some(
      ({ report, at }) =>
        report.id !== id && report.state === 'stopping' && !report.isDraining && clock.now() - at < timing.idleMs,
    );
  }

  async #run(action: () => Promise<void>): Promise<void> {
    const { clock, control, log, timing, wake } = this.#context;
    this.#isBusy = true;
    try {
      await action();
    } catch (error) {
      // Leadership changes and concurrent changes by an operator are routine. The next step decides again.
      this.#retryAt = clock.now() + timing.searchMs;
      if (control.raft.role === 'leader') log('info', 'membership_retry', `will retry: ${messageOf(error)}`);
    }
    this.#isBusy = false;
    wake();
  }

  async #transfer(id: NodeId): Promise<void> {
    const { log, node, timing } = this.#context;
    log('info', 'leadership_handover', `transferring leadership to node ${id}, because this node is stopping`);
    await node.transferLeadership(id, { timeoutMs: timing.deadMs });
  }

  async #change({ promote, demote, remove }: Plan, admitted: readonly Report[]): Promise<void> {
    const { control, log, settings, timing } = this.#context;
    const change = {
      add: promote.map(({ id }) => id),
      learners: [...demote, ...admitted].map(({ id }) => id),
      remove: remove.map(({ id }) => id),
      addresses: Object.fromEntries(admitted.map(({ id, address }) => [id, address])),
    };
    await control.change(change, { expected: control.raft.configurationIndex, timeoutMs: timing.deadMs });
    const voters = `${control.raft.configuration.voters.length} of ${settings.voters} voters`;
    for (const { id, address } of admitted) log('info', 'member_added', `added node ${id} at ${address} as a learner`);
    for (const { id } of promote) log('info', 'voters_changed', `promoted node ${id} to voter (${voters})`);
    for (const one of demote) log('info', 'voters_changed', `demoted node ${one.id}: ${reasonOf(one)} (${voters})`);
    for (const one of remove) log('info', 'member_removed', `removed node ${one.id}: ${reasonOf(one)} (${voters})`);
  }
}

const staysForNow = ({ state, isDraining }: Report): boolean => state === 'running' || isDraining;

function reasonOf({ intent, isDead }: Member): string {
  if (intent === 'leave' || intent === 'retire') return 'it is leaving';
  if (intent === 'stop') return isDead ? 'it has stopped' : 'it is stopping';
  return isDead ? 'it is not responding' : 'there are more voters than needed';
}
