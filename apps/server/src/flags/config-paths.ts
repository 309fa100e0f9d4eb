import { existsSync, realpathSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { plainValue } from '@raft/cli/internal';
import { hasData } from '../node/earlier-data.js';
import { UsageError } from '../usage-error.js';
import { isRelativePath } from './config-file.js';

/**
 * Returns the setting `name` of the config file `file`, with a relative path resolved from that file's directory.
 * Throws {@link UsageError} if the path also leads to other data from the working directory. The server may have been
 * using that data, and would start empty or outdated without it.
 */
export async function resolveConfigPath(name: string, text: string, file: string, source: string): Promise<string> {
  if (!isRelativePath(name, text)) return text;
  if (/^\/(dev\/(stdin$|fd\/)|proc\/)/.test(file)) {
    throw new UsageError(
      `${source} is a relative path, but the configuration is not in a directory; use the full path`,
    );
  }
  const path = resolve(realpathSync(dirname(file)), plainValue(text));
  for (const other of new Set([resolve(plainValue(text)), resolve(text)])) {
    const isUsed = name === 'data' ? await hasData(other) : existsSync(other);
    if (!isUsed || (existsSync(path) && realpathSync(path) === realpathSync(other))) continue;
    throw new UsageError(
      `${source} is relative to that file, so it means ${path}, but ${other} ${name === 'data' ? 'has data' : 'exists'}; write the full path of the one to use`,
    );
  }
  return path;
}
