import type { Address, Clock, GroupId, Logger, NodeId, Timer } from '@raft/core';
import { formatAddress, parseAddress, tryParseAddress } from '../link/address.js';
import type { HostPort } from '../link/address.js';
import { hosts } from '../link/lookup.js';
import { isLoopback, sourceHost } from '../link/route.js';
import type { PipeListener } from '../pipe/pipe.js';
import type { TcpListener } from './listener.js';

/** A peer's name may not resolve, or have no route, until its machine or this machine's network has started. */
const retryMs = 5000;
/** IP addresses, and names such as `ip6-localhost` that mean loopback on every machine. */
const deliberate = /^[\d.]+$|:|(^|[.-])(localhost\d?|loopback)(\.|$)/i;

interface Bound extends HostPort {
  readonly listener: TcpListener;
}

/**
 * Keeps a node reachable if it listens on a name that resolves to loopback only on its own machine. Debian maps the
 * machine's name to 127.0.1.1, while the peers resolve the same name to its real address.
 *
 * If the membership has that name and a peer is on another machine, the user cannot have meant loopback. The node then
 * also listens on the local address that faces the peer. A wildcard would expose other interfaces too.
 */
export class LoopbackName {
  readonly #nodeId: NodeId;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #groups = new Map<GroupId, ReadonlyMap<NodeId, Address>>();
  /** The local addresses that face a peer and were added or reported. */
  readonly #handled = new Set<string>();
  /** Undefined unless the node is listening on such a name. */
  #bound: Bound | undefined;
  #timer: Timer | undefined;
  #isClosed = false;

  constructor(nodeId: NodeId, clock: Clock, logger: Logger) {
    this.#nodeId = nodeId;
    this.#clock = clock;
    this.#logger = logger;
  }

  listening(requested: Address, listener: PipeListener | TcpListener): void {
    if (!('addHost' in listener)) return;
    const { host } = parseAddress(requested);
    const actual = parseAddress(listener.address);
    if (deliberate.test(host) || !isLoopback(actual.host)) return;
    this.#bound = { host, port: actual.port, listener };
    this.#checkAfter(this.#groups.size > 0 ? 0 : retryMs);
  }

  setMembers(group: GroupId, members: ReadonlyMap<NodeId, Address>): void {
    // A node that is waiting to be added has no members.
    if (members.size === 0) return void this.#groups.delete(group);
    this.#groups.set(group, members);
    this.#checkAfter(0);
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
  }

  #checkAfter(delayMs: number): void {
    const bound = this.#bound;
    if (bound === undefined || this.#isClosed) return;
    this.#timer?.cancel();
    this.#timer = this.#clock.setTimer(this.#clock.now() + delayMs, () => this.#check(bound));
  }

  #check(bound: Bound): void {
    if (this.#groups.size === 0) return this.#warn(bound, 'other machines cannot connect to this node');
    const peers = new Set<Address>();
    let isOwnAddress = false;
    for (const members of this.#groups.values()) {
      for (const [id, address] of members) {
        if (id === this.#nodeId) isOwnAddress ||= address === formatAddress(bound);
        else peers.add(address);
      }
    }
    for (const peer of peers) void this.#checkPeer(bound, peer, isOwnAddress);
  }

  async #checkPeer(bound: Bound, peer: Address, mayListen: boolean): Promise<void> {
    // The connection to the peer reports an invalid address or a failed lookup.
    const target = tryParseAddress(peer);
    if (target === undefined || target.port === 0) return;
    const found = await hosts.find(target.host).catch(() => []);
    if (found.some(({ address }) => isLoopback(address))) return;
    const routes = await Promise.all(found.map(({ address }) => sourceHost({ host: address, port: target.port })));
    if (routes.every((local) => local === undefined)) return this.#checkAfter(retryMs);
    // The peer is on this machine.
    if (found.some(({ address }) => routes.includes(address))) return;
    for (const local of routes) {
      if (local === undefined || this.#handled.has(local) || this.#isClosed) continue;
      this.#handled.add(local);
      if (mayListen) await this.#listenOn(bound, local);
      else this.#warn(bound, `the peer at ${peer} cannot connect to this node directly`);
    }
  }

  async #listenOn(bound: Bound, host: string): Promise<void> {
    const address = formatAddress({ host, port: bound.port });
    try {
      await bound.listener.addHost(host);
      this.#warn(bound, `this node also listens on ${address} for its peers`);
    } catch (error) {
      this.#warn(bound, `peers cannot connect, and listening on ${address} failed`, error);
    }
  }

  #warn({ host, port, listener }: Bound, consequence: string, error?: unknown): void {
    const cause = `${host} resolves to the loopback address ${parseAddress(listener.address).host} on this machine`;
    const message = `${cause}, so ${consequence}; correct the hosts file, or set the listen address, such as 0.0.0.0:${port}`;
    /** @event listen_loopback The listen host resolves to loopback. Correct the hosts file, or listen on `0.0.0.0`. */
    this.#logger('warn', message, { event: 'listen_loopback', ...(error !== undefined && { error }) });
  }
}
