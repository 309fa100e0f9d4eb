import { InvalidArgumentError } from '@raft/core';
import { isToken } from '@raft/proto/internal';
import type { ClientRole, Grant, Tokens } from '@raft/service';
import { findToken, hashToken } from '@raft/service/internal';

/** The tokens of remote clients, by role. List several for a role to rotate them. An undefined token admits no one. */
export type ClientTokens = { readonly [Role in ClientRole]?: string | readonly (string | undefined)[] | undefined };

const roles: readonly ClientRole[] = ['read', 'write', 'admin'];

/** A shorter token could be brute-forced. */
const minTokenLength = 16;

/** Validates an option that holds one token or several, and skips undefined ones. The error never includes a token. */
function parseTokens(option: string, given: unknown): readonly string[] {
  const tokens: readonly unknown[] = [given].flat().filter((token) => token !== undefined);
  const isValid = (token: unknown): token is string =>
    typeof token === 'string' && token.length >= minTokenLength && isToken(token);
  if (tokens.every(isValid)) return tokens;
  throw new InvalidArgumentError(
    `invalid ${option}: a token must be ${minTokenLength}-1024 printable ASCII characters without spaces`,
  );
}

/** A list without a token is an error, because ignoring it would let anyone connect. */
export function parseClusterTokens(given: unknown): readonly string[] {
  const tokens = parseTokens('clusterToken', given);
  if (tokens.length === 0) throw new InvalidArgumentError('invalid clusterToken: no token in the list is set');
  return tokens;
}

/** Returns a lookup that accepts `given`, and `localToken` as an administrator. Throws {@link InvalidArgumentError}. */
export function tokenLookup(given: ClientTokens, localToken: string): Tokens {
  if (typeof given !== 'object' || given === null || Array.isArray(given)) {
    throw new InvalidArgumentError('invalid clientTokens: must be an object such as { admin: token }');
  }
  const entries: { readonly hash: Uint8Array; readonly grant: Grant }[] = [
    { hash: hashToken(localToken), grant: { name: 'local', role: 'admin' } },
  ];
  for (const [name, tokens] of Object.entries(given)) {
    const role = roles.find((known) => known === name);
    if (role === undefined) {
      // The name is not echoed, because it is a secret if the caller wrote `{ [token]: role }`.
      throw new InvalidArgumentError(`invalid clientTokens: the keys must be roles (${roles.join(', ')})`);
    }
    for (const token of parseTokens(`clientTokens.${role}`, tokens)) {
      if (findToken(entries, token) !== undefined) {
        throw new InvalidArgumentError(`invalid clientTokens.${role}: a token is listed twice`);
      }
      entries.push({ hash: hashToken(token), grant: { name: `clientTokens.${role}`, role } });
    }
  }
  return (token) => findToken(entries, token)?.grant;
}
