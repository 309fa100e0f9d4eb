import { RaftError } from '@raft/core';
import { UsageError } from '@raft/cli/internal';
import type { Connection } from '../connection/connections.js';
import type { CallLinesRequest } from '../flags/call-request.js';
import type { CommonOptions } from '../flags/options.js';
import { openInput, stopSoonAfter, writeTimeoutMs } from '../input/import.js';
import { arrayAdvice, LineReader } from '../input/lines.js';
import type { Batch } from '../input/lines.js';
import { InputError } from '../input/text.js';
import { exitCodeOf, exitCodes, NotDoneError, withContext } from '../output/exit-codes.js';
import { result } from '../output/result.js';
import type { Result } from '../output/result.js';
import { describeResult, propose } from './call.js';
import type { CommandContext } from './context.js';

/** Sends one batch at a time, so that after a failure, the applied lines are a prefix of the input. */
export async function callWithLines(
  { name, args, file, batch: maxLines, skip }: CallLinesRequest,
  connection: Connection,
  options: CommonOptions,
  { interrupted, progress, stdout, warn }: Pick<CommandContext, 'interrupted' | 'progress' | 'stdout' | 'warn'>,
): Promise<Result> {
  const signal = interrupted?.();
  const input = await openInput('call --lines needs input: pass --file FILE', file, signal);
  const reader = new LineReader(skip, maxLines);
  const timeoutMs = options.isTimeoutGiven ? options.timeoutMs : writeTimeoutMs;
  const callOptions = { timeoutMs, signal: stopSoonAfter(signal) };
  const state: Progress = { skip, skipped: skip, lines: 0, pending: undefined };
  let calls = 0;
  let warnOnce = (text: string): void => {
    warn(text);
    warnOnce = () => {};
  };
  /** If a rejected call has changed nothing, its halves are sent again until one line is left. */
  async function send(batch: Batch): Promise<void> {
    signal?.throwIfAborted();
    state.pending = batch;
    let response: Uint8Array | undefined;
    try {
      response = await propose({ name, args: [...args, batch.values] }, connection.app(), callOptions);
    } catch (error) {
      const isRejected = error instanceof RaftError && error.code === 'RAFT_COMMAND_REJECTED';
      if (!isRejected || error.maybeDone || batch.lines.length === 1) throw error;
      state.pending = undefined;
      for (const half of halvesOf(batch)) await send(half);
      return;
    }
    state.pending = undefined;
    state.skip = batch.lines.at(-1)!;
    state.lines += batch.lines.length;
    calls++;
    const text = describeResult(response, options, warnOnce);
    if (text !== undefined) await stdout(text);
  }
  const ticker = setInterval(() => progress?.(`${state.lines} lines${input.share()}`), 1000);
  try {
    for await (const batch of reader.batches(input.chunks)) await send(batch);
  } catch (error) {
    throw explain(error, state, reader.line, signal?.aborted === true);
  } finally {
    clearInterval(ticker);
  }
  if (reader.isEmpty) {
    const advice = file === '-' ? '; to read a file instead of stdin, pass --file FILE' : '';
    throw new UsageError(`the input is empty: the export that wrote it may have failed${advice}`);
  }
  if (skip >= reader.line)
    throw new UsageError(`--skip ${skip} is beyond the input, which has ${plural(reader.line - 1, 'line')}`);
  const { lines } = state;
  return result(options, `applied ${plural(lines, 'line')} in ${plural(calls, 'call')}\n`, { lines, calls });
}

interface Progress {
  /** The `--skip` with which to continue. */
  skip: number;
  /** The `--skip` of this run. */
  readonly skipped: number;
  /** The number of lines that this run has applied. */
  lines: number;
  /** The batch whose call has not succeeded. */
  pending: Batch | undefined;
}

function halvesOf({ values, lines }: Batch): Batch[] {
  const middle = Math.ceil(lines.length / 2);
  return [
    { values: values.slice(0, middle), lines: lines.slice(0, middle) },
    { values: values.slice(middle), lines: lines.slice(middle) },
  ];
}

const plural = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`;

/** Adds to an error where the import stopped, and how to continue. */
function explain(
  failure: unknown,
  { skip, skipped, lines, pending }: Progress,
  line: number,
  isInterrupted: boolean,
): unknown {
  let error = failure instanceof InputError ? new UsageError(`line ${line} ${failure.message}`) : failure;
  const isUnknown = pending !== undefined && exitCodeOf(error) === exitCodes.unknown;
  const wasCutShort = pending === undefined || (error instanceof RaftError && error.code === 'RAFT_ABORTED');
  if (isInterrupted && wasCutShort && !isUnknown) error = new NotDoneError('interrupted', exitCodes.failed);
  if (exitCodeOf(error) === undefined) return error;

  const applied = `applied ${plural(lines, 'line')}${skipped > 0 ? ` after skipping ${skipped}` : ''}`;
  // A rejected command may have changed something, unless it logs rows.
  const advice =
    skip === 0 ? `nothing was applied${pending ? ' before' : ''}` : `${applied}; continue with --skip ${skip}`;
  if (pending === undefined) return withContext(error as Error, `stopped (${advice})`, { skip });
  const [first, last] = [pending.lines[0]!, pending.lines.at(-1)!];
  const range = first === last ? `line ${first}` : `lines ${first}-${last}`;
  if (isUnknown) {
    const choice = `if that call was applied, continue with --skip ${last}, and otherwise with --skip ${skip}`;
    return withContext(error as Error, `${range} in doubt (${applied} before; ${choice})`, {
      skip,
      inDoubt: { first, last },
    });
  }
  const isRefused = error instanceof RaftError && /^RAFT_(COMMAND_REJECTED|INVALID_ARGUMENT)$/.test(error.code);
  if (isRefused && last === 1 && Array.isArray(pending.values[0])) (error as Error).message += arrayAdvice;
  return withContext(error as Error, `stopped at ${range}${linesOfKey(error, pending)} (${advice})`, { skip });
}

/** A constraint names the key of its row, which is usually the `key` of a line. */
function linesOfKey(error: unknown, { values, lines }: Batch): string {
  const keyOf = (value: unknown): unknown => (value as { key?: unknown } | null | undefined)?.key;
  const key = keyOf((error as Error).cause);
  const found = key === undefined || lines.length === 1 ? [] : lines.filter((_, at) => keyOf(values[at]) === key);
  return found.length === 0 ? '' : `, because of line ${found.slice(0, 2).join(' or ')}`;
}
