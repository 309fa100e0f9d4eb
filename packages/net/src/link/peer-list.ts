import type { Address } from '@raft/core';

// The syntax of `1=host:port,2=host:port`. Callers decide which IDs and addresses are valid: a client needs no IDs,
// raft-server accepts only plain ones, and an in-process transport accepts any address.

export interface ListedPeer {
  /** Undefined if the item is only an address. */
  readonly id: string | undefined;
  readonly address: Address;
}

/** Splits a list at commas, except at `\,`. A trailing comma is ignored, because scripts often generate one. */
export function splitList(text: string): string[] {
  const items = text.replace(/(?<!\\),\s*$/, '').split(/(?<!\\),/);
  return items.map((item) => item.trim());
}

/** Parses `ID=ADDRESS` or `ADDRESS`. */
export function parsePeer(item: string): ListedPeer {
  // An ID can contain "=", and so can an address that is not host:port.
  const at = /:\d+\s*$/.test(item) ? item.lastIndexOf('=') : item.indexOf('=');
  return { id: at < 0 ? undefined : item.slice(0, at).trim(), address: item.slice(at + 1).trim() };
}

/**
 * Describes the first ID or address that is listed twice, if any. Two addresses are the same if they have one of their
 * `spellingsOf` in common.
 */
export function describeDuplicate(
  peers: readonly ListedPeer[],
  spellingsOf: (address: Address) => readonly string[] = (address) => [address],
): string | undefined {
  const ids = new Set<string | undefined>();
  const addresses = new Map<string, Address>();
  for (const { id, address } of peers) {
    if (id !== undefined && ids.has(id)) return `ID ${id} is listed twice`;
    ids.add(id);
    for (const spelling of spellingsOf(address)) {
      const first = addresses.get(spelling);
      if (first !== undefined)
        return `address ${address} is listed twice${first === address ? '' : `, first as ${first}`}`;
      addresses.set(spelling, address);
    }
  }
  return undefined;
}
