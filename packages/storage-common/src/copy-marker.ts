import { createHash } from 'node:crypto';
import { StorageError } from '@raft/core';
import type { StorageIdentity } from '@raft/core';

/**
 * The name of the empty file that `Storage.markAsCopy` creates in the data directory. It depends on the cluster id, so
 * the marker has no effect after a recovery.
 */
export function copyMarkerName({ clusterId, nodeId }: Pick<StorageIdentity, 'clusterId' | 'nodeId'>): string {
  const hash = createHash('sha256').update(JSON.stringify([clusterId, nodeId]));
  return `COPY-${hash.digest('hex').slice(0, 8)}`;
}

export class MarkedAsCopyError extends StorageError {
  constructor(directory: string, identity: StorageIdentity) {
    super(
      'RAFT_STORAGE_IDENTITY',
      `cannot open ${directory}: it is a copy of the data of node ${identity.nodeId}, which was found running elsewhere, so it may lack acknowledged writes. ` +
        'To add this machine, start it as a new member with an empty directory. ' +
        'If this is the only data left, run "raft-server storage recover" on it. ' +
        `Delete its file ${copyMarkerName(identity)} only if it has the node's latest data and the other process will never run again`,
    );
    this.name = 'StorageError';
  }
}
