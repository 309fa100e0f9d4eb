import { systemClock } from '@raft/core';
import type { NodeId } from '@raft/core';
import { loadAutopilot } from '@raft/member/internal';
import { SituationCounter } from '../shared/coverage.js';
import type { PlannedFault } from '../shared/fault-schedule.js';
import { checkOptions } from '../shared/options.js';
import type { RunOptions, RunResult } from '../shared/options.js';
import { Rng } from '../shared/rng.js';
import { Trace } from '../shared/trace.js';
import { must } from '../shared/violation.js';
import { changes } from './changes.js';
import { discoveryFaults } from './discovery.js';
import { openings } from './openings.js';
import { World } from './world.js';
import type { Deployment } from './world.js';

interface MembershipProfile extends Deployment {
  readonly opening: string;
  /** The changes run one after another, so their times are unused. */
  readonly faults: readonly PlannedFault[];
}

const CHANGES_PER_RUN = 2;
/** A run that takes longer than this in virtual time is waiting for something that never happens. */
const MAX_RUN_MS = 600_000;
const STEADY_STATE_MS = 3000;

const turn = (): Promise<void> => new Promise((resolve) => systemClock().defer(resolve));

export function drawMembershipProfile(rng: Rng, nodes: number | undefined): MembershipProfile {
  const plan = (): PlannedFault => ({ name: rng.pick(Object.keys(changes)), atMs: 0, lastsMs: 0, seed: rng.seed() });
  const instances = rng.pick([3, 3, 4, 5]);
  return {
    ephemeral: rng.chance(0.5),
    instances: nodes ?? instances,
    voters: rng.pick([3, 3, 3, 5]),
    removeAfterMs: rng.whole(8000, 12_000),
    opening: rng.pick(Object.keys(openings)),
    faults: Array.from({ length: CHANGES_PER_RUN }, plan),
  };
}

export function membershipCoverage(): SituationCounter {
  const scenarios = [...Object.keys(openings), ...Object.keys(changes)];
  return new SituationCounter(
    [...scenarios, ...discoveryFaults, 'formationsAbandoned', 'healingsLogged', 'writes'],
    [],
  );
}

/** Simulates instances that form a cluster by discovery and go through deploys and failures, without an operator. */
export async function simulateMembership(options: RunOptions): Promise<RunResult> {
  checkOptions(options, drawMembershipProfile);
  const rng = new Rng(options.seed);
  const profile = drawMembershipProfile(rng, options.nodes);
  const trace = new Trace({ log: options.log ?? false });
  const world = new World(profile, rng.fork(), trace, await loadAutopilot());
  const { agenda } = world;
  world.note(`profile ${JSON.stringify(profile)}`);
  const run = { hasEnded: false };
  const fail = (error: unknown): void => world.violated(error);
  world.keepWriting().catch(fail);
  play(world, profile, rng, options).then(() => (run.hasEnded = true), fail);
  let failure: Error | undefined;
  try {
    while (!run.hasEnded) {
      // Let all promises settle before virtual time advances.
      await turn();
      if (world.violation !== undefined) throw world.violation as Error;
      must(agenda.isDue(MAX_RUN_MS), () => 'the run does not end');
      agenda.runNext();
    }
  } catch (error) {
    failure = error instanceof Error ? error : new Error(String(error));
    world.note(`FAILED: ${failure.message}`);
  }
  return {
    seed: options.seed,
    hash: trace.hash,
    failure,
    counts: world.counts,
    virtualMs: agenda.now,
    steps: agenda.steps,
    plannedFaults: profile.faults.length,
    log: trace.lines ?? [],
  };
}

async function play(world: World, profile: MembershipProfile, rng: Rng, { onlyFaults }: RunOptions): Promise<void> {
  world.count(profile.opening);
  await openings[profile.opening]!(world, rng.fork());
  await world.settle();
  for (const [number, { name, seed }] of profile.faults.entries()) {
    if (onlyFaults?.includes(number) === false) continue;
    world.note(`** fault ${number}: ${name}`);
    world.count(name);
    await changes[name]!(world, new Rng(seed));
    await world.settle();
  }
  await checkSteadyState(world);
}

/** In the end, no dead learner is left, and the members talk only to the leader. */
async function checkSteadyState(world: World): Promise<void> {
  const { network, running } = world;
  // Only the leader's roster says whether a dead member with a fixed id had switched to discovery. A node that restarts
  // and is elected before it has received a roster does not know, so that member stays.
  const hasForgotten = (id: NodeId): boolean => world.hasLostRoster && !id.startsWith('node-');
  await world.until(
    'silent members to be removed',
    world.deployment.removeAfterMs + 5000,
    () => world.membership?.learners.every((id) => hasForgotten(id) || running.some((one) => one.id === id)) === true,
  );
  await world.until('followers to disconnect from learners', 6000, () =>
    running.every(
      (one) => one === world.leader || world.membership?.learners.every((id) => !one.endpoint.peers.has(id)) === true,
    ),
  );
  const before = network.requests;
  await world.sleep(STEADY_STATE_MS);
  const perSecond = ((network.requests - before) * 1000) / STEADY_STATE_MS;
  must(perSecond <= 2 * running.length, () => `${running.length} idle members send ${perSecond} requests per second`);
}
