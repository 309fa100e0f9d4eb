import { isIP } from 'node:net';
import { networkInterfaces } from 'node:os';
import { InvalidArgumentError } from '@raft/core';
import type { Address, Logger } from '@raft/core';
import { realTime } from '@raft/core/internal';
import { formatAddress, isReachable, parseAddress } from '../link/address.js';
import type { HostPort } from '../link/address.js';
import { isLoopback, sourceHost } from '../link/route.js';
import { createDiscovery } from './discovery.js';
import { parseDiscover } from './source.js';
import type { Discover } from './source.js';

/** How long a machine with several addresses waits for discovery to show which one the others use. */
const maxWaitMs = 3000;
const retryMs = 250;
/** Each route takes a socket to look up. */
const maxRoutes = 16;

/** The listen address when none is given: the port in `discover`, on all interfaces. Throws {@link InvalidArgumentError}. */
export function defaultListen(source: Discover): Address {
  const [port, ...others] = new Set(parseDiscover(source).map((entry) => entry.port));
  if (port === undefined || others.length > 0) {
    const reason = port === undefined ? 'is a function' : 'has several ports';
    throw new InvalidArgumentError(`listen is required when discover ${reason}; use an address such as 0.0.0.0:7001`);
  }
  return formatAddress({ host: interfaceHosts().some((host) => isIP(host) === 6) ? '::' : '0.0.0.0', port });
}

/** The address at which the other instances can reach this one. */
export interface OwnAddress {
  readonly address: Address;
  /** Takes the result of a lookup, and changes `address` if the result shows a better one. */
  correct(found: readonly Address[]): Promise<void>;
}

/**
 * Returns `listen` unless it is a wildcard. For a wildcard, the address is the local one that discovery lists or,
 * failing that, the one on the route to a discovered instance. Never rejects for a failed lookup.
 */
export async function findOwnAddress(source: Discover, listen: Address, logger: Logger): Promise<OwnAddress> {
  const listening = parseAddress(listen);
  if (isReachable(listening)) return { address: listen, correct: async () => {} };
  const format = ({ host }: Choice): Address => formatAddress({ host, port: listening.port });
  const own = ownHosts(listening);

  const deadline = realTime.now() + maxWaitMs;
  let reason = 'discovery found no instance';
  let first: Choice | undefined;
  do {
    const timeoutMs = Math.max(retryMs, Math.round(deadline - realTime.now()));
    const found = await createDiscovery(source, { listen, timeoutMs })().catch((error: Error) => {
      reason = error.message;
      return [];
    });
    first = await choose(found, listening);
    if (first !== undefined || own.length <= 1) break;
    await new Promise<void>((resolve) => void realTime.setTimeout(resolve, retryMs));
  } while (realTime.now() < deadline);

  const guess = own.find((host) => isIP(host) === 4) ?? own[0] ?? '127.0.0.1';
  let current = first ?? { host: guess, evidence: Evidence.none };
  if (first === undefined && own.length > 1) {
    const message = `cannot tell which local address the other instances can reach (${reason}); using ${format(current)} until discovery shows it; set advertise to choose one`;
    /** @event address_guessed This node had to guess its own address. Set `advertise`. */
    logger('warn', message, { event: 'address_guessed' });
  }
  return {
    get address() {
      return format(current);
    },
    async correct(found) {
      const next = await choose(found, listening, current.host);
      // A response that lists only some instances must not undo what a more complete one has shown.
      if (next === undefined || (next.evidence < current.evidence && interfaceHosts().includes(current.host))) return;
      const [previous, address] = [format(current), format(next)];
      current = next;
      if (address === previous) return;
      const why =
        next.evidence === Evidence.listed ? 'discovery lists it' : 'it is on the route to a discovered instance';
      /** @event address_corrected A lookup changed the address that this node advertises. */
      logger('info', `advertising ${address} instead of ${previous}, because ${why}`, {
        event: 'address_corrected',
        address,
      });
    },
  };
}

/** From weakest to strongest. Loopback is weak, because a hosts file often maps only the machine's own name to it. */
const Evidence = { none: 0, loopback: 1, route: 2, listed: 3 } as const;

interface Choice {
  readonly host: string;
  readonly evidence: number;
}

/** Returns the local host that most of the strongest evidence in `found` points to. A tie goes to `preferred`. */
async function choose(found: readonly Address[], listening: HostPort, preferred?: string): Promise<Choice | undefined> {
  const own = ownHosts(listening);
  const evidenceOf = ({ host }: HostPort): number =>
    own.includes(host) ? Evidence.listed : isLoopback(host) ? Evidence.loopback : Evidence.route;
  const usable = found.map((address) => parseAddress(address)).filter(({ host }) => isUsable(host, listening));
  for (const evidence of [Evidence.listed, Evidence.route, Evidence.loopback]) {
    const targets = usable.filter((target) => evidenceOf(target) === evidence).slice(0, maxRoutes);
    const sources =
      evidence === Evidence.listed ? targets.map(({ host }) => host) : await Promise.all(targets.map(sourceHost));
    const hosts = sources.filter((host) => host !== undefined);
    const score = (host: string): number =>
      hosts.filter((each) => each === host).length + (host === preferred ? 0.5 : 0);
    const [host] = hosts.toSorted((a, b) => score(b) - score(a));
    if (host !== undefined) return { host, evidence };
  }
  return undefined;
}

function ownHosts(listening: HostPort): string[] {
  return interfaceHosts().filter((host) => isUsable(host, listening) && !isLoopback(host) && !isLinkLocal(host));
}

function isUsable(host: string, listening: HostPort): boolean {
  return isIP(host) === 4 || (isIP(host) === 6 && isIP(listening.host) === 6);
}

function interfaceHosts(): string[] {
  return Object.values(networkInterfaces()).flatMap((addresses = []) => addresses.map(({ address }) => address));
}

function isLinkLocal(host: string): boolean {
  return host.startsWith('169.254.') || host.startsWith('fe80:');
}
