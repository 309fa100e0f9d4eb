import { InvalidArgumentError } from '@raft/core';
import type { Address } from '@raft/core';

export interface HostPort {
  readonly host: string;
  readonly port: number;
}

/** Parses `host:port` or `[ipv6]:port`. Throws {@link InvalidArgumentError}. */
export function parseAddress(address: Address): HostPort {
  const parsed = tryParseAddress(address);
  if (parsed !== undefined) return parsed;
  throw new InvalidArgumentError(`invalid address ${JSON.stringify(address)}: expected host:port or [ipv6]:port`);
}

/** Like {@link parseAddress}, for callers whose error names an option. */
export function tryParseAddress(address: Address): HostPort | undefined {
  const [, ipv6, name, digits] = /^(?:\[([^\][\s/]+)\]|([^:[\]\s/]+)):(\d{1,5})$/.exec(address) ?? [];
  const host = ipv6 ?? name;
  const port = Number(digits);
  return host === undefined || port > 65_535 ? undefined : { host, port };
}

export function formatAddress({ host, port }: HostPort): Address {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

/** Wildcard hosts. A server can listen on them, but other machines cannot connect to them. */
const wildcards: ReadonlySet<string> = new Set(['0.0.0.0', '::', '0:0:0:0:0:0:0:0']);

/**
 * Returns the address to advertise: the first of `advertise` and `listening` that has neither a wildcard host nor port
 * 0. Returns an empty string if neither qualifies.
 */
export function advertised(advertise: Address | undefined, listening: Address): Address {
  return [advertise ?? listening, listening].find((address) => isReachable(parseAddress(address))) ?? '';
}

export function isWildcard({ host }: HostPort): boolean {
  return wildcards.has(host);
}

export function isReachable(address: HostPort): boolean {
  return address.port > 0 && !isWildcard(address);
}
