import { describe, expect, it } from 'vitest';
import { seed as firstSeed } from '../../../../tests/support/seed.js';
import { simulate } from '../../src/index.js';

/** Runs a few seeds and returns their hashes. The simulator checks the invariants itself. */
async function run(from: number, seeds: number, nodes?: number): Promise<string[]> {
  const hashes: string[] = [];
  for (let seed = from; seed < from + seeds; seed++) {
    const { failure, hash } = await simulate({ seed, nodes });
    if (failure !== undefined) {
      const replay = `pnpm simulate --from ${seed} --seeds 1${nodes === undefined ? '' : ` --nodes ${nodes}`}`;
      throw new Error(`seed ${seed} failed; to reproduce: ${replay}`, { cause: failure });
    }
    hashes.push(hash);
  }
  return hashes;
}

describe('a simulated cluster of real nodes', () => {
  it.each([1, 2, 4, 7])('stays safe under faults and converges afterward with %i nodes', async (nodes) => {
    await run(firstSeed, 1, nodes);
  });

  it('produces the same run for the same seed, and a different run for another seed', async () => {
    const hashes = await run(firstSeed, 2, 5);
    expect(await run(firstSeed, 2, 5)).toEqual(hashes);
    expect(new Set(hashes).size).toBe(2);
  });

  it('produces histories in which the calls of each client do not overlap, as some checkers require', async () => {
    const ends = new Map<string, number>();
    let calls = 0;
    for (let seed = 1; seed <= 4; seed++) {
      const { history } = await simulate({ seed, nodes: 3 });
      for (const { client, call, return: end } of history.toSorted((a, b) => a.call - b.call)) {
        expect(call, `seed ${seed}, ${client}`).toBeGreaterThanOrEqual(ends.get(`${seed} ${client}`) ?? 0);
        ends.set(`${seed} ${client}`, end ?? call);
        calls++;
      }
    }
    expect(calls).toBeGreaterThan(100);
  });

  it('produces the same run with and without logging', async () => {
    const { hash } = await simulate({ seed: 5, nodes: 3 });
    const logged = await simulate({ seed: 5, nodes: 3, log: true });
    expect(logged.hash).toBe(hash);
    expect(logged.log.length).toBeGreaterThan(1000);
  });
});
