import { RaftError, TimeoutError } from '@raft/core';
import { oneLine, OutputError, UsageError } from '@raft/cli/internal';
import { toPlainJson } from '@raft/service/internal';

export const exitCodes = {
  done: 0,
  /** The request failed and definitely did not take effect, or the application's command rejected it. */
  failed: 1,
  /** The command line is invalid. */
  usage: 2,
  /** The outcome is unknown. */
  unknown: 3,
  keyNotFound: 4,
  /** A watch cannot continue without a gap, or an archive lacks a point or a cursor. */
  historyGone: 5,
  /** The result could not be written to stdout. A change may still have taken effect. */
  output: 6,
  /** A transaction ran its `failure` operations, which may have changed keys. */
  comparisonFailed: 7,
  // `lock` passes on the exit code of its command, so its own are ones that commands rarely use, as in timeout(1).
  lockNotAcquired: 124,
  lockLost: 125,
  cannotRun: 126,
  commandNotFound: 127,
} as const;

/** The request completed but had no effect, for example because a compare-and-set failed or the key does not exist. */
export class NotDoneError extends Error {
  override readonly name = 'NotDoneError';
  readonly exitCode: number;

  constructor(message: string, exitCode: number) {
    super(message);
    this.exitCode = exitCode;
  }
}

/** Returns undefined for an unexpected error. */
export function exitCodeOf(error: unknown): number | undefined {
  if (error instanceof NotDoneError) return error.exitCode;
  if (error instanceof UsageError) return exitCodes.usage;
  if (error instanceof OutputError) return exitCodes.output;
  if (!(error instanceof RaftError)) return undefined;
  // A rejection can have `maybeDone`, because the command has run, but its outcome is known.
  if (error.code === 'RAFT_COMMAND_REJECTED') return exitCodes.failed;
  if (error.code === 'RAFT_UNKNOWN_OUTCOME' || error.maybeDone) return exitCodes.unknown;
  if (error.code === 'RAFT_HISTORY_GONE') return exitCodes.historyGone;
  if (error.code === 'RAFT_LEASE_LOST') return exitCodes.lockLost;
  return error.code === 'RAFT_INVALID_ARGUMENT' ? exitCodes.usage : exitCodes.failed;
}

/** Why a request to one of several servers failed. */
export interface ServerFailure {
  readonly error: string;
  /** Present if the request may have taken effect on that server. */
  readonly maybeDone?: true;
}

export function serverFailure(error: unknown): ServerFailure {
  const message = error instanceof Error ? error.message : String(error);
  return exitCodeOf(error) === exitCodes.unknown ? { error: message, maybeDone: true } : { error: message };
}

/** The exit code of a command that has a result or a {@link ServerFailure} for each server. */
export function exitCodeOfServers(results: readonly object[]): number {
  if (results.some((one) => 'maybeDone' in one)) return exitCodes.unknown;
  return results.some((one) => 'error' in one) ? exitCodes.failed : exitCodes.done;
}

const detailsOf = new WeakMap<Error, object>();

/**
 * Adds `details` to the JSON output of an error, and `context` to its message. That goes first, because the reason of a timeout is
 * later replaced with a diagnosis.
 */
export function withContext(error: Error, context: string, details: object): Error {
  detailsOf.set(error, { ...detailsOf.get(error), ...details });
  if (error instanceof TimeoutError) Object.assign(error, { reason: error.reason ?? error.message });
  error.message = `${context}: ${error.message}`;
  return error;
}

/** Returns one line for stderr. */
export function describeError(error: Error, exitCode: number, asJson: boolean): string {
  const message = oneLine(error.message);
  if (!asJson) return `raft-client: ${message}`;
  const code = error instanceof RaftError ? error.code : null;
  return toPlainJson({ error: { code, message, exitCode, ...detailsOf.get(error) } });
}
