// The faults of a run. Each step starts and ends with a healthy cluster, and tells the model which losses it justifies.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { internalsOf } from '@raft/core/internal';
import { onTestFinished } from 'vitest';
import { until } from '../../support/until.js';
import { JoinedCluster, type Node, NodeCluster } from './cluster.js';
import { copyDirectory, loseFiles } from './copies.js';
import { describe } from './feed-check.js';
import { BEGINNING, compare, END, type Position } from './model.js';
import { codeOf } from './reader.js';
import type { Plan, World } from './world.js';

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
const MONTH_MS = 30 * DAY_MS;

/** Starts, stops or restarts the archiver, so that each fault meets it in each state. */
export async function varyArchiver(world: World): Promise<void> {
  const { draw } = world;
  const [stops, starts, backsUp] = [draw.chance(0.5), draw.chance(0.7), draw.chance(0.25)];
  const options = draw.pick([{}, {}, { keepMs: world.model.keepMs }, { verifyEveryMs: 0 }]);
  if (stops) await world.stopArchiver();
  if (starts && !world.isArchiving) world.startArchiver(backsUp ? { ...options, backupEveryMs: 300 } : options);
}

async function waitForVersion({ cluster }: World, version: number): Promise<void> {
  const versions = () => cluster.nodes.map((node) => node.status().stateMachineVersion);
  await until(
    () => versions().every((each) => each?.active === version),
    () => `version ${version}: ${describe(versions())}`,
  );
}

export async function startCluster(world: World, version: number, restoreFrom?: string): Promise<void> {
  await world.cluster.start(world.cluster.ids, world.definition(version), restoreFrom);
  await waitForVersion(world, version);
}

/** Resolves with the last index that this has deleted. */
async function compact(node: Node, retainedEntries: number): Promise<number> {
  const settings = node.configure();
  node.configure({ retainedEntries });
  const { index } = await node.snapshot({ timeoutMs: 60_000 });
  await until(() => node.status().firstIndex > index - retainedEntries, 'the compaction');
  node.configure(settings);
  return index - retainedEntries;
}

async function waitForFollowers({ cluster, model }: World): Promise<void> {
  await until(() => cluster.nodes.every((node) => node.status().appliedIndex >= model.position.index), 'the followers');
}

/** The cluster has a past when the archiver first starts. */
export async function firstStart(world: World): Promise<void> {
  const { cluster, draw, model, plan } = world;
  model.markTime(cluster.now());
  await startCluster(world, 1);
  await world.write();
  await world.settle(['fill', 'bulk', plan.bulkRows]);
  await world.write();
  await waitForFollowers(world);
  if (draw.chance(0.5))
    for (const node of cluster.nodes)
      model.loggedAfter = Math.max(model.loggedAfter, await compact(node, draw.integer(0, 10)));
  await world.write();
  if (draw.chance(0.25)) await migrate(world);
  await world.underLoad(async () => {
    if (draw.chance(0.5)) await world.crashArchiver({ backupEveryMs: 0 });
    await varyArchiver(world);
    await sleep(50);
  });
  await world.catchUp();
  for (const consumer of world.consumers) consumer.start();
}

async function killLeader(world: World): Promise<void> {
  const { cluster, draw, model } = world;
  await world.underLoad(async () => {
    await sleep(draw.integer(0, 100));
    const ids = draw.chance(0.25) ? cluster.ids : [await cluster.leader()];
    await cluster.stop(ids, true);
    await sleep(draw.integer(0, 300));
    await cluster.start(ids, world.definition(model.history.version));
  });
}

/** An isolated leader keeps appending calls that never commit, and the archiver can still reach it. */
async function partition(world: World): Promise<void> {
  const { cluster, draw } = world;
  assert(cluster instanceof NodeCluster);
  await world.underLoad(async () => {
    const leader = await cluster.leader();
    const kind = cluster.ids.length === 1 ? 'archiver' : draw.pick(['leader', 'leader', 'both', 'archiver']);
    if (kind === 'leader') cluster.network.isolate(leader);
    else
      cluster.network.partition(kind === 'both' ? [leader, 'archiver'] : ['archiver'], [
        ...cluster.ids.filter((id) => kind !== 'both' || id !== leader),
        'caller',
      ]);
    await sleep(draw.integer(200, 500));
    cluster.network.heal();
  });
}

/** One member keeps its log, so there must be no gap. */
async function compactSome(world: World): Promise<void> {
  const { cluster, draw } = world;
  await world.catchUp();
  await world.stopArchiver();
  await world.write();
  await waitForFollowers(world);
  const leader = await cluster.leader();
  const keeper = draw.pick(cluster.ids.filter((id) => id !== leader));
  for (const node of cluster.nodes) if (node.status().id !== keeper) await compact(node, 0);
  if (draw.chance(0.5)) world.startArchiver();
  await world.catchUp();
}

/** The archive has everything that the members delete, so there must be no gap. */
async function compactSaved(world: World): Promise<void> {
  await world.catchUp();
  await world.stopArchiver();
  await waitForFollowers(world);
  for (const node of world.cluster.nodes) {
    // An entry that is not a call can follow the last call.
    if ((await compact(node, 0)) > world.saved.index) world.allowLoss();
  }
  await world.write();
  await world.catchUp();
}

/** Causes a gap. The next step may begin before the archiver has noticed it. */
async function compactAll(world: World): Promise<void> {
  const { cluster, draw, plan } = world;
  await world.stopArchiver();
  world.allowLoss();
  await world.settle(['fill', 'bulk', plan.bulkRows]);
  await world.write();
  await waitForFollowers(world);
  for (const node of cluster.nodes) await compact(node, draw.pick([0, 3]));
  if (draw.chance(0.3)) await world.crashArchiver({ once: true });
  if (draw.chance(0.7)) await world.catchUp();
}

/** Compaction races with the archiver, also during its backups. */
async function compactOften(world: World): Promise<void> {
  const { cluster, draw } = world;
  if (!world.isArchiving) world.startArchiver({ backupEveryMs: 0 });
  world.allowLoss();
  await world.underLoad(async () => {
    for (let rounds = draw.integer(2, 6); rounds > 0; rounds--) {
      await sleep(draw.integer(0, 150));
      for (const node of cluster.nodes) await compact(node, draw.pick([0, 5, 20]));
    }
  });
  await world.catchUp();
}

/** Deploys the next version, one member at a time. */
async function migrate(world: World): Promise<void> {
  const { cluster, draw, model, plan } = world;
  const version = model.history.version + 1;
  const migration = plan.migrations[version - 2];
  if (migration === undefined) return;
  world.count(`migration: ${migration}`);
  world.avoidsNotes = migration === 'rename';
  if (world.avoidsNotes) await world.settle(['move', '', 0]);
  const deploy = async (): Promise<void> => {
    for (const id of draw.shuffle(cluster.ids)) {
      await cluster.stop([id], draw.chance(0.5));
      await cluster.start([id], world.definition(version));
      await cluster.leader();
    }
    await waitForVersion(world, version);
  };
  // The callers' definition decides how they encode calls, so they would have to be deployed too.
  await (cluster instanceof JoinedCluster || migration === 'codec' ? deploy() : world.underLoad(deploy));
  world.avoidsNotes = false;
  model.history.version = version;
  world.disconnect();
  await world.write();
}

async function crashArchiver(world: World): Promise<void> {
  await world.underLoad(async () => {
    for (let left = 2; left > 0; left--) await world.crashArchiver({}, true);
    for (let left = world.draw.integer(2, 5); left > 0; left--)
      await world.crashArchiver(left % 3 === 0 ? { once: true } : { backupEveryMs: 0 });
  });
}

interface NextHistory {
  /** The last call that survives. */
  readonly origin: Position;
  readonly version: number;
  readonly keepsUuid: boolean;
  /** Starts the members, and resolves with the first index of the history. */
  start(this: void): Promise<number>;
}

async function changeHistory(world: World, { origin, version, keepsUuid, start }: NextHistory): Promise<void> {
  const { cluster, draw, model } = world;
  await world.write();
  await world.catchUp();
  world.allowLoss();
  if (draw.chance(0.6)) await world.stopArchiver();
  // The archive never gets these calls.
  if (!world.isArchiving && draw.chance(0.5)) await world.write();
  const { nodes } = cluster;
  world.disconnect();
  await cluster.stop(cluster.ids, true);
  model.history.lastIndex = Math.max(...nodes.map((node) => node.status().lastIndex));
  model.markTime(Math.max(world.highestTime, cluster.now()));
  const startedAt = cluster.now();
  model.fork(origin, await start(), version);
  model.markTime(startedAt);
  await world.write();
  // The new history reaches the archive's index, possibly in the same term.
  if (draw.chance(0.7))
    while (model.position.index <= world.saved.index && world.saved.index - model.position.index < 200)
      await world.write();

  // Once no member has the archive's last entry, reverted disks look like any other gap.
  const mayGoUnnoticed =
    keepsUuid && !world.isArchiving && model.position.index > world.saved.index && draw.chance(0.3);
  if (mayGoUnnoticed) for (const node of cluster.nodes) await compact(node, 0);
  const error = await (world.isArchiving ? world.archiverResult() : world.runOnce());
  if (mayGoUnnoticed && error === undefined) return world.catchUp();
  assert.equal(
    codeOf(error),
    'RAFT_HISTORY_CHANGED',
    `the archiver has not noticed another history: ${describe(error)}`,
  );
  if (draw.chance(0.3)) await world.crashArchiver({ accepts: true });
  const accept = /--accept (\S+)$/.exec((error as Error).message)![1];
  assert.ifError(await world.runOnce(draw.pick([{ accepts: true }, { accept }])));
  await world.catchUp();
}

async function revertDisks(world: World): Promise<void> {
  const { cluster, draw, model } = world;
  const [origin, { version }] = [model.position, model.history];
  await waitForFollowers(world);
  await cluster.stop(cluster.ids, true);
  const revert = cluster.copyDisks();
  world.disconnect();
  await startCluster(world, version);
  if (draw.chance(0.2)) await migrate(world);
  const start = async (): Promise<number> => {
    revert();
    await startCluster(world, version);
    return origin.index;
  };
  await changeHistory(world, { origin, version, keepsUuid: true, start });
}

/** Replaces the cluster with a restore from its own archive, or with an empty one. */
async function replaceCluster(world: World): Promise<void> {
  const { cluster, draw, model } = world;
  const { version } = model.history;
  await world.catchUp();
  const backup = draw.chance(0.7) ? join(world.root, 'replacement.backup') : undefined;
  if (backup !== undefined) await world.reader.writeBackup(backup, undefined);
  const origin = backup === undefined ? BEGINNING : model.position;
  const start = async (): Promise<number> => {
    cluster.wipeDisks();
    await startCluster(world, version, backup);
    return backup === undefined ? 0 : Math.min(...cluster.nodes.map((node) => node.status().firstIndex - 1));
  };
  await changeHistory(world, { origin, version, keepsUuid: false, start });
}

/** `this.now` stalls at the last call's time, so later calls can have an earlier time than `before`. */
function markSmallStepBack(world: World, before: number): void {
  const { cluster, model } = world;
  world.highestTime = Math.max(world.highestTime, before);
  model.markTime(before);
  model.markTime(Math.max(cluster.now(), model.calls.at(-1)!.time));
}

function stepClocks(world: World, stepMs: number): void {
  const { cluster, model } = world;
  assert(cluster instanceof NodeCluster);
  world.note(`step the clocks by ${stepMs} ms`);
  const before = (world.highestTime = Math.max(world.highestTime, cluster.now()));
  const after = cluster.now() + stepMs;
  cluster.offsetMs += stepMs;
  if (stepMs > 0) return;
  if (stepMs >= -5000) return markSmallStepBack(world, before);
  model.markTime(before);
  model.markTime((world.highestTime = after));
  model.repeatedTimes.push({ from: after - 1, to: before });
}

/** All clocks are wrong for a while. The archiver's own clock is right, so nothing may expire. */
async function wrongClocks(world: World): Promise<void> {
  const { draw } = world;
  const stepMs = draw.pick([-1500, -8000, 8000, HOUR_MS, -HOUR_MS, MONTH_MS, -MONTH_MS]);
  for (const step of [stepMs, -stepMs]) {
    stepClocks(world, step);
    if (draw.chance(0.8)) await world.write();
    else await world.settle();
    if (draw.chance(0.7)) await world.catchUp();
  }
}

/** The other voters overrule the leader's clock. */
async function wrongLeaderClock(world: World): Promise<void> {
  const { cluster, draw } = world;
  assert(cluster instanceof NodeCluster);
  // For two seconds after all clocks have jumped together, a member assumes that the others follow its own jumps.
  await cluster.stop(cluster.ids, true);
  await startCluster(world, world.model.history.version);
  await world.write();
  const leader = await cluster.leader();
  // The leader knows the other clocks only to within half a round trip, which is long on a busy machine.
  const errorMs = draw.pick([0, 500, 500]);
  for (const id of cluster.ids) cluster.skewMs.set(id, errorMs);
  cluster.skewMs.set(leader, draw.pick([HOUR_MS, -HOUR_MS, MONTH_MS]));
  await world.write();
  await world.stopArchiver();
  assert.ifError(await world.runOnce({ backupEveryMs: 0 }));
  // So the cluster's time can step back when the leader's clock is right again.
  let before: number | undefined;
  const logTime = (): number | undefined => {
    const node = cluster.nodes.find((each) => each.status().role === 'leader');
    return node && internalsOf(node)?.appliedLog()?.time();
  };
  await until(() => (before = logTime()) !== undefined, "the leader's time");
  cluster.skewMs.clear();
  markSmallStepBack(world, Math.max(Math.floor(before!), cluster.now()));
  await world.write();
}

/** The history becomes older than the default retention, by every clock. Runs with other options must not delete any of it. */
async function changeOptions(world: World): Promise<void> {
  const { draw, model } = world;
  await world.stopArchiver();
  model.keepMs = draw.pick([model.keepMs + 3 * MONTH_MS, model.keepMs + 3 * MONTH_MS, Infinity]);
  if (draw.chance(0.3)) await world.crashArchiver({ once: true, keepMs: model.keepMs });
  assert.ifError(await world.runOnce({ keepMs: model.keepMs, backupEveryMs: 0 }));

  const { now } = Date;
  Date.now = () => now() + 10 * DAY_MS;
  onTestFinished(() => void (Date.now = now));
  stepClocks(world, 10 * DAY_MS);
  await world.write();
  for (const options of draw.shuffle([{}, { accepts: true }, { groupReadable: true, backupEveryMs: 0 }]))
    assert.ifError(await world.runOnce(options));
  const error = await world.runOnce({ keepMs: draw.pick([1, 360_000, 7 * DAY_MS]) });
  assert.equal(codeOf(error), 'RAFT_INVALID_ARGUMENT', `a shorter retention was not refused: ${describe(error)}`);
  world.count('other options');
}

async function expire(world: World): Promise<void> {
  const { draw, model } = world;
  await world.catchUp();
  await world.stopArchiver();
  const erases = draw.chance(0.4);
  const keepMs = erases ? 0 : draw.integer(500, 3000);
  const sleeper = draw.chance(0.5) ? draw.pick(world.consumers) : undefined;
  await sleeper?.stop();
  await world.write();
  const [expired, startsBy] = [model.expired, model.startsBy];
  model.expired = END;
  const options = { keepMs, deleteOlder: !erases, backupEveryMs: 0 };
  if (draw.chance(0.3)) await world.crashArchiver({ ...options, once: true });
  assert.ifError(await world.runOnce(options));
  if (!erases) assert.ifError(await world.runOnce({ keepMs: model.keepMs }));

  const limit = Date.now() - keepMs;
  const kept = erases ? undefined : model.calls.find(({ realTime }) => realTime > limit);
  const last =
    kept === undefined
      ? { ...model.position, index: world.lastIndex }
      : { history: kept.history, index: kept.index - 1 };
  model.expired = expired !== undefined && compare(expired, last) > 0 ? expired : last;
  model.startsBy = compare(startsBy, last) > 0 ? startsBy : last;
  if (erases) {
    const { events, error } = await world.reader.events({ since: 0 });
    assert.ifError(error);
    assert(
      events.every(({ cause }) => cause !== 'call'),
      'keepMs: 0 has kept a call',
    );
  }
  sleeper?.start();
}

export const steps = {
  changeOptions,
  compactAll,
  compactOften,
  compactSaved,
  compactSome,
  copyDirectory,
  crashArchiver,
  expire,
  killLeader,
  loseFiles,
  migrate,
  partition,
  replaceCluster,
  revertDisks,
  wrongClocks,
  wrongLeaderClock,
} as const;

export type StepName = keyof typeof steps;

export const unsupportedSteps: Record<Plan['servers'], readonly StepName[]> = {
  '3 nodes': [],
  '1 node': ['compactSome', 'wrongLeaderClock'],
  joinCluster: ['compactSome', 'wrongLeaderClock', 'killLeader', 'partition', 'wrongClocks', 'changeOptions'],
};
