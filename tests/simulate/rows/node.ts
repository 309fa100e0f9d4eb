import { CommandVersionError } from '@raft/core';
import type { LogIndex, NodeId, NodeStatus, Term } from '@raft/core';
import { decodeConfiguration } from '@raft/core/consensus';
import { simulatedChecks } from '@raft/core/internal';
import { tagged, untagged } from '../../../packages/testkit/src/simulator/node/clients/tagged.js';
import { createHash } from '../kv/marked-store.js';
import type { Deployed, NodeMember } from '../../../packages/testkit/src/simulator/node/cluster/member.js';
import type { Profile } from '../../../packages/testkit/src/simulator/node/profile.js';
import { SituationCounter } from '../../../packages/testkit/src/simulator/shared/coverage.js';
import { membersOf } from '../../../packages/testkit/src/simulator/shared/ledger.js';
import type { Process } from '../../../packages/testkit/src/simulator/shared/process.js';
import type { Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';
import { must, Violation } from '../../../packages/testkit/src/simulator/shared/violation.js';
import { viewerSituations } from '../tables/audience.js';
import { paceBuilds } from '../tables/builds.js';
import { drawTablesProfile } from '../tables/node.js';
import { Viewers } from '../tables/viewers.js';
import { parse, serialize } from '../versions/model.js';
import { versionOf } from '../../../packages/testkit/src/simulator/versions/switches.js';
import { VersionedApplication } from '../../../packages/testkit/src/simulator/versions/replay.js';
import { awaitSwitch, until } from '../../../packages/testkit/src/simulator/versions/run.js';
import type { VersionedRun, VersionedScene } from '../../../packages/testkit/src/simulator/versions/run.js';
import { tagDefinition } from '../../../packages/testkit/src/simulator/versions/tagged-definition.js';
import type { AroundRun } from '../../../packages/testkit/src/simulator/versions/tagged-definition.js';
import { createMarket, MAX_ENTRY_BYTES, NEWEST, USERS, VERSIONS } from './market.js';
import type { Plan, Release } from './market.js';
import { constraintSituations, createModel, modelSituations } from './model.js';
import type { LeaderRun } from './model.js';

const MAX_ORDERS = 8;
const LAST_DEADLINE_MS = 20_000;
/** How long a healthy cluster may take for all overdue alarms, if it can commit only one at a time. */
const ALARMS_MS = 30_000;
/** In maximum election timeouts. */
const SLOWEST_RUN = 2.5;
const FINAL_RELEASE: Release = { version: NEWEST, fee: 0, hasIndex: true, hasNotes: true, isStrict: true };
const UNEXPECTED_EVENTS = new Set<unknown>(['alarm_failed', 'change_not_stored', 'index_failed', 'migration_failed']);

const situations = [
  ...modelSituations,
  ...viewerSituations,
  'runsOnUncommittedRows',
  'runsLost',
  'runsSkipped',
  'runsAwaitingIndex',
  'runsWithMixedReleases',
  'slowRunsCommitted',
  'slowRunsLost',
  'slowRunsInPartition',
  'unknownTablesKept',
] as const;

export const rowsCoverage = (): SituationCounter =>
  new SituationCounter(
    [
      ...situations,
      'writesAcknowledged',
      'forwarded',
      'commandsRepeated',
      'sessionsExpired',
      'startsFromSnapshot',
      'autoChecks',
      'backupsRestored',
      'convergences',
    ],
    ['snapshotsInstalled', 'crashes', 'writesLost', 'disksFull', 'disksWiped', 'partitions', 'changesBegun'],
  );

export const constraintsCoverage = (): SituationCounter =>
  new SituationCounter(
    [...constraintSituations, 'runsOnUncommittedRows', 'runsLost', 'startsFromSnapshot', 'convergences'],
    ['snapshotsInstalled', 'crashes', 'partitions'],
  );

/** Has the faults of `node-tables` in half the time. They start late, because the first switch needs every member. */
export function drawRowsProfile(rng: Rng, nodes: number | undefined): Profile {
  const profile = drawTablesProfile(rng, nodes ?? rng.pick([1, 2, 3, 3, 3, 3, 3, 3, 3, 5]), 1);
  const { load, node } = profile;
  const stormMs = profile.stormMs / 2;
  const faults = profile.faults.filter(({ atMs }) => atMs < stormMs);
  const delayMs = 3 * node.electionTimeoutMs.max;
  return {
    ...profile,
    faults: faults.map((fault) => ({ ...fault, atMs: fault.atMs + delayMs })),
    stormMs: stormMs + delayMs,
    load: { ...load, clients: 4 },
    node: { ...node, maxEntryBytes: MAX_ENTRY_BYTES },
  };
}

const nameOf = ({ command }: LeaderRun): string => parse(untagged(command))[0];

/**
 * The level `rows`. Each process gets a random release of `market.ts`, and every result, read and final state must match the model.
 * With `usesClub`, it is the level `constraints`, where most calls come from `club.ts`.
 */
export class RowsRun implements VersionedRun {
  readonly application: VersionedApplication;
  readonly counts: Record<string, number> = {};
  readonly #scene: VersionedScene;
  readonly #rng: Rng;
  readonly #viewers: Viewers | undefined;
  readonly #plan: Plan;
  readonly #slowShare: number;
  readonly #usesClub: boolean;
  readonly #releases = new Map<NodeId, Release>();
  /** By term and index. */
  readonly #runs = new Map<string, LeaderRun & { readonly term: Term; readonly index: LogIndex }>();
  /** The version that each new process has. */
  #deployed: number = 1;
  #phase: 'deploys' | 'finalRelease' | 'slowCommands' = 'deploys';
  /** The wall clock of all members, minus the virtual time. */
  #offsetMs: number = Date.UTC(2030, 0);
  #isOver = (): boolean => false;

  constructor(scene: VersionedScene, profile: Profile, rng: Rng, usesClub: boolean) {
    this.#usesClub = usesClub;
    this.#scene = scene;
    this.#rng = rng;
    const rowVersions = rng.pick([[1, 3], [1, 3], [2], [2, 3], [1, 2], VERSIONS]);
    const plan = (this.#plan = { rowVersions, codec: rng.pick(['json', 'json', 'structured', 'custom'] as const) });
    this.#slowShare = rng.pick([0, 0.02, 0.06]);
    const own = {
      create: () => createMarket(plan, FINAL_RELEASE, () => 0),
      commands: [undefined],
      queries: (usesClub ? ['wallets', 'members', 'census'] : ['wallets', 'orders', 'largest']).map((view) => [
        'show',
        view,
      ]),
    };
    this.application = new VersionedApplication(own, scene, () =>
      createModel(plan, {
        runAt: (term, index) => this.#runs.get(`${term}:${index}`),
        resultAt: (index) => Object(scene.invariants.commands.find((one) => one.index === index)?.result).result,
        // The log is replayed several times, so these situations are counted once per run.
        saw: (name) => (this.counts[name] = 1),
      }),
    );
    this.application.withTag = (tag) => tagged(tag, serialize(this.#drawCommand()));
    this.#viewers = Viewers.draw(scene, profile, this.application, (name) => this.#count(name));
    // Clients do not read the notes, which only the final release is sure to have.
    const views = [...own.queries, ...VERSIONS.map((version) => ['show', `notes${version}`])];
    this.application.contents = async (machine) => views.map((view) => machine.query(view)).join('; ');
  }

  get #version(): number {
    return versionOf(this.#scene.invariants.ledger.configurations.at(-1));
  }

  deploy(id: NodeId | undefined, process: Process): Deployed {
    const [rng, scene] = [this.#rng, this.#scene];
    process.wallNow = () => this.#offsetMs + scene.now + process.blockedMs;
    if (id === undefined) return tagDefinition(this.application.own.create(), () => false);
    const release =
      this.#phase === 'deploys'
        ? {
            version: this.#deployed,
            fee: rng.whole(0, 3),
            hasIndex: rng.chance(0.6),
            hasNotes: rng.chance(0.7),
            isStrict: this.#usesClub && rng.chance(0.75),
          }
        : FINAL_RELEASE;
    this.#releases.set(id, release);
    scene.note(() => `-- ${id} starts with ${JSON.stringify({ ...release, ...this.#plan })}`);
    let luck = 0;
    const instance = createMarket(this.#plan, release, () => luck);
    simulatedChecks.set(process, { timeScale: scene.profile.checkTimeScale, createHash });
    const gapMs = rng.spread(0.1, 2) * scene.profile.node.electionTimeoutMs.max;
    paceBuilds(instance, process, rng.pick([0, 2, 5]), () => (this.#isOver() ? 0 : gapMs));
    const aroundRun: AroundRun = (run, command, { index, isSkipped }) => {
      luck = rng.whole(0, 999);
      const logged = run();
      if (logged instanceof Promise) this.#count('runsAwaitingIndex');
      else if (isSkipped) this.#count('runsSkipped');
      else this.#ran(id, process, index, { command: command.slice(), release, luck });
      return logged;
    };
    const deployed = tagDefinition(instance, () => true, aroundRun);
    return this.#viewers?.attach(id, process, deployed) ?? deployed;
  }

  #ran(id: NodeId, process: Process, index: LogIndex, run: LeaderRun): void {
    const { members, network, profile } = this.#scene;
    const { appliedIndex, term } = members.find((member) => member.id === id)!.status!;
    const key = `${term}:${index}`;
    if (this.#runs.has(key))
      this.#scene.violated(new Violation(`${id} has run a command that it did not append at ${index}`));
    this.#runs.set(key, { ...run, term, index });
    this.#scene.note(
      () => `${id}  runs ${String(parse(untagged(run.command)))} at ${index}:${term} with luck ${run.luck}`,
    );
    if (index - 1 > appliedIndex && this.#runs.has(`${term}:${index - 1}`)) this.#count('runsOnUncommittedRows');
    if ([...this.#releases.values()].some(({ fee }) => fee !== run.release.fee)) this.#count('runsWithMixedReleases');
    if (nameOf(run) !== 'slow') return;
    const timeouts = this.#phase === 'slowCommands' ? SLOWEST_RUN : this.#rng.spread(0.1, SLOWEST_RUN);
    // A call from the fault phase must not keep the cluster from converging.
    if (this.#phase === 'slowCommands' || !this.#isOver()) process.block(timeouts * profile.node.electionTimeoutMs.max);
    if (network.cuts.length > 0) this.#count('slowRunsInPartition');
  }

  async run(isOver: () => boolean): Promise<void> {
    this.#isOver = isOver;
    await Promise.all([this.#deployAll(isOver), this.#viewers?.run(isOver)]);
  }

  /** Deploys each version once the previous one has had some writes, and in between restarts members with other code. */
  async #deployAll(isOver: () => boolean): Promise<void> {
    const [rng, scene] = [this.#rng, this.#scene];
    const { commands } = scene.invariants;
    const wait = (): Promise<void> => scene.sleep(rng.between(0, scene.profile.node.electionTimeoutMs.max));
    while (!isOver()) {
      const writes = commands.length + rng.whole(10, 30);
      for (await wait(); !isOver() && (commands.length < writes || this.#version < this.#deployed); await wait())
        if (rng.chance(0.06)) this.#restart(rng.pick(scene.members));
      if (this.#deployed === NEWEST) continue;
      this.#deployed++;
      for (const member of rng.shuffled(scene.members)) {
        if (!isOver() && this.#releases.get(member.id)!.version < this.#deployed) this.#restart(member);
        await wait();
      }
    }
  }

  /** A member that is down gets its release when its fault ends. */
  #restart(member: NodeMember): void {
    if (!member.isUp) return;
    member.crash();
    member.restart();
  }

  stepped(status: NodeStatus): void {
    this.#viewers?.stepped(status);
  }

  logged(id: NodeId, event: unknown, message: string): void {
    if (event === 'table_unknown') this.#count('unknownTablesKept');
    if (event === 'index_failed' && message.includes('unique index members.byBadge')) this.#count('duplicatesReported');
    else if (UNEXPECTED_EVENTS.has(event)) this.#scene.violated(new Violation(`${id} logged: ${message}`));
  }

  /** A node can join after a switch, before the deploy has reached it. */
  isRefusal(id: NodeId, error: unknown): boolean {
    const last = this.#scene.invariants.ledger.configurations.at(-1);
    const isRemoved = last !== undefined && !membersOf(decodeConfiguration(last.data)).has(id);
    const isOutdated = this.#releases.get(id)!.version < (isRemoved ? NEWEST : this.#deployed);
    return isOutdated && [error, (error as Error).cause].some((one) => one instanceof CommandVersionError);
  }

  finishDeploy(): void {
    this.#phase = 'finalRelease';
    this.#deployed = NEWEST;
    for (const member of this.#scene.members) {
      const { hasNotes, version } = this.#releases.get(member.id)!;
      if (version < NEWEST || !hasNotes) this.#restart(member);
    }
  }

  /** Without faults, the cluster must reach the newest version, commit a slow command, and expire every order. */
  async finish(): Promise<void> {
    const scene = this.#scene;
    await awaitSwitch(scene, NEWEST);
    if (this.#plan.rowVersions.includes(NEWEST) && this.#slowShare > 0) await this.#commitSlowCommand();
    this.#offsetMs += LAST_DEADLINE_MS;
    const hasNoOrders = (): boolean => scene.leader?.machine.query(['show', 'orders']) === '';
    await until(scene, 'overdue alarms do not fire', ALARMS_MS, hasNoOrders);
    await this.#viewers?.finish();
    for (const run of this.#runs.values()) {
      const isCommitted = this.#isCommitted(run);
      if (!isCommitted) this.#count('runsLost');
      if (nameOf(run) === 'slow') this.#count(isCommitted ? 'slowRunsCommitted' : 'slowRunsLost');
    }
  }

  /**
   * The command may depose each member once. A member that has run it then waits for the next leader's run. Without Pre-Vote, a member
   * that has not run the command can depose every leader without winning, so only the deadline applies.
   */
  async #commitSlowCommand(): Promise<void> {
    const scene = this.#scene;
    const { max } = scene.profile.node.electionTimeoutMs;
    const before = this.#runs.size;
    const slowRuns = () => [...this.#runs.values()].slice(before).filter((run) => nameOf(run) === 'slow');
    const deadline = scene.now + 100 * max;
    this.#phase = 'slowCommands';
    while (!slowRuns().some((run) => this.#isCommitted(run))) {
      const { length } = slowRuns();
      must(
        (length <= scene.members.length || !scene.profile.node.preVote) && scene.now < deadline,
        () => `a slow command does not commit in ${length} runs`,
      );
      if (scene.leader !== undefined) scene.writeThrough(scene.leader, this.#rng);
      await scene.sleep((SLOWEST_RUN + 2) * max);
    }
    this.#phase = 'finalRelease';
  }

  #isCommitted({ index, term }: { readonly term: Term; readonly index: LogIndex }): boolean {
    return this.#scene.invariants.ledger.committed(index)?.entry.term === term;
  }

  #drawCommand(): unknown[] {
    const rng = this.#rng;
    const delayMs = Math.floor(rng.spread(20, LAST_DEADLINE_MS));
    return [this.#drawName(), rng.pick(USERS), rng.whole(1, 20), `o${rng.whole(1, MAX_ORDERS)}`, delayMs];
  }

  #drawName(): string {
    const rng = this.#rng;
    if (this.#phase === 'slowCommands') return 'slow';
    if (this.#isOver()) return 'deposit';
    if (rng.chance(this.#slowShare)) return 'slow';
    // A custom codec logs whole rows, so no command could change a row that `replicate: 'commands'` has inflated.
    const { codec, rowVersions } = this.#plan;
    if (rng.chance(0.04) && (codec !== 'custom' || rowVersions.length === NEWEST)) return 'inflate';
    if (rng.chance(0.15)) return `note${Math.max(1, this.#version)}`;
    if (this.#usesClub && rng.chance(0.9))
      return rng.pick(['enroll', 'enroll', 'enroll', 'rebadge', 'rebadge', 'rotate', 'expel']);
    return rng.pick(['deposit', 'deposit', 'order', 'order', 'order', 'cancel', 'discount', 'collect', 'raffle']);
  }

  #count(name: (typeof situations)[number] | 'duplicatesReported'): void {
    this.counts[name] = (this.counts[name] ?? 0) + 1;
  }
}
