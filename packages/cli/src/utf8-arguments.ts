import { isUtf8 } from 'node:buffer';
import { readFileSync } from 'node:fs';
import type { Environment } from './flags/command-line.js';
import { UsageError } from './usage-error.js';
import { variables } from './variables.js';

/**
 * Throws a {@link UsageError} if an argument or one of our environment variables was not valid UTF-8. Node.js replaces
 * invalid bytes with U+FFFD, so two different Latin-1 keys or paths would silently become the same one. `fix` is the
 * advice for an argument.
 */
export function requireUtf8(args: readonly string[], env: Environment, fix = 'convert it to UTF-8'): void {
  const arg = args.find((text) => wasReplaced(text, 'cmdline', env));
  if (arg !== undefined) {
    const shown = JSON.stringify(arg.length > 60 ? `${arg.slice(0, 60)}...` : arg);
    throw new UsageError(`argument ${shown} is not valid UTF-8, or contains U+FFFD in place of invalid bytes; ${fix}`);
  }
  // The value is not shown, because it may be a secret.
  const name = invalidVariables(env).find((one) => one.startsWith('RAFT_') && variables.includes(one.slice(5)));
  if (name !== undefined) throw new UsageError(`${name} is not valid UTF-8; convert it to UTF-8`);
}

/** Returns the names of the environment variables that were not valid UTF-8. */
export function invalidVariables(env: Environment): string[] {
  return Object.keys(env).filter((name) => wasReplaced(`${name}=${env[name]}`, 'environ', env));
}

/** Whether the text contains a U+FFFD that the user may not have typed. Only Linux shows the original bytes. */
function wasReplaced(text: string, file: 'cmdline' | 'environ', env: Environment): boolean {
  if (!text.includes('\ufffd')) return false;
  // npx and pnpm run on Node.js too, so they have already replaced the bytes before they start this process.
  if (env['npm_config_user_agent'] !== undefined) return true;
  try {
    const entries = readFileSync(`/proc/self/${file}`, 'latin1').split('\0');
    const sources = entries.map((entry) => Buffer.from(entry, 'latin1')).filter((bytes) => bytes.toString() === text);
    // Text from the prompt has no source here.
    return sources.length === 0 || !sources.every((bytes) => isUtf8(bytes));
  } catch {
    return true;
  }
}
