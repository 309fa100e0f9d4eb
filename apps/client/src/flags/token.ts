import { existsSync, statSync } from 'node:fs';
import { isToken, parseSecrets, plainValue, readTextFile, startCommand, UsageError } from '@raft/cli/internal';
import type { Environment, NamedFile } from '@raft/cli/internal';

/**
 * Returns the token from `--token-file` or RAFT_TOKEN. There is no flag for the token itself, because command lines are
 * visible to all local users. Throws a {@link UsageError} that never includes the token.
 */
export function readToken(file: NamedFile | undefined, env: Environment): string | undefined {
  const name = file?.name ?? 'RAFT_TOKEN';
  const text = file === undefined ? env['RAFT_TOKEN'] : readFile(file.path, name);
  const token = text === undefined ? undefined : plainValue(text);
  if (token === undefined || isToken(token)) return token;
  throw new UsageError(
    `${name} does not contain a valid token: expected one word, as printed by ${startCommand('raft-server token')}`,
  );
}

/** Returns a function that reads the token again. If the file is unusable, it reports that once and returns undefined. */
export function tokenReloader(file: NamedFile | undefined, note: (text: string) => void): () => string | undefined {
  // A pipe can be read only once, and opening it again could block forever.
  if (file === undefined || !existsSync(file.path) || !statSync(file.path).isFile()) return () => undefined;
  let reported: string | undefined;
  return () => {
    try {
      const token = readToken(file, {});
      reported = undefined;
      return token;
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      if (error.message !== reported) note(`cannot reload the token: ${error.message}`);
      reported = error.message;
      return undefined;
    }
  };
}

function readFile(file: string, name: string): string {
  try {
    return parseSecrets(readTextFile(file, name).text, name).join('\n');
  } catch (error) {
    if (error instanceof UsageError) throw error;
    const { code } = error as NodeJS.ErrnoException;
    const reason = code === 'ENOENT' ? 'file does not exist' : `cannot read the file (${code})`;
    throw new UsageError(`${name}: ${reason}; pass the name of the file that contains the token`);
  }
}
