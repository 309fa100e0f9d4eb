import { InvalidArgumentError } from '@raft/core';
import type { Page } from '@raft/core';
import type { RowsQuery, TableList } from '@raft/service/internal';
import type { RowsResult } from './result.js';
import { queryOf, readSearch } from './search.js';
import { renderPage } from './view.js';
import type { View } from './view.js';

export interface RowsResponse {
  readonly status: number;
  readonly html: string;
}

/** Returns the page at `/rows`. The caller has checked the token. */
export async function rowsPage(read: (query: RowsQuery) => Promise<RowsResult>, url: string): Promise<RowsResponse> {
  const view: View = { search: {}, tables: [] };
  const fail = ({ status, error }: { readonly status: number; readonly error: string }): RowsResponse => ({
    status,
    html: renderPage({ ...view, error }),
  });

  const list = await read({});
  if ('error' in list) return fail(list);
  view.tables = (JSON.parse(list.json) as TableList).tables;
  let query: RowsQuery;
  try {
    view.search = readSearch(url);
    query = queryOf(view.search);
  } catch (error) {
    if (!(error instanceof InvalidArgumentError)) throw error;
    return fail({ status: 400, error: error.message });
  }
  if (query.table !== undefined) {
    const found = await read(query);
    if ('error' in found) return fail(found);
    view.page = JSON.parse(found.json) as Page<unknown>;
    if (view.search.key !== undefined && view.page.items.length === 0)
      return fail({ status: 404, error: 'row not found' });
  }
  return { status: 200, html: renderPage(view) };
}
