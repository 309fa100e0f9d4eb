import { createReadStream, statSync } from 'node:fs';
import { RaftError, TimeoutError } from '@raft/core';
import type { KvClient } from '@raft/kv';
import { UsageError } from '@raft/cli';
import type { CommonOptions } from '../flags/options.js';
import type { Request } from '../flags/request.js';
import { exitCodes, NotDoneError } from '../output/exit-codes.js';
import { result } from '../output/result.js';
import type { Result } from '../output/result.js';
import { batchesOf } from './batches.js';

/** Default write timeout, long enough for an import to survive an election. */
const writeTimeoutMs = 60_000;

interface ImportContext {
  /** Ends the import after the writes in flight. */
  interrupted?(): AbortSignal;
  progress?(line: string): void;
}

/** Imports an export in batches. Errors include the line number to resume from. */
export async function importStore(
  { file, fromLine }: Extract<Request, { command: 'import' }>,
  client: Pick<KvClient, 'set' | 'delete'>,
  options: CommonOptions,
  { interrupted, progress }: ImportContext,
): Promise<Result> {
  const signal = interrupted?.();
  const input = openInput(file, signal);
  const callOptions = { timeoutMs: options.isTimeoutGiven ? options.timeoutMs : writeTimeoutMs, signal };
  let count = 0;
  let nextLine = fromLine;
  const ticker = setInterval(() => progress?.(`${count} entries${input.share()}`), 1000);
  try {
    for await (const batch of batchesOf(input.chunks, fromLine)) {
      const writes = batch.map(async ({ key, value }) =>
        value === undefined ? client.delete(key, callOptions) : client.set(key, value, callOptions),
      );
      const outcomes = await Promise.allSettled(writes);
      const failed = outcomes.findIndex(({ status }) => status === 'rejected');
      nextLine = batch.at(failed)?.line ?? nextLine;
      if (failed >= 0) throw atLine(nextLine, (outcomes[failed] as PromiseRejectedResult).reason);
      nextLine += 1;
      count += batch.length;
    }
  } catch (error) {
    if (signal?.aborted !== true) throw error;
    throw new NotDoneError(`interrupted; resume with --from-line ${nextLine}`, exitCodes.failed);
  } finally {
    clearInterval(ticker);
  }
  return result(options, `imported ${count} entries\n`, { entries: count });
}

/** Adds the line number to resume from to a write error. */
function atLine(line: number, error: unknown): unknown {
  const where = `stopped at line ${line} (resume with --from-line ${line})`;
  if (error instanceof TimeoutError) {
    return new TimeoutError(`${where}: ${error.message}`, { cause: error, reason: error.reason });
  }
  if (!(error instanceof RaftError)) return error;
  return new RaftError(error.code, `${where}: ${error.message}`, { cause: error, maybeDone: error.maybeDone });
}

interface Input {
  readonly chunks: AsyncIterable<Uint8Array>;
  /** Returns how much of the file has been read, for display. */
  share(): string;
}

function openInput(file: string, signal: AbortSignal | undefined): Input {
  const isStdin = file === '-';
  if (isStdin && process.stdin.isTTY) {
    throw new UsageError('import needs input: pass a file name, or pipe an export to stdin');
  }
  const reject = (error: unknown): never => {
    throw new UsageError(`cannot read ${file} (${(error as NodeJS.ErrnoException).code})`);
  };
  let size = 0;
  try {
    if (!isStdin) ({ size } = statSync(file));
  } catch (error) {
    reject(error);
  }
  const stream = isStdin ? process.stdin : createReadStream(file);
  // Otherwise an interrupt would wait for the next input.
  signal?.addEventListener('abort', () => stream.destroy());
  let read = 0;
  async function* chunks(): AsyncGenerator<Uint8Array, void, void> {
    try {
      for await (const chunk of stream as AsyncIterable<Uint8Array>) {
        read += chunk.length;
        yield chunk;
      }
    } catch (error) {
      reject(error);
    }
  }
  return { chunks: chunks(), share: () => (size === 0 ? '' : `, ${Math.floor((100 * read) / size)} % of the file`) };
}
