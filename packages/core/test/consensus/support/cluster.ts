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
  /** Voters "1", "2", …; default 3. */
  readonly nodes?: number;
  /** Replaces `nodes`. */
  readonly configuration?: Partial<Configuration>;
  /** The terms of each log's first entries, from index 1 on. Default: none. */
  readonly logs?: Readonly<Record<NodeId, readonly Term[]>>;
  /** Default: the term of the log's last entry, no vote, nothing committed. */
  readonly hardStates?: Readonly<Record<NodeId, Partial<HardState>>>;
  /** Entries of another type than command, by index. */
  readonly configurations?: Readonly<Record<LogIndex, Configuration>>;
  /** False if a test plays a peer itself, and breaks the invariants. */
  readonly checked?: boolean;
  /** Nodes that are up with nothing on their disks and in no configuration. */
  readonly strangers?: readonly NodeId[];
  /** The id of each node's storage; default: none. */
  readonly stores?: Readonly<Record<NodeId, string>>;
  /** Options of single nodes, which override the others. */
  readonly own?: Readonly<Record<NodeId, Partial<RaftOptions>>>;
}

type View = Pick<
  Raft,
  'role' | 'term' | 'votedFor' | 'leaderId' | 'commitIndex' | 'lastIndex' | 'durableIndex' | 'deadline'
>;

/**
 * A cluster in which nothing happens by itself: no time passes, no message arrives, no disk is slow, but as the test says.
 * Each turn is checked against Raft's invariants.
 */
export class Cluster {
  now = 1000;
  readonly disks: Map<NodeId, Disk>;
  /** Outcomes of reads, by the number that `read` returned: an index, or undefined if the read failed. */
  readonly reads = new Map<number, LogIndex | undefined>();
  /** Why each node has changed its role, in order. */
  readonly reasons = new Map<NodeId, string[]>();
  /** Reads of the disk that wait for `load`; where this is not `holdLoads`, they are handed at once. */
  readonly loads: { readonly id: NodeId; readonly request: LoadRequest }[] = [];
  holdLoads = false;
  /** The rare effects, in order. */
  readonly events: { readonly id: NodeId; readonly effects: Partial<Effects> }[] = [];
  readonly #streams = new Map<NodeId, Streams>();
  /** All messages that have arrived. */
  readonly handed: Message[] = [];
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
    for (const id of options.strangers ?? []) this.disks.set(id, new Disk(options.stores?.[id]));
    const limits = { maxInflightMessages: 1000, maxInflightBytes: 1_000_000, maxMessageBytes: 1_000_000, ...options };
    this.#checker = options.checked === false ? undefined : new Checker({ index: 0, term: 0 }, this.disks, limits);
    for (const id of this.ids) this.restart(id);
  }

  get ids(): NodeId[] {
    return [...this.disks.keys()];
  }

  host(id: NodeId): Host {
    const host = this.#hosts.get(id);
    if (host === undefined) throw new Error(`${id} is not up`);
    return host;
  }

  raft(id: NodeId): Raft {
    return this.host(id).raft;
  }

  /** The state of a node, for expectations. */
  view(id: NodeId): View {
    const { role, term, votedFor, leaderId, commitIndex, lastIndex, durableIndex, deadline } = this.raft(id);
    return { role, term, votedFor, leaderId, commitIndex, lastIndex, durableIndex, deadline };
  }

  /** The terms of the node's log, from index 1 on. */
  log(id: NodeId): (Term | undefined)[] {
    return Array.from({ length: this.raft(id).lastIndex }, (_, place) => this.raft(id).termAt(place + 1));
  }

  // Processes and disks

  /** Handles all events of the node except its deadlines. Its disk, unless held, answers at once. */
  turn(id: NodeId, options: TurnOptions = { ignoreTime: true }): Turn {
    const host = this.host(id);
    const turn = host.turn(this.now, options);
    this.#checker?.turned(host, turn);
    for (const message of turn.effects.messages) if (this.disks.has(message.to)) this.#wire.push(message);
    for (const request of turn.effects.loads) this.loads.push({ id, request });
    for (const { id: read, index } of turn.effects.reads) this.reads.set(read, index);
    this.#carryOut(id, turn.effects);
    if (turn.effects.roleChange !== undefined) this.reasons.get(id)?.push(turn.effects.roleChange.reason);
    if (!this.#heldDisks.has(id)) this.#syncAll(id);
    while (!this.holdLoads && this.loads.length > 0) this.load();
    return turn;
  }

  #carryOut(id: NodeId, effects: Effects): void {
    const { transfer, wiped, removed, diskFull, compactTo, forwarded } = effects;
    const seldom = { transfer, wiped: wiped.length > 0 ? wiped : undefined, removed, diskFull, compactTo };
    const some = { ...seldom, forwarded: forwarded.length > 0 ? forwarded : undefined };
    const present = Object.fromEntries(Object.entries(some).filter(([, value]) => value !== undefined));
    if (Object.keys(present).length > 0) this.events.push({ id, effects: present });
    const streams = this.#streams.get(id);
    for (const request of effects.snapshotsToSend) streams?.begin(request);
    for (const answer of effects.snapshotAcks) streams?.acknowledged(answer);
    if (this.host(id).calls.length > 0) this.turn(id);
  }

  /** The rare effects of one kind, in order: on `id`, or on all nodes. */
  seen<Name extends keyof Effects>(name: Name, id?: NodeId): Effects[Name][] {
    const events = this.events.filter((event) => id === undefined || event.id === id);
    return events.map(({ effects }) => effects[name] as Effects[Name]).filter((value) => value !== undefined);
  }

  /** Makes a call in a turn of its own, and returns its result. */
  call<T>(id: NodeId, make: (raft: Raft, now: number) => T): T {
    const results: T[] = [];
    this.host(id).calls.push((raft, now) => results.push(make(raft, now)));
    this.turn(id);
    return results[0] as T;
  }

  /** Starts a change of the membership, and returns its index or refusal. No message is delivered yet. */
  change(id: NodeId, change: Change): LogIndex | ChangeRejection {
    const outcome = this.call(id, (raft, now) => raft.changeMembership(change, now));
    return outcome.refusal ?? outcome.index;
  }

  /** Takes a snapshot of the applied state of `id`. */
  takeSnapshot(id: NodeId): void {
    this.host(id).takeSnapshot();
    this.turn(id);
  }

  /** Sends the unanswered chunks of the snapshots of `id` again. */
  resend(id: NodeId): void {
    const streams = this.#streams.get(id);
    for (const peer of streams?.peers ?? []) streams?.sendChunk(peer);
  }

  /** The disk of `id` is full, or has room again. */
  fill(id: NodeId, isFull: boolean = true): void {
    (this.disks.get(id) as Disk).isFull = isFull;
  }

  /** The node comes back with an empty storage. */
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

  /** The oldest `survivors` of the unsynced writes survive. */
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

  /** Lets time pass until `id`, and only `id`, sees its deadline. */
  timeout(id: NodeId): Turn {
    const { deadline } = this.raft(id);
    if (deadline < Number.POSITIVE_INFINITY) this.now = Math.max(this.now, deadline);
    return this.turn(id, { onTime: true });
  }

  /** Lets `ms` pass: the leader's deadlines are kept, and all messages arrive. */
  beat(leader: NodeId, ms: number): void {
    const until = this.now + ms;
    while (this.raft(leader).role === 'leader' && this.raft(leader).deadline <= until) {
      this.timeout(leader);
      this.settle();
    }
    this.now = until;
  }

  /** Makes `id` the leader, after an election timeout without another; all messages arrive. */
  elect(id: NodeId): void {
    this.pass(ELECTION_MS.max);
    this.timeout(id);
    this.settle();
    if (this.raft(id).role !== 'leader') throw new Error(`${id} is ${this.raft(id).role}`);
  }

  // Callers

  /** Returns the index. No message is delivered yet. */
  propose(id: NodeId, bytes: number = 1): LogIndex {
    this.host(id).proposals.push({ id: this.#nextId++, data: new Uint8Array(bytes) });
    const { proposed, refused } = this.turn(id);
    if (refused[0] !== undefined) throw new Error(refused[0].why);
    return (proposed[0] as { index: LogIndex }).index;
  }

  /** Announces a read that the test starts itself. */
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

  /** All messages in flight from one to the other arrive, in one turn. */
  deliver(from: NodeId, to: NodeId): void {
    this.host(to).inbox.push(...this.take(from, to));
    this.turn(to);
  }

  /** Delivers the messages from one node to the other, and those that come back. */
  exchange(from: NodeId, to: NodeId): void {
    this.deliver(from, to);
    this.deliver(to, from);
  }

  /** Removes the messages in flight from one to the other, and returns them. */
  take(from: NodeId, to: NodeId): Message[] {
    const taken = this.#wire.filter((message) => message.from === from && message.to === to);
    this.#wire = this.#wire.filter((message) => !taken.includes(message));
    return taken;
  }

  /** All messages in flight are lost. */
  dropAll(): void {
    this.#wire = [];
  }

  /** A message arrives, in a turn of its own: a copy of an earlier one, or one that the test has made up. */
  hand(message: Message): Turn {
    this.handed.push(message);
    this.host(message.to).inbox.push(message);
    return this.turn(message.to);
  }

  cut(from: NodeId, to: NodeId): void {
    this.#cuts.add(`${from}>${to}`);
  }

  /** Nothing reaches `id`, nothing from it arrives. */
  isolate(...ids: readonly NodeId[]): void {
    for (const id of ids)
      for (const other of this.ids)
        if (!ids.includes(other)) {
          this.cut(id, other);
          this.cut(other, id);
        }
  }

  mend(): void {
    this.#cuts.clear();
  }

  /** Delivers until no message is in flight, each in a turn. Messages over cut links and to dead nodes are lost. */
  settle(): void {
    for (let steps = 0; this.#wire.length > 0; steps++) {
      if (steps > 20_000) throw new Error('the messages do not end');
      const message = this.#wire.shift() as Message;
      if (this.#hosts.has(message.to) && !this.#cuts.has(`${message.from}>${message.to}`)) this.hand(message);
    }
  }

  /** Answers the oldest read of the disk. */
  load(): void {
    const load = this.loads.shift();
    if (load === undefined) throw new Error('nobody reads the disk');
    const { id, request } = load;
    const host = this.host(id);
    host.loaded.push({ request, entries: host.disk.read(request.from, request.to, request.maxBytes) });
    this.turn(id);
  }
}

function configurationOf({ nodes = 3, configuration }: ClusterOptions): Configuration {
  const voters = Array.from({ length: nodes }, (_, place) => String(place + 1));
  return { ...emptyConfiguration, voters, ...configuration };
}

/** The same entry is the same object on every disk, as if it had been replicated. */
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
  const log = terms.map((term, place) => entryOf(place + 1, term, options.configurations?.[place + 1]));
  const disk = new Disk(options.stores?.[id]);
  disk.append({ hardState, entries: log });
  disk.snapshot = { meta: { index: 0, term: 0, configuration, configurationIndex: 0 }, chunks: [] };
  return disk;
}

/** A RequestVote, from node 3 to node 2 unless `parts` says otherwise. */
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
