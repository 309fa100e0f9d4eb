import { InvalidArgumentError } from '@raft/core';
import type { Address } from '@raft/core';

export interface HostPort {
  readonly host: string;
  readonly port: number;
}

/** Reads `host:port` or `[ipv6]:port`. Throws {@link InvalidArgumentError}. */
export function parseAddress(address: Address): HostPort {
  const [, ipv6, name, digits] = /^(?:\[([^\][\s/]+)\]|([^:[\]\s/]+)):(\d{1,5})$/.exec(address) ?? [];
  const host = ipv6 ?? name;
  const port = Number(digits);
  if (host === undefined || port > 65_535) {
    throw new InvalidArgumentError(`address ${JSON.stringify(address)} is malformed: write host:port or [ipv6]:port`);
  }
  return { host, port };
}

export function formatAddress({ host, port }: HostPort): Address {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

/** Hosts that stand for every address of a machine. A server can listen on them, but nobody can connect to them. */
const wildcards: ReadonlySet<string> = new Set(['0.0.0.0', '::', '0:0:0:0:0:0:0:0']);

/**
 * Returns the address that a node gives to others: the first of `advertise` and `listening` to which they can connect.
 * A wildcard host and port 0 are no such addresses. Empty if there is none.
 */
export function advertised(advertise: Address | undefined, listening: Address): Address {
  return [advertise ?? listening, listening].find((address) => isReachable(parseAddress(address))) ?? '';
}

function isReachable({ host, port }: HostPort): boolean {
  return port > 0 && !wildcards.has(host);
}
