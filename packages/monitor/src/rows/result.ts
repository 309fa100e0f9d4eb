import { RaftError } from '@raft/core';
import { browse } from '@raft/service/internal';
import type { RowsQuery } from '@raft/service/internal';

/** A failure is a value, because an error would lose its code on the way from another process. */
export type RowsResult =
  | {
      readonly json: string;
      /** With the list of tables: how `raft-client` reaches the node, if it can. */
      readonly clientFlags?: readonly string[] | undefined;
    }
  | { readonly status: 400 | 503; readonly error: string };

/** Shorter than the timeout of `ClusterSource`, so that the node's own explanation arrives. */
const timeoutMs = 2500;

export async function readRows(node: object, query: RowsQuery): Promise<RowsResult> {
  try {
    return { json: await browse(node, query, { timeoutMs }) };
  } catch (error) {
    if (!(error instanceof RaftError)) throw error;
    return { status: error.code === 'RAFT_INVALID_ARGUMENT' ? 400 : 503, error: error.message };
  }
}
