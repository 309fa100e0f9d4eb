import { membersOf } from '../../consensus/configuration.js';
import type { RaftStatus } from '../../consensus/status.js';
import type { Address, Configuration, NodeId } from '../../types.js';
import type { MembershipChange } from '../api.js';

// The configuration records each member's address. If a member does not respond there, its `bootstrap` address and its
// advertised addresses are tried too. A leader that reaches it at one of those updates the configuration (see
// relocations.ts).

type AddressBook = Readonly<Record<NodeId, Address>>;

/** The arguments of `Transport.setPeers`. */
export interface PeerAddresses {
  readonly addresses: ReadonlyMap<NodeId, Address>;
  readonly others: ReadonlyMap<NodeId, readonly Address[]>;
}

export function peerAddresses(configuration: Configuration, bootstrap: AddressBook = {}): PeerAddresses {
  const members = membersOf(configuration);
  // A node that lost its log knows no members, so it announces its address by connecting to all `bootstrap` peers.
  const given = Object.entries(bootstrap).filter(([id]) => members.size === 0 || members.has(id));
  return {
    addresses: new Map([...given, ...Object.entries(configuration.addresses)]),
    others: new Map(given.map(([id, address]) => [id, [address]])),
  };
}

/**
 * Whether this node still has messages for a node that its latest configuration has removed. A removed leader needs
 * responses until that configuration is committed, and a removed follower receives the log until it knows that.
 */
export function isDeparting(raft: RaftStatus, id: NodeId): boolean {
  return raft.configurationIndex > raft.commitIndex || raft.progress.has(id);
}

/** Returns the reason if the change has a missing, invalid or duplicate address. For `host:port` transports only. */
export function validateAddresses(change: MembershipChange, configuration: Configuration): string | undefined {
  const { add = [], learners = [], addresses = {}, remove = [] } = change;
  const members = membersOf(configuration);
  const missing = [...add, ...learners].find((id) => !members.has(id) && addresses[id] === undefined);
  if (missing !== undefined) return `cannot add node ${missing}: a new member needs an address`;
  const after = Object.entries({ ...configuration.addresses, ...addresses }).filter(([id]) => !remove.includes(id));
  for (const [id, address] of Object.entries(addresses)) {
    const endpoint = normalized(address);
    if (endpoint === undefined) {
      return `invalid address ${JSON.stringify(address)} for node ${id}: must be a host:port or [ipv6]:port that other nodes can connect to`;
    }
    const other = after.find(([each, where]) => each !== id && normalized(where) === endpoint);
    if (other !== undefined)
      return `node ${id} needs a unique address: ${other[1]} is already used by node ${other[0]}`;
  }
  return undefined;
}

export const isDialable = (address: Address): boolean => normalized(address) !== undefined;

/** Wildcard hosts, which a node can listen on but peers cannot dial. */
const wildcards: ReadonlySet<string> = new Set(['0.0.0.0', '::', '0:0:0:0:0:0:0:0']);
const loopback: ReadonlySet<string> = new Set(['localhost', '127.0.0.1', '::1']);

/** Returns a canonical form of the address for comparison, or undefined if it cannot be dialed. */
function normalized(address: Address): string | undefined {
  const [, ipv6, name, digits] = /^(?:\[([0-9a-f:.%]+)\]|([^\s:[\]/@,=]+)):(\d{1,5})$/i.exec(address) ?? [];
  const host = (ipv6 ?? name)?.toLowerCase();
  const port = Number(digits);
  if (host === undefined || !(port > 0 && port < 65_536) || wildcards.has(host)) return undefined;
  return `${loopback.has(host) ? 'localhost' : host} ${port}`;
}
