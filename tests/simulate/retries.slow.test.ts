import { expect, test } from 'vitest';
import { Rng } from '../../packages/testkit/src/simulator/shared/rng.js';
import { drawRetriesProfile } from './retries/draw.js';
import type { RetriesProfile } from './retries/draw.js';
import { simulateRetries } from './retries/simulation.js';

const MAX_RUNS = 10;

/** `fault` is the only kind of fault to inject, because a restart would end the calls that a bug leaves pending. */
type Case = [title: string, situation: string, suits: (profile: RetriesProfile) => boolean, fault?: string];

const isBusyWithoutSnapshots = ({ node, versions, gapMs }: RetriesProfile): boolean =>
  node.snapshotThresholdEntries === 0 && versions.length <= 1 && gapMs < 200;

const isBusyWithSnapshots = ({ node, gapMs }: RetriesProfile): boolean =>
  node.snapshotThresholdEntries === 10 && node.retainedEntries! < 20 && node.maxPending > 10 && gapMs < 200;

// Any change to the node changes what a seed does, but not its profile. Each case therefore takes the seeds whose profiles suit it,
// until its situation has occurred. Together, they detect the bugs in tests/mutants/retries-simulation.json.
test.each<Case>([
  ['through failovers', 'callsRetried', (one) => isBusyWithoutSnapshots(one) && !one.hasJobs, 'isolateLeader'],
  ['beside jobs', 'inJobFailed', (one) => isBusyWithoutSnapshots(one) && one.hasJobs, 'isolateLeader'],
  ['under overload', 'refusedForOverload', (one) => one.node.maxUncommittedBytes === 200 && one.network.lossRate > 0],
  ['through version switches', 'switchesUnderLoad', (one) => one.versions.length > 1],
  ['in a snapshot', 'hiddenInEndedSession', isBusyWithSnapshots, 'endSessionUnseen'],
  ['in a burst', 'bursts', (one) => one.hasBurst && one.node.sessionTimeoutMs === 100],
])('propose applies each command once %s', async (...[, situation, suits, fault]) => {
  // Runs with one kind of fault are cheap, and each has fewer chances to hit a bug.
  const minRuns = fault === undefined ? 2 : 4;
  let [runs, count] = [0, 0];
  for (let seed = 1; runs < minRuns || (count === 0 && runs < MAX_RUNS); seed++) {
    const profile = drawRetriesProfile(new Rng(seed), 3);
    const numbers = profile.faults.flatMap(({ name }, number) => (name === (fault ?? name) ? number : []));
    if (!suits(profile) || numbers.length < 3) continue;
    const { failure, counts } = await simulateRetries({ seed, nodes: 3, onlyFaults: numbers });
    expect(
      failure,
      `pnpm simulate --level retries --nodes 3 --from ${seed} --seeds 1 --faults ${numbers.join()}`,
    ).toBeUndefined();
    count += counts[situation] ?? 0;
    runs++;
  }
  expect(count, `the runs with ${situation}`).toBeGreaterThan(0);
});
