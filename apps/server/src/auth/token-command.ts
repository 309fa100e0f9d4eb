import { accessSync, constants, statSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import type { KvRole } from '@raft/kv';
import { checkName, choice, custom, text } from '@raft/cli/internal';
import type { CommandLine, NamedFile, Program } from '@raft/cli/internal';
import { UsageError } from '../usage-error.js';
import { readSecretFile } from './token-file.js';
import { makeToken, roles, tokenLine } from './tokens.js';

const flags = {
  name: custom('name', 'Owner of the token, for logs and errors: 1 to 64 letters, digits, ".", "_" and "-"', checkName),
  role: choice('role', 'What the token allows; each role includes those before it', roles),
  addTo: text('add-to', 'Append the line to this file, and print only the token'),
};

export const program: Program = {
  name: 'raft-server token',
  usage: '--name NAME --role read|write|admin',
  describe: 'Create a client token, and print it with its line for --auth-tokens',
  groups: { Options: flags },
  envPrefix: 'RAFT_TOKEN_',
  epilogue: 'The token is shown only once.\nExit codes: 0 success, 2 usage error or a file that cannot be written.',
};

export interface TokenOptions {
  readonly name: string;
  readonly role: KvRole;
  readonly addTo: NamedFile | undefined;
}

/** Throws {@link UsageError}. */
export function readTokenOptions(line: CommandLine): TokenOptions {
  return {
    name: line.require(flags.name, 'the owner of the token, such as --name app'),
    role: line.require(flags.role, 'read, write or admin'),
    addTo: line.file(flags.addTo),
  };
}

/** Creates a token and returns the text to print. Throws {@link UsageError}. */
export async function runToken({ name, role, addTo }: TokenOptions): Promise<string> {
  const token = makeToken();
  const line = tokenLine(name, role, token);
  if (addTo === undefined) return `${token}\n${line}`;
  const { path: file, name: flag } = addTo;
  // A file that this user may only append to, or a pipe, is assumed to be UTF-8.
  const { text, encoding } = isReadableFile(file) ? readSecretFile(file, flag) : { text: '', encoding: 'utf-8' };
  const added = `${text === '' || text.endsWith('\n') ? '' : '\n'}${line}\n`;
  const bytes = Buffer.from(added, encoding === 'utf-8' ? 'utf8' : 'utf16le');
  try {
    await writeFile(file, encoding === 'utf-16be' ? bytes.swap16() : bytes, { flag: 'a', mode: 0o600 });
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    throw new UsageError(`cannot write ${flag} ${file} (${code}); choose another file`);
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
