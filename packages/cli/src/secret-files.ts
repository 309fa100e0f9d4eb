import { existsSync, statSync } from 'node:fs';
import { shellQuote } from './shell-quote.js';
import type { NamedFile } from './tls-flags.js';
import { UsageError } from './usage-error.js';

/** Returns a warning if a secret file is world-readable. */
export function describeOpenFile({ name, path }: NamedFile): string | undefined {
  // Windows has no Unix permission bits. A missing file is reported by the code that reads it, because an error from
  // `statSync` would include the path, which may be the secret itself.
  const mode = process.platform !== 'win32' && existsSync(path) ? statSync(path).mode : 0;
  if ((mode & 0o004) === 0) return undefined;
  return `${name} ${path} is readable by all users; run chmod 600 ${shellQuote(path)}`;
}

/** Every handshake checks every secret. */
const maxSecrets = 1000;

/** One long word that starts with `#`: either a generated password, or a secret that was commented out. */
const ambiguous = /^#(?=.*[\p{L}\p{N}])\S{15,}$/u;

/**
 * Returns the secrets in a text, one per line. Blank lines and lines that start with `#` are skipped, and `\#` starts a
 * secret with a literal `#`. In the middle of a line, `#` is part of the secret, unlike in `--auth-tokens`.
 *
 * An `ambiguous` line is the secret if the text has no other. Next to another secret, a wrong guess would either
 * admit the holder of a revoked secret or lock out the nodes that still use it, so this throws {@link UsageError}. The
 * error begins with `source` and never quotes the text.
 */
export function parseSecrets(text: string, source: string): string[] {
  const lines = text.split(/\r\n?|\n/).map((line) => line.trim());
  // A line of invisible characters, such as the Ctrl-Z that ends a DOS file, counts as blank.
  const secrets = lines.filter((line) => /[^\p{C}\s]/u.test(line) && (!line.startsWith('#') || ambiguous.test(line)));
  if (secrets.length > maxSecrets) {
    throw new UsageError(`${source} has more than ${maxSecrets} secrets; check that it is the right file`);
  }
  const unclear = lines.findIndex((line) => ambiguous.test(line));
  if (unclear >= 0 && secrets.length > 1) {
    const fix = 'start it with "# " if it is a comment, or with "\\#" if it is a secret';
    throw new UsageError(`${source}: line ${unclear + 1} is ambiguous: it could be a comment or a secret; ${fix}`);
  }
  if (secrets.length === 0 && lines.some((line) => line.startsWith('#'))) {
    throw new UsageError(`${source} contains only comments; if the secret starts with "#", write "\\#" instead`);
  }
  return secrets.map((line) => line.replace(/^\\#/, '#'));
}
