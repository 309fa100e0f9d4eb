import { createNode } from '@raft/core';
import type { FunctionsNode, FunctionsStateMachine } from '@raft/core';
import { connect, nodeService } from '@raft/service';
import { NodeDisk } from '../../../packages/testkit/src/simulator/node/cluster/disk.js';
import { SimulatedStorage } from '../../../packages/testkit/src/simulator/node/cluster/storage.js';
import type { Victim } from '../../../packages/testkit/src/simulator/shared/faults.js';
import { Process } from '../../../packages/testkit/src/simulator/shared/process.js';
import type { Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';
import { remoteConnector } from '../deployment/platform/connectors.js';
import type { Host as Endpoint } from '../deployment/platform/network.js';
import { applicationOf } from './application.js';
import { Worker } from './worker.js';
import type { World } from './world.js';

type NodeOf<Machine> =
  Machine extends FunctionsStateMachine<infer Commands, infer Queries> ? FunctionsNode<Commands, Queries> : never;
type Node = NodeOf<ReturnType<ReturnType<typeof applicationOf>>>;
export type App = Pick<Node, 'propose' | 'subscribe'>;

/** One process of a host. */
export interface Instance extends Endpoint {
  readonly release: number;
  /** Undefined until the process has started. */
  app?: App;
  worker?: Worker;
}

/** Runs the application's processes one after another. */
export abstract class Host {
  readonly id: string;
  /** Undefined while the host is down. */
  instance: Instance | undefined;
  protected readonly world: World;
  protected readonly rng: Rng;
  readonly #hasWorker: boolean;

  constructor(id: string, world: World, rng: Rng, hasWorker: boolean) {
    this.id = id;
    this.world = world;
    this.rng = rng;
    this.#hasWorker = hasWorker;
  }

  protected abstract open(instance: Instance): Promise<App>;

  restart(): void {
    if (this.instance !== undefined) return;
    const { world } = this;
    const process = new Process(world.agenda, this.rng.fork(), { clockRate: 1, turnDelayMs: { min: 0, max: 0.5 } });
    process.wallNow = () => world.wallNow();
    const instance: Instance = (this.instance = { address: this.id, process, release: world.release });
    world.note(() => `-- ${this.id} starts with release ${instance.release}`);
    const serve = (app: App): void => {
      instance.app = app;
      if (this.#hasWorker) instance.worker = new Worker(world, this, instance, this.rng.fork());
    };
    this.open(instance).then(
      (app) => process.run('deferred', () => serve(app)),
      (error: unknown) => world.violated(error),
    );
  }

  crash(): void {
    if (this.instance === undefined) return;
    this.instance.process.kill();
    this.instance.worker?.exited();
    this.world.clientNetwork.closeSockets(this.instance);
    this.instance = undefined;
  }

  /** Ends this process, unless it has already ended, and starts the next one after `downMs`. */
  replace(instance: Instance, downMs = 0): void {
    if (this.instance !== instance) return;
    this.crash();
    this.world.after(downMs, () => this.restart());
  }

  /** Stops the worker gracefully, and then replaces the process. */
  drain(): void {
    const { instance, world } = this;
    instance?.process.run('arrival', () => {
      Promise.resolve(instance.worker?.stop()).then(
        () => world.after(0, () => this.replace(instance)),
        (error: unknown) => world.violated(error),
      );
    });
  }

  pause(): void {
    this.instance?.process.pause();
  }

  resume(): void {
    if (this.instance?.process.isPaused === true) this.instance.process.resume();
  }
}

export class RemoteClient extends Host {
  protected async open(instance: Instance): Promise<App> {
    const { world } = this;
    return connect({
      peers: this.rng.shuffled(world.profile.ids),
      connector: remoteConnector(instance, world.clientNetwork),
      stateMachine: applicationOf(instance.release, world),
      clock: instance.process,
      random: this.rng.fork().random,
      logger: (level, message) => world.note(() => `${this.id}  ${level}: ${message}`),
    });
  }
}

export class Member extends Host implements Victim {
  readonly disk: NodeDisk = new NodeDisk(this.world.profile.disk, this.world.agenda, this.rng.fork());
  node: Node | undefined;

  protected async open(instance: Instance): Promise<App> {
    const { id, world } = this;
    const { process, release } = instance;
    const transport = world.network.transport(id, id, process);
    const node = createNode({
      ...world.profile.node,
      id,
      bootstrap: Object.fromEntries(world.profile.ids.map((each) => [each, each])),
      bootstrapFromClock: false,
      autoCheck: false,
      transport,
      storage: new SimulatedStorage(this.disk, process, world.agenda),
      stateMachine: applicationOf(release, world),
      clock: process,
      random: this.rng.fork().random,
      logger: (level, message) => world.note(() => `${id}  ${level}: ${message}`),
    });
    this.node = node;
    node.on('fatal', ({ error }) => world.violated(error));
    world.clientNetwork.listeners.set(id, { host: instance, onCall: nodeService(node) });
    void transport.start();
    await node.start();
    return node;
  }

  override crash(): void {
    if (this.instance === undefined) return;
    super.crash();
    this.node = undefined;
    this.world.count('crashes');
    this.world.network.ended(this.id);
    this.disk.crash();
  }

  override pause(): void {
    super.pause();
    if (this.instance !== undefined) this.world.network.paused(this.id, this.instance.process);
  }

  stallDisk(): () => void {
    this.disk.stall();
    return () => this.disk.free();
  }
}
