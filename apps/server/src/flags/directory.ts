import { stat } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { custom } from '@raft/cli/internal';
import type { CommandLine, Flag } from '@raft/cli/internal';
import { UsageError } from '../usage-error.js';

/** A flag that names a directory. It expands `~`, because unit files and `.env` files do not. */
export function directory<Default extends string | undefined = undefined>(
  name: string,
  describe: string,
  usual?: Default,
): Flag<string | NoInfer<Default>> {
  const parse = (path: string): string => (/^~(?=$|\/)/.test(path) ? join(homedir(), path.slice(1)) : path);
  return custom(name, describe, parse, { default: usual as Default });
}

const data = directory('data', '');

export interface SettledDirectory {
  readonly directory: string;
  /** A remark for the person who chose the directory. */
  readonly note: string | undefined;
}

/**
 * Chooses the directory of `--data`, or returns undefined without that flag. Earlier versions took the text literally,
 * with its quotes, line ending or `~`, so that directory is used if only it has data. Throws {@link UsageError} if both
 * have data, and for a path with a variable or `~user` that the shell has not expanded.
 */
export async function settleDirectory(
  line: CommandLine,
  hasData: (directory: string) => Promise<boolean>,
): Promise<SettledDirectory | undefined> {
  const [directory, literal, name] = [line.get(data), line.raw(data), line.source(data)];
  if (directory === undefined || literal === undefined) return undefined;
  if (literal !== directory && (await hasData(literal))) {
    const [meant, odd] = [resolve(directory), JSON.stringify(resolve(literal))];
    if (await hasData(directory)) {
      throw new UsageError(
        `${name}: there are data in ${meant} and also in ${odd}, the name to the letter: move away those that are out of date`,
      );
    }
    const note = `${name} means ${meant}, but the data are in ${odd}, the name to the letter, and are used there: stop the server and move them`;
    return { directory: literal, note };
  }
  const [, path, left] = /^(.*?(^~[^/]*|\$\w+|\$\{\w+\})[^/]*)/.exec(directory) ?? [];
  if (path !== undefined && !(await exists(path))) {
    throw new UsageError(`${name}: nothing has replaced ${left} in ${directory}: write the directory in full`);
  }
  return { directory, note: undefined };
}

async function exists(path: string): Promise<boolean> {
  return stat(path).then(
    () => true,
    () => false,
  );
}
