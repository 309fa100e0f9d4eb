import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { StorageError } from '@raft/core';
import type { StorageInspector } from '@raft/core';
import { scratchName } from '@raft/storage-common/internal';
import { detectStorage, inspectableNames, storages } from '../storages.js';
import type { StorageName } from '../storages.js';
import { UsageError } from '../usage-error.js';
import type { StorageOptions } from './options.js';

/**
 * Opens the storage in a directory. Throws {@link UsageError} if it is missing, in use, or belongs to a different
 * backend than requested.
 */
export async function openStorage(
  directory: string,
  { storage, groupId }: Pick<StorageOptions, 'storage' | 'groupId'>,
): Promise<StorageInspector> {
  const name = await kindOf(directory, storage);
  try {
    return await storages[name].inspect!(directory, groupId);
  } catch (error) {
    if (!(error instanceof StorageError) || error.code !== 'RAFT_STORAGE_IN_USE') throw error;
    // Replace the backend's message, whose advice applies only to a server.
    throw new UsageError(`${directory} is in use: stop the server first`, { cause: error });
  }
}

async function kindOf(directory: string, asked: StorageOptions['storage']): Promise<StorageName> {
  let files: string[];
  try {
    files = await readdir(directory);
  } catch (error) {
    throw new UsageError(`not a storage directory: ${directory} ${describeReadError(error as NodeJS.ErrnoException)}`);
  }
  const found = detectStorage(files);
  if (found === undefined) {
    if (files.includes(scratchName))
      throw new UsageError(
        `${directory} was created as a scratch directory; its data is in ${join(directory, scratchName)}`,
      );
    const what = files.length === 0 ? 'is empty' : `contains no ${inspectableNames.join(' or ')} data`;
    throw new UsageError(`not a storage directory: ${directory} ${what}`);
  }
  if (asked === undefined || asked.name === found) return found;
  throw new UsageError(
    `${directory} contains ${found} data, which does not match ${asked.flag} ${asked.name}; omit the option, or set it to ${found}`,
  );
}

function describeReadError({ code }: NodeJS.ErrnoException): string {
  if (code === 'ENOENT') return 'does not exist';
  return code === 'ENOTDIR' ? 'is a file' : `cannot be read (${code})`;
}
