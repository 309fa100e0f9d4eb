const given = process.env['RAFT_SEED'] ?? '1';
if (!/^\d{1,9}$/.test(given)) throw new Error(`invalid RAFT_SEED "${given}": must be an integer from 0 to 999999999`);

/** The seed of every random test. `pnpm test:long` draws a new one, and `RAFT_SEED` overrides it. */
export const seed: number = Number(given);
