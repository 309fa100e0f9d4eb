import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { isIP } from 'node:net';
import type { Tokens } from '@raft/service';
import { hostOf } from './host.js';

/**
 * Returns the reason to reject a possibly cross-origin request, or undefined to allow it. A page from another origin
 * can point its host name at this server (DNS rebinding), and the browser then treats its requests as same-origin. That
 * is not possible with an IP address or one of this server's names, so all other host names are rejected.
 */
export function foreignOrigin(headers: IncomingHttpHeaders, hosts: readonly string[]): string | undefined {
  const { host, origin } = headers;
  const name = hostOf(host ?? '').toLowerCase();
  const isKnown = isIP(name) !== 0 || name === 'localhost' || hosts.some((known) => known.toLowerCase() === name);
  // Browsers always send a Host header. Simple probes may not.
  if (host !== undefined && !isKnown) {
    return `${JSON.stringify(name)} is not a known name of this server: use its IP address, or allow the name with the hosts option or --http-hosts`;
  }
  if (origin !== undefined && origin.replace(/^\w+:\/\//, '') !== host) return 'cross-origin requests are not allowed';
  const isForeign = headers['sec-fetch-site'] === 'cross-site' || headers['sec-fetch-site'] === 'same-site';
  // Following a link is safe, because the linking page cannot read the response.
  return isForeign && headers['sec-fetch-mode'] !== 'navigate' ? 'cross-origin requests are not allowed' : undefined;
}

const proxyHeaders = ['forwarded', 'via', 'x-forwarded-for', 'x-forwarded-host', 'x-real-ip'];

/** Whether the client is on this machine. A reverse proxy or a sidecar also connects over loopback, so the headers count too. */
export function isLocal({ headers, socket }: IncomingMessage): boolean {
  const host = hostOf(headers.host ?? 'localhost').toLowerCase();
  const isLocalHost = isLoopback(host) || ['localhost', '0.0.0.0', '::'].includes(host);
  return isLocalHost && isLoopback(socket?.remoteAddress ?? '') && !proxyHeaders.some((name) => name in headers);
}

function isLoopback(address: string): boolean {
  return address === '::1' || /^(?:::ffff:)?127(?:\.\d+){3}$/.test(address);
}

/** Returns why a request may not read the status, or undefined. Every role includes reading. */
export function missingToken(headers: IncomingHttpHeaders, tokens: Tokens): string | undefined {
  const token = bearerToken(headers);
  if (token === undefined) return 'a token is required; send the header "authorization: Bearer TOKEN"';
  if (tokens(token)?.role !== undefined) return undefined;
  return "unknown token; use one from the server's tokens option or --auth-tokens file";
}

/**
 * Returns why a request may not read rows, or undefined. A link cannot carry a bearer token, so this also accepts the token as the
 * password of HTTP Basic authentication.
 */
export function missingAdmin(headers: IncomingHttpHeaders, tokens: Tokens | undefined): string | undefined {
  const token = bearerToken(headers) ?? basicPassword(headers);
  const needsAdmin = 'reading rows requires a token with the admin role';
  if (token === undefined) return needsAdmin;
  const role = tokens?.(token)?.role;
  if (role === 'admin') return undefined;
  return role === undefined ? `invalid token; ${needsAdmin}` : `${needsAdmin}, and this token has the ${role} role`;
}

function bearerToken({ authorization = '' }: IncomingHttpHeaders): string | undefined {
  return /^Bearer +(\S+) *$/i.exec(authorization)?.[1];
}

function basicPassword({ authorization = '' }: IncomingHttpHeaders): string | undefined {
  const [, encoded = ''] = /^Basic +(\S+) *$/i.exec(authorization) ?? [];
  return /^[^:]*:(.+)$/.exec(Buffer.from(encoded, 'base64').toString())?.[1];
}
