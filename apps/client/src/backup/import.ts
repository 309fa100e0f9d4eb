import { RaftError, TimeoutError } from '@raft/core';
import type { KvClient } from '@raft/kv';
import { UsageError } from '@raft/cli/internal';
import type { CommandContext } from '../commands/context.js';
import type { CommonOptions } from '../flags/options.js';
import type { Request } from '../flags/request.js';
import { openInput, stopSoonAfter, writeTimeoutMs } from '../input/import.js';
import { InputError } from '../input/text.js';
import { exitCodeOf, exitCodes, NotDoneError } from '../output/exit-codes.js';
import { result } from '../output/result.js';
import type { Result } from '../output/result.js';
import { batchesOf } from './batches.js';
import { Outcomes } from './outcomes.js';
import type { Outcome } from './outcomes.js';
import { EntryReader, IncompleteError } from './reader.js';

/**
 * Imports entries in batches. An interrupt ends the import after the writes in flight. An error says which entries were
 * written, and how to resume.
 */
export async function importStore(
  { file, fromLine }: Extract<Request, { command: 'import' }>,
  client: Pick<KvClient, 'set' | 'delete'>,
  options: CommonOptions,
  { interrupted, progress, note }: Partial<CommandContext>,
): Promise<Result> {
  const signal = interrupted?.();
  const input = await openInput('import needs input: name a file', file, signal);
  const reader = new EntryReader(fromLine, options.encoding);
  const outcomes = new Outcomes();
  const timeoutMs = options.isTimeoutGiven ? options.timeoutMs : writeTimeoutMs;
  const callOptions = { timeoutMs, signal: stopSoonAfter(signal) };
  let count = 0;
  const ticker = setInterval(() => progress?.(`${count} entries${input.share()}`), 1000);
  try {
    for await (const batch of batchesOf(reader.read(input.chunks))) {
      const settled = await Promise.allSettled(
        batch.map(async ({ key, value, ttlMs }) => {
          if (signal?.aborted === true) throw new NotDoneError('interrupted', exitCodes.failed);
          if (value === undefined) return client.delete(key, callOptions);
          return client.set(key, value, ttlMs === undefined ? callOptions : { ...callOptions, ttlMs });
        }),
      );
      batch.forEach((entry, at) => outcomes.add(entry, outcomeOf(settled[at]!)));
      const failure = settled.find((one) => one.status === 'rejected');
      if (failure !== undefined) throw failure.reason;
      count += batch.length;
    }
  } catch (error) {
    throw explain(error, { reader, outcomes, fromLine, isFile: input.isFile, isInterrupted: signal?.aborted === true });
  } finally {
    clearInterval(ticker);
  }
  const { omitted } = reader;
  if (omitted > 0) note?.(`left out ${omitted} ${omitted === 1 ? 'key' : 'keys'} with a TTL or a lease`);
  return result(options, `imported ${count} entries\n`, { entries: count, omitted: omitted > 0 ? omitted : undefined });
}

function outcomeOf(write: PromiseSettledResult<unknown>): Outcome {
  if (write.status === 'fulfilled') return 'written';
  return (exitCodeOf(write.reason) ?? exitCodes.unknown) === exitCodes.unknown ? 'unknown' : 'not written';
}

interface StoppedImport {
  readonly reader: EntryReader;
  readonly outcomes: Outcomes;
  readonly fromLine: number;
  readonly isFile: boolean;
  readonly isInterrupted: boolean;
}

/** Adds to an error what was written and how to resume. */
function explain(error: unknown, { reader, outcomes, fromLine, isFile, isInterrupted }: StoppedImport): unknown {
  const { line, number } = outcomes.firstMissing ?? reader.position;
  const where = reader.sharesLines ? `entry ${number} on line ${line}` : `line ${line}`;
  const written = outcomes.describe(reader.sharesLines ? 'number' : 'line', fromLine);
  // Resuming writes some entries again, which is safe because it keeps their order. A pipe from a new export has
  // different lines, so skipping any of them would lose keys.
  const resumeLine = Math.max(line, fromLine);
  const resume = `resume with --from-line ${resumeLine}${isFile ? '' : ' only if the earlier lines are the same'}`;
  const report = resumeLine === 1 ? written : `${written}; ${resume}`;
  const maybeDone = outcomes.hasUnknown;
  if (isInterrupted) {
    return new NotDoneError(`interrupted (${report})`, maybeDone ? exitCodes.unknown : exitCodes.failed);
  }
  if (error instanceof IncompleteError) return new NotDoneError(`${error.message} (${written})`, exitCodes.failed);
  if (error instanceof InputError) {
    const advice = resumeLine === 1 ? '' : `; after you fix it, ${resume}`;
    return new UsageError(`${where} ${error.message} (${written}${advice})`);
  }
  if (error instanceof UsageError) return new UsageError(`${error.message} (${written})`);
  if (!(error instanceof RaftError)) return error;
  // The cause comes last, because the caller replaces the reason of a timeout with its own diagnosis.
  const message = `stopped at ${where} (${report}): ${error.message}`;
  if (error instanceof TimeoutError && !maybeDone) {
    return new TimeoutError(message, { cause: error, reason: error.reason ?? error.message });
  }
  return new RaftError(error.code, message, { cause: error, maybeDone });
}
