import { createNode, seededRandom } from '@raft/core';
import type { Clock, LogIndex, RaftNode, RaftNodeOptions, Storage, Transport } from '@raft/core';
import { kvV1 } from '@raft/proto';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import type { MemoryNetwork } from '@raft/transport-memory';
import { stoppingLikeCrash } from '../../../../tests/support/crash.js';
import { KvStateMachine } from '../../src/index.js';
import type { StoreAnswer, StoreQuery, StoreResult } from '../../src/types.js';

export type KvNode = RaftNode<Uint8Array, StoreResult, StoreQuery, StoreAnswer>;
type Options = Partial<RaftNodeOptions<Uint8Array, StoreResult, StoreQuery, StoreAnswer>>;
type Command = Parameters<typeof kvV1.Command.encode>[0];

export interface Member {
  readonly id: string;
  readonly node: KvNode;
  readonly machine: KvStateMachine;
  readonly storage: Storage;
  readonly transport: Transport;
  /** The commands that the state machine has applied since the node started. */
  readonly applied: kvV1.Command[];
  readonly warnings: string[];
}

interface Task {
  readonly owner: string;
  /** -Infinity for a deferred task. */
  readonly at: number;
  readonly run: () => void;
}

const microtasks = (): Promise<void> => new Promise((resolve) => void setImmediate(resolve));

/** Real nodes with key-value stores, on an in-memory network and in virtual time. No service is attached. */
export class ExpiryCluster {
  now = 0;
  /** Added to the wall clock of every node. */
  wallOffsetMs = 0;
  readonly network: MemoryNetwork;
  /** The IDs of nodes whose event loop is blocked. */
  readonly stalled: Set<string> = new Set();
  readonly #tasks = new Set<Task>();
  readonly #members = new Map<string, Member>();
  readonly #ids: readonly string[];
  readonly #options: Options;
  #starts = 0;

  constructor(size: number, options: Options = {}) {
    this.#ids = Array.from({ length: size }, (_, at) => String(at + 1));
    this.#options = options;
    this.network = memoryNetwork({ clock: this.#clock('network', 0) });
  }

  get members(): Member[] {
    return [...this.#members.values()];
  }

  /** The leader with the highest term. Throws if there is none. */
  get leader(): Member {
    const leader = this.#leaders[0];
    if (leader === undefined) throw new Error('there is no leader');
    return leader;
  }

  get #leaders(): Member[] {
    const leaders = this.members.filter(({ node }) => node.status().role === 'leader');
    return leaders.sort((a, b) => b.node.status().term - a.node.status().term);
  }

  get followers(): Member[] {
    const { leader } = this;
    return this.members.filter((member) => member !== leader);
  }

  /** Starts or restarts every node, and waits for a leader that has applied its log. */
  async startAll(): Promise<void> {
    for (const id of this.#ids) await this.start(id);
    await this.until(() => {
      const status = this.#leaders[0]?.node.status();
      return status !== undefined && status.appliedIndex === status.lastIndex;
    });
  }

  /** Starts or restarts a node. As in a new process, its monotonic clock has a new origin. */
  async start(id: string, options: Options = {}): Promise<Member> {
    const before = this.#members.get(id);
    await before?.node.stop();
    await before?.transport.close();
    const storage = before?.storage ?? memoryStorage();
    const transport = this.network.transport({ nodeId: id, address: id });
    const machine = new KvStateMachine();
    const applied: kvV1.Command[] = [];
    const warnings: string[] = [];
    const apply = machine.apply.bind(machine);
    machine.apply = (entries) => {
      for (const { command } of entries) applied.push(kvV1.Command.decode(command));
      return apply(entries);
    };
    const node = createNode({
      id,
      storage,
      transport,
      stateMachine: machine,
      bootstrap: Object.fromEntries(this.#ids.map((each) => [each, each])),
      clock: this.#clock(id, (++this.#starts % 5) * 1e7),
      random: seededRandom(this.#starts),
      logger: (level, message) => void (level === 'warn' && warnings.push(message)),
      ...this.#options,
      ...options,
    });
    stoppingLikeCrash(transport, () => node.status().state === 'stopped');
    const member = { id, node, machine, storage, transport, applied, warnings };
    this.#members.set(id, member);
    await transport.start();
    await node.start();
    return member;
  }

  /** Stops all nodes, and throws if one of them has left a timer behind. */
  async stop(): Promise<void> {
    this.stalled.clear();
    for (const { node, transport } of this.members) await node.stop().then(() => transport.close());
    await this.advance(0);
    const left = [...this.#tasks].filter(({ owner }) => owner !== 'network');
    if (left.length > 0) throw new Error(`${left.length} timers are still pending after the nodes have stopped`);
  }

  async advance(ms: number): Promise<void> {
    const end = this.now + ms;
    while (await this.#runNext(end));
    this.now = end;
  }

  /** Runs tasks until the condition holds, and returns the time at that point. */
  async until(condition: () => boolean, limitMs = 10_000): Promise<number> {
    const end = this.now + limitMs;
    while (!condition()) {
      if (!(await this.#runNext(end)) && !condition()) throw new Error(`timed out after ${limitMs} ms`);
    }
    return this.now;
  }

  async wait<T>(promise: Promise<T>): Promise<T> {
    let isSettled = false;
    const settled = (): void => void (isSettled = true);
    promise.then(settled, settled);
    await this.until(() => isSettled);
    return promise;
  }

  propose(command: Command, { node }: Member = this.leader): Promise<StoreResult> {
    return node.propose(kvV1.Command.encode(command).finish());
  }

  async grant(ttlMs: number): Promise<LogIndex> {
    const result = await this.wait(this.propose({ grantLease: { ttlMs } }));
    if (result.type !== 'grantLease') throw new Error(`the grant failed: ${JSON.stringify(result)}`);
    return result.id;
  }

  async set(key: string, ttlMs: number): Promise<void> {
    const set = { key: Buffer.from(key), value: Buffer.from('v'), ttlMs };
    await this.wait(this.propose({ transaction: { success: [{ set }] } }));
  }

  /** Runs overdue timers before deferred tasks, as Node.js does after a stall. */
  async #runNext(limit: number): Promise<boolean> {
    await microtasks();
    const rank = ({ at }: Task): number => (at === Number.NEGATIVE_INFINITY ? this.now + 1e-6 : at);
    let next: Task | undefined;
    for (const task of this.#tasks) {
      if (task.at > limit || this.stalled.has(task.owner)) continue;
      if (next === undefined || rank(task) < rank(next)) next = task;
    }
    if (next === undefined) return false;
    this.#tasks.delete(next);
    this.now = Math.max(this.now, next.at);
    next.run();
    return true;
  }

  #clock(owner: string, origin: number): Clock {
    return {
      now: () => origin + this.now,
      wallNow: () => 1.8e12 + this.now + this.wallOffsetMs,
      setTimer: (at, run) => {
        const task = { owner, at: Math.max(Math.ceil(at - origin), this.now), run };
        this.#tasks.add(task);
        return { cancel: () => void this.#tasks.delete(task) };
      },
      defer: (run) => void this.#tasks.add({ owner, at: Number.NEGATIVE_INFINITY, run }),
    };
  }
}
