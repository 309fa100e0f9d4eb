import { randomBytes } from 'node:crypto';
import type { KvRole, KvTokens } from '@raft/kv';
import { startCommand } from '@raft/cli/internal';
import { findToken, hashToken } from '@raft/core/internal';
import { UsageError } from '../usage-error.js';

export const roles: readonly KvRole[] = ['read', 'write', 'admin'];

/** Limits the cost of a lookup, which compares against every token. */
const maxTokens = 1000;

/** Generates a token with 192 random bits. The prefix makes it recognizable to people and secret scanners. */
export function makeToken(): string {
  return `raft_${randomBytes(24).toString('base64url')}`;
}

/**
 * Returns a token's line for the `--auth-tokens` file. A fast hash is sufficient: slow hashes protect guessable
 * passwords, and 192 random bits cannot be guessed.
 */
export function tokenLine(name: string, role: KvRole, token: string): string {
  return `${name} ${role} ${Buffer.from(hashToken(token)).toString('hex')}`;
}

interface Entry {
  readonly name: string;
  readonly role: KvRole;
  readonly hash: Buffer;
}

/**
 * Parses lines in the {@link tokenLine} format; `#` starts a comment. Throws {@link UsageError}, whose message never
 * includes file content.
 */
export function parseTokens(text: string, source: string): readonly Entry[] {
  const entries: Entry[] = [];
  for (const [at, line] of text.split('\n').entries()) {
    const [name, role, hash, ...more] = line.replace(/#.*/, '').trim().split(/\s+/);
    if (name === undefined || name === '') continue;
    const known = roles.find((one) => one === role);
    if (known === undefined || !/^[0-9a-f]{64}$/i.test(hash ?? '') || more.length > 0) {
      const wanted = `"name role hash", as printed by \`${startCommand('raft-server')} token --name NAME --role read|write|admin\``;
      throw new UsageError(`${source}: line ${at + 1} is invalid: expected ${wanted}`);
    }
    entries.push({ name, role: known, hash: Buffer.from(hash!, 'hex') });
  }
  if (entries.length > maxTokens) throw new UsageError(`${source} has too many tokens (the limit is ${maxTokens})`);
  return entries;
}

/** The active tokens. Connections hold a reference to their grant, so reloading also affects open connections. */
export class TokenTable {
  #grants: readonly { readonly hash: Buffer; readonly grant: { name: string; role: KvRole | undefined } }[] = [];

  replace(entries: readonly Entry[]): void {
    const before = this.#grants;
    this.#grants = entries.map(({ name, role, hash }) => {
      const grant = before.find((one) => one.hash.equals(hash))?.grant ?? { name, role };
      return { hash, grant: Object.assign(grant, { name, role }) };
    });
    const kept = new Set(this.#grants.map(({ grant }) => grant));
    for (const { grant } of before) if (!kept.has(grant)) grant.role = undefined;
  }

  readonly find: KvTokens = (token) => findToken(this.#grants, token)?.grant;
}
