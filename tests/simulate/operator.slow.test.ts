import { describe, expect, test } from 'vitest';
import { isLong } from '../support/tier.js';
import { LONG_WAIT_MS } from './operator/draw.js';
import type { Choices } from './operator/draw.js';
import { operatorCoverage, simulateOperator } from './operator/simulation.js';

const seedsUpTo = (last: number): number[] => Array.from({ length: last }, (_, index) => index + 1);

test('an operator who follows the manual gets the promised results', async () => {
  const coverage = operatorCoverage();
  for (const seed of seedsUpTo(isLong ? 400 : 15)) {
    const result = await simulateOperator({ seed });
    expect(result.failure, `pnpm simulate --level operator --from ${seed} --seeds 1`).toBeUndefined();
    coverage.add(result);
  }
  // The rarest situations need more seeds than the gate has.
  if (isLong) expect(coverage.missing).toEqual([]);
});

// The first message to the empty node was queued before the new leader knew that the removal had been committed.
test.each([910_928, 910_947])(
  'a node with the id of a removed leader does not report that removal (%i)',
  async (seed) => {
    expect((await simulateOperator({ seed })).failure).toBeUndefined();
  },
);

const withoutFounding: Choices = { bootstrapFromClock: false, lateMs: undefined, absenceMs: undefined };

/** Situations that few random runs reach. tests/mutants/operator.json lists the bugs that they must find. */
const cases: Record<string, Choices> = {
  'adds a distant voter under writes': {
    founders: 1,
    plan: ['add'],
    roundTripMs: 300,
    distantShare: 1,
    syncMs: 100,
    writeGapMs: 50,
  },
  'adds a node whose state machine fails': { founders: 1, plan: ['add'], slip: 'failingStateMachine' },
  'corrects the address of a learner': { founders: 1, isNew: true, plan: ['add'], slip: 'wrongAddressAllowed' },
  'adds a removed id again': { plan: ['removeAndAddAgain', 'removeAndAddAgain'], slip: 'wrongAddress' },
  'removes a voter while a disk hangs': { plan: ['removeHealthyVoter'], outage: 'memberHung' },
  'demotes a voter that awaits readmission': { plan: ['demoteEmptyVoter'] },
  'replaces all disks of nodes on all interfaces': { plan: ['replaceDisksInTurn'], wildcardShare: 1 },
  'moves nodes on all interfaces': { plan: ['moveWithOutdatedBootstrap', 'moveWhileMemberIsDown'], wildcardShare: 1 },
  'moves two members within seconds': { plan: ['moveTwice', 'moveTwice'], wildcardShare: 0 },
  'grows a cluster of one after a move': {
    founders: 1,
    isNew: true,
    plan: ['moveWithOutdatedBootstrap', 'add'],
    wildcardShare: 1,
  },
  'empties disks while the other members are down': { plan: [], absenceMs: LONG_WAIT_MS },
  'empties disks of a cluster that has grown from one': { founders: 1, plan: ['addTwo'], absenceMs: 10_000 },
  'starts founders late': { plan: [], lateMs: 20_000, bootstrapFromClock: true },
};

describe('the cluster keeps its promises when the operator', () => {
  test.each(Object.entries(cases))('%s', async (_, choices) => {
    for (const seed of seedsUpTo(isLong ? 40 : 8)) {
      const { failure, log } = await simulateOperator(
        { seed, log: true },
        { founders: 3, writeGapMs: undefined, ...withoutFounding, ...choices },
      );
      expect(failure && [log[0], ...log.slice(-40)].join('\n'), `seed ${seed}`).toBeUndefined();
    }
  });
});

// A change to the order of the draws gives these seeds other runs, so check them with `pnpm simulate --log` afterward.
test.each([
  ['the leader reaches it despite a wrong address', 875_842_787],
  ['a report of its removal arrives after its addition', 875_843_396],
])('a removed node is added again when %s (seed %i)', async (_, seed) => {
  expect((await simulateOperator({ seed }, withoutFounding)).failure).toBeUndefined();
});

test('a seed repeats its run exactly, with or without a log', async () => {
  const hashes = new Set<string>();
  for (const seed of seedsUpTo(3)) {
    const { hash, steps } = await simulateOperator({ seed });
    expect(await simulateOperator({ seed, log: true })).toMatchObject({ hash, steps });
    hashes.add(hash);
  }
  expect(hashes.size).toBe(3);
});
