import { createNode } from '@raft/core';
import type { Entry, NodeId, RaftNode, RaftNodeOptions, Storage, Transport } from '@raft/core';
import { KvStateMachine } from '@raft/kv';
import type { KvAnswer, KvQuery, KvResult } from '@raft/kv';
import { stoppingLikeCrash } from '../../support/crash.js';
import { until } from '../../support/until.js';
import { clusterId } from './networks.js';
import type { Network } from './networks.js';
import type { Passage } from './proxy.js';
import type { Stores } from './stores.js';

export type KvRaftNode = RaftNode<Uint8Array, KvResult, KvQuery, KvAnswer>;
type Options = RaftNodeOptions<Uint8Array, KvResult, KvQuery, KvAnswer>;

/** One run of a node, from start to stop. */
export interface RunningNode {
  readonly id: NodeId;
  readonly node: KvRaftNode;
  readonly machine: KvStateMachine;
  readonly transport: Transport;
  /** The number of entries read from storage. */
  entriesRead: number;
}

export interface ClusterOptions {
  /** Default 3. */
  readonly size?: number;
  readonly node?: Partial<Options>;
}

// These are below the defaults, so a test file must call `skipStalls` or set longer ones.
const heartbeatIntervalMs = 25;
const electionTimeoutMs = { min: 150, max: 300 };

/** An in-process cluster. {@link Cluster.close} throws if any node had a fatal error. */
export class Cluster {
  readonly ids: readonly NodeId[];
  readonly #network: Network;
  readonly #stores: Stores;
  readonly #options: Partial<Options>;
  readonly #runningNodes = new Map<NodeId, RunningNode>();
  readonly #failures: string[] = [];

  constructor(network: Network, stores: Stores, { size = 3, node = {} }: ClusterOptions = {}) {
    this.ids = Array.from({ length: size }, (_, i) => String(i + 1));
    this.#network = network;
    this.#stores = stores;
    this.#options = node;
  }

  /** The running nodes. */
  get runningNodes(): RunningNode[] {
    return [...this.#runningNodes.values()];
  }

  /** The messages of the nodes' fatal errors. */
  get failures(): readonly string[] {
    return this.#failures;
  }

  runningNode(id: NodeId): RunningNode {
    const runningNode = this.#runningNodes.get(id);
    if (runningNode === undefined) throw new Error(`node ${id} is not running`);
    return runningNode;
  }

  async start(...ids: NodeId[]): Promise<void> {
    await Promise.all((ids.length > 0 ? ids : this.ids).map((id) => this.#startOne(id)));
  }

  async #startOne(id: NodeId): Promise<void> {
    const transport = await this.#network.transport(id);
    const machine = new KvStateMachine();
    const runningNode = { id, machine, transport, entriesRead: 0 } as RunningNode & { node: KvRaftNode };
    runningNode.node = createNode({
      id,
      clusterId,
      storage: countingReads(this.#stores.storage(id), runningNode),
      transport,
      stateMachine: machine,
      // These addresses are placeholders, because the test network routes by node ID.
      bootstrap: Object.fromEntries(this.ids.map((each) => [each, `node-${each}:1`])),
      heartbeatIntervalMs,
      electionTimeoutMs,
      ...this.#options,
    });
    stoppingLikeCrash(transport, () => runningNode.node.status().state === 'stopped');
    runningNode.node.on('fatal', ({ error }) => this.#failures.push(error.message));
    try {
      await runningNode.node.start();
    } catch (error) {
      await transport.close();
      throw error;
    }
    this.#runningNodes.set(id, runningNode);
  }

  /** Stops the nodes without naming a successor. Their storage is kept for the next start. */
  async stop(...ids: NodeId[]): Promise<void> {
    await Promise.all(
      ids.map(async (id) => {
        const runningNode = this.runningNode(id);
        this.#runningNodes.delete(id);
        await runningNode.node.stop();
        await runningNode.transport.close();
      }),
    );
  }

  /** Waits until a quorum follows one leader, and returns that leader. `among` defaults to all running nodes. */
  async leader(
    among: readonly NodeId[] = this.runningNodes.map((runningNode) => runningNode.id),
  ): Promise<RunningNode> {
    let found: RunningNode | undefined;
    await until(
      () => {
        const statuses = among.map((id) => this.runningNode(id).node.status());
        const leader = statuses.filter(({ role }) => role === 'leader').sort((a, b) => b.term - a.term)[0];
        const followers = statuses.filter(({ leaderId, term }) => leaderId === leader?.id && term === leader?.term);
        if (leader === undefined || followers.length <= this.ids.length / 2) return false;
        found = this.runningNode(leader.id);
        return true;
      },
      `a leader among ${among.join(', ')}`,
    );
    return found as RunningNode;
  }

  /** Separates the nodes in `group` from all others. */
  partition(group: readonly NodeId[], passage: Exclude<Passage, 'open'>): void {
    for (const from of this.ids) {
      for (const to of this.ids) {
        if (from !== to && group.includes(from) !== group.includes(to)) this.#network.set(from, to, passage);
      }
    }
  }

  set(from: NodeId, to: NodeId, passage: Passage): void {
    if (from !== to) this.#network.set(from, to, passage);
  }

  setDelay(delayMs: number): void {
    this.#network.setDelay(delayMs);
  }

  heal(): void {
    for (const from of this.ids) for (const to of this.ids) this.set(from, to, 'open');
    this.#network.setDelay(0);
  }

  /** Waits until all nodes have applied the same log, checks that their states are equal, and returns that state. */
  async converge(limitMs?: number): Promise<Map<string, string>> {
    await until(
      () => {
        const statuses = this.runningNodes.map((runningNode) => runningNode.node.status());
        const [first] = statuses;
        const same = statuses.every((s) => s.appliedIndex === first?.lastIndex && s.lastIndex === first.lastIndex);
        return statuses.length === this.ids.length && same && statuses.some(({ role }) => role === 'leader');
      },
      'all nodes agree',
      limitMs,
    );
    const maps = this.runningNodes.map((runningNode) => contentOf(runningNode.machine));
    for (const map of maps) {
      const differs = map.size !== maps[0]?.size || [...map].some(([key, value]) => maps[0]?.get(key) !== value);
      if (differs) throw new Error('nodes that applied the same log hold different maps');
    }
    return maps[0] ?? new Map<string, string>();
  }

  /** Stops everything. Throws if any node had a fatal error. */
  async close(): Promise<void> {
    await this.stop(...this.#runningNodes.keys());
    await this.#network.close();
    await this.#stores.close();
    if (this.#failures.length > 0) throw new Error(this.#failures.join('\n'));
  }
}

function countingReads(storage: Storage, runningNode: RunningNode): Storage {
  return {
    open: (identity) => storage.open(identity),
    append: (batch) => storage.append(batch),
    async entries(from, to, maxBytes): Promise<Entry[]> {
      const entries = await storage.entries(from, to, maxBytes);
      runningNode.entriesRead += entries.length;
      return entries;
    },
    compact: (through) => storage.compact(through),
    createSnapshot: (meta) => storage.createSnapshot(meta),
    openSnapshot: () => storage.openSnapshot(),
    close: () => storage.close(),
  };
}

/** Returns all keys and values of a state machine as strings. */
function contentOf(machine: KvStateMachine): Map<string, string> {
  const content = new Map<string, string>();
  let after: Uint8Array | undefined;
  for (let more = true; more;) {
    const page = machine.query({ type: 'list', prefix: new Uint8Array(0), after });
    if (page.type !== 'list') throw new Error('expected a list result');
    for (const { key, value } of page.items) content.set(Buffer.from(key).toString(), Buffer.from(value).toString());
    after = page.items.at(-1)?.key;
    more = page.more;
  }
  return content;
}
