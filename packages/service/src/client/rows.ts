import { structuredCodec } from '@raft/core';
import type { Page } from '@raft/core';
import { protoRequest } from '../wire/request.js';
import type { RowsQuery, TableList } from '../wire/rows.js';
import { type ClusterClient, dispatcherOf } from './cluster-client.js';

// These are for `raft-client rows`. They are not methods, because JSON loses types such as `Map`, which an application would expect.

export async function fetchTables(client: ClusterClient): Promise<TableList['tables']> {
  return ((await call(client, {})) as TableList).tables;
}

export async function fetchRows(
  client: ClusterClient,
  query: RowsQuery & { readonly table: string },
): Promise<Page<unknown>> {
  return (await call(client, query)) as Page<unknown>;
}

async function call(client: ClusterClient, query: RowsQuery): Promise<unknown> {
  const given = Object.fromEntries(Object.entries(query).filter(([, value]) => value !== undefined));
  const encode = protoRequest({ rows: { json: new TextDecoder().decode(structuredCodec().encode(given)) } });
  const { json } = await dispatcherOf(client).call({ type: 'rows', encode, kind: 'read', needsUpgrade: true }, {});
  return JSON.parse(json);
}
