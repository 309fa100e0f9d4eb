import { createNode, RaftError } from '@raft/core';
import type { NodeId, RaftNode } from '@raft/core';
import { NodeDisk } from '../../../packages/testkit/src/simulator/node/cluster/disk.js';
import { SimulatedStorage } from '../../../packages/testkit/src/simulator/node/cluster/storage.js';
import type { Victim } from '../../../packages/testkit/src/simulator/shared/faults.js';
import { Process } from '../../../packages/testkit/src/simulator/shared/process.js';
import type { Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';
import { definedJournal, handwrittenJournal } from './journal.js';
import type { Command, JournalMachine } from './journal.js';
import type { World } from './world.js';

export type JournalNode = RaftNode<Command, number, unknown, number>;

const EPOCH_MS = 1_800_000_000_000;
const nothing = (): void => {};

/** One process of a member, with what the checks need to know about its past. */
export interface Instance {
  readonly node: JournalNode;
  readonly process: Process;
  readonly version: number;
  /** Whether the node has started, and has neither crashed nor been asked to stop. */
  isServing: boolean;
  snapshotsInstalled: number;
  commandsProposed: number;
  /** The `whileLeader` jobs that have started, and have not certainly ended. */
  jobs: number;
}

/** A node's disk, and the processes that use it one after another. */
export class Member implements Victim {
  readonly id: NodeId;
  readonly disk: NodeDisk;
  /** Undefined while the member is down. */
  instance: Instance | undefined;
  readonly #world: World;
  readonly #rng: Rng;
  #isStopping = false;
  #restartsAfterStop = false;

  constructor(id: NodeId, world: World, rng: Rng) {
    this.id = id;
    this.disk = new NodeDisk(world.profile.disk, world.agenda, rng.fork());
    this.#world = world;
    this.#rng = rng;
  }

  restart(): void {
    this.#restartsAfterStop = this.#isStopping;
    if (this.instance !== undefined) return;
    const [world, { id }] = [this.#world, this];
    const { agenda, profile, version } = world;
    const process = new Process(agenda, this.#rng.fork(), { clockRate: 1, turnDelayMs: { min: 0, max: 0.5 } });
    process.wallNow = () => EPOCH_MS + agenda.now + process.blockedMs;
    const transport = world.network.transport(id, id, process);
    const node: JournalNode = createNode({
      ...profile.node,
      id,
      bootstrap: Object.fromEntries(profile.ids.map((each) => [each, each])),
      bootstrapFromClock: false,
      autoCheck: false,
      transport,
      storage: new SimulatedStorage(this.disk, process, agenda, {
        appending: (batch) => world.log.writing(instance, batch, this.disk.written),
        appended: nothing,
        refused: nothing,
        snapshotRefused: nothing,
        failed: nothing,
        compacting: nothing,
        corruptionRead: nothing,
      }),
      stateMachine: this.#createMachine(process),
      clock: process,
      random: this.#rng.fork().random,
      logger: (level, message) => world.note(() => `${id}  ${level}: ${message}`),
    });
    const instance = { node, process, version, isServing: false, snapshotsInstalled: 0, commandsProposed: 0, jobs: 0 };
    this.instance = instance;
    node.on('fatal', ({ error }) => world.violated(error));
    node.on('snapshot', ({ source }) => {
      if (source !== 'installed') return;
      instance.snapshotsInstalled++;
      world.count('snapshotsInstalled');
    });
    void transport.start();
    node.start().then(
      () => {
        instance.isServing = process.isAlive && !this.#isStopping;
        if (instance.isServing) world.started(instance);
      },
      (error: unknown) => world.violated(error),
    );
  }

  #createMachine(process: Process): JournalMachine {
    const { journal, profile, version } = this.#world;
    const append = (head: number, label: string): number => {
      if (label.endsWith('slow') && !this.#world.isCalm) process.block(this.#rng.spread(2, 200));
      return journal.append(head, label);
    };
    if (profile.versions.length === 0) return handwrittenJournal(append);
    return definedJournal(append, profile.versions.slice(0, version));
  }

  /** Makes a call that may fail under faults, if the node is running. */
  attempt(call: (node: JournalNode) => Promise<unknown>): void {
    const { instance } = this;
    if (instance?.isServing !== true) return;
    instance.process.run('arrival', () => {
      call(instance.node).catch((error: unknown) => error instanceof RaftError || this.#world.violated(error));
    });
  }

  stop(): void {
    const { instance } = this;
    if (instance?.isServing !== true) return;
    instance.isServing = false;
    this.#isStopping = true;
    const exit = (): void => {
      if (this.instance !== instance) return;
      this.#world.stopped(instance);
      this.#exit(instance);
      if (this.#restartsAfterStop) this.restart();
    };
    instance.process.run('arrival', () => {
      instance.node.stop().then(
        () => this.#world.after(0, exit),
        (error: unknown) => this.#world.violated(error),
      );
    });
  }

  crash(): void {
    if (this.instance === undefined) return;
    this.#world.count('crashes');
    this.#exit(this.instance);
  }

  #exit(instance: Instance): void {
    this.instance = undefined;
    this.#isStopping = instance.isServing = false;
    instance.process.kill();
    this.#world.network.ended(this.id);
    this.disk.crash();
  }

  pause(): void {
    if (this.instance === undefined) return;
    this.instance.process.pause();
    this.#world.network.paused(this.id, this.instance.process);
  }

  resume(): void {
    if (this.instance?.process.isPaused === true) this.instance.process.resume();
  }

  stallDisk(): () => void {
    this.disk.stall();
    return () => this.disk.free();
  }
}
