const given = process.env['RAFT_SEED'] ?? '1';
if (!/^\d{1,9}$/.test(given)) throw new Error(`invalid RAFT_SEED "${given}": must be an integer from 0 to 999999999`);

/** The seed of every random test. It is 1 in every tier, unless `pnpm test:search` or you set `RAFT_SEED`. */
export const seed: number = Number(given);

/**
 * Returns the seeds 1 to `count`, and as many from {@link seed}. A test that asserts what its sample has covered needs the
 * fixed ones, because another sample may miss a rare case.
 */
export function fixedAndNewSeeds(count: number): Set<number> {
  return new Set([1, seed].flatMap((first) => Array.from({ length: count }, (_, offset) => first + offset)));
}
