import { existsSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import type { Logger } from '@raft/core';
import type { KvTokens } from '@raft/kv';
import { readTextFile } from '@raft/cli';
import type { TextFile } from '@raft/cli';
import { startCommand } from '@raft/cli/internal';
import { UsageError } from '../usage-error.js';
import { parseTokens, TokenTable } from './tokens.js';

export interface TokenFile {
  readonly tokens: KvTokens;
  /** Checks the file for a change, as a timer does every second. */
  poll(): Promise<void>;
  close(): void;
}

/** Milliseconds between two looks at the file. Polling also notices a link that leads elsewhere, as in Kubernetes. */
const pollMs = 1000;

/** Reads the file of `--auth-tokens`, and again whenever it changes. Throws {@link UsageError}. */
export async function openTokenFile(path: string, logger: Logger): Promise<TokenFile> {
  const table = new TokenTable();
  const source = `--auth-tokens ${path}`;
  const load = (): number => {
    const entries = parseTokens(readSecretFile(path, '--auth-tokens').text, source);
    table.replace(entries);
    return entries.length;
  };
  let version = await versionOf(path);
  let seen = version;
  /** The reason that was logged for the file as it was seen last. */
  let failure: string | undefined;
  if (load() === 0) throw new UsageError(`${source} has no token: make one with ${startCommand('raft-server')} token`);
  const poll = async (): Promise<void> => {
    const found = await versionOf(path);
    // A file that is rewritten in place is empty or incomplete for a moment, which must not revoke a token.
    const isStable = found === seen;
    seen = found;
    if (!isStable) failure = undefined;
    if (!isStable || found === version) return;
    try {
      const tokens = load();
      version = found;
      if (tokens > 0) logger('info', `read ${path} again`, { tokens });
      else logger('warn', `${source} has no token any more: every client is rejected`);
    } catch (error) {
      // A mistake in the file must not lock everybody out. The next poll tries again, as chmod changes no version.
      const reason = error instanceof Error ? error.message : String(error);
      if (reason !== failure) logger('error', `${reason}; the tokens from before stay valid`);
      failure = reason;
    }
  };
  const timer = setInterval(() => void poll(), pollMs).unref();
  return { tokens: table.find, poll, close: () => clearInterval(timer) };
}

/** Differs after every change of the file. A pipe never changes, as it would be empty when it is read again. */
async function versionOf(path: string): Promise<string> {
  return stat(path, { bigint: true }).then(
    (state) => (state.isFIFO() ? 'pipe' : `${state.ino} ${state.size} ${state.mtimeNs}`),
    () => 'missing',
  );
}

/** Throws {@link UsageError}. It names only a file that exists, as an operator may have put the secret itself there. */
export function readSecretFile(path: string, flag: string): TextFile {
  try {
    return readTextFile(path, `${flag} ${path}`);
  } catch (error) {
    if (error instanceof UsageError) throw error;
    if (!existsSync(path)) {
      throw new UsageError(`${flag} names a file that does not exist: give the name of a file, not the secret itself`);
    }
    const { code } = error as NodeJS.ErrnoException;
    throw new UsageError(`${flag} ${path} cannot be read (${code}): give a file that this user may read`);
  }
}
