import { InvalidArgumentError, type LogIndex } from '@raft/core';
import { identifyBackup } from '@raft/storage-common/internal';

/** Throws if `file` is a backup of this cluster from after `index`, such as the one that an operator takes before going back in time. */
export async function refuseNewerBackup(file: string, clusterUuid: string | undefined, index: LogIndex): Promise<void> {
  const stored = await identifyBackup(file);
  if (stored?.index === undefined || stored.clusterUuid !== clusterUuid || stored.index <= index) return;
  throw new InvalidArgumentError(
    `cannot write ${file}: it has a newer backup of this cluster (index ${stored.index} instead of ${index}); choose another file name, or delete that file`,
  );
}
