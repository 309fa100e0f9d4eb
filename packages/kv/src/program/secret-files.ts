import { existsSync, statSync } from 'node:fs';
import type { NamedFile } from './tls-flags.js';

/** Returns a warning if every user of this machine can read a file with a secret. */
export function describeOpenFile({ name, path }: NamedFile): string | undefined {
  // Windows has no such modes. A file that is missing is reported where it is read: an error of `statSync` would
  // show the path, which may be the secret itself.
  const mode = process.platform !== 'win32' && existsSync(path) ? statSync(path).mode : 0;
  if ((mode & 0o004) === 0) return undefined;
  return `${name} ${path} can be read by every user of this machine: chmod 600 ${path}`;
}
