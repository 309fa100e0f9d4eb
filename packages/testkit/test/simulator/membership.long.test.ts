import { describe, expect, it } from 'vitest';
import { changes } from '../../src/simulator/membership/changes.js';
import { openings } from '../../src/simulator/membership/openings.js';
import { drawMembershipProfile, simulateMembership } from '../../src/simulator/membership/simulation.js';
import { Rng } from '../../src/simulator/shared/rng.js';

/** Together, these seeds play every scenario and kill the mutants in tests/mutants/membership.json. */
const seeds = [60, 9, 25, 88, 59, 11, 14];

describe('automatic membership', () => {
  it.each(seeds)('keeps one cluster, its writes and its voters (seed %i)', async (seed) => {
    const { failure, counts } = await simulateMembership({ seed });
    const replay = `pnpm simulate --level membership --from ${seed} --seeds 1`;
    if (failure) throw new Error(`${failure.message}; to reproduce: ${replay}`, { cause: failure });
    expect(counts['writes']).toBeGreaterThan(0);
  });

  it('is simulated in every scenario', () => {
    const profiles = seeds.map((seed) => drawMembershipProfile(new Rng(seed), undefined));
    const played = new Set(profiles.flatMap(({ opening, faults }) => [opening, ...faults.map(({ name }) => name)]));
    expect(Object.keys({ ...openings, ...changes }).filter((name) => !played.has(name))).toEqual([]);
  });

  it('repeats a run exactly', async () => {
    const first = await simulateMembership({ seed: 14, onlyFaults: [] });
    expect((await simulateMembership({ seed: 14, onlyFaults: [] })).hash).toBe(first.hash);
  });
});
