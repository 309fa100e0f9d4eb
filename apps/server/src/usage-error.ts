import { RaftError } from '@raft/core';
import type { OutputError } from '@raft/cli/internal';
import { oneLine } from '@raft/cli/internal';
import { withStartCommand } from './flags/start-command.js';

export { UsageError } from '@raft/cli/internal';

/** Returns one line for stderr: `program: message`, or the JSON that raft-client prints too. */
export function describeError(error: Error, exitCode: number, program: string, asJson: boolean): string {
  const message = oneLine(withStartCommand(error.message));
  if (!asJson) return `${program}: ${message}`;
  const known = [error, error.cause].find((each) => each instanceof RaftError);
  return JSON.stringify({ error: { code: known?.code ?? null, message, exitCode } });
}

/** Reports a failed write to stdout, unless the reader closed the pipe (as `head` does). Returns the exit code. */
export function reportLostOutput(error: OutputError, program: string, asJson = false): number {
  if (!error.isReaderGone) process.stderr.write(`${describeError(error, exitCodes.failed, program, asJson)}\n`);
  return exitCodes.failed;
}

export const exitCodes = {
  done: 0,
  /** The command failed while running. */
  failed: 1,
  /** The options or arguments are invalid. */
  usage: 2,
} as const;
