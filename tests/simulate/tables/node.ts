import { CommandVersionError } from '@raft/core';
import type { NodeId, NodeStatus } from '@raft/core';
import { decodeConfiguration } from '@raft/core/consensus';
import { simulatedChecks } from '@raft/core/internal';
import { tagged } from '../../../packages/testkit/src/simulator/node/clients/tagged.js';
import type { AnyMachine } from '../../../packages/testkit/src/simulator/node/clients/tagged.js';
import { createHash } from '../kv/marked-store.js';
import type { Deployed, NodeMember } from '../../../packages/testkit/src/simulator/node/cluster/member.js';
import type { Profile } from '../../../packages/testkit/src/simulator/node/profile.js';
import { SituationCounter } from '../../../packages/testkit/src/simulator/shared/coverage.js';
import { membersOf } from '../../../packages/testkit/src/simulator/shared/ledger.js';
import type { Process } from '../../../packages/testkit/src/simulator/shared/process.js';
import type { Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';
import { Violation } from '../../../packages/testkit/src/simulator/shared/violation.js';
import { serialize } from '../versions/model.js';
import { versionOf } from '../../../packages/testkit/src/simulator/versions/switches.js';
import { drawVersionsProfile } from '../versions/node.js';
import { VersionedApplication } from '../../../packages/testkit/src/simulator/versions/replay.js';
import { awaitSwitch, until } from '../../../packages/testkit/src/simulator/versions/run.js';
import type { VersionedRun, VersionedScene } from '../../../packages/testkit/src/simulator/versions/run.js';
import { tagDefinition } from '../../../packages/testkit/src/simulator/versions/tagged-definition.js';
import { viewerSituations } from './audience.js';
import { buildSituations, isBuilding, paceBuilds, watchBuilds } from './builds.js';
import { createModel } from './model.js';
import { createShop, NEWEST, SINCE, USERS, VIEWS } from './shop.js';
import type { Origin } from './shop.js';
import { Viewers } from './viewers.js';

const MAX_ORDERS = 20;
const LAST_DEADLINE_MS = 60_000;
/** How long a healthy cluster may take for all overdue alarms, if it can commit only one at a time. */
const ALARMS_MS = 30_000;

const situations = [
  ...buildSituations,
  ...viewerSituations,
  'crashesDuringBuild',
  'commandsRolledBack',
  'alarmsFired',
] as const;

export const tablesCoverage = (): SituationCounter =>
  new SituationCounter(
    [...situations, 'writesAcknowledged', 'startsFromSnapshot', 'autoChecks', 'backupsRestored', 'convergences'],
    ['snapshotsInstalled', 'crashes', 'disksWiped'],
  );

/** Spends the CPU time on commands and snapshots, instead of heartbeats and large clusters, which other levels cover. */
export function drawTablesProfile(rng: Rng, nodes: number | undefined, faultShare: number = 0.5): Profile {
  const count = nodes ?? rng.pick([1, 2, 3, 3, 3, 3]);
  let profile: Profile;
  do profile = drawVersionsProfile(rng, count);
  while (
    !profile.features.snapshots ||
    profile.ids.length > count + 1 ||
    profile.node.electionTimeoutMs !== profile.shortestTimeoutMs
  );
  const { checkTimeScale, faults, load, node } = profile;
  return {
    ...profile,
    faults: rng.some(faults, faultShare),
    checkTimeScale: 4 * checkTimeScale,
    load: { ...load, clients: 3, restMs: 0, gapMs: node.electionTimeoutMs.max / 3 },
    node: {
      ...node,
      heartbeatIntervalMs: node.electionTimeoutMs.min / 3,
      snapshotChunkBytes: Math.max(200, node.snapshotChunkBytes),
    },
  };
}

/** Runs the releases of `shop.ts` in the node simulator, and compares every result, read and final state with the model. */
export class TablesRun implements VersionedRun {
  readonly application: VersionedApplication;
  readonly counts: Record<string, number> = {};
  readonly #scene: VersionedScene;
  readonly #rng: Rng;
  readonly #viewers: Viewers | undefined;
  readonly #origin: Origin;
  /** The share of commands that list an index. Each of them stops a member's writes until that index is finished. */
  readonly #listShare: number;
  readonly #instances = new Map<NodeId, { readonly instance: AnyMachine; readonly release: number }>();
  /** The version that each new process has. */
  #release = 0;
  /** Has the newest version from the start, so no deploy interrupts its builds, and they can last until the next switch. */
  readonly #canary: NodeId | undefined;
  /** The wall clock of all members, minus the virtual time. */
  #offsetMs: number = Date.UTC(2030, 0);
  #isOver = (): boolean => false;

  constructor(scene: VersionedScene, profile: Profile, rng: Rng) {
    const { features, voters } = profile;
    this.#scene = scene;
    this.#rng = rng;
    // As the only member, it would switch to a version that the others lack.
    this.#canary = voters.length > 1 && !features.membership && rng.chance(0.9) ? rng.pick(voters) : undefined;
    this.#origin = rng.pick(['state', 'objects'] as const);
    this.#listShare = rng.pick([0.03, 0.1, 0.4]);
    const queries = [...Object.keys(VIEWS), ...USERS.slice(0, 4)].map((view) => ['show', view]);
    const own = { create: () => createShop(NEWEST, this.#origin), commands: [undefined], queries };
    // The log is replayed several times, so these situations are counted once per run.
    this.application = new VersionedApplication(own, scene, () => createModel((name) => (this.counts[name] = 1)));
    this.application.withTag = (tag) => tagged(tag, serialize(this.#drawCommand()));
    this.#viewers = Viewers.draw(scene, profile, this.application, (name) => this.#count(name));
  }

  get #version(): number {
    return versionOf(this.#scene.invariants.ledger.configurations.at(-1));
  }

  deploy(id: NodeId | undefined, process: Process): Deployed {
    const instance = createShop(id === undefined || id === this.#canary ? NEWEST : this.#release, this.#origin);
    process.wallNow = () => this.#offsetMs + this.#scene.now;
    if (id === undefined) return tagDefinition(instance, () => false);
    this.#attach(id, instance, process);
    const deployed = tagDefinition(instance, () => true);
    return this.#viewers?.attach(id, process, deployed) ?? deployed;
  }

  #attach(id: NodeId, instance: AnyMachine, process: Process): void {
    const [rng, { profile }] = [this.#rng, this.#scene];
    if (isBuilding(this.#instances.get(id)?.instance ?? instance)) this.#count('crashesDuringBuild');
    this.#instances.set(id, { instance, release: this.#release });
    simulatedChecks.set(process, { timeScale: profile.checkTimeScale, createHash });
    const gapMs = rng.spread(id === this.#canary ? 1 : 0.1, 4) * profile.node.electionTimeoutMs.max;
    paceBuilds(instance, process, rng.pick([0, 2, 5, 5]), () => (this.#isOver() ? 0 : gapMs));
    watchBuilds(instance, (name) => this.#count(name));
  }

  async run(isOver: () => boolean): Promise<void> {
    this.#isOver = isOver;
    await Promise.all([this.#deployAll(isOver), this.#viewers?.run(isOver)]);
  }

  /** Deploys each version soon after the previous switch, so that builds overlap with faults and with the next deploy. */
  async #deployAll(isOver: () => boolean): Promise<void> {
    const [rng, scene] = [this.#rng, this.#scene];
    const wait = (timeouts: number): Promise<void> =>
      scene.sleep(rng.between(0, timeouts * scene.profile.node.electionTimeoutMs.max));
    while (!isOver() && this.#release < NEWEST) {
      const writes = scene.invariants.commands.length + rng.whole(10, 25);
      while (!isOver() && scene.invariants.commands.length < writes) await wait(1);
      this.#release = Math.min(NEWEST, this.#release + (rng.chance(0.1) ? 2 : 1));
      for (const member of rng.shuffled(scene.members)) {
        if (!isOver()) this.#upgrade(member);
        await wait(1);
      }
      while (!isOver() && this.#version < this.#release) await wait(1);
    }
  }

  /** A member that is down gets the release when its fault ends. */
  #upgrade(member: NodeMember): void {
    if (!member.isUp || member.id === this.#canary || this.#instances.get(member.id)!.release === this.#release) return;
    this.#scene.note(() => `-- deploy version ${this.#release} on ${member.id}`);
    member.crash();
    member.restart();
  }

  stepped(status: NodeStatus): void {
    this.#viewers?.stepped(status);
  }

  logged(id: NodeId, event: unknown, message: string): void {
    if (event === 'migration_failed' || event === 'alarm_failed' || event === 'index_failed')
      this.#scene.violated(new Violation(`${id} logged: ${message}`));
  }

  /** A node can join after a switch, before the deploy has reached it. A fault can also remove all members but the canary. */
  isRefusal(id: NodeId, error: unknown): boolean {
    const last = this.#scene.invariants.ledger.configurations.at(-1);
    const isRemoved = last !== undefined && !membersOf(decodeConfiguration(last.data)).has(id);
    const isOutdated = this.#instances.get(id)!.release < (isRemoved ? NEWEST : this.#release);
    return isOutdated && [error, (error as Error).cause].some((one) => one instanceof CommandVersionError);
  }

  finishDeploy(): void {
    this.#release = NEWEST;
    for (const member of this.#scene.members) this.#upgrade(member);
  }

  /** Without faults, the cluster must reach the newest version, and every order must expire. */
  async finish(): Promise<void> {
    const scene = this.#scene;
    await awaitSwitch(scene, NEWEST);
    this.#offsetMs += LAST_DEADLINE_MS;
    const hasNoOrders = (): boolean => scene.leader?.machine.query(['show', 'orders']) === '';
    await until(scene, 'overdue alarms do not fire', ALARMS_MS, hasNoOrders);
    await this.#viewers?.finish();
  }

  #drawCommand(): unknown[] {
    const rng = this.#rng;
    const drawn = rng.chance(this.#listShare)
      ? rng.pick(['cancel', 'collect', 'audit', 'discount', 'roundUp'] as const)
      : rng.pick(['deposit', 'order', 'order'] as const);
    const name = SINCE[drawn] <= this.#release ? drawn : 'deposit';
    const delayMs = Math.floor(rng.spread(20, LAST_DEADLINE_MS));
    return [name, rng.pick(USERS), rng.whole(1, 20), `o${rng.whole(1, MAX_ORDERS)}`, delayMs];
  }

  #count(name: (typeof situations)[number]): void {
    this.counts[name] = (this.counts[name] ?? 0) + 1;
  }
}
