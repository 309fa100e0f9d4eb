import { UsageError } from '@raft/cli';
import { startCommand } from '@raft/cli/internal';
import { excerpt } from '../encoding.js';

export interface QueryRequest {
  readonly name: string;
  readonly args: readonly unknown[];
}

export const queryDetails: string =
  'An argument is JSON if it parses as JSON, and otherwise text: ada and 007 are strings, but 42 is a number. ' +
  'To pass it as a string, put it in double quotes, and escape those for the shell. ' +
  'With defineObjects, the first argument is the key. The definition must use the default codec or structuredCodec.';

/** Throws {@link UsageError}. */
export function readQuery([name, ...words]: readonly string[]): QueryRequest {
  if (name) return { name, args: words.map(parseArgument) };
  throw new UsageError(`query needs a name: ${startCommand('raft-client')} query NAME [ARGUMENT …]`);
}

function parseArgument(word: string): unknown {
  const invalid = (problem: string): UsageError =>
    new UsageError(`the argument ${excerpt(word)} ${problem}; to pass text, write a JSON string, such as '"text"'`);
  let value: unknown;
  try {
    value = JSON.parse(word);
  } catch {
    // The shell has often removed the inner quotes. As text, such an argument would silently match nothing.
    if (/^\s*["[{]/.test(word)) throw invalid('is not valid JSON');
    return word;
  }
  // Rounding a long id would select another record.
  if (typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER)
    throw invalid('is too large for an exact number');
  return value;
}
