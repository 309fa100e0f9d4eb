export interface TokenOptions {
  /**
   * Whether a client's token is valid; asked once for each connection or stream. A client without a valid one is a
   * stranger: its requests reach the handler, which has to reject them, but may have 64 KiB at most, and it loses its
   * place to any other client. Default: no client is a stranger.
   */
  readonly isValidToken?: ((token: string) => boolean) | undefined;
}

/** The longest frame or message of a stranger: enough for a request that is answered with the reason. */
export const maxStrangerBytes: number = 64 * 1024;

/** A stranger counts as idle for so long, so that it is the first to make room. */
export const strangerIdleMs: number = Number.MAX_SAFE_INTEGER;

export function isStranger({ isValidToken }: TokenOptions, token: string | undefined): boolean {
  return isValidToken !== undefined && (token === undefined || !isValidToken(token));
}
