/** Set by `pnpm test:long`. A test that samples its cases then runs all of them, and a random test runs longer. */
export const isLong: boolean = process.env['RAFT_LONG'] === '1';
