import { type FileHandle, open, rename, rm, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { UsageError } from '@raft/cli';
import { RaftError } from '@raft/core';
import type { KvClient } from '@raft/kv';
import type { CommonOptions } from '../flags/options.js';
import { exitCodes, NotDoneError } from '../output/exit-codes.js';
import { result } from '../output/result.js';
import type { Result } from '../output/result.js';

interface SaveContext {
  interrupted?(): AbortSignal;
  progress?(line: string): void;
}

/** Saves a backup under a temporary name first, so that a failure leaves an earlier backup at `file` intact. */
export async function saveBackup(
  file: string,
  client: KvClient,
  options: CommonOptions,
  { interrupted, progress }: SaveContext,
): Promise<Result> {
  const existing = await stat(file).catch(() => undefined);
  if (file === '-' || existing?.isFile() === false)
    throw new UsageError(`cannot write a backup to ${file}: not a regular file`);
  const partial = `${file}.${process.pid}.partial`;
  let [bytes, totalBytes] = [0, 0];
  const chunks = client.backup({
    timeoutMs: options.isTimeoutGiven ? options.timeoutMs : undefined,
    signal: interrupted?.(),
    onProgress: (latest) => void ({ bytes, totalBytes } = latest),
  });
  const mib = (count: number): string => (count / 2 ** 20).toFixed(1);
  const ticker = setInterval(
    () => progress?.(bytes === 0 ? 'taking a snapshot' : `${mib(bytes)} of ${mib(totalBytes)} MiB`),
    1000,
  );
  try {
    await synced(await open(partial, 'wx', 0o600), async (handle) => {
      for await (const chunk of chunks) await handle.appendFile(chunk);
    });
    await rename(partial, file);
    // Windows cannot open a directory.
    if (process.platform !== 'win32') await synced(await open(dirname(file)));
  } catch (error) {
    await rm(partial, { force: true }).catch(() => 'the first error is the cause');
    if (error instanceof RaftError) throw error;
    throw new NotDoneError(`cannot write ${file}: ${(error as Error).message}`, exitCodes.output);
  } finally {
    clearInterval(ticker);
    progress?.('');
  }
  return result(options, `saved ${bytes} bytes to ${file}\n`, { file, bytes });
}

async function synced(handle: FileHandle, write?: (handle: FileHandle) => Promise<void>): Promise<void> {
  try {
    await write?.(handle);
    await handle.sync();
  } finally {
    await handle.close();
  }
}
