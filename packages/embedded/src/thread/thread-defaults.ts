// Each thread has its own defaults of node:dns, node:net and node:tls, so a worker misses those that the application has
// changed. It needs no help with the environment, which it copies, or with FIPS mode, which applies to the whole process.
import dns from 'node:dns';
import net from 'node:net';
import tls from 'node:tls';
import { isDeepStrictEqual } from 'node:util';
import { customServers, minTlsVersion } from '@raft/net/internal';
import type { ResolvedOptions } from '../options.js';

/** A value is undefined if the worker should keep its own. */
export interface ThreadDefaults {
  readonly nameServers: readonly string[] | undefined;
  readonly dnsOrder: ReturnType<typeof dns.getDefaultResultOrder>;
  readonly autoSelectFamily: boolean;
  readonly attemptTimeoutMs: number;
  readonly tlsProperties: Readonly<Record<string, unknown>>;
  readonly caCertificates: readonly string[] | undefined;
}

/** Reads this thread's defaults for a member with the given `tls` option. */
export function readDefaults(option: ResolvedOptions['tls']): ThreadDefaults {
  const names = [
    'DEFAULT_MIN_VERSION',
    'DEFAULT_CIPHERS',
    'DEFAULT_ECDH_CURVE',
    'CLIENT_RENEG_LIMIT',
    'CLIENT_RENEG_WINDOW',
  ];
  // A lower maximum is meant for the application's other connections. It would make every handshake of the member fail.
  if (tls.DEFAULT_MAX_VERSION >= minTlsVersion(option?.minVersion)) names.push('DEFAULT_MAX_VERSION');
  return {
    nameServers: customServers(),
    dnsOrder: dns.getDefaultResultOrder(),
    autoSelectFamily: net.getDefaultAutoSelectFamily(),
    attemptTimeoutMs: net.getDefaultAutoSelectFamilyAttemptTimeout(),
    tlsProperties: Object.fromEntries(names.map((name) => [name, Reflect.get(tls, name)])),
    // Loading the list takes time, and a `ca` replaces it.
    caCertificates: option !== undefined && option.ca === undefined ? tls.getCACertificates() : undefined,
  };
}

export function applyDefaults(defaults: ThreadDefaults): void {
  const { nameServers, dnsOrder, autoSelectFamily, attemptTimeoutMs, tlsProperties, caCertificates } = defaults;
  if (nameServers !== undefined) dns.setServers(nameServers);
  dns.setDefaultResultOrder(dnsOrder);
  net.setDefaultAutoSelectFamily(autoSelectFamily);
  net.setDefaultAutoSelectFamilyAttemptTimeout(attemptTimeoutMs);
  // Skip unchanged values, because Bun validates and rewrites the cipher list when it is assigned.
  for (const [name, value] of Object.entries(tlsProperties))
    if (Reflect.get(tls, name) !== value) Reflect.set(tls, name, value);
  // With --use-openssl-ca, the list lacks OpenSSL's certificates, so setting an unchanged list would remove them.
  if (caCertificates !== undefined && !isDeepStrictEqual(caCertificates, tls.getCACertificates()))
    tls.setDefaultCACertificates(caCertificates);
}
