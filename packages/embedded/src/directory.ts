import { existsSync, readdirSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { InvalidArgumentError } from '@raft/core';
import type { Logger } from '@raft/core';

/**
 * Expands a leading `~`, because unit files and `.env` files do not. Earlier versions took it literally, so the literal
 * path is used if it is the only one with data. Throws {@link InvalidArgumentError} if both have data, and for `~user`.
 */
export function expandDirectory(literal: string, logger: Logger): string {
  const [tilde] = /^~[^/]*/.exec(literal) ?? [];
  if (tilde === undefined) return literal;
  if (tilde !== '~') {
    if (existsSync(tilde)) return literal;
    throw new InvalidArgumentError(`invalid directory ${literal}: ${tilde} is not expanded; use the full path`);
  }
  const expanded = join(homedir(), literal.slice(1));
  if (!hasData(literal)) return expanded;
  if (hasData(expanded)) {
    throw new InvalidArgumentError(
      `invalid directory ${literal}: found data in both ${expanded} and ${resolve(literal)}; move the outdated directory away`,
    );
  }
  const message = `directory resolves to ${expanded}, but the data is in ${resolve(literal)}, which is used instead; stop this instance and move the data`;
  /**
   * @event literal_directory The data is in a directory named `~`. Stop the instance, and move the data to the path in
   * the message.
   */
  logger('warn', message, { event: 'literal_directory' });
  return literal;
}

function hasData(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() === true && readdirSync(path).length > 0;
}
