import { InvalidArgumentError } from '@raft/core';
import type { Address, AutopilotStatus, CallOptions, MemberStatus, NodeId, Timer } from '@raft/core';
import { guardLogger, instrumentsOf } from '@raft/core/internal';
import type { MembershipManager } from '@raft/core/internal';
import { Alarms } from './alarms.js';
import { resolveAutopilotSettings } from './api.js';
import type { Autopilot, AutopilotOptions, HandoverOptions, StartAutopilot } from './api.js';
import { Contacts } from './contacts.js';
import { messageOf } from './context.js';
import type { Context } from './context.js';
import { Leader } from './leader.js';
import { idsOf, Members } from './members.js';
import { Newcomer } from './newcomer.js';
import { Readiness } from './readiness.js';
import { decodeReport, encodeReportResponse } from './report.js';
import type { Report, Roster, RunState } from './report.js';
import { timingOf } from './timing.js';

export const startAutopilot: StartAutopilot = (options) => new Pilot(options);

interface Handover {
  readonly leaves: boolean;
  readonly startedAt: number;
  readonly timeoutMs: number;
  readonly done: Promise<void>;
  readonly resolve: () => void;
}

/**
 * The loop of one instance. In the steady state, it reports to the leader once per election timeout and does nothing
 * else. Without a leader, it polls every address that it knows or discovers.
 */
class Pilot implements Autopilot, MembershipManager {
  readonly #context: Context;
  readonly #ephemeral: boolean;
  readonly #incarnation: number;
  readonly #contacts: Contacts;
  readonly #members: Members;
  readonly #newcomer: Newcomer;
  readonly #readiness: Readiness;
  readonly #alarms: Alarms;
  #leader: Leader | undefined;
  #state: RunState = 'running';
  #handover: Handover | undefined;
  #sequence = 0;
  #hasJoined = false;
  #mayStop = false;
  /** When this instance last knew of a live leader, was forming a cluster, or started. */
  #ledAt: number;
  /** The term and configuration, and since when they have been unchanged. */
  #epoch = { key: '', since: 0 };
  #timer: Timer | undefined;
  #isScheduled = false;
  #isClosed = false;

  constructor(options: AutopilotOptions) {
    const { connector, discover, random = Math.random } = options;
    const settings = resolveAutopilotSettings(options);
    const host = instrumentsOf(options.node)?.host;
    const control = host?.membership();
    if (host === undefined || control === undefined || control.manager !== undefined)
      throw new InvalidArgumentError('cannot start the autopilot: the node is not running, or already has one');
    const logger = options.logger === undefined ? host.logger : guardLogger(options.logger);
    const context: Context = {
      id: control.options.id,
      node: options.node as Context['node'],
      clock: host.clock,
      get address() {
        return options.address;
      },
      control,
      settings,
      random,
      get timing() {
        return timingOf(control.options.electionTimeoutMs);
      },
      randomId: () => Math.floor(random() * 2 ** 48),
      log: (level, event, message, error) => logger(level, message, error === undefined ? { event } : { event, error }),
      wake: () => this.#wake(),
    };
    this.#context = context;
    this.#ephemeral = options.ephemeral;
    this.#incarnation = context.randomId();
    this.#ledAt = context.clock.now();
    const receive = (response: Report, request: Report): void => this.#receiveResponse(response, request);
    this.#contacts = new Contacts(context, { connector, discover, receive, report: () => this.#report() });
    this.#members = new Members(context);
    this.#newcomer = new Newcomer(context, this.#contacts);
    this.#readiness = new Readiness(context);
    this.#alarms = new Alarms(context);
    control.manager = this;
    control.updatePeers();
    context.node.on('role', context.wake);
    context.node.on('membership', context.wake);
    this.#wake();
  }

  // The host's calls

  ready(options: CallOptions = {}): Promise<void> {
    return this.#readiness.wait(options, () => this.#waitingFor() ?? 'the leader to respond');
  }

  beginHandOver(): void {
    if (this.#state === 'running') this.#state = 'stopping';
    this.#readiness.close();
    this.#wake();
  }

  handOver({ leave = false, timeoutMs = this.#context.timing.alarmMs }: HandoverOptions = {}): Promise<void> {
    if (this.#handover !== undefined || this.#isClosed) return this.#handover?.done ?? Promise.resolve();
    let resolve!: () => void;
    const done = new Promise<void>((settle) => (resolve = settle));
    const startedAt = this.#context.clock.now();
    this.#handover = { leaves: leave || this.#ephemeral, startedAt, timeoutMs, done, resolve };
    this.#state = 'stopping';
    this.#readiness.close();
    this.#wake();
    return done;
  }

  // The node's calls

  status(): AutopilotStatus {
    const { control, settings } = this.#context;
    const hasCluster = control.raft.lastIndex > 0 || this.#newcomer.joining !== '';
    let phase: AutopilotStatus['phase'] = this.#newcomer.isForming ? 'forming' : hasCluster ? 'joining' : 'discovering';
    if (this.#state !== 'running') phase = 'stopping';
    else if (this.#isMember) phase = 'member';
    const reported = this.#roster?.otherClusters ?? 0;
    return {
      phase,
      waitingFor: this.#waitingFor(),
      targetVoters: settings.voters,
      otherClusters: Math.max(this.#alarms.otherClusters, reported),
      members: this.#memberStatuses(),
    };
  }

  respond(request: Uint8Array, from: NodeId): Uint8Array {
    const report = decodeReport(request);
    if (report.id !== from) throw new InvalidArgumentError(`node ${from} cannot report for node ${report.id}`);
    const leader = this.#receive(report) ? this.#currentLeader() : undefined;
    const roster = leader && { ...leader.rosterFor(report), otherClusters: this.#alarms.otherClusters };
    return encodeReportResponse({ ...this.#report(), roster: roster ?? null });
  }

  addressOf(id: NodeId): Address | undefined {
    return this.#members.get(id)?.address;
  }

  hasLeft(id: NodeId): boolean {
    return this.#members.hasLeft(id);
  }

  isAbsent(id: NodeId): boolean {
    // Until it has joined, an instance has an outdated configuration, and `#alarms` reports its problems.
    if (this.#state !== 'running' || !this.#isMember) return true;
    const member = this.#memberStatuses().find((status) => status.id === id);
    if (member === undefined || this.hasLeft(id) || (this.#members.get(id)?.state ?? 'running') !== 'running')
      return true;
    // A member that moves to another worker process announces nothing, so a brief silence is routine too.
    const { clock, timing } = this.#context;
    return (member.lastContactMs ?? clock.now() - this.#epoch.since) < timing.deadMs;
  }

  stop(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
    this.#contacts.close();
    this.#readiness.close();
    this.#handover?.resolve();
  }

  // Reports

  #report(): Report {
    const { address, clock, control, id } = this.#context;
    const { raft } = control;
    const { leaves = false, startedAt = Number.POSITIVE_INFINITY, timeoutMs = 0 } = this.#handover ?? {};
    const { view, viewId, formation, confirmed } = this.#newcomer.report();
    return {
      view,
      viewId,
      formation,
      confirmed,
      id,
      address,
      leaves,
      storeId: control.storeId,
      commandVersion: control.options.commandVersion ?? 0,
      incarnation: this.#incarnation,
      sequence: ++this.#sequence,
      clusterUuid: this.#clusterUuid,
      hasLog: raft.lastIndex > 0,
      term: raft.term,
      leaderAddress: this.#leaderAddress() ?? '',
      state: this.#state,
      isUrgent: clock.now() >= startedAt + timeoutMs / 2,
      roster: null,
    };
  }

  /** Takes note of a request or a response. Returns whether it comes from another instance of this cluster. */
  #receive(report: Report): boolean {
    const { control, id } = this.#context;
    const { raft } = control;
    if (report.id === id) return false;
    if (raft.lastIndex === 0) {
      this.#newcomer.receive(report);
      if (report.formation !== null) this.#wake();
    }
    const [own, other] = [this.#clusterUuid, report.clusterUuid];
    if (own === '' || other === '' ? !idsOf(raft.configuration).includes(report.id) : own !== other) {
      if (raft.clusterUuid !== '' && other !== '' && report.hasLog) this.#alarms.otherCluster(report);
      return false;
    }
    const leader = this.#currentLeader();
    if (leader?.isImpostor(report) !== true && this.#members.record(report)) leader?.record(report);
    return true;
  }

  #receiveResponse(response: Report, request: Report): void {
    const { roster, term } = response;
    // A deposed leader does not know whether its successor counts on this instance.
    if (!this.#receive(response) || roster === null || term < this.#context.control.raft.term) return;
    this.#members.recordRoster(roster);
    this.#ledAt = this.#context.clock.now();
    this.#follow(roster, request);
  }

  #follow({ hasJoined, mayStop, members }: Omit<Roster, 'otherClusters'>, request: Report): void {
    if (hasJoined) this.#hasJoined = true;
    else if (!members.some(({ id }) => id === request.id)) this.#hasJoined = this.#readiness.isReady = false;
    this.#mayStop ||= mayStop;
  }

  get #clusterUuid(): string {
    return this.#context.control.raft.clusterUuid || this.#newcomer.joining;
  }

  get #isMember(): boolean {
    return this.#hasJoined && this.#readiness.isReady;
  }

  /** The roster, unless it is outdated. */
  get #roster(): Roster | undefined {
    const { clock, timing } = this.#context;
    const { latest } = this.#members;
    return latest !== undefined && clock.now() - latest.at < timing.deadMs ? latest.roster : undefined;
  }

  #currentLeader(): Leader | undefined {
    const { role, term } = this.#context.control.raft;
    if (role !== 'leader' || this.#state === 'stopped') return (this.#leader = undefined);
    if (this.#leader?.term !== term) this.#leader = new Leader(this.#context, this.#contacts, this.#members);
    return this.#leader;
  }

  /** The address of the leader that this node is following, unless that leader has been silent. */
  #leaderAddress(): Address | undefined {
    const { address, clock, control, id, timing } = this.#context;
    const { configuration, leaderContactAt, leaderId } = control.raft;
    if (leaderId === id) return address;
    if (leaderId === undefined || clock.now() - leaderContactAt > timing.idleMs) return undefined;
    return control.reachedAt(leaderId) ?? this.addressOf(leaderId) ?? configuration.addresses[leaderId];
  }

  // Steps

  #wake(): void {
    if (this.#isScheduled || this.#isClosed) return;
    this.#isScheduled = true;
    this.#context.clock.defer(() => this.#run());
  }

  #run(): void {
    const { clock, log, timing } = this.#context;
    this.#isScheduled = false;
    this.#timer?.cancel();
    if (this.#isClosed || this.#state === 'stopped') return;
    const now = clock.now();
    try {
      this.#step(now);
    } catch (error) {
      log('error', 'autopilot_failed', `internal error in automatic membership: ${messageOf(error)}`, error);
    }
    const isIdle = this.#isMember && this.#state === 'running';
    const delayMs = isIdle ? timing.idleMs / (this.#leader === undefined ? 2 : 10) : timing.busyMs;
    if (!this.#isClosed) this.#timer = clock.setTimer(now + delayMs, () => this.#wake());
  }

  #step(now: number): void {
    const { control, timing } = this.#context;
    const { raft } = control;
    // The time that it took to find the other founders does not count as time without a leader.
    if (this.#newcomer.isForming) this.#ledAt = now;
    if (raft.lastIndex === 0) this.#newcomer.step(this.#report(), now);
    else this.#newcomer.finish();
    const leader = this.#currentLeader();
    const leaderAddress = this.#leaderAddress();
    if (leaderAddress !== undefined) this.#ledAt = now;
    if (leader !== undefined) this.#lead(leader, now);
    else if (leaderAddress !== undefined) this.#reportTo(leaderAddress);
    else this.#search();
    if (this.#hasJoined && leaderAddress !== undefined && this.#state === 'running') this.#readiness.step();

    const key = `${raft.term} ${raft.configurationIndex}`;
    if (key !== this.#epoch.key) this.#epoch = { key, since: now };
    control.updatePeers({ prune: now - this.#epoch.since >= timing.deadMs });
    this.#contacts.prune();
    this.#members.prune();
    if (this.#handover !== undefined) return this.#continueHandover(this.#handover, now);
    this.#alarms.checkLeader(raft.lastIndex > 0 ? now - this.#ledAt : 0);
    this.#alarms.checkProgress(this.#isMember ? undefined : this.#waitingFor(), now);
  }

  #lead(leader: Leader, now: number): void {
    const { address, control, timing } = this.#context;
    const self = this.#report();
    leader.record(self);
    leader.step(now);
    if (!this.#hasJoined || this.#state !== 'running') this.#follow(leader.rosterFor(self), self);
    // Look for other clusters at the addresses that no live member has.
    this.#contacts.lookUp(timing.patrolMs);
    const { discovered = [] } = this.#contacts;
    const live = [...control.raft.progress].filter(([, { contactAt }]) => now - contactAt < timing.deadMs);
    const taken = new Set([address, ...live.map(([id]) => control.raft.configuration.addresses[id])]);
    for (const other of discovered) if (!taken.has(other)) this.#contacts.poll(other, timing.deadMs);
  }

  #reportTo(leaderAddress: Address): void {
    const { control, id, timing } = this.#context;
    const isManual = this.#contacts.lacksAutopilot(leaderAddress);
    // A leader with fixed peers changes nothing by itself, so there is nothing to wait for.
    if (isManual && idsOf(control.raft.configuration).includes(id)) this.#hasJoined = true;
    const isIdle = (isManual || this.#isMember) && this.#state === 'running';
    this.#contacts.poll(leaderAddress, isIdle ? timing.idleMs : timing.busyMs);
  }

  #search(): void {
    const { timing } = this.#context;
    const responses = [...this.#contacts.responses()];
    const leaders = responses.filter(([, { clusterUuid }]) => clusterUuid !== '' && clusterUuid === this.#clusterUuid);
    for (const [address, { roster, leaderAddress, address: advertised }] of leaders) {
      // An instance that is not a member yet, or has been removed, knows the leader only from reports.
      if (roster !== null || leaderAddress === advertised) this.#contacts.poll(address, timing.busyMs);
      else if (leaderAddress !== '') this.#contacts.poll(leaderAddress, timing.searchMs);
    }
    if (leaders.some(([, { roster }]) => roster !== null)) return;
    this.#contacts.lookUp(timing.searchMs);
    const addresses = this.#searchAddresses();
    // All instances poll each other until they have a leader, so larger groups do it less often.
    const intervalMs = this.#newcomer.isForming ? timing.busyMs : timing.searchMs / 2;
    const slowdown = Math.min(Math.max(1, addresses.length / 5), timing.idleMs / intervalMs);
    for (const address of addresses) this.#contacts.poll(address, intervalMs * slowdown);
  }

  #searchAddresses(): Address[] {
    const { discovered = [] } = this.#contacts;
    return [...new Set([...discovered, ...this.#newcomer.addresses, ...this.#memberAddresses()])];
  }

  /** The addresses of the other members that may be running. */
  #memberAddresses(): Address[] {
    const { control, id: self } = this.#context;
    const { addresses } = control.raft.configuration;
    const ids = new Set([...Object.keys(addresses), ...(this.#roster?.members ?? []).map(({ id }) => id)]);
    const others = [...ids].filter((id) => id !== self && !this.hasLeft(id) && !this.#hasStopped(id));
    return others.flatMap((id) => control.reachedAt(id) ?? this.addressOf(id) ?? addresses[id] ?? []);
  }

  #hasStopped(id: NodeId): boolean {
    return this.#members.get(id)?.state === 'stopped';
  }

  // Stopping

  #continueHandover({ leaves, startedAt, timeoutMs, resolve }: Handover, now: number): void {
    const { control, id, log, timing } = this.#context;
    const { voters } = control.raft.configuration;
    const leaderAddress = this.#leaderAddress();
    const isDown = voters.length > 0 && 2 * voters.filter((voter) => this.#hasStopped(voter)).length >= voters.length;
    const isOutside = control.raft.lastIndex === 0 && this.#clusterUuid === '' && !this.#newcomer.isForming;
    let obstacle: string | undefined;
    // An earlier refusal may have come from a process that has since been restarted with discovery.
    if (leaderAddress !== undefined && this.#contacts.lacksAutopilot(leaderAddress, startedAt))
      obstacle = 'the leader is not running with discovery';
    else if (now - this.#ledAt >= timing.deadMs) obstacle = 'there is no leader';
    else if (now - startedAt >= timeoutMs) obstacle = `it did not finish within ${timeoutMs} ms`;
    if (!this.#mayStop && !isDown && !isOutside && obstacle === undefined) return;

    const isVoter = voters.includes(id);
    if (!this.#mayStop && !isDown && leaves && isVoter)
      log('warn', 'handover_failed', `stopping without having handed over this node's vote: ${obstacle}`);
    else if (leaves) log('info', 'handover_done', 'leaving the cluster');
    else log('info', 'handover_done', `stopping, and remaining a member as a ${isVoter ? 'voter' : 'learner'}`);
    // Tell the members that the connections are about to close on purpose.
    this.#state = 'stopped';
    const addresses = new Set([...this.#memberAddresses(), ...(leaderAddress === undefined ? [] : [leaderAddress])]);
    void Promise.all([...addresses].map((address) => this.#contacts.send(address, timing.searchMs))).then(resolve);
  }

  // Status

  #waitingFor(): string | undefined {
    if (this.#state !== 'running') return this.#state === 'stopping' ? 'the handover' : undefined;
    const { control, id } = this.#context;
    const roster = this.#roster;
    if (roster?.refusal) return `the leader to accept this instance: ${roster.refusal}`;
    if (roster?.members.some((member) => member.id === id) === false) return 'the leader to add this instance';
    if (roster !== undefined || this.#leaderAddress() !== undefined) {
      if (this.#isMember) return undefined;
      return this.#hasJoined ? 'this node to catch up' : 'this node to catch up and to vote if it is needed';
    }
    const awaited =
      control.raft.lastIndex > 0 || this.#newcomer.joining !== '' ? 'a leader' : this.#newcomer.waitingFor;
    const problem = this.#contacts.problem(this.#searchAddresses());
    return problem === undefined ? awaited : `${awaited} (${problem})`;
  }

  #memberStatuses(): MemberStatus[] {
    const { clock, control } = this.#context;
    const { configuration, leaderId } = control.raft;
    const leader = this.#isClosed ? undefined : this.#currentLeader();
    const { latest } = this.#members;
    const entries = leader?.entries() ?? latest?.roster.members ?? [];
    const ageMs = leader === undefined ? Math.round(clock.now() - (latest?.at ?? 0)) : 0;
    return idsOf(configuration).map((id) => {
      const { lastContactMs = null, state = 'running' } = entries.find((entry) => entry.id === id) ?? {};
      const role = id === leaderId ? 'leader' : configuration.learners.includes(id) ? 'learner' : 'voter';
      const contact = lastContactMs === null ? {} : { lastContactMs: lastContactMs + ageMs };
      return { id, role, ...contact, stopping: state !== 'running' };
    });
  }
}
