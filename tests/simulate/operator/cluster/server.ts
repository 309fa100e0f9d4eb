import { RaftError, startNode } from '@raft/core';
import type { Address, NodeId, NodeStatus, RaftErrorCode, RaftNode, Storage } from '@raft/core';
import { pipeTransport } from '@raft/net';
import { NodeDisk } from '../../../../packages/testkit/src/simulator/node/cluster/disk.js';
import { SimulatedStorage } from '../../../../packages/testkit/src/simulator/node/cluster/storage.js';
import { Process } from '../../../../packages/testkit/src/simulator/shared/process.js';
import type { Rng } from '../../../../packages/testkit/src/simulator/shared/rng.js';
import { messageOf } from '../../../../packages/testkit/src/simulator/shared/violation.js';
import { failingJournal, journal } from './journal.js';
import type { World } from './world.js';

/** How long a service manager waits for a clean stop before it kills the process. */
const STOP_TIMEOUT_MS = 10_000;
/** Long enough for a leader to promote the node before its state machine fails. */
export const FAILURE_DELAY_MS = 3000;
const EPOCH_MS = 1_800_000_000_000;

export const exits = ['cleanStop', 'kill', 'powerLoss'] as const;
export type Exit = (typeof exits)[number];

type JournalNode = RaftNode<number, undefined, undefined, readonly number[]>;

/** How a call ended. `processExited` means that the caller's own process was stopped first. */
export type Outcome<T> =
  | { readonly code: 'ok'; readonly value: T }
  | { readonly code: RaftErrorCode | 'processExited'; readonly message: string; readonly maybeDone: boolean };

interface Running {
  readonly process: Process;
  readonly node: JournalNode;
  /** Ends the calls that are pending when the process exits. */
  readonly onExit: Set<() => void>;
}

/** One node as its operator knows it: its settings, its disk, and the process that currently runs it. */
export class Server {
  readonly id: NodeId;
  readonly listensOnAll: boolean;
  /** Where peers can reach its machine. Change this and the other settings only while the server is down. */
  address: Address;
  bootstrap: Readonly<Record<NodeId, Address>> | undefined;
  isNew = false;
  setsAdvertise: boolean;
  hasFailingStateMachine = false;
  disk: NodeDisk;
  /** Whether its disk was replaced, and the operator has not yet seen it become ready. */
  hasLostDisk = false;
  /** Whether a removal of this node was requested, so that the node may report one. */
  mayBeRemoved = false;
  /** The configuration that has added it again. Until that arrives, it may still hear of its earlier removal. */
  readdedAt = 0;
  /** Whether it is a former member with its old address or data, so that peers may find it without being told where. */
  isKnownToPeers = false;
  readonly #world: World;
  readonly #rng: Rng;
  #running: Running | undefined;

  constructor(id: NodeId, world: World, rng: Rng) {
    this.id = id;
    this.#world = world;
    this.#rng = rng;
    this.address = world.network.newAddress();
    this.listensOnAll = rng.chance(world.profile.wildcardShare);
    this.setsAdvertise = this.listensOnAll && rng.chance(0.25);
    this.disk = this.#newDisk();
  }

  /** Undefined while the server is down. */
  get status(): NodeStatus | undefined {
    return this.#running?.node.status();
  }

  get isUp(): boolean {
    return this.#running !== undefined;
  }

  /** Whether a quorum can rely on it. */
  get isHealthy(): boolean {
    return this.isUp && !this.hasLostDisk && !this.disk.isStalled && !this.hasFailingStateMachine;
  }

  /** Whether it can tell the cluster about a new address: it knows both that address and its peers. */
  get canAnnounceMove(): boolean {
    const knowsAddress = !this.listensOnAll || this.setsAdvertise || this.bootstrap?.[this.id] === this.address;
    return knowsAddress && !this.hasLostDisk;
  }

  /** Gives it an empty disk, and the settings of a joining node. */
  replaceDisk(): void {
    this.disk = this.#newDisk();
    this.bootstrap = undefined;
    this.hasLostDisk = true;
    this.readdedAt = 0;
  }

  async start(): Promise<void> {
    const world = this.#world;
    const { id, address, bootstrap } = this;
    const { quiesce, hasSmallMessages, snapshotThresholdEntries } = world.profile;
    const listen = this.listensOnAll ? '0.0.0.0:7001' : address;
    const advertise = this.setsAdvertise ? address : undefined;
    const data = this.disk.durable.lastIndex === 0 ? 'empty' : 'with data';
    world.note(`-- start ${id} at ${address}, ${data}: ${JSON.stringify({ listen, advertise, bootstrap })}`);
    if (this.listensOnAll) world.count(this.setsAdvertise ? 'startsWithAdvertise' : 'startsOnAllInterfaces');

    const process = new Process(world.agenda, this.#rng.fork(), { clockRate: 1, turnDelayMs: { min: 0, max: 0.3 } });
    process.wallNow = () => EPOCH_MS + world.agenda.now;
    const network = world.network.attach({ address, process });
    const node = await startNode({
      id,
      listen,
      ...(advertise && { advertise }),
      bootstrap,
      isNew: this.isNew,
      bootstrapFromClock: world.profile.bootstrapFromClock,
      quiesce,
      ...(hasSmallMessages && { maxMessageBytes: 1024, maxInflightMessages: 8 }),
      ...(snapshotThresholdEntries && { snapshotThresholdEntries, retainedEntries: 2, snapshotChunkBytes: 1024 }),
      clock: process,
      random: this.#rng.fork().random,
      storage: this.#storage(process),
      stateMachine: this.hasFailingStateMachine ? failingJournal(() => process.sleep(FAILURE_DELAY_MS)) : journal(),
      transport: (options) => pipeTransport({ ...options, insecure: true }, network),
      logger: (level, message) => {
        if (level !== 'debug' && process.isAlive) world.note(`${id} ${level}: ${message}`);
      },
    });
    this.#running = { process, node, onExit: new Set() };
    this.#observe(node);
  }

  /** Does nothing if the server is down. By default, the seed chooses how the process ends. */
  async stop(exit: Exit = this.#rng.pick(exits)): Promise<void> {
    const running = this.#running;
    if (running === undefined) return;
    this.#world.note(`-- ${exit} of ${this.id}`);
    this.#world.count(exit);
    this.#running = undefined;
    for (const end of running.onExit) end();
    if (exit === 'cleanStop') await Promise.race([running.node.stop(), this.#world.sleep(STOP_TIMEOUT_MS)]);
    running.process.kill();
    this.disk.crash();
    this.#world.network.detach({ address: this.address, process: running.process }, { hasPower: exit !== 'powerLoss' });
    this.#world.roleChanged(this, 'follower');
  }

  /** Calls the running node. Rejects only if the node throws something other than a `RaftError`. */
  call<T>(action: (node: JournalNode) => Promise<T>): Promise<Outcome<T>> {
    const { node, onExit } = this.#running!;
    return new Promise((resolve, reject) => {
      const exited = (): void => resolve({ code: 'processExited', message: 'the process exited', maybeDone: true });
      onExit.add(exited);
      void action(node)
        .then(
          (value) => resolve({ code: 'ok', value }),
          (error: unknown) =>
            error instanceof RaftError
              ? resolve({ code: error.code, message: error.message, maybeDone: error.maybeDone })
              : reject(error),
        )
        .finally(() => onExit.delete(exited));
    });
  }

  #observe(node: JournalNode): void {
    const world = this.#world;
    world.roleChanged(this, node.status().role);
    node.on('role', ({ role }) => world.roleChanged(this, role));
    node.on('snapshot', ({ source }) => source === 'installed' && world.count('snapshotsInstalled'));
    node.on('removed', () => {
      const isExpected = this.mayBeRemoved || node.status().membership.index < this.readdedAt;
      world.check(isExpected, `node ${this.id} was told that it was removed`);
    });
    node.on('fatal', ({ error }) => {
      world.check(this.hasFailingStateMachine, `node ${this.id} failed: ${messageOf(error)}`);
      void this.stop('kill');
    });
  }

  #newDisk(): NodeDisk {
    const syncMs = this.#rng.chance(0.6) ? this.#world.profile.syncMs : 1;
    const profile = { syncMs: { min: syncMs / 2, max: syncMs * 1.5 }, readMs: { min: 0.1, max: 1 } };
    return new NodeDisk(profile, this.#world.agenda, this.#rng.fork());
  }

  #storage(process: Process): Storage {
    const storage = new SimulatedStorage(this.disk, process, this.#world.agenda);
    const open = storage.open.bind(storage);
    storage.open = async (identity) => {
      await process.sleep(this.#world.profile.openMs);
      return open(identity);
    };
    return storage;
  }
}

export const addressesOf = (servers: readonly Server[]): Record<NodeId, Address> =>
  Object.fromEntries(servers.map(({ id, address }) => [id, address]));
