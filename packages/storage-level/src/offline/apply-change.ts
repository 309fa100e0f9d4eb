import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { closeAfter, existingCopyError } from '@raft/storage-common/internal';
import { exists } from '../disk/file-system.js';
import { createSuperblock } from '../disk/superblock-file.js';
import { withContext } from '../errors.js';
import { changeName, databaseName, superblockName } from '../format/layout.js';
import type { StoreRecord } from '../format/records.js';
import { findCorruptFiles } from '../leveldb/corrupt-files.js';
import { changeDirectory } from './change-directory.js';
import { copyFiles, copyTo, databaseFiles } from './copy-database.js';
import { examine } from './examine.js';
import { rewrite } from './rewrite.js';
import type { GroupChange } from './rewrite.js';
import type { Scratch } from './scratch.js';
import type { Survey } from './survey.js';

export interface PlannedChange {
  readonly store: StoreRecord;
  readonly groups: readonly GroupChange[];
  /** LevelDB must repair the database before the change. */
  readonly salvage: boolean;
}

/**
 * Applies the change to a copy of the database, verifies the copy, and swaps it in. First backs up the old files to the
 * directory `copy`. Closes the survey's copy. Throws {@link InvalidArgumentError} if the backup directory exists.
 */
export async function applyChange(
  path: string,
  scratch: Scratch,
  survey: Survey,
  { store, groups, salvage }: PlannedChange,
  copy: string,
): Promise<void> {
  if (await withContext(`access ${copy}`, () => exists(copy))) throw existingCopyError(copy);
  const files = (await databaseFiles(join(path, databaseName))).map((name) => join(databaseName, name));
  const hasSuperblock = await withContext(`inspect ${path}`, () => exists(join(path, superblockName)));
  await copyFiles(path, [...files, ...(hasSuperblock ? [superblockName] : [])], copy);
  await survey.level.close();
  await withContext(`change ${path}`, async () => {
    const made = join(scratch.place, changeName);
    await rm(made, { recursive: true, force: true });
    await mkdir(made, { mode: 0o700 });
    const writesBefore = Math.max(survey.findings.root?.writes ?? 0, survey.superblock?.writes ?? 0);
    const level = await copyTo(path, join(made, databaseName), salvage);
    let writes: number;
    try {
      writes = await rewrite(level, store, writesBefore, groups);
      // LevelDB's repair silently omits what it cannot save.
      const wrong = (await examine(level, undefined)).problems.find(({ kind }) => kind === 'corrupt');
      if (wrong) throw new Error(`the replacement database is corrupt (${wrong.message}), so nothing was changed`);
      // Compact to rewrite the tables uncompressed, because LevelDB's repair compresses them.
      if (salvage) await level.compactRange(Buffer.alloc(0), Buffer.alloc(1, 0xff));
    } finally {
      await level.close();
    }
    // LevelDB does not report a failure to remove an old log. If that log is corrupt, the next startup would reject it.
    const left = (await findCorruptFiles(made, false)).find(({ kind }) => kind !== 'torn');
    if (left)
      throw new Error(
        `an old LevelDB log file could not be removed (${left.message}), so nothing was changed; try again`,
      );
    await writeSuperblock(made, store, writes);
    await changeDirectory(path, made);
  });
}

async function writeSuperblock(directory: string, store: StoreRecord, writes: number): Promise<void> {
  await closeAfter(await createSuperblock(directory, store), async (file) => {
    await file.mark(writes);
    await file.update({ writes });
  });
}
