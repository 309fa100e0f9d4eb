import { InvalidArgumentError } from '@raft/core';
import type { Address, NodeId } from '@raft/core';
import { describeDuplicate, parsePeer, splitList, tryParseAddress } from '@raft/net/internal';
import type { ListedPeer } from '@raft/net/internal';

type Peers = string | Readonly<Record<NodeId, Address>>;

/** Reads the `peers` option of a member. Throws {@link InvalidArgumentError}. */
export function parsePeers(given: Peers): Record<NodeId, Address> {
  if (typeof given !== 'string' && (typeof given !== 'object' || given === null || Array.isArray(given))) {
    throw invalid('not a string or an object of addresses by id');
  }
  const isText = typeof given === 'string';
  const listed: ListedPeer[] = isText
    ? splitList(given).map(parsePeer)
    : Object.entries(given).map(([id, address]) => ({ id, address }));
  const entries = listed.map(({ id, address }) => {
    // In a string, such an id means that a comma is missing or misplaced.
    if (id && isAddress(address) && !(isText && /[=,]/.test(id))) return [id, address] as const;
    const item = id === undefined ? address : [id, address].join('=');
    // The message omits a URL, which may contain a password.
    throw invalid(
      item.includes('://') ? 'an address must be host:port, not a URL' : `${JSON.stringify(item)} is not id=host:port`,
    );
  });
  const problem = listed.length === 0 ? 'no members are listed' : describeDuplicate(listed);
  if (problem !== undefined) throw invalid(problem);
  return Object.fromEntries(entries);
}

/** A client needs no ids, so it also accepts a list of plain addresses. */
export function parseServers(given: Peers | readonly Address[]): Record<NodeId, Address> | Address[] {
  const list: unknown = typeof given === 'string' && !given.includes('=') ? splitList(given).filter(Boolean) : given;
  if (!Array.isArray(list)) return parsePeers(given as Peers);
  return Object.values(parsePeers(Object.fromEntries(list.map((address: Address, index) => [index + 1, address]))));
}

export function isAddress(address: unknown): address is Address {
  return typeof address === 'string' && tryParseAddress(address) !== undefined;
}

function invalid(reason: string): Error {
  return new InvalidArgumentError(`invalid peers: ${reason}; expected a list such as "1=a:7001,2=b:7001,3=c:7001"`);
}
