import { InvalidArgumentError } from '@raft/core';
import type { NetworkTransportOptions } from '../network-transport.js';
import type { TokenOptions } from '../server/unauthenticated.js';

/** Expands the node's `auth` into the transport's own settings. Throws {@link InvalidArgumentError} if one is already set. */
export function withAuth<Options extends NetworkTransportOptions & TokenOptions>(options: Options): Options {
  const { auth, clusterToken, isValidToken } = options;
  if (auth === undefined) return options;
  if (clusterToken !== undefined || isValidToken !== undefined)
    throw new InvalidArgumentError("cannot combine auth with the transport's clusterToken or isValidToken");
  return { ...options, clusterToken: auth.clusterToken, isValidToken: (token) => auth.tokens(token) !== undefined };
}
