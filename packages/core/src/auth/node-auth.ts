import { InvalidArgumentError } from '../errors.js';
import { checkObject, checkOptional } from '../util/check-arguments.js';
import { checkOptions } from '../util/check-options.js';
import { parseClusterTokens, tokenLookup } from './tokens.js';
import type { ClientTokens, Tokens } from './tokens.js';

/** The secrets that admit peers and clients. A token has 16-1024 printable ASCII characters without spaces. */
export interface NodeAuth {
  /** The members' shared secret, or a list during rotation: the first is sent, and all are accepted. Throws if unset. */
  readonly clusterToken: string | readonly (string | undefined)[] | undefined;
  /** The tokens of remote clients, by role. Requires `service`. Default: no client is admitted. */
  readonly clientTokens?: ClientTokens | undefined;
  /** Also admits peers without `clusterToken`, while you add it to a running cluster. Clients still need a token. */
  readonly insecure?: boolean | undefined;
}

/** A node's {@link NodeAuth}, validated for its transport. */
export interface TransportAuth {
  readonly clusterToken: { readonly tokens: readonly string[]; readonly optional: boolean };
  readonly tokens: Tokens;
}

/** Throws {@link InvalidArgumentError}. */
export function resolveAuth(auth: NodeAuth, hasService: boolean): TransportAuth {
  checkObject('auth', auth);
  checkOptions('auth', auth, ['clusterToken', 'clientTokens', 'insecure']);
  const { clusterToken, clientTokens, insecure: optional = false } = auth;
  checkOptional('auth.insecure', optional, 'boolean');
  if (clientTokens !== undefined && !hasService) throw new InvalidArgumentError('auth.clientTokens requires service');
  return {
    clusterToken: { tokens: parseClusterTokens(clusterToken), optional },
    tokens: tokenLookup(clientTokens ?? {}),
  };
}
