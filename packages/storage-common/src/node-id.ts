import { randomBytes } from 'node:crypto';
import type { NodeId, Storage } from '@raft/core';
import { IdentityError } from './errors.js';

/** 64 random bits. The prefix keeps the id from being read as a number. */
export function generateNodeId(): NodeId {
  return `n${randomBytes(8).toString('hex')}`;
}

/**
 * Returns the id of the node that owns a storage. A new storage is created with a generated id. The id is recorded only
 * in the storage itself, so neither can outlive the other. Leaves the storage closed, and throws what `open` throws.
 */
export async function storedNodeId(storage: Storage, clusterId: string): Promise<NodeId> {
  const nodeId = generateNodeId();
  try {
    await storage.open({ clusterId, nodeId, groupId: 'default' });
  } catch (error) {
    if (error instanceof IdentityError && error.owner.clusterId === clusterId) return error.owner.nodeId;
    throw error;
  }
  await storage.close();
  return nodeId;
}
