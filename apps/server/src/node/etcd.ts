import { TransportError } from '@raft/core';
import type { EtcdOptions, EtcdServer } from '@raft/etcd';
import type { KvNode } from '@raft/kv';
import { listenError } from './listen-error.js';

/** Loads the package on demand, because most servers do not need it. Throws the result of {@link listenError}. */
export async function openEtcd(node: KvNode, options: EtcdOptions): Promise<EtcdServer> {
  const { serveEtcd } = await import('@raft/etcd');
  try {
    return await serveEtcd(node, options);
  } catch (error) {
    if (!(error instanceof TransportError)) throw error;
    throw listenError(
      error.code === 'RAFT_ADDRESS_IN_USE'
        ? `--etcd-listen ${options.listen} is already in use; choose another port`
        : `--etcd-listen: ${error.message}`,
      error.cause,
    );
  }
}
