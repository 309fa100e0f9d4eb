import type { IncomingHttpHeaders } from 'node:http';
import { isIP } from 'node:net';

/** Returns `localhost` for `localhost:80`, and `::1` for `[::1]:80`. */
export function hostOf(address: string): string {
  return address.replace(/:\d*$/, '').replace(/^\[(.*)\]$/, '$1');
}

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
