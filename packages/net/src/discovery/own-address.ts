import { createSocket } from 'node:dgram';
import { isIP } from 'node:net';
import { networkInterfaces } from 'node:os';
import { InvalidArgumentError } from '@raft/core';
import type { Address, Logger } from '@raft/core';
import { realTime } from '@raft/core/internal';
import { formatAddress, isReachable, parseAddress } from '../link/address.js';
import type { HostPort } from '../link/address.js';
import { createDiscovery } from './discovery.js';
import { parseDiscover } from './source.js';
import type { Discover } from './source.js';

/** How long a machine with several addresses waits for discovery to show which one the others use. */
const maxWaitMs = 3000;
const retryMs = 250;

/** The listen address when none is given: the port in `discover`, on all interfaces. Throws {@link InvalidArgumentError}. */
export function defaultListen(source: Discover): Address {
  const [port, ...others] = new Set(parseDiscover(source).map((entry) => entry.port));
  if (port === undefined || others.length > 0) {
    const reason = port === undefined ? 'is a function' : 'has several ports';
    throw new InvalidArgumentError(`listen is required when discover ${reason}; use an address such as 0.0.0.0:7001`);
  }
  return formatAddress({ host: interfaceHosts().some((host) => isIP(host) === 6) ? '::' : '0.0.0.0', port });
}

/**
 * Returns the address at which the other instances can reach this one. For a wildcard, that is the local address that
 * discovery lists or, failing that, the one on the route to a discovered instance. Never rejects for a failed lookup.
 */
export async function findOwnAddress(source: Discover, listen: Address, logger: Logger): Promise<Address> {
  const listening = parseAddress(listen);
  if (isReachable(listening)) return listen;
  const { port } = listening;
  const isUsable = (host: string): boolean => isIP(host) === 4 || (isIP(host) === 6 && isIP(listening.host) === 6);
  const own = interfaceHosts().filter((host) => isUsable(host) && !isLoopback(host) && !isLinkLocal(host));

  const deadline = realTime.now() + maxWaitMs;
  let reason = 'discovery found no instance';
  do {
    const timeoutMs = Math.max(retryMs, Math.round(deadline - realTime.now()));
    const found = await createDiscovery(source, { listen, timeoutMs })().catch((error: Error) => {
      reason = error.message;
      return [];
    });
    // Loopback comes last, because a hosts file often maps only the machine's own name to it.
    const rank = ({ host }: HostPort): number => (own.includes(host) ? 0 : isLoopback(host) ? 2 : 1);
    const targets = found.map((address) => parseAddress(address)).filter(({ host }) => isUsable(host));
    for (const target of targets.toSorted((a, b) => rank(a) - rank(b))) {
      const host = await sourceHost(target);
      if (host !== undefined) return formatAddress({ host, port });
    }
    if (own.length > 1) await new Promise<void>((resolve) => void realTime.setTimeout(resolve, retryMs));
  } while (own.length > 1 && realTime.now() < deadline);

  const address = formatAddress({ host: own.find((host) => isIP(host) === 4) ?? own[0] ?? '127.0.0.1', port });
  if (own.length > 1) {
    const message = `cannot tell which local address the other instances can reach (${reason}); using ${address}; set advertise to choose another`;
    logger('warn', message, { event: 'address_guessed' });
  }
  return address;
}

/** Returns the local address on the route to `target`, if there is a route. Connecting a UDP socket sends nothing. */
function sourceHost({ host, port }: HostPort): Promise<string | undefined> {
  const socket = createSocket(isIP(host) === 6 ? 'udp6' : 'udp4');
  return new Promise<string | undefined>((resolve) => {
    socket.once('error', () => resolve(undefined));
    // Without `exclusive`, a worker of node:cluster would get a socket that it shares with the others.
    socket.bind({ port: 0, exclusive: true }, () => socket.connect(port, host));
    socket.once('connect', () => resolve(socket.address().address));
  }).finally(() => socket.close());
}

function interfaceHosts(): string[] {
  return Object.values(networkInterfaces()).flatMap((addresses = []) => addresses.map(({ address }) => address));
}

function isLoopback(host: string): boolean {
  return host.startsWith('127.') || host === '::1';
}

function isLinkLocal(host: string): boolean {
  return host.startsWith('169.254.') || host.startsWith('fe80:');
}
