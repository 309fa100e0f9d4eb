import { RaftError } from '@raft/core';
import type { NodeId } from '@raft/core';
import { simulatedChecks } from '@raft/core/internal';
import type { Application } from '../../../packages/testkit/src/simulator/node/clients/application.js';
import { OwnApplication } from '../../../packages/testkit/src/simulator/node/clients/own-machine.js';
import { LostCallError } from '../../../packages/testkit/src/simulator/node/cluster/lost-call.js';
import type { Machine } from '../../../packages/testkit/src/simulator/node/cluster/machine.js';
import { drawProfile } from '../node/profile.js';
import { createHash } from '../kv/marked-store.js';
import type { Deployed, NodeMember } from '../../../packages/testkit/src/simulator/node/cluster/member.js';
import type { SimulationResult } from '../../../packages/testkit/src/simulator/node/options.js';
import type { Profile } from '../../../packages/testkit/src/simulator/node/profile.js';
import { simulateDeploys } from '../node/simulation.js';
import { SituationCounter } from '../../../packages/testkit/src/simulator/shared/coverage.js';
import type { RunOptions } from '../../../packages/testkit/src/simulator/shared/options.js';
import type { Process } from '../../../packages/testkit/src/simulator/shared/process.js';
import type { Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';
import { must } from '../../../packages/testkit/src/simulator/shared/violation.js';
import type { VersionedRun, VersionedScene } from '../../../packages/testkit/src/simulator/versions/run.js';
import { describe } from '../../../packages/testkit/src/values.js';
import { CarelessClient } from './client.js';
import type { ClientRun } from './client.js';
import { createMachine, machineSituations } from './machine.js';
import type { Database } from './machine.js';
import { createModel, emptyState, keyOf } from './model.js';
import { drawShape } from './shape.js';
import type { Shape } from './shape.js';

const situations = [
  ...machineSituations,
  'asyncUpgrades',
  'restoreErrorsCaught',
  'restoresStopped',
  'restoresRefused',
  'startsFromDatabase',
  'queriesAbandoned',
  'remoteReads',
  'subscriptionResults',
  'checksCompared',
  'progressVerified',
] as const;

/** Under the final load, each writer and reader must complete this many calls within this many election timeouts. */
const CALLS = 5;
const TIMEOUTS = 40;

export const carelessCoverage = (): SituationCounter =>
  new SituationCounter(
    [...situations, 'writesAcknowledged', 'startsFromSnapshot', 'rotRead', 'autoChecks', 'backupsRestored'],
    ['snapshotsInstalled', 'crashes', 'disksWiped'],
  );

/** A small cluster with frequent snapshots. Extra faults corrupt them, and make members start from them. */
export function drawCarelessProfile(rng: Rng, nodes: number | undefined): Profile {
  const count = nodes ?? rng.pick([1, 2, 3, 3, 3, 3, 3, 5]);
  const profile = drawProfile(rng, count);
  const { faults, features, load, node, stormMs } = profile;
  const extra = ['crash', 'crash', 'stop', 'rotSnapshot', 'rotSnapshot'].map((name) => ({
    name,
    atMs: rng.between(0.2, 0.9) * stormMs,
    lastsMs: rng.between(0, 2 * node.electionTimeoutMs.max),
    seed: rng.seed(),
  }));
  return {
    ...profile,
    faults: [...rng.some(faults, 0.5), ...extra].toSorted((a, b) => a.atMs - b.atMs),
    features: { ...features, coordination: false, snapshots: true },
    load: { ...load, gapMs: Math.min(load.gapMs, 30) },
    node: { ...node, snapshotThresholdEntries: rng.pick([5, 20]), retainedEntries: rng.pick([0, 3, 20]) },
    plantsDifferences: false,
  };
}

/** Simulates whole nodes with a generated state machine. `fixed` replaces parts of its shape. */
export const simulateCareless = (options: RunOptions, fixed: Partial<Shape> = {}): Promise<SimulationResult> =>
  simulateDeploys(options, {
    drawProfile: drawCarelessProfile,
    create: (scene, profile, rng) => new CarelessRun(scene, profile, rng, { ...drawShape(rng), ...fixed }),
  });

/** Compares every result, read and final state with the model. */
class CarelessApplication extends OwnApplication {
  readonly #run: ClientRun;

  constructor(run: ClientRun) {
    super({ create: createModel, commands: [undefined], queries: ['totals'] });
    this.#run = run;
  }

  override createMachine(): Machine {
    return createModel();
  }

  override createClient(...args: Parameters<Application['createClient']>): CarelessClient {
    return new CarelessClient(this.#run, this, ...args);
  }

  override get keepsResults(): boolean {
    return true;
  }

  override withTag(tag: number): Uint8Array {
    return Buffer.from(String(tag));
  }

  protected override tagOf(command: Uint8Array): number {
    return Number(keyOf(command));
  }

  override async contents(machine: Machine): Promise<string> {
    return describe(machine.query('inspect'));
  }
}

class CarelessRun implements VersionedRun, ClientRun {
  readonly application: CarelessApplication = new CarelessApplication(this);
  readonly counts: Record<string, number> = {};
  readonly shape: Shape;
  readonly #scene: VersionedScene;
  readonly #rng: Rng;
  readonly #waitMs: number;
  readonly #timeoutMs: number;
  /** By member and store id, because a wiped member loses its database too. */
  readonly #databases = new Map<string, Database>();
  /** The members whose current process has stopped a restore early. */
  readonly #incomplete = new Set<NodeId>();
  #isOver = (): boolean => false;
  #subscriptions = 0;

  constructor(scene: VersionedScene, profile: Profile, rng: Rng, shape: Shape) {
    this.shape = shape;
    this.#scene = scene;
    this.#rng = rng;
    this.#waitMs = profile.shortestTimeoutMs.min / 6;
    this.#timeoutMs = profile.node.electionTimeoutMs.max;
    scene.note(() => `shape ${JSON.stringify(shape)}`);
  }

  get isInFaultPhase(): boolean {
    return !this.#isOver();
  }

  deploy(id: NodeId | undefined, process: Process): Deployed {
    const [scene, rng] = [this.#scene, this.#rng.fork()];
    simulatedChecks.set(process, { timeScale: scene.profile.checkTimeScale, createHash });
    if (id !== undefined) this.#incomplete.delete(id);
    const machine = createMachine(this.shape, {
      process,
      rng,
      waitMs: this.#waitMs,
      slowMs: 1.5 * this.#timeoutMs,
      database: id !== undefined && this.shape.isOnDisk ? this.#databaseOf(id) : undefined,
      stopsRestore: () => id !== undefined && this.shape.stopsRestoreEarly && this.isInFaultPhase && rng.chance(0.4),
      count: (situation) => {
        this.count(situation);
        if (situation === 'restoresStopped' && process.isAlive) this.#incomplete.add(id!);
      },
    });
    const { codec, queryCodec, answerCodec, appliedIndex } = machine;
    const members: Partial<Machine> = { ...(codec && { codec }), queryCodec: queryCodec!, answerCodec: answerCodec! };
    if (appliedIndex !== undefined) {
      members.appliedIndex = async () => {
        const index = await appliedIndex();
        scene.invariants.continued(id!, index);
        if (index > 0) this.count('startsFromDatabase');
        return index;
      };
    }
    return { machine, forNode: (wrapped) => ({ ...wrapped, ...members }) };
  }

  #databaseOf(id: NodeId): Database {
    const name = `${id} ${this.#scene.members.find((member) => member.id === id)!.disk.storeId}`;
    if (!this.#databases.has(name)) this.#databases.set(name, { saved: { state: emptyState(), index: 0 } });
    return this.#databases.get(name)!;
  }

  logged(): void {}

  /** If a node continues instead, its results differ from the model. */
  isRefusal(id: NodeId): boolean {
    if (this.#incomplete.has(id)) this.count('restoresRefused');
    return this.#incomplete.has(id);
  }

  async run(isOver: () => boolean): Promise<void> {
    this.#isOver = isOver;
    const [scene, rng] = [this.#scene, this.#rng.fork()];
    const repeat = async (maxGapMs: number, act: (member: NodeMember) => Promise<unknown>): Promise<void> => {
      for (; !isOver(); await scene.sleep(rng.between(0, maxGapMs))) await act(rng.pick(scene.members));
    };
    const reader = this.#client('viewer');
    await Promise.all([
      repeat(2 * this.#waitMs, (member) => reader.readLocally(member)),
      repeat(4 * this.#timeoutMs, (member) => this.#check(member)),
      repeat(2 * this.#timeoutMs, (member) => this.#subscribe(member, () => scene.sleep(3 * this.#timeoutMs))),
    ]);
  }

  /** Reads and writes must both progress while the leader's queries, commands and snapshots never leave it idle. */
  async finish(): Promise<void> {
    const scene = this.#scene;
    // A query of the fault phase may still hang, until a command has waited for it.
    await this.#client('first writer').lastWrite(scene.leader ?? scene.members[0]!);
    await scene.sleep(3 * this.#timeoutMs);
    const abandoned = this.counts['queriesAbandoned'];
    const deadline = scene.now + TIMEOUTS * this.#timeoutMs;
    const completed = { writer: 0, 'second writer': 0, reader: 0 };
    const isDone = (): boolean => Math.min(...Object.values(completed)) >= CALLS;
    const repeat = async (gapMs: number, act: (leader: NodeMember) => Promise<unknown>): Promise<void> => {
      for (; !isDone() && scene.now < deadline; await scene.sleep(gapMs)) if (scene.leader) await act(scene.leader);
    };
    const callers = (['writer', 'second writer', 'reader'] as const).map((name) => {
      const client = this.#client(`steady ${name}`);
      return repeat(this.#waitMs / 10, async (leader) => {
        const { end } = await (name === 'reader' ? client.lastRead(leader) : client.lastWrite(leader));
        if (end === 'done') completed[name]++;
      });
    });
    const viewers = [1, 2, 3, 4].map((number) => {
      const client = this.#client(`steady viewer ${number}`);
      return repeat(this.#waitMs / 4, (leader) => client.readLocally(leader));
    });
    const load = Promise.all([...callers, ...viewers, repeat(this.#timeoutMs, (leader) => this.#check(leader))]);
    await Promise.all([load, scene.leader && this.#subscribe(scene.leader, () => load)]);
    must(isDone(), () => `no progress under a steady load: the completed calls are ${JSON.stringify(completed)}`);
    must(this.counts['queriesAbandoned'] === abandoned, () => 'a quick query was abandoned under a steady load');
    this.count('progressVerified');
  }

  count(situation: (typeof situations)[number]): void {
    this.counts[situation] = (this.counts[situation] ?? 0) + 1;
  }

  #client(name: string): CarelessClient {
    const client = this.application.createClient(name, this.#rng.fork(), this.#scene);
    client.usesMaxTimeout = true;
    return client;
  }

  async #check(member: NodeMember): Promise<void> {
    const result = await member.call((node) => node.check({ timeoutMs: 5 * this.#timeoutMs })).catch(ignoreFailedCall);
    const statuses = result?.members.map(({ status }) => status) ?? [];
    must(!statuses.includes('differs'), () => `a check reports a difference: ${JSON.stringify(result)}`);
    if (statuses.length > 1 && result?.members.every(({ reason }) => reason === undefined))
      this.count('checksCompared');
  }

  /** The results of a subscription must be states of the model, in log order. */
  async #subscribe(member: NodeMember, lasts: () => Promise<unknown>): Promise<void> {
    const scene = this.#scene;
    const client = `subscription ${++this.#subscriptions}`;
    const record = (totals: unknown): void => {
      this.count('subscriptionResults');
      const output = describe(totals);
      scene.placed.push({ client, op: 'get', key: 'query 0', output, call: scene.tick(), return: scene.tick() });
    };
    const unsubscribe = await member.call(async (node) => node.subscribe('totals', record)).catch(ignoreFailedCall);
    await lasts();
    unsubscribe?.();
  }
}

function ignoreFailedCall(error: unknown): undefined {
  if (error instanceof RaftError || error instanceof LostCallError) return undefined;
  throw error;
}
