import { existsSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import type { Logger } from '@raft/core';
import type { KvTokens } from '@raft/kv';
import type { TextFile } from '@raft/cli/internal';
import { readTextFile, startCommand } from '@raft/cli/internal';
import { UsageError } from '../usage-error.js';
import { parseTokens, TokenTable } from './tokens.js';

export interface TokenFile {
  readonly tokens: KvTokens;
  /** Reloads the file if it has changed. A timer calls this every second. */
  poll(): Promise<void>;
  close(): void;
}

/** Polling interval. Polling also detects a retargeted symlink, which is how Kubernetes updates secrets. */
const pollMs = 1000;

/** Loads the `--auth-tokens` file and reloads it whenever it changes. Throws {@link UsageError}. */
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
  /** The failure already logged for the current version of the file. */
  let failure: string | undefined;
  if (load() === 0)
    throw new UsageError(`${source} contains no tokens; create one with ${startCommand('raft-server')} token`);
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
      /** @event tokens_empty The token file is empty, so all clients are rejected. */
      if (tokens > 0) logger('info', `reloaded ${path}`, { tokens });
      else
        logger('warn', `${source} no longer contains any tokens: all clients will be rejected`, {
          event: 'tokens_empty',
        });
    } catch (error) {
      // Keep the old tokens, so that an invalid file does not lock everyone out. Retry on the next poll, because a fix
      // with chmod does not change the file's version.
      const reason = error instanceof Error ? error.message : String(error);
      /**
       * @event tokens_reload_failed The new token file is invalid, so the previous tokens remain in use. Fix the file
       * before you restart.
       */
      if (reason !== failure)
        logger('error', `${reason}; keeping the previous tokens`, { event: 'tokens_reload_failed', error });
      failure = reason;
    }
  };
  const timer = setInterval(() => void poll(), pollMs).unref();
  return { tokens: table.find, poll, close: () => clearInterval(timer) };
}

/** Returns a value that changes whenever the file does. It is constant for a pipe, which cannot be reread. */
async function versionOf(path: string): Promise<string> {
  return stat(path, { bigint: true }).then(
    (state) => (state.isFIFO() ? 'pipe' : `${state.ino} ${state.size} ${state.mtimeNs}`),
    () => 'missing',
  );
}

/**
 * Throws {@link UsageError}. The error includes the path only if the file exists, because an operator may have passed
 * the secret itself as the path.
 */
export function readSecretFile(path: string, flag: string): TextFile {
  try {
    return readTextFile(path, `${flag} ${path}`);
  } catch (error) {
    if (error instanceof UsageError) throw error;
    if (!existsSync(path)) {
      throw new UsageError(`${flag}: file does not exist; pass a file name, not the secret itself`);
    }
    const { code } = error as NodeJS.ErrnoException;
    const advice = code === 'EISDIR' ? 'pass a file, not a directory' : "check the file's permissions";
    throw new UsageError(`cannot read ${flag} ${path} (${code}); ${advice}`);
  }
}
