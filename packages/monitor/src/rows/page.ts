import { InvalidArgumentError } from '@raft/core';
import type { Page } from '@raft/core';
import type { RowsQuery, TableList } from '@raft/service/internal';
import { UnavailableError } from '../responses.js';
import { readListing } from './listing.js';
import type { ReadPage } from './listing.js';
import type { RowsResult } from './result.js';
import { isNumeric, queryOf, readSearch } from './search.js';
import type { Search } from './search.js';
import { renderPage } from './view.js';
import type { View } from './view.js';

export interface RowsResponse {
  readonly status: number;
  readonly html: string;
}

/** Returns the page that a browser shows if the user cancels its sign-in dialog. */
export function signInPage(error: string): RowsResponse {
  return { status: 401, html: renderPage({ search: {}, tables: [], error, needsSignIn: true }) };
}

/** Returns the page at `/rows`. The caller has checked the token. */
export async function rowsPage(read: (query: RowsQuery) => Promise<RowsResult>, url: string): Promise<RowsResponse> {
  const view: View = { search: {}, tables: [] };
  const fail = (status: number, error: string): RowsResponse => ({ status, html: renderPage({ ...view, error }) });
  async function readOrThrow(query: RowsQuery): Promise<Extract<RowsResult, { readonly json: string }>> {
    const result = await read(query);
    if ('json' in result) return result;
    throw result.status === 400 ? new InvalidArgumentError(result.error) : new UnavailableError(result.error);
  }
  const readPage: ReadPage = async (query) => JSON.parse((await readOrThrow(query)).json) as Page<unknown>;

  try {
    const { json, clientFlags } = await readOrThrow({});
    view.tables = (JSON.parse(json) as TableList).tables;
    view.clientFlags = clientFlags;
    view.search = readSearch(url);
    view.search = await resolveNumber(readPage, view.search);
    const query = queryOf(view.search);
    const listing = query.table === undefined ? undefined : await readListing(readPage, query);
    if (view.search.key !== undefined && listing?.items.length === 0) return fail(404, 'row not found');
    return { status: 200, html: renderPage({ ...view, listing }) };
  } catch (error) {
    if (error instanceof InvalidArgumentError) return fail(400, error.message);
    if (error instanceof UnavailableError) return fail(503, error.message);
    throw error;
  }
}

/** A plain `75001` can be a postal code or a number. The index decides, and the form then shows the choice. */
async function resolveNumber(read: ReadPage, search: Search): Promise<Search> {
  const { match } = search;
  if (match === undefined || !isNumeric(match)) return search;
  const { items } = await read({ ...queryOf(search), after: undefined, limit: 1 });
  return { ...search, match: `[${items.length > 0 ? JSON.stringify(match) : match}]` };
}
