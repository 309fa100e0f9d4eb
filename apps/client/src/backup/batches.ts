import { UsageError } from '@raft/cli';
import { exitCodes, NotDoneError } from '../output/exit-codes.js';
import { LineError, linesOf } from './lines.js';
import { readLine } from './record.js';
import type { Entry } from './record.js';

/** Maximum entries and approximate maximum bytes per batch. */
export const maxBatchEntries = 512;
const maxBytes = 4 * 1024 * 1024;

interface NumberedEntry extends Entry {
  /** The 1-based line number. */
  readonly line: number;
}

/**
 * Yields the entries of an export in batches. A batch never contains a key twice, because concurrent writes may be
 * applied in any order. On an invalid line, yields the preceding entries and then throws a {@link UsageError} that
 * names the line.
 */
export async function* batchesOf(
  chunks: AsyncIterable<Uint8Array>,
  fromLine: number,
): AsyncGenerator<readonly NumberedEntry[], void, void> {
  let batch: NumberedEntry[] = [];
  let bytes = 0;
  const keys = new Set<string>();
  let failure: Error | undefined;
  const entries = entriesOf(chunks, fromLine);
  for (;;) {
    const next = await entries.next().catch((error: Error) => void (failure = error));
    const entry = next?.value;
    const key = entry === undefined ? '' : Buffer.from(entry.key).toString('latin1');
    if (entry === undefined || batch.length === maxBatchEntries || bytes >= maxBytes || keys.has(key)) {
      if (batch.length > 0) yield batch;
      if (failure !== undefined) throw failure;
      if (entry === undefined) return;
      batch = [];
      bytes = 0;
      keys.clear();
    }
    batch.push(entry);
    keys.add(key);
    bytes += entry.key.length + (entry.value?.length ?? 0);
  }
}

async function* entriesOf(
  chunks: AsyncIterable<Uint8Array>,
  fromLine: number,
): AsyncGenerator<NumberedEntry, void, void> {
  let line = 1;
  let hasEnd = true;
  try {
    for await (const text of linesOf(chunks)) {
      // Always parse the first line: it determines whether a trailer is required.
      if ((line === 1 || line >= fromLine) && text.trim() !== '') {
        const entry = readLine(text);
        if (entry === 'begin' || entry === 'end') hasEnd = entry === 'end';
        else if (line >= fromLine) yield { ...entry, line };
      }
      line += 1;
    }
  } catch (error) {
    if (!(error instanceof LineError)) throw error;
    throw new UsageError(`line ${line} ${error.message}; resume with --from-line ${line}`);
  }
  if (hasEnd) return;
  throw new NotDoneError(
    'the export is incomplete: its end marker is missing. The entries read so far were imported',
    exitCodes.failed,
  );
}
