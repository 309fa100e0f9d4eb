import { InvalidArgumentError } from '../errors.js';
import { findToken, hashToken } from './token-hash.js';

/** A client's access level. Each role includes the permissions of the roles listed before it. */
export type ClientRole = 'read' | 'write' | 'admin';

export const roles: readonly ClientRole[] = ['read', 'write', 'admin'];

/** The permissions of a token. Connections cache this object, so `role` must always reflect the current role. */
export interface Grant {
  /** The name of the token, for logs and errors. */
  readonly name: string;
  /** Undefined once the token is revoked. */
  readonly role: ClientRole | undefined;
}

/** Returns the grant for a token, or undefined if the token is unknown. */
export type Tokens = (token: string) => Grant | undefined;

/** The tokens of remote clients, by role. List several for a role to rotate them. An undefined token admits no one. */
export type ClientTokens = { readonly [Role in ClientRole]?: string | readonly (string | undefined)[] | undefined };

/** A shorter token could be brute-forced. */
const minTokenLength = 16;

/** Whether `text` is a valid token: printable ASCII without spaces, which every transport can carry. */
export function isToken(text: string): boolean {
  return /^[!-~]{1,1024}$/.test(text);
}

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
  if (tokens.length === 0) throw new InvalidArgumentError('invalid clusterToken: no token is set');
  return tokens;
}

/** Returns a lookup that accepts `given`, and `localToken` as an administrator. Throws {@link InvalidArgumentError}. */
export function tokenLookup(given: ClientTokens, localToken?: string): Tokens {
  if (typeof given !== 'object' || given === null || Array.isArray(given)) {
    throw new InvalidArgumentError('invalid clientTokens: must be an object such as { admin: token }');
  }
  const entries: { readonly hash: Uint8Array; readonly grant: Grant }[] = [];
  if (localToken !== undefined) entries.push({ hash: hashToken(localToken), grant: { name: 'local', role: 'admin' } });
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
