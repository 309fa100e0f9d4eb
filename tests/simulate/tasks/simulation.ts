import { isDeepStrictEqual } from 'node:util';
import { overrideGlobals } from '../../../packages/testkit/src/globals.js';
import { SituationCounter } from '../../../packages/testkit/src/simulator/shared/coverage.js';
import { FaultSchedule } from '../../../packages/testkit/src/simulator/shared/fault-schedule.js';
import { checkOptions } from '../../../packages/testkit/src/simulator/shared/options.js';
import type { RunOptions, RunResult } from '../../../packages/testkit/src/simulator/shared/options.js';
import { Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';
import { Trace } from '../../../packages/testkit/src/simulator/shared/trace.js';
import { must } from '../../../packages/testkit/src/simulator/shared/violation.js';
import { runUntil } from '../run-until.js';
import { FIRST_OF_VERSION_2 } from './application.js';
import { checkHistories } from './checks.js';
import type { Contents } from './checks.js';
import { drawTasksProfile } from './draw.js';
import { clusterFaults, taskFaults } from './faults.js';
import type { Member } from './hosts.js';
import { Workload } from './workload.js';
import { World } from './world.js';

/** An alarm whose follow-up has thrown waits for up to a minute, and each poison task needs seven leases. */
const MAX_DRAIN_MS = 240_000;

export const tasksCoverage = (): SituationCounter =>
  new SituationCounter(
    [
      ...Object.keys(taskFaults),
      'runsOnNodes',
      'runsOnClients',
      'done',
      'doneWithoutResult',
      'deadByFailures',
      'deadByFatalError',
      'deadByCrashes',
      'redrives',
      'canceledWhileWaiting',
      'canceledWhileRunning',
      'enqueuesDeduplicated',
      'twinsMovedEarlier',
      'claimsWithSerialBacklog',
      'claimsAfterLostLease',
      'claimsReleased',
      'reportsAfterNextClaim',
      'successesAfterAbort',
      'overlapsWithPausedHandler',
      'timeouts',
      'responsesLost',
      'requestsLate',
      'poisonCrashes',
      'suspectsStarted',
      'workersDrained',
      'followUpsThrew',
      'reportsToLeaderWithoutKind',
      'tasksMigrated',
      'commandsAfterClockWentBack',
      'callsUndoneByRestore',
    ],
    ['crashes', 'messagesLost', 'messagesDuplicated', 'messagesReordered'],
  );

/** Checks that `@raft/tasks` keeps its guarantees, whatever fails. Throws a RangeError for invalid options. */
export async function simulateTasks(options: RunOptions): Promise<RunResult> {
  checkOptions(options, drawTasksProfile);
  const rng = new Rng(options.seed);
  const profile = drawTasksProfile(rng, options.nodes);
  const trace = new Trace({ log: options.log ?? false });
  const world = new World(profile, rng.fork(), trace);
  world.note(() => `profile ${JSON.stringify({ ...profile, faults: undefined })}`);
  await withSeededGlobals(rng.fork(), () => runUntil(world, play(world, rng.fork(), options)));
  return world.result(options.seed, world.runs.length, profile.faults.length);
}

/** The package gets its ids, claims and jitter from the globals. */
async function withSeededGlobals(rng: Rng, run: () => Promise<void>): Promise<void> {
  const restoreRandom = overrideGlobals({ random: rng.random });
  const hex = (digits: number): string => Array.from({ length: digits }, () => rng.whole(0, 15).toString(16)).join('');
  crypto.randomUUID = () => `${hex(8)}-${hex(4)}-4${hex(3)}-8${hex(3)}-${hex(12)}`;
  try {
    await run();
  } finally {
    restoreRandom();
    // The real method is on the prototype.
    Reflect.deleteProperty(crypto, 'randomUUID');
  }
}

async function play(world: World, rng: Rng, { onlyFaults }: RunOptions): Promise<void> {
  const { hosts, profile } = world;
  for (const host of hosts) host.restart();
  const count = (name: string): void => void (name in taskFaults && world.count(name));
  const schedule = new FaultSchedule(world, { ...clusterFaults, ...taskFaults }, count);
  schedule.plan(profile.faults, onlyFaults);
  await Promise.all([new Workload(world, rng.fork()).play(), deploy(world, rng)]);

  world.note(() => '** all faults have ended');
  world.isCalm = true;
  schedule.endAll();
  world.network.heal();
  for (const host of hosts) host.restart();
  checkHistories(world, await drain(world));
}

/** Restarts the hosts with each later release in turn. A host that is down gets it at its next start. */
async function deploy(world: World, rng: Rng): Promise<void> {
  const { releases, stormMs } = world.profile;
  const stepMs = stormMs / releases.length;
  for (const release of releases.slice(1)) {
    await world.sleep(0.75 * stepMs);
    // A rollback spares the remote workers, so they report the new kind to a leader that lacks it.
    const hosts = release < world.release ? world.members : world.hosts;
    world.release = release;
    for (const host of rng.shuffled(hosts)) {
      await world.sleep(rng.between(0, stepMs / 2 / hosts.length));
      if (host.instance === undefined || host.instance.release === world.release) continue;
      if (rng.chance(0.7)) host.drain();
      else host.replace(host.instance);
    }
  }
}

/** Waits until only dead tasks remain, and the workers have stopped calling. Returns the final state. */
async function drain(world: World): Promise<Contents> {
  const deadline = world.agenda.now + MAX_DRAIN_MS;
  // A late request can still arrive for one lease.
  await world.sleep(world.profile.leaseMs);
  for (;;) {
    const [calls, before] = [world.calls, await read(world)];
    await world.sleep(2 * world.profile.leaseMs);
    const after = await read(world);
    const reason = obstacle(world, after) ?? (world.calls > calls ? 'idle workers still make calls' : undefined);
    if (reason === undefined && isDeepStrictEqual(before, after)) return after[0]!;
    must(world.agenda.now < deadline, () => `${MAX_DRAIN_MS} ms after the faults, ${reason ?? 'the state changes'}`);
  }
}

/** A member that a poison task kills never responds. */
function read({ members, agenda }: World): Promise<(Contents | undefined)[]> {
  const readOne = async (node: Member['node']): Promise<Contents | undefined> =>
    new Promise((resolve) => {
      agenda.after(500, () => resolve(undefined));
      node?.read(['contents']).then(resolve, () => resolve(undefined));
    });
  return Promise.all(members.map(({ node }) => readOne(node)));
}

function obstacle({ hosts, members, release }: World, states: readonly (Contents | undefined)[]): string | undefined {
  if (hosts.some(({ instance }) => instance?.release !== release)) return 'a worker has not stopped';
  if (states.some((state) => state === undefined || !isDeepStrictEqual(state, states[0]))) return 'the members differ';
  const version = release < FIRST_OF_VERSION_2 ? 1 : 2;
  if (members.some(({ node }) => node!.status().stateMachineVersion?.active !== version)) return 'the version is old';
  const task = states[0]!.tasks
    .toSorted((a, b) => +(a.state === 'blocked') - +(b.state === 'blocked'))
    .find(({ state }) => state !== 'dead');
  return task && `${task.name} is still ${task.state}`;
}
