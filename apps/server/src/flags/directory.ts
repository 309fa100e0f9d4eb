import { existsSync } from 'node:fs';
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
  /** A warning to show to the user. */
  readonly note: string | undefined;
}

/**
 * Resolves the `--data` directory, or returns undefined without that flag. Earlier versions took the value literally,
 * including quotes, a line ending or `~`, so the literal path is used if it is the only one with data. Throws
 * {@link UsageError} if both paths have data, or if the path contains an unexpanded variable or `~user`.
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
        `${name}: found data in both ${meant} and the literal path ${odd}; move the outdated directory away`,
      );
    }
    const note = `${name} resolves to ${meant}, but the data is in the literal path ${odd}, which is used instead; stop the server and move the data`;
    return { directory: literal, note };
  }
  const [, path, left] = /^(.*?(^~[^/]*|\$\w+|\$\{\w+\})[^/]*)/.exec(directory) ?? [];
  if (path !== undefined && !existsSync(path)) {
    throw new UsageError(`${name}: ${directory} contains ${left}, which was not expanded; use the full path`);
  }
  return { directory, note: undefined };
}
