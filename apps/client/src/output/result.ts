import { exitCodes } from './exit-codes.js';
import type { CommonOptions } from '../flags/options.js';

/** The output for stdout, and the exit code. */
export interface Result {
  readonly output: string | Uint8Array;
  readonly exitCode: number;
}

/** The result of a command that has already printed everything. */
export const noOutput: Result = { output: '', exitCode: exitCodes.done };

export function result(
  { output }: Pick<CommonOptions, 'output'>,
  text: string | Uint8Array,
  json: unknown,
  exitCode: number = exitCodes.done,
): Result {
  return { output: output === 'json' ? `${JSON.stringify(json)}\n` : text, exitCode };
}
