import { isToken, parseSecrets, plainValue, readTextFile, UsageError } from '@raft/cli';
import type { NamedFile } from '@raft/cli';
import { startCommand } from '@raft/cli/internal';
import type { Environment } from '@raft/cli/internal';

/**
 * Returns the token in the file of `--token-file`, or in RAFT_TOKEN. It is no flag of its own, because everybody on a
 * machine can read the command lines of its processes. Throws {@link UsageError}, which shows nothing of the token.
 */
export function readToken(file: NamedFile | undefined, env: Environment): string | undefined {
  const name = file?.name ?? 'RAFT_TOKEN';
  const text = file === undefined ? env['RAFT_TOKEN'] : readFile(file.path, name);
  const token = text === undefined ? undefined : plainValue(text);
  if (token === undefined || isToken(token)) return token;
  throw new UsageError(`${name} holds no token: it is one word, as ${startCommand('raft-server token')} prints it`);
}

function readFile(file: string, name: string): string {
  try {
    return parseSecrets(readTextFile(file, name).text, name).join('\n');
  } catch (error) {
    if (error instanceof UsageError) throw error;
    const { code } = error as NodeJS.ErrnoException;
    const reason =
      code === 'ENOENT' ? 'names a file that does not exist' : `names a file that cannot be read (${code})`;
    throw new UsageError(`${name} ${reason}: give the name of the file that holds the token`);
  }
}
