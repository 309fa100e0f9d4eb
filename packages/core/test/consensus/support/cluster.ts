import { emptyConfiguration, encodeConfiguration } from '../../../src/consensus/configuration.js';
import type { ChangeRejection, Effects, LoadRequest } from '../../../src/consensus/effects.js';
import type { Change } from '../../../src/consensus/membership.js';
import type { Raft } from '../../../src/consensus/raft.js';
import type { RaftOptions, ReadLevel } from '../../../src/consensus/options.js';
import type { Message, RequestVote } from '../../../src/messages.js';
import { EntryType } from '../../../src/types.js';
import type { Configuration, Entry, HardState, LogIndex, NodeId, Term } from '../../../src/types.js';
import { Checker } from '../../../../testkit/src/simulator/core/checker.js';
import { Disk } from '../../../../testkit/src/simulator/core/disk.js';
import { Host } from '../../../../testkit/src/simulator/core/host.js';
import type { Turn, TurnOptions } from '../../../../testkit/src/simulator/core/host.js';
import { Streams } from '../../../../testkit/src/simulator/core/streams.js';

export const HEARTBEAT_MS = 10;
export const ELECTION_MS = { min: 50, max: 100 };

export interface ClusterOptions extends Partial<RaftOptions> {
  /** The number of voters, named "1", "2", and so on. Default 3. */
  readonly nodes?: number;
  /** An explicit configuration, used instead of `nodes`. */
  readonly configuration?: Partial<Configuration>;
  /** Each node's initial log, as the terms of its entries from index 1. Default: empty. */
  readonly logs?: Readonly<Record<NodeId, readonly Term[]>>;
  /** Default: the term of the log's last entry, no vote, nothing committed. */
  readonly hardStates?: Readonly<Record<NodeId, Partial<HardState>>>;
  /** Makes the entries at these indexes configuration entries instead of commands. */
  readonly configurations?: Readonly<Record<LogIndex, Configuration>>;
  /** Set to false to disable invariant checks, for tests that forge messages from a peer. */
  readonly checked?: boolean;
  /** Nodes that are running with empty disks and are not in the configuration. */
  readonly nonMembers?: readonly NodeId[];
  /** Each node's store ID. Default: none. */
  readonly stores?: Readonly<Record<NodeId, string>>;
  /** Per-node overrides of the Raft options. */
  readonly own?: Readonly<Record<NodeId, Partial<RaftOptions>>>;
}

type View = Pick<
  Raft,
  'role' | 'term' | 'votedFor' | 'leaderId' | 'commitIndex' | 'lastIndex' | 'durableIndex' | 'deadline'
>;

/**
 * A manually driven cluster: the test controls when time passes, when messages arrive and when disks sync.
 * Raft's invariants are checked after each step.
 */
export class Cluster {
  now = 1000;
  readonly disks: Map<NodeId, Disk>;
  /** Read results, keyed by the ID that `read` returned: an index, or undefined if the read failed. */
  readonly reads = new Map<number, LogIndex | undefined>();
  /** The reasons for each node's role changes, in order. */
  readonly reasons = new Map<NodeId, string[]>();
  /** Disk reads that are waiting for `load`. They complete immediately unless `holdLoads` is set. */
  readonly loads: { readonly id: NodeId; readonly request: LoadRequest }[] = [];
  holdLoads = false;
  /** Infrequent effects, such as transfers and removals, in order. */
  readonly events: { readonly id: NodeId; readonly effects: Partial<Effects> }[] = [];
  readonly #streams = new Map<NodeId, Streams>();
  /** All messages that were delivered with `inject` or `settle`. */
  readonly delivered: Message[] = [];
  readonly #options: ClusterOptions;
  readonly #checker: Checker | undefined;
  readonly #hosts = new Map<NodeId, Host>();
  readonly #heldDisks = new Set<NodeId>();
  readonly #cuts = new Set<string>();
  #wire: Message[] = [];
  #nextId = 1;
  #nextStreamId = 1;

  constructor(options: ClusterOptions = {}) {
    this.#options = options;
    const configuration = configurationOf(options);
    const ids = [...new Set([...configuration.voters, ...configuration.outgoing, ...configuration.learners])].sort();
    this.disks = new Map(ids.map((id) => [id, diskOf(id, configuration, options)]));
    for (const id of options.nonMembers ?? []) this.disks.set(id, new Disk(options.stores?.[id]));
    const limits = { maxInflightMessages: 1000, maxInflightBytes: 1_000_000, maxMessageBytes: 1_000_000, ...options };
    this.#checker = options.checked === false ? undefined : new Checker({ index: 0, term: 0 }, this.disks, limits);
    for (const id of this.ids) this.restart(id);
  }

  get ids(): NodeId[] {
    return [...this.disks.keys()];
  }

  host(id: NodeId): Host {
    const host = this.#hosts.get(id);
    if (host === undefined) throw new Error(`${id} is not running`);
    return host;
  }

  raft(id: NodeId): Raft {
    return this.host(id).raft;
  }

  /** Returns a node's state for use in assertions. */
  view(id: NodeId): View {
    const { role, term, votedFor, leaderId, commitIndex, lastIndex, durableIndex, deadline } = this.raft(id);
    return { role, term, votedFor, leaderId, commitIndex, lastIndex, durableIndex, deadline };
  }

  /** Returns the terms of the node's log entries, starting at index 1. */
  log(id: NodeId): (Term | undefined)[] {
    return Array.from({ length: this.raft(id).lastIndex }, (_, position) => this.raft(id).termAt(position + 1));
  }

  // Processes and disks

  /** Runs one step, by default without checking deadlines. Writes complete immediately unless the disk is held. */
  turn(id: NodeId, options: TurnOptions = { ignoreTime: true }): Turn {
    const host = this.host(id);
    const turn = host.turn(this.now, options);
    this.#checker?.turned(host, turn);
    for (const message of turn.effects.messages) if (this.disks.has(message.to)) this.#wire.push(message);
    for (const request of turn.effects.loads) this.loads.push({ id, request });
    for (const { id: read, index } of turn.effects.reads) this.reads.set(read, index);
    this.#executeEffects(id, turn.effects);
    if (turn.effects.roleChange !== undefined) this.reasons.get(id)?.push(turn.effects.roleChange.reason);
    if (!this.#heldDisks.has(id)) this.#syncAll(id);
    while (!this.holdLoads && this.loads.length > 0) this.load();
    return turn;
  }

  #executeEffects(id: NodeId, effects: Effects): void {
    const { transfer, wiped, removed, diskFull, compactTo, forwarded } = effects;
    const infrequent = { transfer, wiped: wiped.length > 0 ? wiped : undefined, removed, diskFull, compactTo };
    const some = { ...infrequent, forwarded: forwarded.length > 0 ? forwarded : undefined };
    const present = Object.fromEntries(Object.entries(some).filter(([, value]) => value !== undefined));
    if (Object.keys(present).length > 0) this.events.push({ id, effects: present });
    const streams = this.#streams.get(id);
    for (const request of effects.snapshotsToSend) streams?.begin(request);
    for (const response of effects.snapshotAcks) streams?.acknowledged(response);
    if (this.host(id).calls.length > 0) this.turn(id);
  }

  /** Returns the recorded effects of one kind, for node `id` or for all nodes. */
  seen<Name extends keyof Effects>(name: Name, id?: NodeId): Effects[Name][] {
    const events = this.events.filter((event) => id === undefined || event.id === id);
    return events.map(({ effects }) => effects[name] as Effects[Name]).filter((value) => value !== undefined);
  }

  /** Calls into the Raft core in a separate step and returns the result. */
  call<T>(id: NodeId, make: (raft: Raft, now: number) => T): T {
    const results: T[] = [];
    this.host(id).calls.push((raft, now) => results.push(make(raft, now)));
    this.turn(id);
    return results[0] as T;
  }

  /** Starts a membership change and returns its index or rejection. Does not deliver any messages. */
  change(id: NodeId, change: Change): LogIndex | ChangeRejection {
    const outcome = this.call(id, (raft, now) => raft.changeMembership(change, now));
    return outcome.refusal ?? outcome.index;
  }

  /** Takes a snapshot of the applied state of `id`. */
  takeSnapshot(id: NodeId): void {
    this.host(id).takeSnapshot();
    this.turn(id);
  }

  /** Resends the unacknowledged snapshot chunks of `id`. */
  resend(id: NodeId): void {
    const streams = this.#streams.get(id);
    for (const peer of streams?.peers ?? []) streams?.sendChunk(peer);
  }

  /** Marks the disk of `id` as full, or frees it. */
  fill(id: NodeId, isFull: boolean = true): void {
    (this.disks.get(id) as Disk).isFull = isFull;
  }

  /** Restarts the node with empty storage. */
  wipe(id: NodeId, storeId: string): void {
    this.crash(id);
    this.disks.set(id, new Disk(storeId, this.disks.get(id)));
    this.restart(id);
  }

  /** From now on the disk of `id` syncs only when the test calls `sync`. */
  holdDisk(id: NodeId): void {
    this.#heldDisks.add(id);
  }

  /** Makes the oldest write, or all of them, durable, and reports that to the node. */
  sync(id: NodeId, writes: 'one' | 'all' = 'all'): void {
    if (writes === 'all') return this.#syncAll(id);
    this.host(id).persisted = this.host(id).disk.sync();
    this.turn(id);
  }

  #syncAll(id: NodeId): void {
    const { disk } = this.host(id);
    if (disk.unsynced.length === 0) return;
    while (disk.unsynced.length > 0) {
      const refused = disk.isFull && (disk.unsynced[0]?.batch.entries.length ?? 0) > 0 ? disk.refuse() : undefined;
      if (refused === undefined) this.host(id).persisted = disk.sync();
      else this.host(id).refused = refused;
    }
    this.turn(id);
  }

  /** Crashes the node. Only the oldest `survivors` of its unsynced writes are kept. */
  crash(id: NodeId, survivors: number = 0): void {
    this.disks.get(id)?.crash(survivors);
    this.#hosts.delete(id);
  }

  restart(id: NodeId): void {
    const { nodes: _nodes, configuration: _configuration, logs: _logs, hardStates: _states, ...rest } = this.#options;
    const own = this.#options.own?.[id];
    const options: RaftOptions = {
      heartbeatIntervalMs: HEARTBEAT_MS,
      electionTimeoutMs: ELECTION_MS,
      preVote: true,
      checkQuorum: true,
      commitNoticeDelayMs: 0,
      maxMessageBytes: 1_000_000,
      maxInflightMessages: 1000,
      maxInflightBytes: 1_000_000,
      maxUncommittedBytes: 1_000_000,
      cacheBytes: 1_000_000,
      retainedEntries: 10_000,
      retainedBytes: 1_000_000_000,
      maxClockDrift: 0.1,
      priority: 1,
      quiesce: false,
      diskRetryMs: 500,
      storeId: '',
      random: () => 0.5,
      ...rest,
      ...own,
      id,
    };
    const host = new Host(options, this.disks.get(id) as Disk, this.now);
    this.#streams.set(
      id,
      new Streams(
        host,
        (message) => this.#wire.push(message),
        () => this.#nextStreamId++,
      ),
    );
    this.#hosts.set(id, host);
    this.reasons.set(id, []);
    this.#checker?.started(host);
    this.turn(id);
  }

  // Time

  pass(ms: number): void {
    this.now += ms;
  }

  /** Advances time to the next deadline of `id`, and runs a step on that node only. */
  timeout(id: NodeId): Turn {
    const { deadline } = this.raft(id);
    if (deadline < Number.POSITIVE_INFINITY) this.now = Math.max(this.now, deadline);
    return this.turn(id, { onTime: true });
  }

  /** Advances time by `ms`, running the leader at each of its deadlines and delivering all messages. */
  beat(leader: NodeId, ms: number): void {
    const until = this.now + ms;
    while (this.raft(leader).role === 'leader' && this.raft(leader).deadline <= until) {
      this.timeout(leader);
      this.settle();
    }
    this.now = until;
  }

  /** Lets an election timeout pass, then has `id` win an election. Delivers all messages. */
  elect(id: NodeId): void {
    this.pass(ELECTION_MS.max);
    this.timeout(id);
    this.settle();
    if (this.raft(id).role !== 'leader') throw new Error(`${id} is ${this.raft(id).role}`);
  }

  // Proposals and reads

  /** Proposes a command and returns its index. Does not deliver any messages. */
  propose(id: NodeId, bytes: number = 1): LogIndex {
    this.host(id).proposals.push({ id: this.#nextId++, data: new Uint8Array(bytes) });
    const { proposed, refused } = this.turn(id);
    if (refused[0] !== undefined) throw new Error(refused[0].why);
    return (proposed[0] as { index: LogIndex }).index;
  }

  /** Tells the checker about a read that the test starts directly on the Raft core. */
  expectRead(read: number): void {
    this.#checker?.reads.began(read);
  }

  read(id: NodeId, level: ReadLevel = 'linearizable'): number {
    const read = this.#nextId++;
    this.#checker?.reads.began(read, level);
    this.host(id).reads.push({ id: read, level });
    this.turn(id);
    return read;
  }

  // Messages

  /** The messages in flight. */
  wire<T extends Message['type']>(type: T, from?: NodeId, to?: NodeId): Extract<Message, { type: T }>[] {
    return this.#wire.filter(
      (message): message is Extract<Message, { type: T }> =>
        message.type === type &&
        (from === undefined || message.from === from) &&
        (to === undefined || message.to === to),
    );
  }

  /** Delivers all in-flight messages from one node to another in a single step. */
  deliver(from: NodeId, to: NodeId): void {
    this.host(to).inbox.push(...this.take(from, to));
    this.turn(to);
  }

  /** Delivers the messages from one node to another, followed by the responses. */
  exchange(from: NodeId, to: NodeId): void {
    this.deliver(from, to);
    this.deliver(to, from);
  }

  /** Removes and returns the in-flight messages from one node to another. */
  take(from: NodeId, to: NodeId): Message[] {
    const taken = this.#wire.filter((message) => message.from === from && message.to === to);
    this.#wire = this.#wire.filter((message) => !taken.includes(message));
    return taken;
  }

  /** Drops all in-flight messages. */
  dropAll(): void {
    this.#wire = [];
  }

  /** Delivers one message in a separate step. It can be a duplicate, or one that the test has built. */
  inject(message: Message): Turn {
    this.delivered.push(message);
    this.host(message.to).inbox.push(message);
    return this.turn(message.to);
  }

  cut(from: NodeId, to: NodeId): void {
    this.#cuts.add(`${from}>${to}`);
  }

  /** Partitions the given nodes from the rest of the cluster. They can still reach each other. */
  isolate(...ids: readonly NodeId[]): void {
    for (const id of ids)
      for (const other of this.ids)
        if (!ids.includes(other)) {
          this.cut(id, other);
          this.cut(other, id);
        }
  }

  heal(): void {
    this.#cuts.clear();
  }

  /** Delivers messages one per step until none are left. Drops those on cut links or to crashed nodes. */
  settle(): void {
    for (let steps = 0; this.#wire.length > 0; steps++) {
      if (steps > 20_000) throw new Error('the cluster did not settle: messages are still being sent');
      const message = this.#wire.shift() as Message;
      if (this.#hosts.has(message.to) && !this.#cuts.has(`${message.from}>${message.to}`)) this.inject(message);
    }
  }

  /** Completes the oldest pending disk read. */
  load(): void {
    const load = this.loads.shift();
    if (load === undefined) throw new Error('no disk read is pending');
    const { id, request } = load;
    const host = this.host(id);
    host.loaded.push({ request, entries: host.disk.read(request.from, request.to, request.maxBytes) });
    this.turn(id);
  }
}

function configurationOf({ nodes = 3, configuration }: ClusterOptions): Configuration {
  const voters = Array.from({ length: nodes }, (_, position) => String(position + 1));
  return { ...emptyConfiguration, voters, ...configuration };
}

/** Interns entries, so that equal entries are the same object on every disk, as if they had been replicated. */
const entries = new Map<string, Entry>();

function entryOf(index: LogIndex, term: Term, configuration: Configuration | undefined): Entry {
  const key = `${index}:${term}:${JSON.stringify(configuration)}`;
  const type = configuration === undefined ? EntryType.command : EntryType.configuration;
  const data = configuration === undefined ? new Uint8Array(1) : encodeConfiguration(configuration);
  const entry = entries.get(key) ?? { index, term, type, data };
  entries.set(key, entry);
  return entry;
}

/** A disk whose first configuration is in a snapshot at index 0. */
export function diskOf(id: NodeId, configuration: Configuration, options: ClusterOptions): Disk {
  const terms = options.logs?.[id] ?? [];
  const hardState = { term: terms.at(-1) ?? 0, votedFor: undefined, commitIndex: 0, ...options.hardStates?.[id] };
  const log = terms.map((term, position) => entryOf(position + 1, term, options.configurations?.[position + 1]));
  const disk = new Disk(options.stores?.[id]);
  disk.append({ hardState, entries: log });
  disk.snapshot = { meta: { index: 0, term: 0, configuration, configurationIndex: 0 }, chunks: [] };
  return disk;
}

/** Builds a RequestVote, by default from node 3 to node 2. */
export const requestVote = (parts: Partial<RequestVote> = {}): RequestVote => ({
  type: 'requestVote',
  from: '3',
  to: '2',
  term: 2,
  preVote: false,
  transfer: false,
  lastLogIndex: 1,
  lastLogTerm: 1,
  storeId: '',
  ...parts,
});
