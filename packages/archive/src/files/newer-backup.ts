import { createReadStream } from 'node:fs';
import { InvalidArgumentError, type LogIndex } from '@raft/core';
import { identifyBackup } from '@raft/storage-common/internal';
import { readBackup } from './backup-file.js';

/** A snapshot of the key-value store, which is empty without `joinCluster`, and its index. */
interface Keys {
  readonly index: LogIndex;
  readonly store: readonly Uint8Array[];
}

/** Throws if `file` is a backup of this cluster from after `index`, such as the one that an operator takes before going back in time. */
export async function refuseNewerBackup(
  file: string,
  clusterUuid: string | undefined,
  index: LogIndex,
  keys: Keys,
): Promise<void> {
  const stored = await identifyBackup(file);
  if (stored?.index === undefined || stored.clusterUuid !== clusterUuid) return;
  if (stored.index <= index && !(await hasNewerKeys(file, stored.index, keys))) return;
  throw new InvalidArgumentError(
    `cannot write ${file}: it has a newer backup of this cluster (index ${stored.index} instead of ${stored.index > index ? index : keys.index}); choose another file name, or delete that file`,
  );
}

/** An earlier result of `writeBackup` has a later index than the key-value store too, but it has the same store. */
async function hasNewerKeys(file: string, fileIndex: LogIndex, { index, store }: Keys): Promise<boolean> {
  if (store.length === 0 || fileIndex <= index) return false;
  const chunks: Uint8Array[] = [];
  await readBackup(createReadStream(file), { row() {}, store: (chunk) => void chunks.push(chunk) });
  return !Buffer.concat(chunks).equals(Buffer.concat(store));
}
