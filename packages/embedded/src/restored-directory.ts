import { StorageError } from '@raft/core';
import { decodeConfiguration } from '@raft/core/consensus';
import type { Storage } from '@raft/core';
import { inspectFileStorage } from '@raft/storage-file';
import { localAddress } from './local-connector.js';

// A node without peers creates its directory under a reserved cluster id, whatever `clusterId` says. A restore must give
// the directory another id, and the `clusterId` option then names that one.

/** Returns undefined if the directory has no data yet. */
export async function storedClusterId(directory: string): Promise<string | undefined> {
  try {
    const inspector = await inspectFileStorage({ directory });
    await inspector.close();
    return inspector.identity?.clusterId;
  } catch (error) {
    // Opening the storage reports any other I/O error again.
    if (error instanceof StorageError && error.code === 'RAFT_STORAGE_IO') return undefined;
    throw error;
  }
}

/**
 * Makes `open` reject the directory of a member that has peers. If `peers` was omitted by mistake, the cluster id still
 * matches, so the storage backend would accept the directory.
 */
export function requireSingleNode(storage: Storage, directory: string): void {
  const open = storage.open.bind(storage);
  storage.open = async (identity, onFailure) => {
    const restored = await open(identity, onFailure);
    const last = restored.configurations.at(-1);
    const configuration = last === undefined ? restored.snapshot?.configuration : decodeConfiguration(last.data);
    if (configuration?.addresses[identity.nodeId] === localAddress) return restored;
    await storage.close();
    const message = `${directory} belongs to a member of cluster ${identity.clusterId}, which has peers`;
    throw new StorageError('RAFT_STORAGE_IDENTITY', message);
  };
}
