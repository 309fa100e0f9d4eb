import type { Environment } from './flags/command-line.js';
import { UsageError } from './usage-error.js';
import { variables } from './variables.js';

/**
 * Throws a {@link UsageError} if an argument or one of our environment variables contains U+FFFD. Node.js puts it
 * in place of invalid bytes, so two different Latin-1 keys or paths would silently become the same one. `fix` is the
 * advice for an argument.
 */
export function requireUtf8(args: readonly string[], env: Environment, fix = 'convert it to UTF-8'): void {
  const arg = args.find((text) => text.includes('\ufffd'));
  if (arg !== undefined) {
    const shown = JSON.stringify(arg.length > 60 ? `${arg.slice(0, 60)}...` : arg);
    throw new UsageError(`argument ${shown} is not valid UTF-8, or contains U+FFFD in place of invalid bytes; ${fix}`);
  }
  // The value is not shown, because it may be a secret.
  const name = invalidVariables(env).find((one) => one.startsWith('RAFT_') && variables.includes(one.slice(5)));
  if (name !== undefined) throw new UsageError(`${name} is not valid UTF-8; convert it to UTF-8`);
}

/** Returns the names of the environment variables that contain U+FFFD. */
export function invalidVariables(env: Environment): string[] {
  return Object.keys(env).filter((name) => `${name}=${env[name]}`.includes('\ufffd'));
}
