import { isIP } from 'node:net';
import { InvalidArgumentError } from '@raft/core';
import type { Address } from '@raft/core';
import { wrongType } from '@raft/core/internal';
import { tryParseAddress } from '../link/address.js';
import type { HostPort } from '../link/address.js';

/**
 * Where to look for the instances of a cluster: `host:port` addresses, as an array or separated by commas, or a function
 * that returns them. A host name stands for all of its A and AAAA records. The function's `signal` aborts when its
 * result is no longer needed.
 */
export type Discover =
  | string
  | readonly Address[]
  | ((options: { readonly signal: AbortSignal }) => readonly Address[] | Promise<readonly Address[]>);

/** Every discovered address is contacted, so a lookup that returns more than this fails. */
export const maxDiscovered = 256;

/** Returns the entries of a string or a list, and none for a function. Throws {@link InvalidArgumentError}. */
export function parseDiscover(source: Discover): readonly HostPort[] {
  if (typeof source === 'function') return [];
  if (typeof source !== 'string' && !Array.isArray(source)) {
    throw wrongType('discover', 'a string such as "app.internal:7001", an array of addresses or a function', source);
  }
  const list = typeof source === 'string' ? source.split(',').filter((entry) => entry.trim() !== '') : source;
  if (list.length === 0) throw new InvalidArgumentError('invalid discover: must not be empty');
  return parseEntries('discover', list);
}

/** Throws {@link InvalidArgumentError}, which calls the list `name`. */
export function parseEntries(name: string, list: unknown): readonly HostPort[] {
  if (!Array.isArray(list)) throw wrongType(name, 'an array of addresses', list);
  const invalid = (reason: string): Error => new InvalidArgumentError(`invalid ${name}: ${reason}`);
  if (list.length > maxDiscovered) throw invalid(`too many addresses (${list.length}; the limit is ${maxDiscovered})`);
  return Array.from(list, (entry: unknown, index) => {
    if (typeof entry !== 'string') throw wrongType(`${name}[${index}]`, 'a host:port string', entry);
    // The message omits the URL, which may contain a password.
    if (/:\/\/|@/.test(entry)) throw invalid('an address must be host:port, not a URL');
    if (entry.includes('=')) throw invalid(`${JSON.stringify(entry)} has an id; list only host:port`);
    const address = tryParseAddress(entry.trim());
    if (address !== undefined && address.port > 0) return address;
    throw invalid(`${JSON.stringify(entry)} is not host:port or [ipv6]:port`);
  });
}

/** Whether every lookup has the same result, because the source is a list of IP addresses. */
export function isConstant(source: Discover): boolean {
  return typeof source !== 'function' && parseDiscover(source).every(({ host }) => isIP(host) !== 0);
}
