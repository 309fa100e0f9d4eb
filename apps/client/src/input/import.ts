// What `import` and `call --lines` share.
import { stat } from 'node:fs/promises';
import { fileKindOf } from '@raft/core/internal';
import { UsageError } from '@raft/cli/internal';
import { chunksOf } from './file.js';

/** Default write timeout, long enough for an import to survive an election. */
export const writeTimeoutMs = 60_000;
/** How long an interrupt waits for the writes in flight. Aborting them immediately would leave their outcome unknown. */
const interruptGraceMs = 1000;

/** Returns the signal for the writes of an import that `interrupt` ends. */
export function stopSoonAfter(interrupt: AbortSignal | undefined): AbortSignal {
  const writes = new AbortController();
  interrupt?.addEventListener('abort', () => void setTimeout(() => writes.abort(), interruptGraceMs).unref());
  return writes.signal;
}

interface Input {
  readonly chunks: AsyncIterable<Uint8Array>;
  /** Whether the input is a regular file, which a second run reads with the same lines. */
  readonly isFile: boolean;
  /** Returns how much of the file has been read, for display. */
  share(): string;
}

/** `usage` tells how to name a file. */
export async function openInput(usage: string, file: string, signal: AbortSignal | undefined): Promise<Input> {
  const isStdin = file === '-';
  if (isStdin && process.stdin.isTTY) {
    throw new UsageError(`${usage}, or pipe it to stdin`);
  }
  // If this fails, so does the read, which reports the error.
  const stats = isStdin ? undefined : await stat(file).catch(() => undefined);
  const size = stats?.size ?? 0;
  let read = 0;
  async function* chunks(): AsyncGenerator<Uint8Array, void, void> {
    for await (const chunk of chunksOf(file, isStdin ? 'stdin' : file, { signal })) {
      if (read === 0) rejectOtherFormats(chunk);
      read += chunk.length;
      yield chunk;
    }
  }
  return {
    chunks: chunks(),
    isFile: stats?.isFile() === true,
    share: () => (size === 0 ? '' : `, ${Math.floor((100 * read) / size)} % of the file`),
  };
}

function rejectOtherFormats(start: Uint8Array): void {
  const kind = fileKindOf(start);
  if (kind === undefined || kind === 'JSON') return;
  throw new UsageError(
    kind === 'backup'
      ? 'cannot import a backup; start a new cluster from it with raft-server --restore-from'
      : `the input is compressed with ${kind}; decompress it first`,
  );
}
