import { describe, expect, test } from 'vitest';
import { LONG_WAIT_MS } from './operator/draw.js';
import type { Choices } from './operator/draw.js';
import { simulateOperator } from './operator/simulation.js';

const seedsUpTo = (last: number): number[] => Array.from({ length: last }, (_, index) => index + 1);

test('an operator who follows the manual gets the promised results', async () => {
  for (const seed of seedsUpTo(15)) {
    const { failure } = await simulateOperator({ seed });
    expect(failure, `pnpm simulate --level operator --from ${seed} --seeds 1`).toBeUndefined();
  }
});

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
    for (const seed of seedsUpTo(8)) {
      const { failure, log } = await simulateOperator(
        { seed, log: true },
        { founders: 3, writeGapMs: undefined, ...withoutFounding, ...choices },
      );
      expect(failure && [log[0], ...log.slice(-40)].join('\n'), `seed ${seed}`).toBeUndefined();
    }
  });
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
