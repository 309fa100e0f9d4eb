import type { NodeId, Storage } from '@raft/core';
import { IdentityError } from './errors.js';

/**
 * Returns the id of the node that owns a storage. A new storage is created for `newId`. The id is recorded only
 * in the storage itself, so neither can outlive the other. Leaves the storage closed, and throws what `open` throws.
 */
export async function storedNodeId(storage: Storage, clusterId: string, newId: NodeId): Promise<NodeId> {
  try {
    await storage.open({ clusterId, nodeId: newId, groupId: 'default' });
  } catch (error) {
    if (error instanceof IdentityError && error.owner.clusterId === clusterId) return error.owner.nodeId;
    throw error;
  }
  await storage.close();
  return newId;
}
