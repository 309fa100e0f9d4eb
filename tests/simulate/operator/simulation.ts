import { SituationCounter } from '../../../packages/testkit/src/simulator/shared/coverage.js';
import { checkOptions } from '../../../packages/testkit/src/simulator/shared/options.js';
import type { RunOptions, RunResult } from '../../../packages/testkit/src/simulator/shared/options.js';
import { Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';
import { Trace } from '../../../packages/testkit/src/simulator/shared/trace.js';
import { runUntil } from '../run-until.js';
import { Application } from './application.js';
import { exits } from './cluster/server.js';
import { RECOVERY_MS, World } from './cluster/world.js';
import { drawOperatorProfile, procedures } from './draw.js';
import type { Choices } from './draw.js';
import { describeRoles } from './intent.js';
import { Operator } from './operator.js';
import { emptyDisks, formCluster } from './procedures/founding.js';
import { outages } from './procedures/outages.js';
import { slips } from './procedures/slips.js';

const situations = [
  ...[procedures, slips, outages].flatMap(Object.keys),
  ...exits,
  'startsOnAllInterfaces',
  'startsWithAdvertise',
  'idsReusedEmpty',
  'idsReusedWithData',
  'clustersGrownFromOne',
  'lateFounders',
  'lateJoiningNodes',
  'minorityOfDisksEmptied',
  'majorityOfDisksEmptied',
  'allDisksEmptied',
  'movesAnnouncedByNode',
  'movesAnnouncedByOperator',
  'proceduresWithoutPause',
  'changesAccepted',
  'changesForwarded',
  'changesWithoutHealthyMajority',
  'RAFT_CHANGE_IN_PROGRESS',
  'RAFT_CONFIGURATION_CONFLICT',
  'RAFT_INVALID_ARGUMENT',
  'RAFT_LEARNER_BEHIND',
  'RAFT_MEMBER_UNREACHABLE',
  'RAFT_TIMEOUT',
  'RAFT_UNKNOWN_OUTCOME',
];

export const operatorCoverage = (): SituationCounter => new SituationCounter(situations, ['snapshotsInstalled']);

/**
 * Simulates an operator who follows docs/operations/membership.md, and checks that each procedure has the promised
 * result. Throws a RangeError for invalid options.
 */
export async function simulateOperator(options: RunOptions, fixed?: Choices): Promise<RunResult> {
  checkOptions(options, (rng, nodes) => drawOperatorProfile(rng, nodes, fixed));
  const rng = new Rng(options.seed);
  const profile = drawOperatorProfile(rng, options.nodes, fixed);
  const trace = new Trace({ log: options.log ?? false });
  const world = new World(profile, rng.fork(), trace);
  const application = new Application(world);
  const operator = new Operator(world, application, rng.fork());
  world.note(`profile ${JSON.stringify({ ...profile, faults: undefined })}`);

  const tasks = [play(operator, options)];
  if (profile.writeGapMs !== undefined) tasks.push(application.keepWriting(profile.writeGapMs, rng.fork()));
  await runUntil(world, Promise.race(tasks));
  if (world.violation !== undefined)
    for (const line of [...world.describe(), `FAILED: ${world.violation.message}`]) world.note(line);
  return {
    seed: options.seed,
    hash: trace.hash,
    failure: world.violation,
    counts: world.counts,
    virtualMs: world.agenda.now,
    steps: world.agenda.steps,
    operations: application.acknowledged.length,
    plannedFaults: profile.faults.length,
    log: trace.lines ?? [],
  };
}

async function play(operator: Operator, { onlyFaults, seed: runSeed }: RunOptions): Promise<void> {
  const { world, application } = operator;
  const { absenceMs, founders, isNew = false } = world.profile;
  const foundingRng = new Rng(runSeed).fork();
  const servers = Array.from({ length: founders }, () => Object.assign(world.createServer(), { isNew }));
  await formCluster(operator, servers, foundingRng);
  for (const [number, { name: planned, atMs, seed }] of world.profile.faults.entries()) {
    if (onlyFaults?.includes(number) === false) continue;
    if (atMs === 0) world.count('proceduresWithoutPause');
    else {
      await world.sleep(atMs);
      await expectIntendedState(operator);
    }
    const rng = new Rng(seed);
    const candidates = [planned, ...rng.shuffled(Object.keys(procedures))];
    const name = candidates.find((one) => procedures[one]!.applies(operator.intent))!;
    world.note(`** fault ${number}: ${name}`);
    world.count(name);
    await procedures[name]!.run(operator, rng);
    await operator.finish();
  }
  // Give the leader time to undo something, such as a demotion.
  await world.sleep(3000);
  await application.expectWrite('the last procedure');
  await expectIntendedState(operator);
  for (const member of operator.members) await application.expectAllWrites(member);
  if (absenceMs !== undefined) await emptyDisks(operator, absenceMs, foundingRng);
}

/** Every member must know the intended roles and the real addresses, and none may consider itself removed. */
function expectIntendedState({ world, intent, members }: Operator): Promise<void> {
  return world.waitFor(intent.toString(), RECOVERY_MS, () => {
    for (const { id, status } of members) {
      if (status === undefined) return `node ${id} is down`;
      const { membership, removed } = status;
      if (removed) return `node ${id} reports that it was removed`;
      if (describeRoles(membership) !== intent.toString()) return `node ${id} has ${describeRoles(membership)}`;
      // A leader records an address once a peer has reached it, which cannot happen to a sole member.
      const moved = members.find((one) => members.length > 1 && membership.addresses[one.id] !== one.address);
      if (moved !== undefined) return `node ${id} has an outdated address for node ${moved.id}`;
    }
    return undefined;
  });
}
