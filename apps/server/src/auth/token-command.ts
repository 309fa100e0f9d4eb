import { accessSync, constants, statSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import type { KvRole } from '@raft/kv';
import { checkName } from '../flags/addresses.js';
import type { Flag, FlagValues, Program } from '../flags/flags.js';
import { UsageError } from '../usage-error.js';
import { readSecretFile } from './token-file.js';
import { makeToken, roles, tokenLine } from './tokens.js';

const flags = {
  name: { describe: 'Whose token it is, for logs and errors: 1 to 64 letters, digits, ".", "_" and "-"' },
  role: { describe: 'What it allows: read, write, or admin; each includes those before it' },
  'add-to': { describe: 'Appends the line to this file, and prints only the token', default: 'prints both' },
} satisfies Record<string, Flag>;

export const program: Program = {
  name: 'raft-server token',
  usage:
    '--name NAME --role read|write|admin [--add-to FILE]\n\n' +
    'Makes a token for a client. It prints the token, which is shown only now, and the line for --auth-tokens.',
  flags,
  prefix: 'RAFT_TOKEN_',
  epilogue: 'Exit codes: 0 done, 2 wrong usage, or a file that cannot be written.',
};

export interface TokenOptions {
  readonly name: string;
  readonly role: KvRole;
  /** The file that gets the line, with the name of its flag. */
  readonly addTo: { readonly file: string; readonly flag: string } | undefined;
}

/** Throws {@link UsageError}. */
export function readTokenOptions(values: FlagValues): TokenOptions {
  const name = values.text('name');
  if (name === undefined) throw new UsageError('--name is missing: say whose token it is, such as --name app');
  const role = roles.find((one) => one === values.text('role')?.toLowerCase());
  if (role === undefined)
    throw new UsageError(`--role is ${values.text('role') ?? 'missing'}: use read, write or admin`);
  const file = values.text('add-to');
  const addTo = file === undefined ? undefined : { file, flag: values.nameOf('add-to') };
  return { name: checkName(name, values.nameOf('name')), role, addTo };
}

/** Makes a token and returns what to print. Throws {@link UsageError}. */
export async function runToken({ name, role, addTo }: TokenOptions): Promise<string> {
  const token = makeToken();
  const line = tokenLine(name, role, token);
  if (addTo === undefined) return `${token}\n${line}`;
  const { file, flag } = addTo;
  // A file that this user may only append to, or a pipe, is assumed to be UTF-8.
  const { text, encoding } = isReadableFile(file) ? readSecretFile(file, flag) : { text: '', encoding: 'utf-8' };
  const added = `${text === '' || text.endsWith('\n') ? '' : '\n'}${line}\n`;
  const bytes = Buffer.from(added, encoding === 'utf-8' ? 'utf8' : 'utf16le');
  try {
    await writeFile(file, encoding === 'utf-16be' ? bytes.swap16() : bytes, { flag: 'a', mode: 0o600 });
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    throw new UsageError(`${flag} ${file} cannot be written (${code}): name another file`);
  }
  return token;
}

function isReadableFile(path: string): boolean {
  try {
    accessSync(path, constants.R_OK);
    return statSync(path).isFile();
  } catch {
    // If the file cannot be written either, the write reports why.
    return false;
  }
}
