import { isToken, parseSecrets, plainValue, readTextFile, UsageError } from '@raft/cli';
import type { NamedFile } from '@raft/cli';
import { startCommand } from '@raft/cli/internal';
import type { Environment } from '@raft/cli/internal';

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
