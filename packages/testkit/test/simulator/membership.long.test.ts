import { describe, expect, it } from 'vitest';
import { changes } from '../../src/simulator/membership/changes.js';
import { openings } from '../../src/simulator/membership/openings.js';
import { drawMembershipProfile, simulateMembership } from '../../src/simulator/membership/simulation.js';
import { Rng } from '../../src/simulator/shared/rng.js';

/** Scenarios that draw one of many variants need more seeds to kill the mutants in tests/mutants/membership.json. */
const ephemeralSeeds: Record<string, number> = { majoritiesCutOff: 12, majoritiesReplaced: 8, staleRecords: 5 };

/** The first seeds that begin with the scenario: some without directories, and one with them. */
function seedsOf(scenario: string): number[] {
  const wanted = { ephemeral: ephemeralSeeds[scenario] ?? 3, durable: 1 };
  const seeds: number[] = [];
  for (let seed = 1; wanted.ephemeral > 0 || wanted.durable > 0; seed++) {
    const { ephemeral, opening, faults } = drawMembershipProfile(new Rng(seed), undefined);
    const plays = opening === scenario || (opening === 'staggeredStarts' && faults[0]!.name === scenario);
    if (plays && wanted[ephemeral ? 'ephemeral' : 'durable']-- > 0) seeds.push(seed);
  }
  return seeds;
}

describe('automatic membership', () => {
  it.each(Object.keys({ ...openings, ...changes }))('keeps one working cluster in %s', async (scenario) => {
    const onlyFaults = scenario in openings ? [] : [0];
    for (const seed of seedsOf(scenario)) {
      const { failure, counts } = await simulateMembership({ seed, onlyFaults });
      const replay = `pnpm simulate --level membership --from ${seed} --seeds 1 --faults ${onlyFaults.join() || 'none'}`;
      if (failure) throw new Error(`${failure.message}; to reproduce: ${replay}`, { cause: failure });
      expect(counts[scenario]).toBe(1);
      expect(counts['writes']).toBeGreaterThan(0);
    }
  });

  it('repeats a run exactly', async () => {
    const first = await simulateMembership({ seed: 14, onlyFaults: [] });
    expect((await simulateMembership({ seed: 14, onlyFaults: [] })).hash).toBe(first.hash);
  });
});
