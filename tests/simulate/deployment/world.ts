import { OverloadedError } from '@raft/core';
import type { Address, LogLevel, Membership, NodeId } from '@raft/core';
import { NodeDisk } from '../../../packages/testkit/src/simulator/node/cluster/disk.js';
import { EventQueue } from '../../../packages/testkit/src/simulator/shared/event-queue.js';
import { Process } from '../../../packages/testkit/src/simulator/shared/process.js';
import type { Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';
import { digest } from '../../../packages/testkit/src/simulator/shared/trace.js';
import type { Trace } from '../../../packages/testkit/src/simulator/shared/trace.js';
import { must, Violation } from '../../../packages/testkit/src/simulator/shared/violation.js';
import { VersionedApp } from './versioned-app.js';
import { CarelessApp } from './careless-app.js';
import { boundsOf } from './checks/bounds.js';
import type { Bounds } from './checks/bounds.js';
import { Clusters } from './checks/clusters.js';
import { Data } from './checks/data.js';
import { Jobs } from './checks/jobs.js';
import { Leadership } from './checks/leadership.js';
import type { Client } from './client.js';
import { Instance } from './instance.js';
import type { InstanceOptions } from './instance.js';
import { Discovery } from './platform/discovery.js';
import { Network } from './platform/network.js';
import { EPOCH_MS, MAX_SKEW_MS } from './profile.js';
import type { DeploymentProfile } from './profile.js';

export type Scenario = (world: World, rng: Rng) => Promise<void>;

const POLL_MS = 100;
const diskProfile = { syncMs: { min: 0.1, max: 4 }, readMs: { min: 0.1, max: 1 } };

/** One deployment on its platform, with the operations that scenarios consist of. */
export class World {
  readonly agenda: EventQueue = new EventQueue();
  readonly counts: Record<string, number> = {};
  /** These two lists include the processes that have exited. */
  readonly instances: Instance[] = [];
  readonly allClients: Client[] = [];
  readonly clusters: Clusters = new Clusters(this);
  readonly data: Data = new Data(this);
  readonly jobs: Jobs = new Jobs(this);
  readonly leadership: Leadership = new Leadership(this);
  readonly profile: DeploymentProfile;
  readonly ephemeral: boolean;
  readonly bounds: Bounds;
  readonly network: Network;
  readonly discovery: Discovery;
  readonly trace: Trace;
  readonly versions: VersionedApp | undefined;
  readonly careless: CarelessApp | undefined;
  violation: Error | undefined;
  /** Whether the application's state machine can take snapshots. */
  canSnapshot = true;
  /** How far all wall clocks have been set forward. */
  clockOffsetMs = 0;
  /** Whether a planned change is in progress, during which nothing may log a warning and calls must succeed. */
  isPlanned = false;
  /** The members that were already dead when the planned change began. The warnings about them can come seconds late. */
  deadBeforePlan: readonly NodeId[] = [];
  /** Whether a node was elected right after a restart, without the roster of an earlier leader. */
  hasLostRoster = false;
  /** Whether one of the profile's faults is in progress. */
  isInFault = false;
  onLogged: ((event: unknown, instance: Instance) => void) | undefined;
  readonly #rng: Rng;
  #addresses = 0;

  constructor(profile: DeploymentProfile, rng: Rng, trace: Trace) {
    this.profile = profile;
    this.ephemeral = profile.storage !== 'directory';
    this.bounds = boundsOf(profile);
    this.trace = trace;
    this.#rng = rng;
    this.network = new Network(this.agenda, rng.fork(), profile.roundTripMs);
    this.discovery = new Discovery(this, rng.fork());
    this.versions = profile.app === 'versioned' ? new VersionedApp(this, rng.fork()) : undefined;
    this.careless = profile.app === 'careless' ? new CarelessApp(this, rng.fork()) : undefined;
  }

  get running(): Instance[] {
    return this.instances.filter(({ state }) => state !== 'down');
  }

  get clients(): Client[] {
    return this.allClients.filter(({ isActive }) => isActive);
  }

  get leader(): Instance | undefined {
    return this.instances.find((one) => one === this.leadership.leader);
  }

  get membership(): Membership | undefined {
    return this.leader?.status?.membership;
  }

  get voters(): Instance[] {
    const { voters = [] } = this.membership ?? {};
    return this.running.filter(({ id }) => voters.includes(id));
  }

  count(name: string): void {
    this.counts[name] = (this.counts[name] ?? 0) + 1;
  }

  note(text: string): void {
    this.trace.fact(this.agenda.now * 1000, digest(text));
    this.trace.note(this.agenda.now, () => text);
  }

  violated(error: unknown): void {
    this.violation ??= error instanceof Error ? error : new Error(String(error));
  }

  /** Like `must`, for callbacks in which the product would catch the error. */
  check(condition: boolean, message: () => string): void {
    if (!condition) this.violated(new Violation(message()));
  }

  logged(instance: Instance, level: LogLevel, event: unknown, message: string): void {
    if (level === 'debug' || instance.state === 'down') return;
    this.note(`${instance.id} ${level}: ${message}`);
    instance.events.add(event);
    const { allowed, latest } = this.clusters;
    const isHasty = event === 'majority_lost' && allowed === 0 && latest.isFirst && this.agenda.now - latest.at < 5000;
    const isAboutEarlierCrash =
      event === 'peer_unreachable' && this.deadBeforePlan.some((id) => message.includes(`peer ${id} `));
    const isAboutSettings = event === 'bootstrap_unsafe' && instance.options.bootstrapExpect === 1 && !this.ephemeral;
    const isExpected =
      (!this.isPlanned || isAboutEarlierCrash || isAboutSettings) && event !== 'autopilot_failed' && !isHasty;
    this.check(level === 'info' || isExpected, () => `${instance.id} logged: ${message}`);
    this.check(event !== 'replicas_differ', () => `${instance.id} reports a difference: ${message}`);
    this.check(event !== 'migration_failed' && event !== 'alarm_failed', () => `${instance.id} logged: ${message}`);
    if (event === 'version_switched' && this.isInFault) this.count('switchesAppliedInFaults');
    if (event === 'overloaded') for (const { progress } of this.clients) progress.excuseOverload();
    if (event === 'cluster_healed') this.count('healingsLogged');
    if (event === 'formation_abandoned') this.count('formationsAbandoned');
    if (event === 'cluster_forming') {
      this.clusters.recordAgreement(instance);
      this.data.recordCopies(instance);
    }
    this.onLogged?.(event, instance);
  }

  // Processes

  createProcess(): Process {
    const process = new Process(this.agenda, this.#rng.fork(), { clockRate: 1, turnDelayMs: { min: 0, max: 0.3 } });
    const skewMs = this.#rng.between(-MAX_SKEW_MS, MAX_SKEW_MS);
    process.wallNow = () => EPOCH_MS + this.clockOffsetMs + skewMs + this.agenda.now;
    return process;
  }

  newAddress(): Address {
    return `10.0.0.${++this.#addresses}:7001`;
  }

  /** Starts an instance with empty storage at a new address, unless the options say otherwise. */
  start({ address = this.newAddress(), ...options }: Partial<InstanceOptions> = {}): Instance {
    const disk = new NodeDisk(diskProfile, this.agenda, this.#rng.fork());
    const bootstrapExpect = Math.min(3, this.profile.instances);
    const completeDiscovery = { none: false, some: this.instances.length % 2 === 0, all: true }[
      this.profile.completeDiscovery
    ];
    const instance = new Instance(
      { address, disk, bootstrapExpect, completeDiscovery, ...options },
      this.#rng.fork(),
      this,
    );
    this.instances.push(instance);
    return instance;
  }

  startMany(count: number, options?: Partial<InstanceOptions>): Instance[] {
    return Array.from({ length: count }, () => this.start(options));
  }

  async growTo(count: number): Promise<void> {
    await this.ready(this.startMany(Math.max(0, count - this.running.length)));
    await this.settle();
  }

  /** Starts the next process of an instance that is down. It keeps its id exactly if it keeps its data. */
  restart(
    { id, isDiscarded, options: { disk, peers, zone } }: Instance,
    address: Address,
    keepsDisk: boolean = this.#keepsDisk(),
  ): Instance {
    if (!keepsDisk || isDiscarded) return this.start({ address, zone });
    return this.start({ id, disk, address, zone, peers: this.profile.platform === 'peers' ? peers : undefined });
  }

  #keepsDisk(): boolean {
    return this.profile.storage === 'scratch' ? this.#rng.chance(0.75) : !this.ephemeral;
  }

  /** Stops instances at the same moment. Only a permanent member has to be told that it will not return. */
  async stop(
    instances: readonly Instance[],
    { leave }: { leave: boolean } = { leave: !this.ephemeral },
  ): Promise<void> {
    this.note(`-- stop ${instances.map(({ id }) => id).join()}`);
    for (const instance of instances) instance.stop(leave).catch((error: unknown) => this.violated(error));
    await this.until('the instances to stop', 20_000, () => instances.every(({ state }) => state === 'down'));
  }

  /** Lists an address in discovery, and makes it refuse connections for as long as nothing runs there. */
  listRefusing(address: Address): void {
    this.discovery.extra.add(address);
    this.network.hosts.add(address);
  }

  // Waiting

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.agenda.after(ms, resolve));
  }

  /** Fails the run unless `condition` becomes true in time. */
  async until(what: string, timeoutMs: number, condition: () => boolean, pollMs: number = POLL_MS): Promise<void> {
    const states = (): string => this.running.map(describe).join('; ');
    const deadline = this.agenda.now + timeoutMs;
    while (!condition()) {
      must(this.agenda.now < deadline, () => `waited ${Math.round(timeoutMs)} ms for ${what}: ${states()}`);
      await this.sleep(pollMs);
    }
  }

  ready(instances: readonly Instance[], timeoutMs: number = this.bounds.joinMs): Promise<void> {
    return this.until('the instances to be ready', timeoutMs, () => instances.every(({ state }) => state === 'ready'));
  }

  /** Waits until the instances are members of one cluster, and a write through each of them succeeds. */
  async serving(timeoutMs: number, instances: readonly Instance[] = this.running): Promise<void> {
    await this.until('one working cluster', timeoutMs, () => instances.every((one) => this.#isServing(one)));
    await Promise.all(instances.map(({ client }) => this.#writeOnceAdmitted(client!)));
  }

  /** A client that has taken a long outage for an overload may refuse writes for a while. Any other error fails the run. */
  async #writeOnceAdmitted(client: Client): Promise<void> {
    const dueFrom = Math.min(client.progress.dueFrom, this.agenda.now + this.bounds.overloadMs);
    for (;;) {
      try {
        return await client.write(2000);
      } catch (error) {
        if (!(error instanceof OverloadedError) || this.agenda.now >= dueFrom) throw error;
      }
    }
  }

  /** Waits until every instance is a member and the voters are back at the target, and then checks the data. */
  async settle(): Promise<void> {
    const target = this.profile.voters;
    await this.until('the voters to return to the target', this.bounds.joinMs + 20_000, () => {
      const { running } = this;
      if (!running.every((one) => one.state === 'ready' && this.#isServing(one))) return false;
      const { voters, outgoing, addresses } = this.membership!;
      // With fewer instances than the target, a dead voter has no successor and keeps its vote.
      const hasTarget = voters.length <= target && this.voters.length === Math.min(target, running.length);
      // An address is stored only after another instance has reached it.
      const hasAddresses = running.length === 1 || running.every(({ id, advertised }) => addresses[id] === advertised);
      return hasTarget && outgoing.length === 0 && hasAddresses;
    });
    const apps = this.running.flatMap(({ client }) => client?.app ?? []);
    await this.data.verify(this.#rng.pick(this.running).client!.kv, apps);
  }

  #isServing(instance: Instance): boolean {
    if (this.leader === undefined || instance.view.leaderId !== this.leader.id) return false;
    const { phase = 'member', waitingFor } = instance.status?.autopilot ?? {};
    return phase === 'member' && waitingFor === undefined;
  }

  /** Gives the leader and all clients `ms` to recover from a fault. Infinity lasts until the next call. */
  excuse(ms: number): void {
    this.leadership.disrupt(ms);
    for (const { progress } of this.clients) progress.excuse(ms);
  }

  /** Waits until every client that a fault does not cut off has had to serve calls for a while. */
  demandProgress(forMs: number = 2 * this.bounds.callMs): Promise<void> {
    const isProven = ({ progress }: Client): boolean => progress.isCutOff || this.agenda.now > progress.dueFrom + forMs;
    return this.until('a lasting leader', 60_000, () => this.clients.every(isProven));
  }
}

function describe({ id, state, view, status }: Instance): string {
  return `${id} is ${state} as ${view.role} and waits for ${status?.autopilot?.waitingFor ?? 'nothing'}`;
}
