import { CommandVersionError, InvalidArgumentError } from '@raft/core';
import type { NodeId, NodeStatus } from '@raft/core';
import { decodeConfiguration } from '@raft/core/consensus';
import { simulatedChecks } from '@raft/core/internal';
import type { AppliedCommand } from '../../../packages/testkit/src/simulator/node/checks/invariants.js';
import { replay } from '../../../packages/testkit/src/simulator/node/cluster/machine.js';
import { drawProfile } from '../node/profile.js';
import { createHash } from '../kv/marked-store.js';
import type { Deployed } from '../../../packages/testkit/src/simulator/node/cluster/member.js';
import type { Profile } from '../../../packages/testkit/src/simulator/node/profile.js';
import { SituationCounter } from '../../../packages/testkit/src/simulator/shared/coverage.js';
import { membersOf } from '../../../packages/testkit/src/simulator/shared/ledger.js';
import type { Process } from '../../../packages/testkit/src/simulator/shared/process.js';
import type { Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';
import { must, Violation } from '../../../packages/testkit/src/simulator/shared/violation.js';
import { RemindersApplication, tagOf, withBytes } from './application.js';
import { Migrations } from './migrations.js';
import { Model, parse, serialize } from './model.js';
import { versionOf } from '../../../packages/testkit/src/simulator/versions/switches.js';
import { Operator } from './operator.js';
import { createRelease, deadlineOf, KEYS, NEWEST, SINCE } from './reminders.js';
import type { Box, Command, Key, Release, Reminder } from './reminders.js';
import { awaitSwitch, until } from '../../../packages/testkit/src/simulator/versions/run.js';
import type { VersionedRun, VersionedScene } from '../../../packages/testkit/src/simulator/versions/run.js';
import { checkTimes, endsWithWrongTime } from './times.js';
import { WallClocks } from './wall-clocks.js';

const MAX_LINES = 6;
/** How long a healthy cluster may take for its next overdue alarm. The leader looks at its wall clock every second. */
const ALARM_MS = 3000;
/** The longest backoffs after a failed attempt. */
const SWITCH_RETRY_MS = 30_000;
const ALARM_RETRY_MS = 60_000;

const situations = [
  'switchesInFaultPhase',
  'switchesTo1',
  'switchesTo2',
  'switchesTo3',
  'versionsSkipped',
  'switchesHeld',
  'disagreementsBlocked',
  'withdrawnVersionsBlocked',
  'rollbacks',
  'rollbacksRefused',
  'alarmsFired',
  'alarmsWithoutEffect',
  'alarmsWithheld',
  'alarmsJammed',
  'alarmsMovedAndThrown',
  'alarmsRepaired',
  'fastClocksOverruled',
  'slowClocksOverruled',
  'wallClockSteps',
  'stepsBackIgnored',
  'stepsBackFollowed',
  'clockSkewsLogged',
] as const;

export const versionsCoverage = (): SituationCounter =>
  new SituationCounter(
    [
      ...situations,
      'writesAcknowledged',
      'leaderChanges',
      'startsFromSnapshot',
      'autoChecks',
      'backupsRestored',
      'convergences',
    ],
    ['snapshotsInstalled', 'crashes', 'disksWiped'],
  );

/**
 * A switch needs every member, which the usual faults rarely allow. So the fault phase is three times as long, and the
 * faults come in bursts at their usual rate, with equally long breaks.
 */
export function drawVersionsProfile(rng: Rng, nodes: number | undefined): Profile {
  const profile = drawProfile(rng, nodes, 3);
  const burstMs = 8 * profile.node.electionTimeoutMs.max;
  const faults = profile.faults.filter(({ atMs }) => atMs % (2 * burstMs) < burstMs);
  const features = { ...profile.features, coordination: false };
  return { ...profile, faults, features, plantsDifferences: false, hasNamedCommands: false };
}

/** Runs the releases of `reminders.ts` in the node simulator, and checks their switches, times and alarms. */
export class Versions implements VersionedRun {
  readonly application: RemindersApplication;
  readonly counts: Record<string, number> = {};
  readonly #scene: VersionedScene;
  readonly #rng: Rng;
  readonly #operator: Operator;
  readonly #clocks: WallClocks;
  /** The `this.now` at which each reminder first fired on any member. */
  readonly #fired = new Map<string, number>();
  /** The highest version that a release without the hold, or a command with a new name, has asked for. */
  #wanted = 0;
  readonly #migrations: Migrations;
  /** Whether clients make alarms throw in this run. */
  readonly #jams: boolean;
  /** The box that the next command repairs. */
  #toRepair: Key | undefined;
  /** The committed switches. */
  readonly #switches = [{ index: 0, term: 0, version: 0 }];
  #seenConfigurations = 0;
  #isOver = (): boolean => false;

  constructor(scene: VersionedScene, profile: Profile, rng: Rng) {
    this.#scene = scene;
    this.#rng = rng;
    this.#operator = new Operator(scene, rng.fork(), () => this.#version);
    this.#clocks = new WallClocks(scene.agenda, profile.ids, rng.fork());
    this.#migrations = new Migrations(scene);
    this.#jams = rng.chance(0.5);
    this.application = new RemindersApplication({
      createModel: () => new Model(scene.invariants.ledger, { maxLines: MAX_LINES }),
      drawCommand: (tag) => this.#drawCommand(tag),
      check: (applied) => this.#checkLog(applied),
    });
  }

  get #version(): number {
    return this.#switches.at(-1)!.version;
  }

  deploy(id: NodeId | undefined, process: Process): Deployed {
    if (id === undefined) return withBytes(createRelease({ version: NEWEST, isHeld: false }, { maxLines: MAX_LINES }));
    const before: Release | undefined = this.#operator.releaseOf(id);
    const release = this.#operator.start(id);
    if (release.version < (before?.version ?? 0) && release.version >= this.#version) this.#count('rollbacks');
    this.#wanted = Math.max(this.#wanted, release.version - Number(release.isHeld));
    this.#clocks.attach(id, process);
    simulatedChecks.set(process, { timeScale: this.#scene.profile.checkTimeScale, createHash });
    const onAlarm = (reminder: Reminder, now: number): void => this.#alarmRan(id, reminder, now);
    const onMigrate = this.#migrations.started(id, release);
    return withBytes(createRelease(release, { maxLines: MAX_LINES, onAlarm, onMigrate }));
  }

  async run(isOver: () => boolean): Promise<void> {
    this.#isOver = isOver;
    await Promise.all([this.#operator.run(isOver), this.#stepClocks()]);
  }

  logged(id: NodeId, event: unknown, message: string): void {
    if (event === 'clock_skew') this.#count('clockSkewsLogged');
    if (event === 'migration_failed') this.#migrations.failed(id);
    if ((event === 'migration_failed' && !this.#migrations.lastFault) || (event === 'alarm_failed' && !this.#jams))
      this.#scene.violated(new Violation(`${id} logged: ${message}`));
  }

  /** The operator then returns the member to the cluster's version. */
  isRefusal(id: NodeId, error: unknown): boolean {
    const [version, release] = [this.#migrations.loggedVersion, this.#operator.releaseOf(id)];
    const causes = [error, (error as Error).cause];
    const isTooOld = release.version < version && causes.some((one) => one instanceof CommandVersionError);
    const isInvalid = causes.some((one) => one instanceof InvalidArgumentError);
    const isWithdrawn = isInvalid && release.fault === 'withdraws' && version > 0;
    if (isTooOld || isWithdrawn) this.#count('rollbacksRefused');
    else if (!isInvalid || !this.#migrations.hasGivenTwoResults(id)) return false;
    this.#operator.install(id, { version, isHeld: true });
    return true;
  }

  /** Every member must be at the version that the committed log has at its applied index. */
  stepped(status: NodeStatus): void {
    const { id, role, appliedIndex, stateMachineVersion } = status;
    this.#recordSwitches();
    const { version } = this.#switches.findLast(({ index }) => index <= appliedIndex)!;
    const active = stateMachineVersion?.active ?? 0;
    // A member is ahead of its applied index while it installs a snapshot, or applies a batch.
    const isAhead = active > version && active <= this.#version;
    must(active === version || isAhead, () => `${id} runs version ${active} at index ${appliedIndex}, not ${version}`);
    if (role === 'leader' && stateMachineVersion?.isHeld === true && stateMachineVersion.waitingFor.length === 0)
      this.counts['switchesHeld'] = 1;
    if (stateMachineVersion?.failingAlarms !== undefined) this.counts['alarmsWithheld'] = 1;
    if (this.#migrations.isNewlyBlocked(status))
      this.#count(this.#migrations.lastFault === 'disagrees' ? 'disagreementsBlocked' : 'withdrawnVersionsBlocked');
  }

  finishDeploy(): void {
    this.#operator.finish();
  }

  /** Without faults, the cluster must reach the newest version, and fire every alarm. */
  async finish(): Promise<void> {
    const scene = this.#scene;
    await awaitSwitch(scene, NEWEST, this.#migrations.lastFault ? SWITCH_RETRY_MS : 0);
    // Two correct voters overrule a wrong clock, so it must not delay any alarm.
    const overruled = (scene.leader?.voters.length ?? 0) > 2 ? this.#clocks.onlyWrongClock(scene.now) : undefined;
    const time = Math.min(...scene.members.filter(({ id }) => id !== overruled).map(({ id }) => this.#clocks.now(id)));
    if (overruled !== undefined) await this.#awaitCorrectTime();
    await this.#repairAlarms(time);
    await this.#awaitAlarms(time);
    const last = Math.max(0, ...this.#deadlines());
    this.#clocks.advanceTo(last);
    await this.#awaitAlarms(last);
    await until(
      this.#scene,
      'the status still shows failing alarms',
      this.#alarmTimeoutMs,
      () => this.#failingAlarms === 0,
    );
  }

  get #alarmTimeoutMs(): number {
    // A repair does not end the backoff of an alarm, which is about as long as the alarm has been failing.
    const backoffMs = this.#jams ? Math.min(ALARM_RETRY_MS, this.#scene.now) : 0;
    return ALARM_MS + backoffMs + 10 * this.#scene.profile.node.electionTimeoutMs.max;
  }

  get #failingAlarms(): number {
    return this.#scene.leader?.status?.stateMachineVersion?.failingAlarms ?? 0;
  }

  /** A wrong clock that has won a tie must lose once the leader can reach all voters. */
  async #awaitCorrectTime(): Promise<void> {
    const scene = this.#scene;
    for (const deadline = scene.now + this.#alarmTimeoutMs; endsWithWrongTime(scene.invariants, this.#clocks);) {
      must(scene.now < deadline, () => 'the log still follows the wrong clock after the faults ended');
      await this.#write();
    }
  }

  #write(): Promise<void> {
    const scene = this.#scene;
    if (scene.leader !== undefined) scene.writeThrough(scene.leader, this.#rng);
    return scene.sleep(scene.profile.node.electionTimeoutMs.max);
  }

  /** The leader must report the alarms that are stuck at `time`. Clients then repair every box. */
  async #repairAlarms(time: number): Promise<void> {
    const boxes = KEYS.map((key) => this.#box(key));
    const stuck = boxes.filter((box) => box.jam?.retryMs === 0 && (deadlineOf(box) ?? Infinity) <= time).length;
    await until(
      this.#scene,
      `the status omits some of ${stuck} failing alarms`,
      this.#alarmTimeoutMs,
      () => this.#failingAlarms >= stuck,
    );
    if (stuck > 0) this.#count('alarmsRepaired');
    while ((this.#toRepair = KEYS.find((key) => this.#box(key).jam !== undefined))) await this.#write();
  }

  async #awaitAlarms(time: number): Promise<void> {
    const overdue = (): number => this.#deadlines().filter((at) => at <= time).length;
    for (let count; (count = overdue()) > 0;)
      await until(this.#scene, `${count} overdue alarms do not fire`, this.#alarmTimeoutMs, () => overdue() < count);
  }

  #deadlines(): number[] {
    return KEYS.flatMap((key) => this.#box(key).reminders.map(({ at }) => at));
  }

  /** Reads from the member that has applied the most. */
  #box(key: Key): Box {
    const applied = this.#scene.members.map(({ status }) => status?.appliedIndex ?? 0);
    const { machine } = this.#scene.members[applied.indexOf(Math.max(...applied))]!;
    return machine.query(['show', key]) as Box;
  }

  #drawCommand(tag: number): Command {
    const rng = this.#rng;
    if (this.#toRepair !== undefined) return ['repair', this.#toRepair, String(tag), 0, false];
    const drawn =
      this.#jams && !this.#isOver() && rng.chance(0.15)
        ? rng.pick(['jam', 'repair', 'repair'] as const)
        : rng.pick(['add', 'add', 'remind', 'remind', 'remind', 'remind', 'postpone', 'cancel'] as const);
    const name = SINCE[drawn] <= Math.max(this.#operator.launched, this.#version) ? drawn : 'add';
    this.#wanted = Math.max(this.#wanted, SINCE[name]);
    const maxDelayMs = name === 'remind' && rng.chance(0.05) ? 20_000 : this.#scene.profile.node.electionTimeoutMs.max;
    const delayMs = name === 'jam' ? rng.pick([0, 0, 0, 4 * maxDelayMs]) : rng.between(0, maxDelayMs);
    return [name, rng.pick(KEYS), String(tag), Math.floor(delayMs), rng.chance(0.5)];
  }

  async #stepClocks(): Promise<void> {
    const scene = this.#scene;
    const { faults, features, node } = scene.profile;
    // Leases and bounded staleness rely on the wall clock to reveal that the machine was suspended.
    const mayStepBack = !(features.lease || features.levels) || faults.every(({ name }) => name !== 'suspend');
    for (;;) {
      await scene.sleep(this.#rng.between(0, 6 * node.electionTimeoutMs.max));
      if (this.#isOver()) return;
      const { id } = (this.#rng.chance(0.6) ? scene.leader : undefined) ?? this.#rng.pick(scene.members);
      const ms = this.#clocks.step(id, mayStepBack);
      scene.note(() => `** the wall clock of ${id} steps by ${ms.toFixed(1)} ms`);
      if (ms !== 0) this.#count('wallClockSteps');
    }
  }

  #alarmRan(member: NodeId, { id, at }: Reminder, now: number): void {
    const first = this.#fired.get(id) ?? now;
    this.#fired.set(id, first);
    if (now < at) this.#scene.violated(new Violation(`${member} fires reminder ${id} at ${now}, before ${at}`));
    if (now !== first)
      this.#scene.violated(new Violation(`reminder ${id} fires at ${first}, and at ${now} on ${member}`));
  }

  #recordSwitches(): void {
    const { configurations } = this.#scene.invariants.ledger;
    for (const entry of configurations.slice(this.#seenConfigurations)) {
      const [before, version] = [this.#version, versionOf(entry)];
      if (version === before) continue;
      const where = `the cluster switches from version ${before} to ${version} at ${entry.index}`;
      this.#scene.note(() => `** ${where}`);
      must(version > before && version <= this.#wanted, () => `${where}, although no release or command asked for it`);
      for (const id of membersOf(decodeConfiguration(entry.data)))
        must(this.#migrations.hasRun(id, version), () => `${where}, although ${id} has never run that version`);
      this.#switches.push({ index: entry.index, term: entry.term, version });
      this.#count(`switchesTo${version}`);
      if (version > before + 1) this.#count('versionsSkipped');
      if (!this.#isOver()) this.#count('switchesInFaultPhase');
    }
    this.#seenConfigurations = configurations.length;
  }

  /** Checks the times and the alarms. Returns the commands with a `$switch` for each switch. */
  async #checkLog(applied: readonly AppliedCommand[]): Promise<AppliedCommand[]> {
    const calls = new Map(this.application.submitted.map(({ tag, operation }) => [tag, operation.call / 1e6 - 0.01]));
    const called = applied.map((one) => ({ ...one, calledAt: calls.get(tagOf(one.command)) ?? 0 }));
    checkTimes(this.#scene, this.#clocks, called, (situation) => this.#count(situation));
    const expected = new Map<string, number>();
    let firedBefore = 0;
    const onAlarm = ({ id }: Reminder, now: number): void => void expected.set(id, now);
    const model = new Model(this.#scene.invariants.ledger, {
      maxLines: MAX_LINES,
      onAlarm,
      onSwitch: (entry, emptyIndex) => this.#migrations.checkSwitch(entry, emptyIndex),
      onThrow: (index, kind) => {
        must(kind !== 'repeated', () => `the alarm at ${index} repeats the effects of an alarm that threw`);
        this.#count(kind === 'stuck' ? 'alarmsJammed' : 'alarmsMovedAndThrown');
      },
    });
    await replay(model, applied, async ({ command }, result) => {
      if (parse(command)[0] === '$alarm' && !(result instanceof Error))
        this.#count(expected.size > firedBefore ? 'alarmsFired' : 'alarmsWithoutEffect');
      firedBefore = expected.size;
    });
    for (const id of new Set([...expected.keys(), ...this.#fired.keys()])) {
      const [found, due] = [this.#fired.get(id), expected.get(id)];
      must(found === due, () => `reminder ${id} fired at ${found}, but the log fires it at ${due}`);
    }
    const command = serialize(['$switch']);
    const switches = this.#switches
      .slice(1)
      .map(({ index, term, version }) => ({ index, term, command, commandVersion: version, result: { index } }));
    // An alarm that the leader proposed just before the split has no key, so the objects reject it.
    const isStale = (one: AppliedCommand): boolean => one.commandVersion > 1 && parse(one.command)[1] === undefined;
    const commands = applied.map((one) => (isStale(one) ? { ...one, result: { index: one.index } } : one));
    return [...commands, ...switches].toSorted((a, b) => a.index - b.index);
  }

  #count(name: (typeof situations)[number] | `switchesTo${number}`): void {
    this.counts[name] = (this.counts[name] ?? 0) + 1;
  }
}
