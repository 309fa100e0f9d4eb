// These limits and their messages decide the results of logged commands, so changing one changes the results of a replay.

export const MAX_ROWS: number = 100_000;
export const TOO_MANY_ROWS: string = `a call cannot use more than ${MAX_ROWS} rows; split the work into several calls`;

/** A command may have changed any row that it has received, so a lookup checks those again, and skips their old positions. */
export const MAX_RECHECKS: number = 2_000_000;
export const tooManyRechecks = (method: string): string =>
  `a command cannot call ${method} this often: each call rechecks rows that the command has used, up to ${MAX_RECHECKS} in total; split the work into several commands`;

/** Ends an endless loop, which would otherwise block every member again at each start. Each listed row counts as a use too. */
export const MAX_USES: number = 100_000_000;
/** `set`, `insert` and the lookups take much longer than `get`, so they count as this many uses. */
export const SLOW_USES: number = 20;
export const TOO_MANY_USES: string = `a call cannot use db more than ${MAX_USES} times, where set and list count as ${SLOW_USES}; look for an endless loop`;
