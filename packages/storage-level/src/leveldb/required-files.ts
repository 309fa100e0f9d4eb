import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { RequiredFiles } from '@raft/storage-common';
import { databaseName, superblockName } from '../format/layout.js';
import { currentName, isLog, isManifest, lockName } from './file-names.js';

/**
 * Returns a function that lists the files that an open database writes to. LevelDB does not say which log and manifest
 * it uses. But it numbers its files in ascending order and creates the next before it removes the previous one, so the
 * highest number seen so far must exist.
 */
export function requiredFiles(directory: string): () => Promise<RequiredFiles> {
  let newest: string[] = [];
  return async () => {
    const names = await readdir(join(directory, databaseName)).catch((error: NodeJS.ErrnoException) => {
      // The caller finds out which of the files are missing.
      if (error.code === 'ENOENT' || error.code === 'ENOTDIR' || error.code === 'ESTALE') return [];
      throw error;
    });
    const candidates = [...newest, ...names];
    newest = [isLog, isManifest].flatMap((isKind) => candidates.filter(isKind).toSorted(byNumber).slice(-1));
    return {
      open: [superblockName, ...[lockName, ...newest].map((name) => join(databaseName, name))],
      closed: [join(databaseName, currentName)],
    };
  };
}

function byNumber(a: string, b: string): number {
  return Number(a.replaceAll(/\D/g, '')) - Number(b.replaceAll(/\D/g, ''));
}
