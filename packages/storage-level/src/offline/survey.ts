import { join } from 'node:path';
import type { ClassicLevel } from 'classic-level';
import { StorageError } from '@raft/core';
import type { StorageProblem } from '@raft/core';
import { openSuperblock } from '../disk/superblock-file.js';
import { storageError, withoutAdvice } from '../errors.js';
import { superblockName } from '../format/layout.js';
import type { Superblock } from '../format/superblock.js';
import { findCorruptFiles, mustNotBeOpened, unreadableFile } from '../leveldb/corrupt-files.js';
import type { CorruptFile } from '../leveldb/corrupt-files.js';
import { openCopy } from './copy-database.js';
import { examine } from './examine.js';
import type { Findings } from './examine.js';
import { problem } from './examine-group.js';
import type { Scratch } from './scratch.js';

/** Everything that the offline tools find in a directory. */
export interface Survey {
  /** Undefined if the superblock is missing or corrupt; see `superblockProblem`. */
  readonly superblock: Superblock | undefined;
  readonly superblockProblem: string | undefined;
  /** Superblock corruption that is repaired automatically at startup. */
  readonly superblockRepairs: readonly string[];
  readonly files: readonly CorruptFile[];
  /** The reason LevelDB cannot open the database. If set, `level` is a repaired copy. */
  readonly unopened: string | undefined;
  /** An open copy of the database. */
  readonly level: ClassicLevel<Buffer, Buffer>;
  readonly findings: Findings;
}

export async function survey(path: string, { place }: Scratch): Promise<Survey> {
  const known = await readSuperblock(path);
  const files = await findCorruptFiles(path, known.isMarkCorrupt);
  const { superblock } = known;
  let unopened = files.find(mustNotBeOpened)?.message;
  let level: ClassicLevel<Buffer, Buffer>;
  try {
    level = await openCopy(path, place, unopened !== undefined);
  } catch (error) {
    if (unopened !== undefined) throw error;
    unopened = withoutAdvice(storageError(error, 'open the database'));
    level = await openCopy(path, place, true);
  }
  try {
    return { ...known, files, unopened, level, findings: await examine(level, superblock) };
  } catch (error) {
    await level.close();
    if (unopened !== undefined) throw error;
    unopened = withoutAdvice(storageError(error, 'read the database'));
    level = await openCopy(path, place, true);
    return { ...known, files, unopened, level, findings: await examine(level, superblock) };
  }
}

type KnownSuperblock = Pick<Survey, 'superblock' | 'superblockProblem' | 'superblockRepairs'> & {
  readonly isMarkCorrupt: boolean;
};

async function readSuperblock(path: string): Promise<KnownSuperblock> {
  // Without a superblock, the number of durable writes is unknown, as it is with a corrupt mark.
  const unknown = { superblock: undefined, superblockRepairs: [], isMarkCorrupt: true };
  try {
    const found = await openSuperblock(path, 'read');
    if (!found) return { ...unknown, superblockProblem: `${join(path, superblockName)} is missing` };
    await found.file.close();
    const { superblock, isMarkCorrupt, repairs } = found;
    return { superblock, isMarkCorrupt, superblockRepairs: repairs, superblockProblem: undefined };
  } catch (error) {
    if (!(error instanceof StorageError && error.code === 'RAFT_STORAGE_CORRUPT')) throw error;
    return { ...unknown, superblockProblem: withoutAdvice(error) };
  }
}

export function problemsOf({ superblockProblem, files, unopened, findings }: Survey): StorageProblem[] {
  const problems: StorageProblem[] = [];
  if (superblockProblem) {
    const place = { file: superblockName, offset: 0, entries: undefined };
    problems.push({ kind: 'corrupt', ...place, message: superblockProblem });
  }
  for (const { file, kind, offset, message } of files) {
    problems.push({ kind: kind === 'torn' ? 'torn' : 'corrupt', file, offset, entries: undefined, message });
  }
  if (unopened !== undefined && unreadableFile(files) === undefined) problems.push(problem('corrupt', unopened));
  return [...problems, ...findings.problems];
}
