import { isIP } from 'node:net';
import { otherServerNames } from '../security/tls.js';
import type { NamedTls, TlsConfig } from '../security/tls.js';
import { parseDiscover } from './source.js';
import type { Discover } from './source.js';

/**
 * Discovered instances are dialed by IP address, which a certificate rarely lists. Returns settings that also accept a
 * certificate for one of the host names in `discover`, unless `serverName` is set.
 */
export function tlsForDiscovery<Tls extends TlsConfig>(tls: Tls, source: Discover): Tls {
  const entries = tls.serverName === undefined ? parseDiscover(source) : [];
  // Even an empty list enables discovery mode, which rejects client-only certificates as members.
  const names = entries.flatMap(({ host }) => (isIP(host) === 0 ? host : []));
  const named: Tls & NamedTls = {
    ...tls,
    [otherServerNames]: names,
    // The application may rotate these.
    get ca() {
      return tls.ca;
    },
    get cert() {
      return tls.cert;
    },
    get key() {
      return tls.key;
    },
    get crl() {
      return tls.crl;
    },
  };
  return named;
}
