import type { Address, LogIndex, LogLevel, Membership, NodeId } from '@raft/core';
import { generateNodeId } from '@raft/member/internal';
import type { StartAutopilot } from '@raft/member/internal';
import { NodeDisk } from '../node/cluster/disk.js';
import { EventQueue } from '../shared/event-queue.js';
import type { Rng } from '../shared/rng.js';
import { digest } from '../shared/trace.js';
import type { Trace } from '../shared/trace.js';
import { must, Violation } from '../shared/violation.js';
import { Discovery } from './discovery.js';
import { Instance } from './instance.js';
import type { InstanceOptions, Surroundings } from './instance.js';
import { AddressNetwork } from './network.js';

export interface Deployment {
  readonly ephemeral: boolean;
  readonly instances: number;
  readonly voters: number;
  readonly removeAfterMs: number;
}

/** The longest that a planned change may pause writes, in milliseconds. */
const MAX_PLANNED_PAUSE_MS = 1000;
/** The minimum time as a learner before a promotion, in milliseconds. */
const MIN_LEARNING_MS = 1000;
const POLL_MS = 100;

const diskProfile = { syncMs: { min: 0.5, max: 8 }, readMs: { min: 0.1, max: 1 } };

/** The instances, a client that keeps writing, and the checks that hold at all times. */
export class World implements Surroundings {
  readonly agenda: EventQueue = new EventQueue();
  readonly counts: Record<string, number> = {};
  readonly deployment: Deployment;
  readonly ephemeral: boolean;
  readonly network: AddressNetwork;
  readonly discovery: Discovery;
  readonly startAutopilot: StartAutopilot;
  violation: unknown;
  /** How many more clusters may form. */
  allowedClusters = 1;
  isWriting = true;
  clockOffsetMs = 0;
  /** Whether a node was elected right after a restart, without the roster of an earlier leader. */
  hasLostRoster = false;
  /** Called when an instance logs that it has confirmed a formation. */
  onForming: ((instance: Instance) => void) | undefined;
  /** Called when an instance logs that it has chosen a cluster to join. */
  onJoining: (() => void) | undefined;
  readonly #rng: Rng;
  readonly #trace: Trace;
  readonly #instances: Instance[] = [];
  /** The last membership that each cluster had under a leader, or when it was founded. */
  readonly #clusters = new Map<string, Membership>();
  /** Whether any number of clusters may form, provided that the earlier ones cannot work any more. */
  #isChaotic = false;
  /** The latest membership of each instance. */
  readonly #memberships = new Map<Instance, Membership>();
  readonly #learnerSince = new Map<NodeId, number>();
  #acknowledged: LogIndex[] = [];
  #lastWrite = { index: 0, at: 0 };
  #write: { readonly instance: Instance; readonly ended: Promise<unknown> } | undefined;
  /** When the current planned change began, if there is one. */
  #routineSince: number | undefined;
  #formedAt = 0;
  #addresses = 0;

  constructor(deployment: Deployment, rng: Rng, trace: Trace, startAutopilot: StartAutopilot) {
    this.deployment = deployment;
    this.ephemeral = deployment.ephemeral;
    this.startAutopilot = startAutopilot;
    this.#rng = rng;
    this.#trace = trace;
    this.network = new AddressNetwork(this.agenda, rng.fork());
    const list = (): Address[] => [...this.network.endpoints.keys()];
    this.discovery = new Discovery(this.agenda, rng.fork(), list, (fault) => this.count(fault));
  }

  get running(): Instance[] {
    return this.#instances.filter(({ state }) => state !== 'down');
  }

  /** The leader with the highest term. */
  get leader(): Instance | undefined {
    const leaders = this.running.filter(({ node }) => node.status().role === 'leader');
    return leaders.toSorted((a, b) => b.node.status().term - a.node.status().term)[0];
  }

  get membership(): Membership | undefined {
    return this.leader?.node.status().membership;
  }

  get voters(): Instance[] {
    const { voters = [] } = this.membership ?? {};
    return this.running.filter(({ id }) => voters.includes(id));
  }

  count(name: string): void {
    this.counts[name] = (this.counts[name] ?? 0) + 1;
  }

  note(text: string): void {
    this.#trace.fact(this.agenda.now * 1000, digest(text));
    this.#trace.note(this.agenda.now, () => text);
  }

  violated(error: unknown): void {
    this.violation ??= error;
  }

  #check(condition: boolean, message: () => string): void {
    if (!condition) this.violated(new Violation(message()));
  }

  // Time

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.agenda.after(ms, resolve));
  }

  /** Fails the run unless `condition` becomes true in time. */
  async until(what: string, timeoutMs: number, condition: () => boolean): Promise<void> {
    const deadline = this.agenda.now + timeoutMs;
    while (!condition()) {
      must(this.agenda.now < deadline, () => `waited ${Math.round(timeoutMs)} ms for ${what}: ${this.#describe()}`);
      await this.sleep(POLL_MS);
    }
  }

  #describe(): string {
    const each = this.running.map(({ id, node, state }) => {
      const { role, autopilot } = node.status();
      return `${id} is ${state} as ${role} and waits for ${autopilot?.waitingFor ?? 'nothing'}`;
    });
    return `${each.join('; ')}; membership ${JSON.stringify(this.membership)}`;
  }

  // Instances

  newAddress(): Address {
    return `host-${++this.#addresses}:7001`;
  }

  /** Starts an instance with empty storage and a new id, unless the options say otherwise. */
  start(options: Partial<InstanceOptions> = {}): Instance {
    const { voters, removeAfterMs, instances } = this.deployment;
    const rng = this.#rng.fork();
    const given = {
      id: generateNodeId(rng.random),
      address: options.address ?? this.newAddress(),
      disk: new NodeDisk(diskProfile, this.agenda, rng.fork()),
      settings: { voters, removeAfterMs, bootstrapExpect: Math.min(3, instances) },
      ...options,
    };
    this.note(`-- start ${given.id} at ${given.address}`);
    const instance = new Instance(given, rng, this);
    this.#instances.push(instance);
    return instance;
  }

  startMany(count: number): Instance[] {
    return Array.from({ length: count }, () => this.start());
  }

  async growTo(count: number): Promise<void> {
    await this.ready(this.startMany(Math.max(0, count - this.running.length)));
    await this.settle();
  }

  /** Lists an address in discovery, and makes it refuse connections for as long as nothing runs there. */
  listRefusing(address: Address): void {
    this.discovery.extra.add(address);
    this.network.hosts.add(address);
  }

  /** Starts the next process of an instance that is down. It keeps its id exactly if it keeps its data. */
  restart({ options }: Instance, address: Address): Instance {
    return this.start(this.ephemeral ? { address } : { id: options.id, disk: options.disk, address });
  }

  crash(instance: Instance): void {
    this.note(`-- crash ${instance.id}`);
    instance.crash();
  }

  /** Stops instances at the same moment, as an application would: after their writes have completed. */
  async stop(instances: readonly Instance[], { leave }: { readonly leave: boolean }): Promise<void> {
    const stop = async (instance: Instance): Promise<void> => {
      this.note(`-- stop ${instance.id}`);
      instance.state = 'stopping';
      if (this.#write?.instance === instance) await this.#write.ended;
      await instance.stop(leave);
    };
    for (const instance of instances) stop(instance).catch((error: unknown) => this.violated(error));
    await this.until('the instances to stop', 15_000, () => instances.every(({ state }) => state === 'down'));
  }

  ready(instances: readonly Instance[], timeoutMs = 20_000): Promise<void> {
    return this.until('the instances to be ready', timeoutMs, () => instances.every(({ state }) => state === 'ready'));
  }

  /** Waits until the instances are members of one cluster, and a write through each of them succeeds. */
  async serving(timeoutMs: number, instances: readonly Instance[] = this.running): Promise<void> {
    const isServing = ({ node }: Instance): boolean => {
      const { autopilot, leaderId } = node.status();
      return autopilot?.phase === 'member' && autopilot.waitingFor === undefined && leaderId === this.leader?.id;
    };
    await this.until(
      'the cluster to work again',
      timeoutMs,
      () => this.leader !== undefined && instances.every(isServing),
    );
    // The network reorders messages, and a leader drops a forwarded command that another has overtaken.
    this.isWriting = false;
    await this.#write?.ended;
    await Promise.all(instances.map(({ node }) => node.propose(Uint8Array.of(1), { timeoutMs: 2000 })));
    this.isWriting = true;
  }

  // Checks

  /** Runs a planned change, during which nothing may log a warning and writes must continue. */
  async routinely(change: () => Promise<void>): Promise<void> {
    // The current write may have been lost in an earlier failure, and would count as a pause until it times out.
    await this.#write?.ended;
    this.#routineSince = this.agenda.now;
    await change();
    await this.settle();
    this.#checkPause();
    this.#routineSince = undefined;
  }

  /** The instances whose network transport would warn that it cannot reach this peer. */
  missing({ id }: Instance): Instance[] {
    return this.running.filter(({ endpoint }) => endpoint.peers.has(id) && !endpoint.isAbsent(id));
  }

  /** Waits until every instance is a member and the voters are back at the target, and then checks the data. */
  async settle(): Promise<void> {
    const { removeAfterMs, voters: target } = this.deployment;
    await this.until('the voters to return to the target', 2 * removeAfterMs + 20_000, () => {
      const { voters = [], learners = [], outgoing = [], addresses = {} } = this.membership ?? {};
      const { running } = this;
      const isMember = ({ id, address, state, node }: Instance): boolean =>
        state === 'ready' &&
        addresses[id] === address &&
        [...voters, ...learners].includes(id) &&
        node.status().leaderId === this.leader?.id &&
        (node.status().autopilot?.phase ?? 'member') === 'member';
      // With fewer instances than the target, a dead voter has no successor and keeps its vote.
      const hasTarget = voters.length <= target && this.voters.length === Math.min(target, running.length);
      return hasTarget && outgoing.length === 0 && running.every(isMember);
    });
    const acknowledged = [...this.#acknowledged];
    const stored = new Set(await this.#rng.pick(this.running).node.read(undefined, { timeoutMs: 20_000 }));
    const lost = acknowledged.find((index) => !stored.has(index));
    must(lost === undefined, () => `the acknowledged write at index ${lost} is lost`);
  }

  /** Declares the cluster's data gone for good, so that a new cluster may form. */
  expectNewCluster(): void {
    this.allowedClusters++;
    this.#acknowledged = [];
  }

  /** Crashes `victims`. One cluster may then form, with every acknowledged write that a survivor but `absent` has. */
  async loseMajority(victims: readonly Instance[], absent: readonly Instance[] = []): Promise<void> {
    // The followers do not know yet that this write is committed.
    this.#acknowledged.push(await this.leader!.node.propose(Uint8Array.of(1)));
    for (const victim of victims) this.crash(victim);
    this.allowedClusters++;
    // Let the messages in flight arrive.
    await this.sleep(POLL_MS);
    const survivors = this.running.filter((instance) => !absent.includes(instance));
    const lastIndex = Math.max(0, ...survivors.map(({ node }) => node.status().lastIndex));
    this.#acknowledged = this.#acknowledged.filter((index) => index <= lastIndex);
  }

  expectChaos(): void {
    this.#isChaotic = true;
  }

  endChaos(): void {
    this.#isChaotic = false;
    this.#acknowledged = [];
  }

  /** Whether a majority of the cluster's voters is running, according to every instance that may know them best. */
  #couldWork(clusterUuid: string, last: Membership): boolean {
    const statuses = this.running.map(({ node }) => node.status()).filter((one) => one.clusterUuid === clusterUuid);
    const lastIndex = Math.max(...statuses.map((status) => status.lastIndex));
    const known = [last, ...statuses.filter((one) => one.lastIndex === lastIndex).map(({ membership }) => membership)];
    const isAlive = (voters: readonly NodeId[]): boolean =>
      voters.length === 0 || 2 * statuses.filter(({ id }) => voters.includes(id)).length > voters.length;
    return known.every(({ voters, outgoing }) => isAlive(voters) && isAlive(outgoing));
  }

  logged(instance: Instance, level: LogLevel, event: unknown, message: string): void {
    if (level === 'debug' || instance.state === 'down') return;
    this.note(`${instance.id} ${level}: ${message}`);
    instance.events.add(event);
    const isAllowed = level === 'info' || (this.#routineSince === undefined && event !== 'autopilot_failed');
    this.#check(isAllowed, () => `${instance.id} logged: ${message}`);
    if (event === 'cluster_formed') this.#formedAt = this.agenda.now;
    if (event === 'cluster_healed') this.count('healingsLogged');
    if (event === 'majority_lost' && !this.#isChaotic)
      this.#check(
        this.agenda.now - this.#formedAt > 5000,
        () => `${instance.id} gave up on a cluster that has just formed`,
      );
    if (event === 'formation_abandoned') this.count('formationsAbandoned');
    if (event === 'cluster_joining') this.onJoining?.();
    if (event === 'cluster_forming') this.onForming?.(instance);
  }

  membershipChanged(instance: Instance, next: Membership): void {
    const before = this.#memberships.get(instance);
    this.#memberships.set(instance, next);
    const { clusterUuid = '', role } = instance.node.status();
    if (clusterUuid !== '' && !this.#clusters.has(clusterUuid)) {
      const isAllowed = this.#isChaotic
        ? ![...this.#clusters].some(([uuid, last]) => this.#couldWork(uuid, last))
        : this.allowedClusters-- > 0;
      this.#check(isAllowed, () => `${instance.id} has formed a second cluster`);
      this.#clusters.set(clusterUuid, next);
    }
    if (role !== 'leader' || before === undefined) return;
    if (clusterUuid !== '') this.#clusters.set(clusterUuid, next);
    const { now } = this.agenda;
    for (const id of next.learners) if (before.addresses[id] === undefined) this.#learnerSince.set(id, now);
    for (const id of next.voters.filter((voter) => !before.voters.includes(voter))) {
      const hasLog = this.#instances.some((one) => one.id === id && one.options.disk.durable.lastIndex > 0);
      const isStable = before.learners.includes(id) && now - (this.#learnerSince.get(id) ?? 0) >= MIN_LEARNING_MS;
      this.#check(hasLog && isStable, () => `${id} was promoted before it had caught up and was stable`);
    }
    const retired = before.voters.filter((id) => !next.voters.includes(id));
    const hasShrunk = next.voters.length < Math.min(before.voters.length, this.deployment.voters);
    const isWanted = this.#instances.some(({ id, leaves }) => leaves && retired.includes(id));
    const continuesAlone = this.ephemeral && before.voters.length === 2;
    this.#check(
      !hasShrunk || isWanted || continuesAlone,
      () => `the voters shrank below the target, although ${retired.join()} did not leave`,
    );
  }

  /** Writes through a random ready instance, one command at a time. */
  async keepWriting(): Promise<never> {
    for (;;) {
      const ready = this.running.filter(({ state }) => state === 'ready');
      if (ready.length > 0 && this.isWriting) {
        const instance = this.#rng.pick(ready);
        const written = instance.node.propose(Uint8Array.of(1), { timeoutMs: 2000 }).catch(() => undefined);
        // The calls of a crashed process never settle.
        const ended = Promise.race([written, this.sleep(2100)]);
        this.#write = { instance, ended };
        const index = await ended;
        if (typeof index === 'number') this.#acknowledge(index);
      }
      await this.sleep(POLL_MS);
    }
  }

  #acknowledge(index: LogIndex): void {
    const last = this.#lastWrite.index;
    this.#check(index > last, () => `a write got index ${index} after an earlier one got ${last}`);
    this.#checkPause();
    this.#acknowledged.push(index);
    this.#lastWrite = { index, at: this.agenda.now };
    this.count('writes');
  }

  #checkPause(): void {
    const pauseMs = this.agenda.now - Math.max(this.#lastWrite.at, this.#routineSince ?? this.agenda.now);
    this.#check(pauseMs < MAX_PLANNED_PAUSE_MS, () => `a planned change paused writes for ${Math.round(pauseMs)} ms`);
  }
}
