import { InvalidArgumentError } from '@raft/core';
import { checkInteger, internalsOf } from '@raft/core/internal';
import { decodeMessage, kvV1 } from '@raft/proto';
import { encodeResponse, type ResponseBody } from '../wire/response.js';
import type { RowRange } from '../wire/rows.js';
import type { ServiceContext } from './context.js';
import type { ClusterNode } from './node.js';
import type { Route } from './route.js';

const maxPageBytes = 512 * 1024;
/** A row can be large, so a page grows by this many at a time. */
const rowsPerStep = 16;

/** Reads a page of a table without the application's code. */
export function rowsRoute(context: ServiceContext): Route<ResponseBody> {
  return {
    tag: 0x162,
    role: 'admin',
    kind: 'read',
    async perform(body, options) {
      if (!options.forward) context.role.checkLeader();
      context.role.checkMember();
      await context.barrier('linearizable', options);
      const { table, range, limit } = decodeMessage(kvV1.RowsRequest, body, 'rows request');
      return { rows: { json: listRows(context.node, table, JSON.parse(range) as RowRange, limit) } };
    },
    encode: encodeResponse,
    bytesOf: ({ rows }) => rows?.json?.length ?? 0,
  };
}

/** Returns `{ items: [{ key, row }], next }` as JSON. The node decodes the rows, so this works with any codec. */
export function listRows(
  node: Pick<ClusterNode, 'status'>,
  table: string,
  { after, from, index, match }: RowRange,
  limit: number,
): string {
  checkInteger('limit', limit, 1, 1000);
  const names = node.status().tables?.map(({ name }) => name) ?? [];
  if (!names.includes(table))
    throw new InvalidArgumentError(
      `there is no table ${JSON.stringify(table)}; the tables are: ${names.join(', ') || 'none'}`,
    );
  const items: string[] = [];
  // With an index, `next` is the cursor for `after`, which only the end of a page has.
  if (index !== undefined)
    for (let bytes = 0, next = after; ;) {
      const page = internalsOf(node)!.listRows(table, { index, match, after: next, limit: 1 });
      for (const item of page.items) items.push(toPlainJson(item));
      bytes += items.at(-1)?.length ?? 0;
      if ((next = page.next) === undefined) return `{"items":[${items.join()}]}`;
      if (items.length === limit || bytes >= maxPageBytes)
        return `{"items":[${items.join()}],"next":${JSON.stringify(next)}}`;
    }
  for (let bytes = 0, start = from; ;) {
    const listed = internalsOf(node)!.listRows(table, { from: start, limit: rowsPerStep }).items;
    for (const item of listed) {
      if (items.length === limit || bytes >= maxPageBytes)
        return `{"items":[${items.join()}],"next":${JSON.stringify(item.key)}}`;
      items.push(toPlainJson(item));
      bytes += items.at(-1)!.length;
      start = `${item.key}\0`;
    }
    if (listed.length < rowsPerStep) return `{"items":[${items.join()}]}`;
  }
}

/** For display. As in `raft-client query`, a `Map` or `Set` becomes an array, bytes become base64, and a bigint becomes a string. */
export function toPlainJson(value: unknown): string {
  return JSON.stringify(value, (_key, each: unknown) => {
    if (each instanceof Map || each instanceof Set) return [...each];
    if (each instanceof Uint8Array) return btoa(Array.from(each, (byte) => String.fromCharCode(byte)).join(''));
    return typeof each === 'bigint' || (typeof each === 'number' && !Number.isFinite(each)) ? String(each) : each;
  });
}
