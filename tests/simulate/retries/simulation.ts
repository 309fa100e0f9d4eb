import { SituationCounter } from '../../../packages/testkit/src/simulator/shared/coverage.js';
import { FaultSchedule } from '../../../packages/testkit/src/simulator/shared/fault-schedule.js';
import { checkOptions } from '../../../packages/testkit/src/simulator/shared/options.js';
import type { RunOptions, RunResult } from '../../../packages/testkit/src/simulator/shared/options.js';
import { Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';
import { Trace } from '../../../packages/testkit/src/simulator/shared/trace.js';
import { must } from '../../../packages/testkit/src/simulator/shared/violation.js';
import { runUntil } from '../run-until.js';
import { checkHistory } from './checks.js';
import { drawRetriesProfile } from './draw.js';
import { faults } from './faults.js';
import type { Instance, Member } from './member.js';
import { World } from './world.js';

export const retriesCoverage = (): SituationCounter =>
  new SituationCounter(
    [
      ...['handwritten', 'rows', 'commands'].map((kind) => `${kind}Runs`),
      ...['hurried', 'aborted', 'withoutRetry', 'inJob'].map((style) => `${style}Failed`),
      'uniqueCommands',
      'identicalCommands',
      'rejections',
      'callsRetried',
      'duplicatesSkipped',
      'resultsAfterSnapshot',
      'bursts',
      'cleanStops',
      'switchesUnderLoad',
      'sessionsClosed',
      'sessionsEvicted',
      'sessionsExpired',
      'sessionsMissed',
      'failedByStop',
      'refusedForOverload',
      'refusedForVersion',
      'hiddenInEndedSession',
      'splitByEndedSession',
    ],
    ['snapshotsInstalled', 'crashes', 'partitions', 'messagesLost', 'messagesDuplicated', 'messagesReordered'],
  );

/** Checks that `propose` and `proposeMany` apply each command once, whatever fails. Throws a RangeError for invalid options. */
export async function simulateRetries(options: RunOptions): Promise<RunResult> {
  checkOptions(options, drawRetriesProfile);
  const rng = new Rng(options.seed);
  const profile = drawRetriesProfile(rng, options.nodes);
  const trace = new Trace({ log: options.log ?? false });
  const world = new World(profile, rng.fork(), trace);
  world.note(() => `profile ${JSON.stringify({ ...profile, faults: undefined })}`);
  await runUntil(world, play(world, rng.fork(), options));
  return world.result(options.seed, world.callers.calls.length, profile.faults.length);
}

async function play(world: World, rng: Rng, { onlyFaults }: RunOptions): Promise<void> {
  const { members, profile, callers } = world;
  world.count(`${profile.versions[0] ?? 'handwritten'}Runs`);
  for (const member of members) member.restart();
  const schedule = new FaultSchedule(world, faults);
  schedule.plan(profile.faults, onlyFaults);
  // A fault matters most while commands are in flight, so every member makes a call just before each one.
  const flightMs = 4 * profile.network.delayMs.max + profile.disk.syncMs.max;
  const callBefore = (atMs: number, member: Member, call: (instance: Instance) => void): void =>
    world.after(atMs - rng.between(0, flightMs), () => member.attempt(async () => call(member.instance!)));
  for (const { atMs } of profile.faults)
    for (const member of members) callBefore(atMs, member, (instance) => callers.callOnce(instance));
  if (profile.hasBurst)
    callBefore(rng.pick(profile.faults)?.atMs ?? 0, rng.pick(members), (instance) => callers.burst(instance));
  await Promise.all([deploy(world, rng), world.sleep(profile.stormMs)]);

  world.note(() => '** all faults have ended');
  world.isCalm = true;
  schedule.endAll();
  world.network.heal();
  for (const member of members) member.restart();
  await world.waitFor(() => disorder(world));
  await checkSessions(world);
  const query = profile.versions.length === 0 ? undefined : ['head'];
  const heads = await Promise.all(members.map(({ instance }) => instance!.node.read(query)));
  must(new Set(heads).size === 1, () => 'the members have different states');
  checkHistory(world, world.journal.history(heads[0]!));
}

/** Restarts the members with each later version in turn. A member that is down gets it at its next start. */
async function deploy(world: World, rng: Rng): Promise<void> {
  const { versions, stormMs, ids } = world.profile;
  while (world.version < versions.length) {
    await world.sleep(stormMs / 5);
    world.version++;
    for (const member of rng.shuffled(world.members)) {
      await world.sleep(rng.between(0, stormMs / 5 / ids.length));
      if (member.instance === undefined || member.instance.version === world.version) continue;
      world.note(() => `-- ${member.id} restarts with version ${world.version}`);
      if (member.instance.isServing && rng.chance(0.5)) member.stop();
      else member.crash();
      member.restart();
    }
  }
  await world.sleep(stormMs / 10);
  if (world.activeVersion > 1) world.count('switchesUnderLoad');
}

/** Returns the reason why the cluster has not come to rest, if any. */
function disorder({ members, callers, leader }: World): string | undefined {
  for (const { id, instance } of members) {
    if (instance?.isServing !== true) return `${id} is not running`;
    if (callers.isWaitingOn(instance)) return `a call on ${id} is pending`;
    if (instance.node.status().appliedIndex !== leader?.disk.written.lastIndex) return `${id} has not caught up`;
  }
  return undefined;
}

/** An idle node must acknowledge its results, or they would stay in every snapshot. */
async function checkSessions(world: World): Promise<void> {
  const { log } = world;
  await world.waitFor(() => {
    const reason = disorder(world);
    if (reason !== undefined) return reason;
    for (const { id, size } of log.replay(world.leader!.disk.written, () => {}).sessions()) {
      const owner = log.owners.get(id);
      if (size > 0 && owner!.isServing) return `session ${id} of ${owner!.node.id} has ${size} unacknowledged results`;
    }
    return undefined;
  });
  log.replay(world.leader!.disk.written, (situation) => world.count(situation));
}
