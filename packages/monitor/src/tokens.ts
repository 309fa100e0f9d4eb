import type { IncomingHttpHeaders } from 'node:http';
import type { Tokens } from '@raft/service';

/** Returns why a request may not read the status, or undefined. Every role includes reading. */
export function missingToken(headers: IncomingHttpHeaders, tokens: Tokens): string | undefined {
  const token = bearerToken(headers);
  if (token === undefined) return 'a token is required; send the header "authorization: Bearer TOKEN"';
  if (tokens(token)?.role !== undefined) return undefined;
  return "unknown token; use one from the server's tokens option or --auth-tokens file";
}

/** A link cannot carry a bearer token, so this also accepts the token as the password of HTTP Basic authentication. */
export function isAdmin(headers: IncomingHttpHeaders, tokens: Tokens | undefined): boolean {
  const token = bearerToken(headers) ?? basicPassword(headers);
  return token !== undefined && tokens?.(token)?.role === 'admin';
}

function bearerToken({ authorization = '' }: IncomingHttpHeaders): string | undefined {
  return /^Bearer +(\S+) *$/i.exec(authorization)?.[1];
}

function basicPassword({ authorization = '' }: IncomingHttpHeaders): string | undefined {
  const [, encoded = ''] = /^Basic +(\S+) *$/i.exec(authorization) ?? [];
  return /^[^:]*:(.+)$/.exec(Buffer.from(encoded, 'base64').toString())?.[1];
}
