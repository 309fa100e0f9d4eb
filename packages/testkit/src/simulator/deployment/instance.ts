import type { Address, LogIndex, NodeId, NodeStatus } from '@raft/core';
import { kvService } from '@raft/kv';
import type { KvStateMachine } from '@raft/kv';
import { startMember } from '@raft/member/internal';
import type { Member, MemberOptions } from '@raft/member/internal';
import { checkIdentity } from '@raft/storage-common/internal';
import type { NodeDisk } from '../node/cluster/disk.js';
import { SimulatedStorage } from '../node/cluster/storage.js';
import type { Process } from '../shared/process.js';
import type { Rng } from '../shared/rng.js';
import { withApp } from './app-machine.js';
import { Client } from './client.js';
import { nameOf } from './platform/network.js';
import { SimulatedTransport } from './platform/transport.js';
import type { World } from './world.js';

export interface InstanceOptions {
  readonly address: Address;
  readonly disk: NodeDisk;
  /** The id that is stored on the disk, or that `peers` gives this instance. */
  readonly id?: NodeId | undefined;
  readonly bootstrapExpect: number;
  /** Runs with these fixed peers instead of discovery. */
  readonly peers?: Readonly<Record<NodeId, Address>> | undefined;
  /** Belongs to another deployment, and so has no client. */
  readonly isForeign?: boolean;
}

/** One process of the application, which starts and stops its member and its client as `joinCluster` does. */
export class Instance {
  readonly address: Address;
  readonly options: InstanceOptions;
  readonly process: Process;
  /** The names of the events that it has logged. */
  readonly events: Set<unknown> = new Set();
  /** The state of the application's own state machine. */
  readonly appState: LogIndex[] = [];
  id: NodeId;
  state: 'starting' | 'ready' | 'stopping' | 'down' = 'starting';
  /** Whether it was asked to give up its membership. */
  leaves = false;
  /** The address that it tells the other instances. */
  advertised: Address;
  /** From the node's last `role` event. */
  view: Pick<NodeStatus, 'role' | 'term' | 'leaderId'> = { role: 'follower', term: 0, leaderId: undefined };
  /** Since when the node has known a leader without interruption. Infinite while it knows none. */
  knowsLeaderSince: number = Infinity;
  node: Member['node'] | undefined;
  store: KvStateMachine | undefined;
  transport: SimulatedTransport | undefined;
  client: Client | undefined;
  readonly #world: World;
  readonly #member: Promise<Member>;

  constructor(options: InstanceOptions, rng: Rng, world: World) {
    this.id = options.id ?? '';
    this.address = options.address;
    this.advertised = world.profile.advertisesNames ? nameOf(this.address) : this.address;
    this.options = options;
    this.process = world.createProcess();
    this.#world = world;
    this.#member = startMember(this.#memberOptions(rng));
    this.#run(rng.fork()).catch((error: unknown) => this.state === 'starting' && world.violated(error));
  }

  get status(): NodeStatus | undefined {
    return this.node?.status();
  }

  /** Begins to stop, while the application's jobs are still running. */
  async drain(leave = false): Promise<void> {
    this.state = 'stopping';
    this.leaves = leave || this.#world.ephemeral;
    (await this.#member).handover.begin(leave);
  }

  async stop(leave: boolean): Promise<void> {
    await this.drain(leave);
    await this.client?.close();
    const { handover, node } = await this.#member;
    await handover.finish({ leave });
    await node.stop();
    this.crash();
  }

  crash(): void {
    if (this.state === 'down') return;
    this.#world.note(`-- ${this.id} at ${this.address} exits`);
    this.state = 'down';
    this.process.kill();
    this.options.disk.crash();
    this.#world.network.closeSockets(this);
    this.#world.leadership.update();
  }

  async #run(rng: Rng): Promise<void> {
    const member = await this.#member;
    this.#world.note(`-- ${this.id} at ${this.address} has started`);
    if (this.options.isForeign !== true) this.client = new Client(this, rng, this.#world);
    await member.ready({ timeoutMs: 600_000 });
    if (this.state === 'starting') this.state = 'ready';
  }

  #memberOptions({ random }: Rng): MemberOptions {
    const world = this.#world;
    const { app, timing } = world.profile;
    const storage = new SimulatedStorage(this.options.disk, this.process, world.agenda);
    const open = storage.open.bind(storage);
    storage.open = async (wanted) => {
      checkIdentity('data', { ...wanted, nodeId: (this.id ||= wanted.nodeId) }, wanted);
      return open(wanted);
    };
    return {
      clusterId: 'app',
      members: this.#members(),
      label: this.address,
      storage,
      directory: world.ephemeral ? undefined : 'data',
      createTransport: (context) => (this.transport = new SimulatedTransport(context, this, world.network)),
      logger: (level, message, fields) => world.logged(this, level, fields?.['event'], message),
      tuning: { ...timing, clock: this.process, random },
      commandVersion: undefined,
      maxMemoryBytes: 2 ** 28,
      serviceOptions: () => ({}),
      extend: (store) => {
        this.store = store;
        const stateMachine = app === 'none' ? store : withApp(store, this.appState, () => world.canSnapshot);
        return { stateMachine, serve: kvService };
      },
      beforeStart: async ({ node }) => this.#observe(node),
      names: { id: 'id', directory: 'directory', peers: 'peers', join: 'join', maxMemory: 'maxMemoryBytes' },
      commands: { transport: 'tcp', tlsFlags: [] },
    };
  }

  #members(): MemberOptions['members'] {
    const { address: listen, peers, bootstrapExpect } = this.options;
    if (peers !== undefined) return { id: this.id, listen, advertise: this.advertised, peers, join: false };
    const { discovery, profile } = this.#world;
    const own = { address: listen, correct: async () => {} };
    Object.defineProperty(own, 'address', { get: () => this.advertised });
    return {
      discover: discovery.seeds?.join() ?? 'app:7001',
      id: undefined,
      listen,
      advertise: this.advertised,
      settings: { voters: profile.voters, removeAfterMs: profile.removeAfterMs, bootstrapExpect },
      resolver: { createDiscovery: () => () => discovery.lookUp(this), findOwnAddress: async () => own },
    };
  }

  #observe(node: Member['node']): void {
    const world = this.#world;
    this.node = node;
    node.on('fatal', ({ error }) => world.violated(error));
    node.on('membership', (membership) => world.clusters.membershipChanged(this, membership));
    node.on('role', (view) => {
      this.view = view;
      this.knowsLeaderSince =
        view.leaderId === undefined ? Infinity : Math.min(this.knowsLeaderSince, world.agenda.now);
      world.leadership.update();
    });
  }
}
