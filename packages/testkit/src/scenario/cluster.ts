import { EntryType } from '@raft/core';
import type { Configuration, Entry, HardState, LogIndex, NodeId, Random, Term } from '@raft/core';
import { encodeConfiguration } from '@raft/core/consensus';
import type { Effects, RaftOptions } from '@raft/core/consensus';
import { noMembers } from '../simulator/shared/content.js';
import { Disk } from '../simulator/core/disk.js';
import { ScriptedNetwork } from './network.js';
import type { Envelope, Route } from './network.js';
import { ScriptedNode } from './node.js';

export const HEARTBEAT_MS = 10;
export const ELECTION_MS: { readonly min: number; readonly max: number } = { min: 50, max: 100 };

/** The options that a script can change with `option`, with their defaults. */
export const defaultOptions: Omit<RaftOptions, 'id' | 'electionTimeoutMs' | 'storeId' | 'random'> = {
  heartbeatIntervalMs: HEARTBEAT_MS,
  preVote: true,
  checkQuorum: true,
  commitNoticeDelayMs: 0,
  maxMessageBytes: 1_000_000,
  maxInflightMessages: 1000,
  maxInflightBytes: 1_000_000,
  maxUncommittedBytes: 1_000_000,
  cacheBytes: 1_000_000,
  retainedEntries: 0,
  retainedBytes: 1_000_000,
  maxClockDrift: 0.1,
  priority: 1,
  quiesce: false,
  diskRetryMs: 20,
};

/** Limit on the steps of one command, for a script in which the nodes never become idle. */
const MAX_STEPS = 10_000;

export interface ClusterSetup {
  readonly voters: NodeId[];
  readonly learners: NodeId[];
  /** Nodes that are not members yet. */
  readonly spares: NodeId[];
  /** Terms of the entries after the first one, which holds the configuration. */
  readonly logs: Map<NodeId, readonly Term[]>;
  readonly hardStates: Map<NodeId, Partial<HardState>>;
  readonly options: Partial<RaftOptions>;
  /** The source of randomness for election timeouts. */
  random: Random;
  /** Whether each storage backend has an ID, which lets the cluster detect a replaced disk. */
  hasIdentities: boolean;
}

/** A cluster event, including all the processing it triggers on the node before the next event. */
export type ClusterEvent =
  | { readonly type: 'arrival'; readonly node: NodeId; readonly envelope: Envelope }
  | { readonly type: 'deadline'; readonly node: NodeId };

/** A lazy sequence of events. The cluster advances only when the caller requests the next event. */
export type ClusterEvents = Generator<ClusterEvent, void>;

/** A cluster in which time passes, messages arrive and disks fail only when the script says so. */
export class ScriptedCluster {
  now: number = 1000;
  readonly #setup: ClusterSetup;
  readonly #disks = new Map<NodeId, Disk>();
  readonly #nodes = new Map<NodeId, ScriptedNode>();
  readonly #paused = new Set<NodeId>();
  /** Nodes whose disks complete a write only when the script says so. */
  readonly frozen: Set<NodeId> = new Set();
  readonly network: ScriptedNetwork = new ScriptedNetwork();
  /** The outcome of each read by its name: an index, or undefined if the read was rejected. */
  readonly reads: Map<string, LogIndex | undefined> = new Map();
  readonly readNames: string[] = [];
  /** Why the last proposal, change or transfer was rejected. */
  refusal: string | undefined;
  #streams = 0;
  // For the invariants of `#check`.
  readonly #leaders = new Map<Term, NodeId>();
  readonly #committed = new Map<LogIndex, Term>();

  constructor(setup: ClusterSetup) {
    this.#setup = setup;
    for (const id of [...setup.voters, ...setup.learners, ...setup.spares]) {
      const disk = this.#newDisk(`store of ${id}`);
      if (!setup.spares.includes(id)) this.#fill(id, disk);
      this.#disks.set(id, disk);
      this.restart(id);
    }
  }

  #newDisk(storeId: string): Disk {
    return new Disk(this.#setup.hasIdentities ? storeId : '');
  }

  #fill(id: NodeId, disk: Disk): void {
    const { voters, learners, logs, hardStates } = this.#setup;
    const configuration: Configuration = { ...noMembers, voters, learners };
    const terms = logs.get(id) ?? [];
    const entries: Entry[] = [
      { index: 1, term: 1, type: EntryType.configuration, data: encodeConfiguration(configuration) },
      ...terms.map((term, position) => ({
        index: position + 2,
        term,
        type: EntryType.command,
        data: new TextEncoder().encode(`${position + 2}:${term}`),
      })),
    ];
    const hardState = { term: terms.at(-1) ?? 1, votedFor: undefined, commitIndex: 0, ...hardStates.get(id) };
    disk.append({ hardState, entries });
  }

  node(id: NodeId): ScriptedNode {
    const node = this.#nodes.get(id);
    if (node === undefined) throw new Error(`node ${id} is not running`);
    return node;
  }

  disk(id: NodeId): Disk {
    const disk = this.#disks.get(id);
    if (disk === undefined) throw new Error(`unknown node ${id}`);
    return disk;
  }

  /** The nodes that are up. */
  get ids(): NodeId[] {
    return [...this.#nodes.keys()];
  }

  get allIds(): NodeId[] {
    return [...this.#disks.keys()];
  }

  // Processes

  restart(id: NodeId): void {
    const options: RaftOptions = {
      ...defaultOptions,
      id,
      electionTimeoutMs: ELECTION_MS,
      storeId: this.disk(id).storeId,
      random: this.#setup.random,
      ...this.#setup.options,
    };
    this.#nodes.set(id, new ScriptedNode(options, this.disk(id), this.now));
    this.#paused.delete(id);
    this.turn(id);
  }

  crash(id: NodeId, survivors: number): void {
    this.disk(id).crash(survivors);
    this.#nodes.delete(id);
  }

  wipe(id: NodeId): void {
    this.#nodes.delete(id);
    this.frozen.delete(id);
    const disk = this.#newDisk(`another store of ${id}`);
    this.#fill(id, disk);
    disk.entries.length = 1;
    disk.hardState = { term: 1, votedFor: undefined, commitIndex: 0 };
    this.#disks.set(id, disk);
  }

  pause(id: NodeId): void {
    this.#paused.add(id);
  }

  /** Resumes a paused process. Its clock kept running during the pause. */
  wake(id: NodeId): void {
    this.#paused.delete(id);
    this.#tick(id);
  }

  /** Steps the node until it produces no more effects. Writes complete immediately unless its disk is frozen. */
  turn(id: NodeId): void {
    const node = this.node(id);
    for (let steps = 0; ; steps++) {
      if (steps > MAX_STEPS) throw new Error(`node ${id} never becomes idle: every step produces more effects`);
      const effects = node.step(this.now);
      this.#carryOut(node, effects);
      this.#check(node);
      const isAnswered = effects.loads.length > 0 || effects.chunks.length > 0;
      const isWritten = !this.frozen.has(id) && node.sync();
      if (!isAnswered && !isWritten) break;
    }
  }

  #carryOut(node: ScriptedNode, effects: Effects): void {
    for (const message of effects.messages) this.network.send(message);
    for (const { peer } of effects.snapshotsToSend)
      for (const chunk of node.snapshotChunks(peer, ++this.#streams)) this.network.send(chunk);
    for (const { id: read, index } of effects.reads) this.reads.set(this.readNames[read] ?? '?', index);
  }

  /** Checks Election Safety and, by the terms of committed entries, State Machine Safety (paper, figure 3). */
  #check({ id, raft }: ScriptedNode): void {
    if (raft.role === 'leader') {
      const other = this.#leaders.get(raft.term) ?? id;
      if (other !== id) throw new Error(`${other} and ${id} are both leaders in term ${raft.term}`);
      this.#leaders.set(raft.term, id);
    }
    for (let index = raft.firstIndex; index <= raft.commitIndex; index++) {
      const term = raft.termAt(index) as Term;
      const other = this.#committed.get(index) ?? term;
      if (other !== term) throw new Error(`${id} has committed ${index}:${term}, but ${index}:${other} was committed`);
      this.#committed.set(index, term);
    }
  }

  // Time

  #tick(id: NodeId): void {
    const { raft } = this.node(id);
    raft.wake(this.now);
    if (this.now >= raft.deadline) raft.tick(this.now);
    this.turn(id);
  }

  /** Advances the time to this node's deadline. The deadlines of other nodes are not handled. */
  *timeout(id: NodeId): ClusterEvents {
    this.now = Math.max(this.now, this.node(id).raft.deadline);
    this.#tick(id);
    yield { type: 'deadline', node: id };
  }

  /**
   * Advances time by `ms`, handling every deadline that expires. With `deliver`, messages are delivered immediately.
   */
  *pass(ms: number, deliver: boolean): ClusterEvents {
    const end = this.now + ms;
    for (let steps = 0; steps < MAX_STEPS; steps++) {
      if (deliver) yield* this.settle();
      const due = this.#nextDeadline();
      if (due === undefined || due.at > end) {
        this.now = end;
        return;
      }
      yield* this.timeout(due.id);
    }
    throw new Error('the simulated clock is stuck: timers keep firing at the same timestamp');
  }

  /**
   * Yields events indefinitely. Each one delivers the oldest message or, if there is none, advances to the next
   * deadline.
   */
  *run(): ClusterEvents {
    for (;;) {
      yield* this.settle();
      const due = this.#nextDeadline();
      if (due === undefined || due.at === Number.POSITIVE_INFINITY) return;
      yield* this.timeout(due.id);
    }
  }

  #nextDeadline(): { readonly id: NodeId; readonly at: number } | undefined {
    return this.ids
      .filter((id) => !this.#paused.has(id))
      .map((id) => ({ id, at: this.node(id).raft.deadline }))
      .sort((a, b) => a.at - b.at)[0];
  }

  // Messages

  /** Delivers messages in order until none is in flight. */
  *settle(): ClusterEvents {
    for (let steps = 0; ; steps++) {
      if (steps > MAX_STEPS) throw new Error('the cluster never settles: every message triggers another one');
      const next = this.network.inFlight.find(({ message }) => !this.#paused.has(message.to));
      if (next === undefined) return;
      yield* this.#deliver('inFlight', next);
    }
  }

  *deliver(from: 'inFlight' | 'parked', matches: Route): ClusterEvents {
    for (const envelope of this.network.find(from, matches)) yield* this.#deliver(from, envelope);
  }

  *#deliver(from: 'inFlight' | 'parked', envelope: Envelope): ClusterEvents {
    const { network } = this;
    const { message } = envelope;
    network.remove(from, envelope);
    if (!this.#nodes.has(message.to) || network.isCut(message.from, message.to)) network.lost.push(envelope);
    else {
      const { raft } = this.node(message.to);
      raft.wake(this.now);
      raft.receive(message, this.now);
      this.turn(message.to);
    }
    yield { type: 'arrival', node: message.to, envelope };
  }

  isPaused(id: NodeId): boolean {
    return this.#paused.has(id);
  }

  // Client requests

  propose(id: NodeId, text: string): void {
    const { raft } = this.node(id);
    const data = new TextEncoder().encode(text);
    this.refusal = raft.validateProposal(data.length);
    if (this.refusal === undefined) raft.propose(data, this.now);
    this.turn(id);
  }

  read(id: NodeId, name: string, level: 'linearizable' | 'lease'): void {
    if (this.readNames.includes(name)) throw new Error(`duplicate read name ${name}`);
    this.node(id).raft.read(this.readNames.push(name) - 1, level, this.now);
    this.turn(id);
  }
}
