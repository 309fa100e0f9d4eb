import { createNode, RaftError } from '@raft/core';
import type {
  Address,
  Applied,
  MembershipChange,
  Message,
  NodeId,
  NodeStatus,
  RaftNode,
  RaftNodeOptions,
} from '@raft/core';
import type { DiskLosses, Replica } from '../../shared/disk-losses.js';
import { membersOf } from '../../shared/ledger.js';
import type { EventQueue } from '../../shared/event-queue.js';
import type { Coverage } from '../coverage.js';
import type { Rng } from '../../shared/rng.js';
import { errorsAt, type NodeDisk } from './disk.js';
import { LostCallError } from './lost-call.js';
import type { NodeVictim } from '../faults/scene.js';
import type { Invariants } from '../checks/invariants.js';
import { watchMachine } from './machine.js';
import type { Machine } from './machine.js';
import { MachineHangs } from './machine-hangs.js';
import type { Network } from './network.js';
import { Process } from '../../shared/process.js';
import { drawTimeout } from '../../shared/profile.js';
import type { StartKind } from '../../shared/profile.js';
import type { NodeProfile, Profile } from '../profile.js';
import { StateDisk } from './state-disk.js';
import { SimulatedStorage } from './storage.js';
import type { Trace } from '../../shared/trace.js';
import { describeBatch } from '../../shared/trace.js';
import { messageOf, must, Violation } from '../../shared/violation.js';

export type SimulatedNode = RaftNode<Uint8Array, unknown, unknown, unknown>;

/** The events that the members report to an extension. */
export interface MemberWatcher {
  /** A new process has created its state machine. */
  machineCreated(id: NodeId, machine: Machine, process: Process): void;
  /** It has wrapped the state machine for its node. */
  machineWrapped(wrapper: Machine): void;
  /** The process has created its node, which has not started yet. */
  nodeCreated(id: NodeId, node: SimulatedNode, process: Process, options: NodeProfile): void;
  applied(member: NodeMember, entries: readonly Applied<Uint8Array>[], results: readonly unknown[]): void;
  sending(from: NodeId, messages: readonly Message[]): void;
  /** Called after each step in which the member's process ran, also when its node has stopped. */
  stepped(member: NodeMember, status: NodeStatus): void;
  /** A crash or a pause is about to interrupt the member. */
  interrupting(member: NodeMember): void;
  finalSnapshotTaken(): void;
  clockJumped(ms: number): void;
}

/** A state machine with bytes as commands, and the way to give a node a wrapper of it. */
export interface Deployed {
  readonly machine: Machine;
  forNode(wrapped: Machine): Machine;
}

/** The events that a member reports in a run with a versioned definition. */
export interface VersionChecks {
  /** Returns the release that a new process runs. `id` is undefined for a node outside the cluster. */
  deploy(id: NodeId | undefined, process: Process): Deployed;
  logged(id: NodeId, event: unknown, message: string): void;
  /** Whether the node was right to exit, because its release is too old. */
  isRefusal?(id: NodeId, error: unknown): boolean;
}

/** The simulation as a member sees it. */
export interface World {
  readonly application: { createMachine(now?: () => number): Machine };
  /** Whether state machines keep their state across restarts. */
  readonly stateOnDisk: boolean;
  /** Whether they also have `sync`. */
  readonly checkpoints: boolean;
  readonly agenda: EventQueue;
  readonly coverage: Coverage;
  readonly diskLosses: DiskLosses;
  readonly extension: MemberWatcher | undefined;
  readonly invariants: Invariants;
  readonly members: readonly NodeMember[];
  readonly network: Network;
  readonly profile: Profile;
  readonly trace: Trace;
  readonly versions: VersionChecks | undefined;
  addressesOf(ids: readonly NodeId[]): Record<NodeId, Address>;
  /** Marks a member whose process ran in this step, so that its invariants are checked. */
  ran(member: NodeMember): void;
  /** Reports a violated invariant from a place that cannot throw. */
  violated(error: unknown): void;
}

const addressOf = (id: NodeId, port: number): Address => `node-${id}:${port}`;

/** One node of the simulated cluster: a sequence of processes, and the disk that survives them. */
export class NodeMember implements NodeVictim {
  readonly id: NodeId;
  readonly disk: NodeDisk;
  readonly #world: World;
  readonly #rng: Rng;
  readonly #clockRate: number;
  /** The port that the node listens on. Each move changes it. */
  #port = 1;
  /** Whether the operator has listed all nodes in this node's flags, because one of them moved. */
  #hasNewFlags = false;
  /** The addresses in those flags, which may be outdated again. */
  #peers: Readonly<Record<NodeId, Address>> | undefined;
  /** Whether the node tries to bootstrap the cluster if its disk is empty. Otherwise, it waits for a leader. */
  #bootstraps: boolean;
  /** The node's configuration after its last step. */
  #membership: NodeStatus['membership'] | undefined;
  /** Number of processes started so far; identifies the current one. */
  generation = 0;
  /** The virtual time at which the current process started. */
  startedAt = 0;
  #state: 'up' | 'stopping' | 'down' = 'down';
  #process: Process;
  #node: SimulatedNode | undefined;
  #machine: Machine;
  readonly stateDisk: StateDisk | undefined;
  readonly hangs: MachineHangs = new MachineHangs();
  /** Callbacks that fail the calls in flight when the process ends. */
  readonly #calls = new Set<() => void>();
  /** Whether a node of another cluster runs under this id and address. */
  isReplaced = false;
  /** The disk failed during the current process, so the node is allowed to shut down. */
  #mayFail = false;
  /** A restart was requested after such an error, while the process was still running. */
  #mustRestart = false;

  constructor(id: NodeId, disk: NodeDisk, rng: Rng, world: World) {
    const { clockDrift } = world.profile;
    this.id = id;
    this.disk = disk;
    this.#world = world;
    this.#rng = rng;
    this.#bootstraps = world.profile.voters.includes(id);
    this.#clockRate = rng.between(1 - clockDrift, 1 + clockDrift);
    this.#process = this.#newProcess();
    this.#machine = world.application.createMachine();
    if (world.stateOnDisk) this.stateDisk = new StateDisk(rng.fork());
  }

  get address(): Address {
    return addressOf(this.id, this.#port);
  }

  get isUp(): boolean {
    return this.#state === 'up';
  }

  get isRunning(): boolean {
    return this.isUp && !this.#process.isPaused;
  }

  /** The status that the node reports; undefined while it is down. */
  get status(): NodeStatus | undefined {
    return this.#state === 'down' ? undefined : this.#node?.status();
  }

  /** The state machine of the current process, or of the last one. */
  get machine(): Machine {
    return this.#machine;
  }

  get term(): number {
    return this.status?.term ?? 0;
  }

  get voters(): readonly NodeId[] {
    return this.#membership?.voters ?? [];
  }

  get replica(): Replica {
    const { durable, written, lost } = this.disk;
    // A checkpoint without its state is as useless as a corrupt snapshot.
    const hasCorruptSnapshot = this.disk.hasCorruptSnapshot || this.stateDisk?.isLost === true;
    const logs = [durable, written].filter(({ lastIndex }) => lastIndex > 0 || this.#bootstraps);
    return { id: this.id, lostStores: [...lost.keys()], hasCorruptSnapshot, logs };
  }

  start(kind: StartKind = 'first'): void {
    const { agenda, profile, network, invariants } = this.#world;
    this.#process = this.#newProcess();
    this.#state = 'up';
    this.#mayFail = false;
    this.#mustRestart = false;
    const process = this.#process;
    const deployed = this.#world.versions?.deploy(this.id, process);
    const machine = deployed?.machine ?? this.#world.application.createMachine(() => process.wallTime());
    this.#world.extension?.machineCreated(this.id, machine, process);
    this.stateDisk?.restart(this.disk.storeId);
    if (this.#world.checkpoints && kind !== 'first') this.#maybeLoseState();
    const syncClock = this.#world.checkpoints ? process : undefined;
    this.#machine =
      this.stateDisk?.attach(machine, (index) => invariants.continued(this.id, index), syncClock) ?? machine;
    this.generation++;
    this.startedAt = agenda.now;
    if (this.disk.durable.snapshot !== undefined) this.#world.coverage.counts.startsFromSnapshot++;
    invariants.started(this.id);
    this.#membership = undefined;
    const bootstrap = this.#bootstrapOption();
    const transport = network.transport(this.id, this.address, process, (id) => this.#hasMember(id));
    const watched = watchMachine(this.#machine, {
      applied: (entries, results) => {
        invariants.applied(this.id, entries, results);
        this.#guard(() => this.#world.extension?.applied(this, entries, results));
      },
      restored: () => invariants.restored(this.id),
    });
    const electionTimeoutMs = drawTimeout(this.#rng, profile.shortestTimeoutMs, profile.node.electionTimeoutMs, kind);
    const options = { ...profile.node, electionTimeoutMs };
    const stateMachine = { ...this.hangs.attach(watched, process) };
    this.#world.extension?.machineWrapped(stateMachine);
    const node: SimulatedNode = createNode<Uint8Array, unknown, unknown, unknown>({
      id: this.id,
      storage: new SimulatedStorage(this.disk, process, agenda, this.#watchStorage()),
      transport,
      stateMachine: deployed?.forNode(stateMachine) ?? stateMachine,
      autoCheck: this.#world.extension !== undefined,
      // The invariants follow the log from its first entry. The operator level covers a start from the clock.
      bootstrapFromClock: false,
      // Without `isNew`, a sole founder would refuse to add voters. It never bootstraps again after losing its disk.
      ...(bootstrap === undefined ? {} : { bootstrap, isNew: Object.keys(bootstrap).length === 1 }),
      ...options,
      priority: profile.priorities[this.id] ?? 1,
      clock: process,
      random: this.#rng.fork().random,
      logger: (level, message, fields) => {
        this.#note(() => `${level}: ${message}`);
        this.#world.versions?.logged(this.id, fields?.['event'], message);
        if (fields?.['event'] === 'peer_reverted')
          this.#world.violated(new Violation(`false alarm on ${this.id}: ${message}`));
        if (fields?.['event'] === 'state_lost' && this.stateDisk?.isLost !== true)
          this.#world.violated(new Violation(`the checkpoint of ${this.id} is ahead of its intact state: ${message}`));
      },
    } satisfies RaftNodeOptions<Uint8Array, unknown, unknown, unknown>);
    this.#node = node;
    this.#world.extension?.nodeCreated(this.id, node, process, options);
    node.on('snapshot', ({ source, index }) => {
      this.#world.coverage.counts[source === 'taken' ? 'snapshotsTaken' : 'snapshotsInstalled']++;
      this.#note(() => `snapshot ${index} ${source}`);
      this.#guard(() => invariants.snapshotted(this.id));
    });
    node.on('fatal', ({ error }) => agenda.after(0, () => this.#exitedUnexpectedly(process, error)));
    process.run('arrival', () => {
      void transport.start();
      node.start().catch((error: unknown) => {
        this.#note(() => `fails to start: ${String(error)}`);
        agenda.after(0, () => this.#exitedUnexpectedly(process, error));
      });
    });
  }

  #maybeLoseState(): void {
    if (this.#rng.chance(0.15) && this.#world.diskLosses.shouldLoseData(this.id, this.#rng)) {
      this.#note(() => 'loses its database');
      this.stateDisk?.lose();
    }
    if (this.stateDisk?.isLost !== true || this.disk.durable.snapshot === undefined) return;
    // The only voter must refuse to start.
    const { voters, outgoing } = this.disk.durable.configuration();
    this.#mayFail = [...voters, ...outgoing].every((id) => id === this.id);
  }

  #bootstrapOption(): Readonly<Record<NodeId, Address>> | undefined {
    const { ids, voters } = this.#world.profile;
    if (this.#hasNewFlags && this.disk.durable.lastIndex > 0) return (this.#peers ??= this.#world.addressesOf(ids));
    // All nodes must bootstrap a cluster with the same flags.
    return this.#bootstraps ? Object.fromEntries(voters.map((id) => [id, addressOf(id, 1)])) : undefined;
  }

  #hasMember(id: NodeId): boolean {
    return this.#membership !== undefined && membersOf(this.#membership).has(id);
  }

  /** Handles an unrequested process exit, which is only allowed after a disk error or a refused rollback. */
  #exitedUnexpectedly(process: Process, why: unknown): void {
    if (process !== this.#process || this.#state !== 'up') return;
    this.#note(() => 'exits');
    if (this.#world.versions?.isRefusal?.(this.id, why) !== true && !this.#mayFail) {
      const message = `${this.id} shut down without a disk failure: ${messageOf(why)}`;
      this.#world.violated(new Violation(message, { cause: why }));
    }
    this.#kill();
    if (this.#mustRestart) return this.restart();
    const { generation } = this;
    this.#world.agenda.after(this.#rng.within(this.#world.profile.node.electionTimeoutMs), () => {
      if (generation === this.generation) this.restart();
    });
  }

  /** Calls the node over a simulated connection. Rejects with {@link LostCallError} if the process ends first. */
  call<T>(make: (node: SimulatedNode) => Promise<T>): Promise<T> {
    const node = this.#node;
    if (node === undefined || !this.isUp) return Promise.reject(new LostCallError(false));
    return new Promise((resolve, reject) => {
      const lost = (): void => reject(new LostCallError(true));
      this.#calls.add(lost);
      const end = (): void => void this.#calls.delete(lost);
      this.#process.run('arrival', () => void make(node).then(resolve, reject).finally(end));
    });
  }

  stallDisk(): () => void {
    this.disk.stall();
    return () => this.disk.free();
  }

  crash(): void {
    if (this.#state === 'down') return;
    const { counts } = this.#world.coverage;
    counts.crashes++;
    if (this.status?.role === 'leader') counts.leadersCrashed++;
    this.#world.extension?.interrupting(this);
    this.#note(() => 'crashes');
    this.#kill();
  }

  wipe(): void {
    const { members, profile } = this.#world;
    this.crash();
    this.disk.wipe();
    this.#peers = undefined;
    // The manual says to restart without `bootstrap`. With it, founders that are all empty would form a second cluster.
    const established = members.filter(({ id, disk }) => profile.voters.includes(id) && disk.durable.lastIndex > 1);
    const isOneOfSeveral = profile.voters.length > 1 && this.#world.diskLosses.wiped.length === 1;
    this.#bootstraps &&= (isOneOfSeveral || 2 * established.length >= profile.voters.length) && this.#rng.chance(0.5);
  }

  changeMembership(change: MembershipChange): void {
    const addresses = this.#world.addressesOf(change.add ?? []);
    const timeoutMs = this.#world.profile.node.electionTimeoutMs.max;
    this.call((node) => node.changeMembership({ ...change, addresses }, { timeoutMs })).catch((error: unknown) => {
      if (!(error instanceof RaftError || error instanceof LostCallError)) this.#world.violated(error);
    });
  }

  /**
   * Crashes the node and gives it another address for its next start. Returns false for a node that has yet to bootstrap
   * the cluster, because all founders must write the same addresses into their first entry.
   */
  move(): boolean {
    if (this.#bootstraps && this.disk.durable.lastIndex === 0) return false;
    this.#world.coverage.counts.moves++;
    this.#crashToUpdateFlags();
    this.#port++;
    this.#note(() => `moves to ${this.address}`);
    return true;
  }

  /**
   * A node announces a new address only to the members that it knows. If its log is too old to name this node, the
   * operator has to supply the address, here by restarting this node with new flags.
   */
  learnUnannouncedAddresses(): void {
    const isUnannounced = (other: NodeMember): boolean =>
      other.#port > 1 &&
      this.#hasMember(other.id) &&
      ![this.#membership?.addresses[other.id], this.#peers?.[other.id]].includes(other.address) &&
      other.status?.state === 'running' &&
      (other.#peers === undefined || !other.#hasMember(this.id));
    const { durable } = this.disk;
    // A node that would restart empty cannot use the new flags.
    if (durable.lastIndex === 0 || this.#world.diskLosses.wouldFoundAgain(this.id, durable)) return;
    if (!this.#world.members.some(isUnannounced)) return;
    this.#crashToUpdateFlags();
    this.restart();
  }

  #crashToUpdateFlags(): void {
    this.crash();
    this.#hasNewFlags = true;
    this.#peers = undefined;
  }

  stop(): void {
    const node = this.#node;
    if (!this.isUp || node === undefined) return;
    this.#world.coverage.counts.stops++;
    this.#state = 'stopping';
    this.#note(() => 'is asked to stop');
    const process = this.#process;
    const { snapshotIndex } = node.status();
    const ended = (): void => {
      if (process === this.#process && this.#state === 'stopping')
        this.#world.agenda.after(0, () => this.#stopped(process, snapshotIndex));
    };
    process.run('arrival', () => void node.stop().then(ended, ended));
  }

  #stopped(process: Process, snapshotIndex: number): void {
    if (process !== this.#process || this.#state !== 'stopping') return;
    must(this.#calls.size === 0, () => `${this.id} stopped with ${this.#calls.size} calls still pending`);
    if (this.status!.snapshotIndex > snapshotIndex) this.#world.extension?.finalSnapshotTaken();
    this.#world.invariants.snapshotted(this.id);
    this.#note(() => 'has stopped');
    this.#kill();
  }

  restart(timeout?: 'shortest'): void {
    if (this.isReplaced) return;
    if (this.#state === 'up') {
      this.#mustRestart = this.#mayFail;
      return;
    }
    if (this.#state === 'stopping') this.crash();
    if (this.#world.diskLosses.wouldFoundAgain(this.id, this.disk.durable)) this.wipe();
    this.start(timeout ?? 'restart');
    this.#note(() => `restarts in term ${this.disk.durable.hardState.term}`);
  }

  pause(): void {
    this.#pause((process) => process.pause());
  }

  suspend(): void {
    this.#pause((process) => process.suspend());
  }

  #pause(pause: (process: Process) => void): void {
    if (!this.isRunning) return;
    this.#world.coverage.counts.pauses++;
    this.#world.extension?.interrupting(this);
    pause(this.#process);
    this.#world.network.paused(this.id, this.#process);
  }

  resume(): void {
    if (this.#process.isPaused) this.#process.resume();
  }

  jump(ms: number): void {
    this.#process.jump(ms);
    this.#world.extension?.clockJumped(ms);
  }

  hangMachine(): () => void {
    return this.hangs.begin();
  }

  /** Called after each step in which the process ran, also when the node has stopped. */
  stepped(status: NodeStatus): void {
    this.#membership = status.membership;
    this.#world.extension?.stepped(this, status);
  }

  #newProcess(): Process {
    const { agenda, profile } = this.#world;
    const timing = { clockRate: this.#clockRate, turnDelayMs: profile.turnDelayMs };
    return new Process(agenda, this.#rng.fork(), timing, () => this.#world.ran(this));
  }

  #kill(): void {
    const { counts } = this.#world.coverage;
    this.#state = 'down';
    this.#process.kill();
    this.#world.network.ended(this.id);
    const { lost, survived, torn } = this.disk.crash();
    if (lost > 0) counts.writesLost++;
    if (survived > 0) counts.unreportedWritesSurvived++;
    if (torn) counts.writesTorn++;
    if (lost + survived > 0) this.#note(() => `${survived} of ${lost + survived} unsynced writes survive`);
    for (const lostCall of this.#calls) lostCall();
    this.#calls.clear();
  }

  #watchStorage(): ConstructorParameters<typeof SimulatedStorage>[3] {
    const { invariants, coverage } = this.#world;
    return {
      appending: (batch) => {
        if (batch.truncateFrom !== undefined) {
          coverage.counts.truncations++;
          if (this.disk.unsynced > 0) coverage.counts.truncationsUnderWrite++;
        }
        if (batch.resetTo !== undefined) coverage.counts.logsReset++;
        this.#note(() => `writes${describeBatch(batch)}`);
        invariants.appendTimes.record(batch.entries, this.#world.agenda.now);
        this.#guard(() => invariants.appending(this.id, batch));
      },
      appended: (batch) => invariants.appended(this.id, batch, true),
      refused: (batch) => {
        coverage.counts.writesRefusedByFullDisk++;
        invariants.appended(this.id, batch, false);
        // A node cannot start if its disk is too full to store its first entry.
        if (this.#node?.status().state !== 'running') this.#mayFail = true;
        this.#note(() => 'rejects the write: the disk is full');
      },
      snapshotRefused: () => void coverage.counts.snapshotsRefusedByFullDisk++,
      failed: (operation) => {
        this.#mayFail = true;
        invariants.diskFailed(this.id);
        coverage.counts[errorsAt(operation)]++;
        this.#note(() => `its disk fails at ${operation}`);
      },
      compacting: () => void coverage.counts.compactions++,
      corruptionRead: () => {
        coverage.counts.rotRead++;
        // The only member of a cluster has no peer to fetch an intact snapshot from.
        if ([...membersOf(this.disk.written.configuration())].every((id) => id === this.id)) this.#mayFail = true;
      },
    };
  }

  /** Runs a check inside a callback of the node, where a thrown violation would be mistaken for a node failure. */
  #guard(check: () => void): void {
    try {
      check();
    } catch (error) {
      this.#world.violated(error);
    }
  }

  #note(text: () => string): void {
    this.#world.trace.note(this.#world.agenda.now, () => `${this.id}  ${text()}`);
  }
}
