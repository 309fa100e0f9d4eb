import type { NodeId } from '@raft/core';
import { loadDiscovery } from '@raft/member/internal';
import { SituationCounter } from '../../../packages/testkit/src/simulator/shared/coverage.js';
import { checkOptions } from '../../../packages/testkit/src/simulator/shared/options.js';
import type { RunOptions, RunResult } from '../../../packages/testkit/src/simulator/shared/options.js';
import { Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';
import { Trace } from '../../../packages/testkit/src/simulator/shared/trace.js';
import { must } from '../../../packages/testkit/src/simulator/shared/violation.js';
import { runUntil } from '../run-until.js';
import { hasTrueStatus } from './checks/status.js';
import { Client } from './client.js';
import { discoveryFaults } from './platform/discovery.js';
import { drawDeployment, families } from './draw.js';
import type { Choices } from './draw.js';
import { carelessSituations, demandAppProgress, failRestore, keepBursting } from './scenarios/careless.js';
import { downtimeSituations } from './scenarios/downtime.js';
import { openings } from './scenarios/openings.js';
import { beginDeploy, deploySituations, finishDeploys } from './scenarios/versions.js';
import { World } from './world.js';
import type { Scenario } from './world.js';

export function deploymentCoverage({ app, family, storage }: Choices): SituationCounter {
  if (app === 'versioned') return new SituationCounter(deploySituations, []);
  if (app === 'careless') return new SituationCounter(carelessSituations, []);
  if (family === 'downtime')
    return new SituationCounter([...Object.keys(families.downtime), ...downtimeSituations], []);
  const drawn = [
    openings,
    families.incidents,
    families.scripts,
    storage === 'scratch' || storage === 'directory' ? families.scratch : {},
    storage === 'scratch' || storage === 'memory' ? {} : families.outages,
  ];
  const tables = family === undefined ? drawn : [families[family]];
  const others = family === undefined ? [...discoveryFaults, 'formationsAbandoned', 'healingsLogged'] : [];
  const always = ['writes', 'locksAcquired', 'jobsRun', 'autoChecks', 'autoChecksInFaults'];
  return new SituationCounter([...tables.flatMap(Object.keys), ...others, ...always], []);
}

/**
 * Simulates the instances of an application on a platform, through deploys and failures, and checks what the manual
 * promises to their clients. `script` replaces the drawn scenarios. Throws a RangeError for invalid options.
 */
export async function simulateDeployment(options: RunOptions, fixed?: Choices, script?: Scenario): Promise<RunResult> {
  checkOptions(options, (rng, nodes) => drawDeployment(rng, nodes, fixed));
  // Virtual time would not wait for the import.
  await loadDiscovery();
  const rng = new Rng(options.seed);
  const profile = drawDeployment(rng, options.nodes, fixed);
  const world = new World(profile, rng.fork(), new Trace({ log: options.log ?? false }));
  world.note(`profile ${JSON.stringify(profile)}`);
  if (world.careless !== undefined) {
    world.note(`shape ${JSON.stringify(world.careless.shape)}`);
    keepBursting(world, rng.fork()).catch((error: unknown) => world.violated(error));
  }
  await runUntil(
    world,
    Promise.race([keepCalling(world), countChecks(world), script?.(world, rng) ?? play(world, rng, options)]),
  );
  if (world.violation !== undefined) world.note(`FAILED: ${world.violation.message}`);
  const checks = world.allClients.map(({ progress }) => progress);
  return {
    seed: options.seed,
    hash: world.trace.hash,
    failure: world.violation,
    counts: world.counts,
    virtualMs: world.agenda.now,
    steps: world.agenda.steps,
    operations: checks.reduce((sum, { succeeded }) => sum + succeeded, 0),
    recoveryMs: Math.max(0, ...checks.map(({ longestRecoveryMs }) => longestRecoveryMs)),
    plannedFaults: profile.faults.length,
    log: world.trace.lines ?? [],
  };
}

async function keepCalling(world: World): Promise<never> {
  for (let calls = 0; ; calls++) {
    await world.sleep(world.profile.gapMs);
    const clients = world.clients.filter(({ process }) => process.isRunning);
    clients[calls % clients.length]?.call();
    world.leadership.check();
    for (const { progress } of clients) progress.check();
  }
}

async function countChecks(world: World): Promise<never> {
  for (let counted = 0; ; await world.sleep(500)) {
    const index = world.leader?.status?.lastCheck?.index ?? 0;
    if (index <= counted) continue;
    counted = index;
    world.count('autoChecks');
    if (world.isInFault) world.count('autoChecksInFaults');
  }
}

async function play(world: World, rng: Rng, { onlyFaults }: RunOptions): Promise<void> {
  const { bounds, profile } = world;
  // An outage tells the checks exactly whom it affects. Other scenarios have their own time limits.
  const isOutage = profile.family === 'outages';
  world.count(profile.opening);
  await openings[profile.opening]!(world, rng.fork());
  await recover(world);
  // A remote client has fixed addresses, and the other families may replace all of them.
  if (isOutage) new Client(undefined, rng.fork(), world).call();
  for (const [number, { name, atMs, seed }] of profile.faults.entries()) {
    if (onlyFaults?.includes(number) === false) continue;
    const endDeploy = world.versions && (await beginDeploy(world, new Rng(seed).fork(), name, recover));
    await world.sleep(atMs);
    world.note(`** fault ${number}: ${name}`);
    world.count(name);
    if (!isOutage) world.excuse(Infinity);
    world.isInFault = true;
    await families[profile.family][name]!(world, new Rng(seed));
    world.isInFault = false;
    world.note(`** end of fault ${number}: ${name}`);
    await (isOutage ? world.demandProgress() : recover(world));
    await endDeploy?.();
  }
  if (world.versions !== undefined) await finishDeploys(world, rng.fork(), recover);
  if (world.careless !== undefined) {
    await failRestore(world, rng.fork());
    await recover(world);
    await demandAppProgress(world, rng.fork());
  }
  // Without this, the longer bounds of locks and cron might not expire after the last fault.
  await world.demandProgress(1000 + 3 * bounds.callMs);
  await checkSteadyState(world);
  await world.settle();
  await world.until('every status to be true', 3000, () => world.running.every((one) => hasTrueStatus(world, one)));
}

/** After a scenario, there must be one cluster that has the data, serves all clients and grants the lock. */
async function recover(world: World): Promise<void> {
  await world.settle();
  world.clusters.expectNoMore(world.leader!);
  world.excuse(world.bounds.recoveryMs);
  await world.demandProgress();
  world.clusters.maySplit = false;
  must(world.jobs.holders.length <= 1, () => 'two holders remain in one cluster');
  await world.until('the lock to have a holder', world.bounds.lockMs, () => world.jobs.holders.length === 1);
}

/** In the end, no dead learner is left, and the members talk only to the leader. */
async function checkSteadyState(world: World): Promise<void> {
  const { network, running, profile } = world;
  const allLearners = (test: (id: NodeId) => boolean) => () => world.membership?.learners.every(test) === true;
  // Only the leader's roster says whether a dead member with a fixed id had switched to discovery. A node that restarts
  // and is elected before it has received a roster does not know, so that member stays.
  const mayStay = (id: NodeId): boolean =>
    running.some((one) => one.id === id) || (world.hasLostRoster && !id.startsWith('node-'));
  await world.until('silent members to be removed', profile.removeAfterMs + 5000, allLearners(mayStay));
  const isUnused = (id: NodeId): boolean =>
    running.every((one) => one === world.leader || !one.transport?.wanted?.has(id));
  await world.until('followers to disconnect from learners', 6000, allLearners(isUnused));
  // The leader keeps calling an address for 10 s after discovery and its cache have dropped it.
  let perSecond = Infinity;
  for (let attempts = 0; perSecond > 2 * running.length; attempts++) {
    must(
      attempts < 7 + profile.cacheMs / 3000,
      () => `${running.length} idle members send ${perSecond} requests per second`,
    );
    const before = network.requests;
    await world.sleep(3000);
    perSecond = (network.requests - before) / 3;
  }
}
