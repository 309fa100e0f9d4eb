import type { Page } from '@raft/core';
import type { RowsQuery } from '@raft/service/internal';

export type ReadPage = (query: RowsQuery) => Promise<Page<unknown>>;

/** The rows of one page, and the cursors of the adjacent pages. */
export interface Listing {
  readonly items: Page<unknown>['items'];
  /** The previous page has the rows before this cursor. */
  readonly previous: string | undefined;
  /** The next page has the rows after this cursor. */
  readonly next: string | undefined;
}

/** A reverse query reads the page before its cursor. The rows are returned in ascending order either way. */
export async function readListing(read: ReadPage, query: RowsQuery): Promise<Listing> {
  const { items, next: onward } = await read(query);
  const back = query.after === undefined || items.length === 0 ? undefined : await firstCursor(read, query);
  return query.reverse === true
    ? { items: items.toReversed(), previous: onward, next: back }
    : { items, previous: back, next: onward };
}

/** Returns the cursor of the query's first row. The last row of a range gets no cursor, but it does as the first from the other end. */
async function firstCursor(read: ReadPage, query: RowsQuery): Promise<string | undefined> {
  const { next } = await read({ ...query, limit: 1 });
  return next ?? (await read({ ...query, after: undefined, reverse: query.reverse !== true, limit: 1 })).next;
}
