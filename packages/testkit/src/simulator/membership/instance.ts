import { createNode } from '@raft/core';
import type { Address, Clock, LogIndex, LogLevel, Membership, NodeId, RaftNode, StateMachine } from '@raft/core';
import { nodeService } from '@raft/service';
import type { Autopilot, AutopilotSettings, StartAutopilot } from '@raft/member/internal';
import type { NodeDisk } from '../node/cluster/disk.js';
import { SimulatedStorage } from '../node/cluster/storage.js';
import type { EventQueue } from '../shared/event-queue.js';
import { Process } from '../shared/process.js';
import type { Rng } from '../shared/rng.js';
import type { Discovery } from './discovery.js';
import { Endpoint } from './network.js';
import type { AddressNetwork } from './network.js';

export interface Surroundings {
  readonly agenda: EventQueue;
  readonly network: AddressNetwork;
  readonly discovery: Discovery;
  readonly startAutopilot: StartAutopilot;
  readonly ephemeral: boolean;
  /** How far all wall clocks have been set forward. */
  readonly clockOffsetMs: number;
  logged(instance: Instance, level: LogLevel, event: unknown, message: string): void;
  membershipChanged(instance: Instance, membership: Membership): void;
  violated(error: unknown): void;
}

export interface InstanceOptions {
  readonly id: NodeId;
  readonly address: Address;
  readonly disk: NodeDisk;
  readonly settings: AutopilotSettings;
  /** Runs with these fixed peers instead of discovery. */
  readonly peers?: Readonly<Record<NodeId, Address>> | undefined;
}

/** The wall clock at the start of a run, in milliseconds since 1970. */
const EPOCH_MS = 1.8e12;

/** Records the index of every command. A query returns them all. */
function indexMachine(): StateMachine<Uint8Array, LogIndex, undefined, readonly LogIndex[]> {
  let indexes: LogIndex[] = [];
  return {
    apply(entries) {
      const added = entries.map(({ index }) => index);
      indexes.push(...added);
      return added;
    },
    query: () => indexes,
    snapshot() {
      const bytes = new Uint8Array(Float64Array.from(indexes).buffer);
      return (async function* () {
        yield bytes;
      })();
    },
    async restore(chunks) {
      const bytes: number[] = [];
      for await (const chunk of chunks) for (const byte of chunk) bytes.push(byte);
      indexes = [...new Float64Array(Uint8Array.from(bytes).buffer)];
    },
  };
}

/** One process of the application: a real node, service and autopilot. */
export class Instance {
  readonly id: NodeId;
  readonly address: Address;
  readonly options: InstanceOptions;
  readonly endpoint: Endpoint;
  readonly node: RaftNode<Uint8Array, LogIndex, undefined, readonly LogIndex[]>;
  /** The names of the events that it has logged. */
  readonly events: Set<unknown> = new Set();
  state: 'starting' | 'ready' | 'stopping' | 'down' = 'starting';
  /** Whether it was asked to give up its membership. */
  leaves = false;
  /** The address that it tells the other instances. */
  advertised: Address;
  readonly #world: Surroundings;
  readonly #started: Promise<Autopilot | undefined>;

  constructor(options: InstanceOptions, rng: Rng, world: Surroundings) {
    const { id, address, disk, peers, settings } = options;
    const { agenda, discovery, ephemeral, network } = world;
    const process = new Process(agenda, rng, { clockRate: 1, turnDelayMs: { min: 0, max: 0.5 } });
    const skewMs = rng.between(-100, 100);
    const clock: Clock = {
      now: () => process.now(),
      wallNow: () => EPOCH_MS + world.clockOffsetMs + skewMs + agenda.now,
      setTimer: (at, task) => process.setTimer(at, task),
      defer: (task) => process.defer(task),
    };
    this.id = id;
    this.address = this.advertised = address;
    this.options = options;
    this.#world = world;
    this.endpoint = new Endpoint(id, address, process);
    const { random } = rng;
    const node = createNode({
      id,
      clock,
      random,
      heartbeatIntervalMs: 200,
      storage: new SimulatedStorage(disk, process, agenda),
      transport: network.transport(this.endpoint),
      stateMachine: indexMachine(),
      logger: (level, message, fields) => world.logged(this, level, fields?.['event'], message),
      ...(peers && { bootstrap: peers }),
    });
    this.node = node;
    node.on('fatal', ({ error }) => world.violated(error));
    node.on('membership', (membership) => world.membershipChanged(this, membership));
    network.endpoints.set(address, this.endpoint);
    this.#started = node.start().then(() => {
      this.endpoint.handler = nodeService(node);
      const connector = network.connector(this.endpoint);
      const discover = (): Promise<readonly Address[]> => discovery.lookUp(address, process);
      const given = { ...settings, node, address, connector, discover, ephemeral, random };
      Object.defineProperty(given, 'address', { get: () => this.advertised });
      const pilot = peers === undefined ? world.startAutopilot(given) : undefined;
      void (pilot?.ready() ?? node.barrier({ timeoutMs: 600_000 })).then(
        () => this.state === 'starting' && (this.state = 'ready'),
        (error: unknown) => this.state === 'starting' && world.violated(error),
      );
      return pilot;
    });
  }

  /** Begins to stop, while the application's jobs are still running. */
  drain(): void {
    this.state = 'stopping';
    this.leaves = this.#world.ephemeral;
    void this.#started.then((pilot) => pilot?.beginHandOver());
  }

  async stop(leave: boolean): Promise<void> {
    this.state = 'stopping';
    this.leaves = leave || this.#world.ephemeral;
    await (await this.#started)?.handOver({ leave });
    await this.node.stop();
    this.crash();
  }

  crash(): void {
    if (this.state === 'down') return;
    this.state = 'down';
    this.endpoint.process.kill();
    this.options.disk.crash();
    this.#world.network.endpoints.delete(this.address);
  }
}
