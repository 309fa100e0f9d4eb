import { exitCodes, NotDoneError } from '../output/exit-codes.js';

/** Turns an error of the file system into a message with an exit code. Returns any other error unchanged. */
export function explainFileError(error: unknown, what: string): unknown {
  const isOfFile = error instanceof Error && 'syscall' in error;
  return isOfFile ? new NotDoneError(`${what}: ${error.message}`, exitCodes.failed) : error;
}
