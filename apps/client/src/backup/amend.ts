import { UsageError } from '@raft/cli/internal';
import { RaftError } from '@raft/core';
import { amendBackup } from '@raft/core/internal';
import { saveBackup } from '@raft/storage-common';
import type { CommonOptions } from '../flags/options.js';
import type { Request } from '../flags/request.js';
import { chunksOf } from '../input/file.js';
import { exitCodes, NotDoneError } from '../output/exit-codes.js';
import { result } from '../output/result.js';
import type { Result } from '../output/result.js';

/** Writes a copy of a backup that lists its release's tables. The original stays, so a wrong list can be corrected. */
export async function writeAmendedBackup(
  { file, tables }: Extract<Request, { command: 'amend-backup' }>,
  options: Pick<CommonOptions, 'output'>,
): Promise<Result> {
  const copy = `${file}.amended`;
  try {
    const { bytes, keptFile } = await saveBackup(
      { backup: () => amendBackup(() => chunksOf(file, file, {}), tables) },
      copy,
    );
    return result(options, `saved ${bytes} bytes to ${copy}\n`, { file: copy, bytes, keptFile });
  } catch (error) {
    if (error instanceof RaftError || error instanceof UsageError) throw error;
    throw new NotDoneError(`cannot write ${copy}: ${(error as Error).message}`, exitCodes.output);
  }
}
