import type { Address, Logger } from '@raft/core';
import { advertised, isReachable, isWildcard, parseAddress, tryParseAddress } from '../link/address.js';

/**
 * The addresses that this node gives its peers in a handshake. A peer needs them if its own log lacks this node's current
 * address, as when its disk is empty or it has missed a move.
 *
 * A node cannot tell which of its addresses works. It may listen on all interfaces or behind NAT, the membership has its
 * old address after a move, and `bootstrap` has the old one after `changeMembership`. It therefore lists them all, and
 * the peer tries each in turn.
 */
export class OwnAddresses {
  readonly #advertise: () => Address | undefined;
  readonly #listening: () => Address;
  readonly #logger: Logger;
  #known: readonly Address[] = [];
  #hasWarned = false;

  /** Throws `InvalidArgumentError` for a malformed address. */
  constructor(advertise: Address | (() => Address) | undefined, listening: () => Address, logger: Logger) {
    this.#advertise = typeof advertise === 'function' ? advertise : () => advertise;
    this.#listening = listening;
    this.#logger = logger;
    // Reject an invalid address now instead of at the first connection.
    this.list();
  }

  /** The most likely address comes first. */
  list(): Address[] {
    const first = advertised(this.#advertise(), this.#listening());
    return [...new Set([first, ...this.#known])].filter((address) => address !== '');
  }

  /** Records this node's addresses in `bootstrap` and in the membership. Returns whether one of them is new. */
  update(given: Address | undefined, recorded: Address | undefined): boolean {
    const before = this.list();
    const known = [given, recorded].filter(isUsable);
    // Another group may have a membership while this one is still waiting to be added.
    if (known.length > 0) this.#known = known;
    else if (before.length === 0) this.#warn();
    return known.some((address) => !before.includes(address));
  }

  #warn(): void {
    const listening = this.#listening();
    if (this.#hasWarned || !isWildcard(parseAddress(listening))) return;
    this.#hasWarned = true;
    /**
     * @event address_unknown This node listens on all interfaces, and does not know its own address yet. It can be
     * added, and can replace a lost disk. Set `advertise`, so that it can also [announce a
     * move](docs/operations/membership.md#move-a-node).
     */
    this.#logger(
      'warn',
      `this node listens on ${listening} and does not know its own address, so it will use the one in the membership; set advertise, or the cluster cannot find this node after a move`,
      { event: 'address_unknown' },
    );
  }
}

function isUsable(address: Address | undefined): address is Address {
  const parsed = tryParseAddress(address ?? '');
  return parsed !== undefined && isReachable(parsed);
}
