// The servers of a run. `NodeCluster` can suffer every fault. `JoinedCluster` has the log and backups of `joinCluster`.
import { cpSync, createReadStream, rmSync } from 'node:fs';
import { join } from 'node:path';
import { type Clock, type Connector, type Logger, type RaftNode, startNode, type Storage } from '@raft/core';
import { joinCluster } from '@raft/embedded';
import { connect, type FunctionsClient, nodeService } from '@raft/service';
import { journaledStorage } from '@raft/storage-memory';
import { type MemoryNetwork, memoryNetwork } from '@raft/transport-memory';
import { tcpConnector } from '@raft/transport-tcp';
import { stallFreeClock } from '../../support/stall-free-clock.js';
import { until } from '../../support/until.js';
import type { Commands, Definition, Queries } from './application.js';

export type Node = Pick<RaftNode<never, unknown, never, unknown>, 'status' | 'snapshot' | 'configure'>;
export type Client = FunctionsClient<Commands, Queries>;

interface Member {
  readonly node: Node;
  stop(isKilled: boolean): Promise<void>;
}

export abstract class Cluster {
  readonly ids: readonly string[];
  readonly clock: Clock = stallFreeClock();
  protected readonly logger: Logger;
  readonly #members = new Map<string, Member>();

  constructor(size: number, logger: Logger) {
    this.ids = ['1', '2', '3'].slice(0, size);
    this.logger = logger;
  }

  protected abstract launch(id: string, definition: Definition, restoreFrom: string | undefined): Promise<Member>;
  protected abstract route(name: string): { peers: Record<string, string>; connector: Connector };
  /** Returns a function that puts the copies back. The members must be stopped. */
  abstract copyDisks(): () => void;
  abstract wipeDisks(): void;

  /** The time on which the voters agree. */
  now(): number {
    return Date.now();
  }

  get nodes(): Node[] {
    return [...this.#members.values()].map(({ node }) => node);
  }

  connect(name: string, stateMachine: Definition, timeoutMs?: number): Client {
    const { clock, logger } = this;
    return connect({ ...this.route(name), stateMachine, clock, logger, timeoutMs, backoffMs: { min: 5, max: 50 } });
  }

  async start(ids: readonly string[], definition: Definition, restoreFrom?: string): Promise<void> {
    await Promise.all(ids.map(async (id) => this.#members.set(id, await this.launch(id, definition, restoreFrom))));
  }

  async stop(ids: readonly string[], isKilled: boolean): Promise<void> {
    const members = ids.flatMap((id) => this.#members.get(id) ?? []);
    for (const id of ids) this.#members.delete(id);
    await Promise.all(members.map((member) => member.stop(isKilled)));
  }

  /** Waits until a leader has reached all running members, and resolves with its id. */
  async leader(): Promise<string> {
    const statuses = () => this.nodes.map((node) => node.status());
    let id: string | undefined;
    await until(
      () => {
        const all = statuses();
        id = all.find(({ role }) => role === 'leader')?.id;
        return id !== undefined && all.every(({ leaderId }) => leaderId === id);
      },
      () => `a leader: ${JSON.stringify(statuses())}`,
    );
    return id!;
  }
}

export class NodeCluster extends Cluster {
  readonly network: MemoryNetwork = memoryNetwork({ clock: this.clock });
  /** How far all wall clocks are ahead of this machine's. */
  offsetMs = 0;
  /** How far the wall clocks of single members are ahead of the others. */
  readonly skewMs: Map<string, number> = new Map();
  /** The wall clocks skip the stalls of this machine too, or the members would take a stall for a step. */
  readonly #startedAt = Date.now();
  readonly #peers = Object.fromEntries(this.ids.map((id) => [id, id]));
  readonly #indexes: Map<number, number>;
  /** Each list of records is replaced and never changed, so copying this map copies the disks. */
  #disks = new Map<string, readonly unknown[]>();

  /** Adds the log index of each run to `indexes`. */
  constructor(size: number, logger: Logger, indexes: Map<number, number>) {
    super(size, logger);
    this.#indexes = indexes;
  }

  override now(): number {
    return this.#startedAt + Math.floor(this.clock.now()) + this.offsetMs;
  }

  protected route(id: string): { peers: Record<string, string>; connector: Connector } {
    return { peers: this.#peers, connector: this.network.connector({ id }) };
  }

  protected async launch(id: string, stateMachine: Definition, backup: string | undefined): Promise<Member> {
    let isAlive = true;
    const store = async (records: readonly unknown[]): Promise<void> => void (isAlive && this.#disks.set(id, records));
    const journaled = journaledStorage({
      open: async () => this.#disks.get(id) ?? [],
      append: (record) => store([...this.#disks.get(id)!, record]),
      replace: (record) => store([record]),
      close: async () => {},
    });
    const storage: Storage = {
      ...journaled,
      append: (batch) => {
        for (const { data, index } of batch.entries) {
          const run = /run#(\d+)#/.exec(Buffer.from(data).toString('latin1'))?.[1];
          if (run !== undefined) this.#indexes.set(Number(run), index);
        }
        return journaled.append(batch);
      },
    };
    const transport = this.network.transport({ nodeId: id });
    const node = await startNode({
      id,
      bootstrap: this.#peers,
      stateMachine,
      storage,
      transport,
      service: nodeService,
      restoreFrom: backup === undefined ? undefined : () => createReadStream(backup),
      clock: { ...this.clock, wallNow: () => this.now() + (this.skewMs.get(id) ?? 0) },
      heartbeatIntervalMs: 30,
      electionTimeoutMs: { min: 150, max: 250 },
      logger: (level, message, fields) => this.logger(level, `node ${id}: ${message}`, fields),
    });
    return {
      node,
      stop: async (isKilled) => {
        isAlive = !isKilled;
        if (!isKilled) return node.stop();
        // Unlike TCP, this network would deliver the last messages to the next process of a peer.
        this.network.isolate(id);
        await transport.close();
        await node.stop();
        await new Promise((resolve) => void this.clock.defer(() => resolve(undefined)));
        this.network.rejoin(id);
      },
    };
  }

  copyDisks(): () => void {
    const copy = new Map(this.#disks);
    return () => void (this.#disks = new Map(copy));
  }

  wipeDisks(): void {
    this.#disks.clear();
  }
}

/** One member, on TCP and a real directory. It always stops cleanly. */
export class JoinedCluster extends Cluster {
  readonly #directory: string;
  readonly #peers: Record<string, string>;
  #copies = 0;

  constructor(logger: Logger, directory: string, port: number) {
    super(1, logger);
    this.#directory = directory;
    this.#peers = { 1: `127.0.0.1:${port}` };
  }

  protected route(): { peers: Record<string, string>; connector: Connector } {
    return { peers: this.#peers, connector: tcpConnector() };
  }

  protected async launch(id: string, stateMachine: Definition, restoreFrom: string | undefined): Promise<Member> {
    const [directory, peers, { logger }] = [join(this.#directory, 'data'), this.#peers, this];
    const cluster = await joinCluster({ id, peers, directory, stateMachine, restoreFrom, logger });
    // The store shares the log and the backups with the tables.
    await cluster.kv.set('started', String(Date.now()), { timeoutMs: 60_000 });
    return { node: cluster.node, stop: () => cluster.close() };
  }

  copyDisks(): () => void {
    const [data, copy] = [join(this.#directory, 'data'), join(this.#directory, `copy-${this.#copies++}`)];
    cpSync(data, copy, { recursive: true });
    return () => {
      this.wipeDisks();
      cpSync(copy, data, { recursive: true });
    };
  }

  wipeDisks(): void {
    rmSync(join(this.#directory, 'data'), { recursive: true, force: true });
  }
}
