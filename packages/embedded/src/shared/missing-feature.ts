import { StorageError } from '@raft/core';
import { isDenied, isUnsupported } from '@raft/storage-common/internal';

/** Returns a rejection handler that names the feature if the file system or the runtime does not provide it. */
export function explainMissing(feature: string, path: string): (error: Error) => never {
  return (error) => {
    if (![error, error.cause].some((each) => isUnsupported(each) || isDenied(each))) throw error;
    const message = `cannot use ${path}: shared requires ${feature} (${error.message}); use a local directory that this user owns`;
    throw new StorageError('RAFT_STORAGE_IO', message, { cause: error });
  };
}
