import type { Logger } from '@raft/core';
import { bindContext, logFailure, requireSync } from '@raft/core/internal';

export interface TokenOptions {
  /**
   * Returns whether a client's token is valid. Called once per connection or stream. A client without a valid token is
   * unauthenticated: its requests are limited to 64 KiB, and it can be evicted to admit any authenticated client. Its
   * requests still reach the handler, which must reject them. Default: all clients count as authenticated.
   */
  readonly isValidToken?: ((token: string) => boolean) | undefined;
  /**
   * Allows a port that anyone on the network can use as a peer or a client. It does not turn off credentials that are set.
   * Default false: unless the address is loopback, the transport starts only with mutual `tls`, or with a `clusterToken`
   * and, if it serves clients, the service's `tokens`.
   */
  readonly insecure?: boolean | undefined;
}

/** Maximum frame or message size for an unauthenticated client: enough to send a request and learn why it failed. */
export const maxStrangerBytes: number = 64 * 1024;

/** The idle time reported for unauthenticated clients, so that they are evicted first. */
export const strangerIdleMs: number = Number.MAX_SAFE_INTEGER;

export function isStranger({ isValidToken }: TokenOptions, token: string | undefined): boolean {
  return isValidToken !== undefined && (token === undefined || !isValidToken(token));
}

/** A check that fails leaves the client unauthenticated. */
export function guardTokenCheck(isValidToken: (token: string) => boolean, logger: Logger): (token: string) => boolean {
  return bindContext((token) => {
    try {
      return requireSync(isValidToken(token), 'isValidToken');
    } catch (error) {
      logFailure(logger, 'isValidToken')(error);
      return false;
    }
  });
}
