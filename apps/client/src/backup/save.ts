import { stat } from 'node:fs/promises';
import { UsageError } from '@raft/cli/internal';
import { type BackupOptions, RaftError, TimeoutError } from '@raft/core';
import type { KvClient } from '@raft/kv';
import { saveBackup } from '@raft/storage-common';
import type { CommandContext } from '../commands/context.js';
import type { CommonOptions } from '../flags/options.js';
import type { Request } from '../flags/request.js';
import { exitCodes, NotDoneError } from '../output/exit-codes.js';
import { result } from '../output/result.js';
import type { Result } from '../output/result.js';

/** Writes a backup to a file, or to stdout if the file is `-`. */
export async function writeBackup(
  { file, stale }: Extract<Request, { command: 'backup' }>,
  client: KvClient,
  options: CommonOptions,
  { interrupted, progress, stdout, note, warn }: CommandContext,
): Promise<Result> {
  await checkTarget(file);
  let [bytes, totalBytes] = [0, 0];
  const backupOptions: BackupOptions = {
    stale,
    timeoutMs: options.isTimeoutGiven ? options.timeoutMs : undefined,
    // A pipe has no partial file to remove, and a write to it can block, so Ctrl-C keeps its default there.
    signal: file === '-' ? undefined : interrupted?.(),
    onProgress: (latest) => void ({ bytes, totalBytes } = latest),
  };
  const mib = (count: number): string => (count / 2 ** 20).toFixed(1);
  const ticker = setInterval(
    () => progress?.(bytes === 0 ? 'taking a snapshot' : `${mib(bytes)} of ${mib(totalBytes)} MiB`),
    1000,
  );
  try {
    if (file !== '-') {
      const { keptFile } = await saveBackup(client, file, { ...backupOptions, logger: (_level, text) => warn(text) });
      return result(options, `saved ${bytes} bytes to ${file}\n`, { file, bytes, keptFile });
    }
    for await (const chunk of client.backup(backupOptions)) await stdout(chunk);
    return { output: '', exitCode: exitCodes.done };
  } catch (error) {
    if (error instanceof TimeoutError && bytes === 0 && !stale)
      note("if the cluster has lost its quorum, --stale saves one member's state");
    if (error instanceof RaftError) throw error;
    // This includes a pipe whose reader has exited, which is not a failure for other commands.
    throw new NotDoneError(
      `cannot write ${file === '-' ? 'the backup' : file}: ${(error as Error).message}`,
      exitCodes.output,
    );
  } finally {
    clearInterval(ticker);
    progress?.('');
  }
}

async function checkTarget(file: string): Promise<void> {
  if (file === '-' && process.stdout.isTTY)
    throw new UsageError('cannot write a backup to a terminal; redirect the output, or name a file');
  if (file !== '-' && (await stat(file).catch(() => undefined))?.isFile() === false)
    throw new UsageError(`cannot write a backup to ${file}: not a regular file; use - to write to a pipe`);
}
