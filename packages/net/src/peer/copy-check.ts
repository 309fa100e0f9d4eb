import type { Address, Clock, GroupId, Timer } from '@raft/core';
import type { GroupIdentity, Hello, HelloReply } from '@raft/proto/internal';
import type { DialEvents } from '../link/outbound.js';
import type { Self } from '../security/handshake.js';
import type { PeerLink } from './peer.js';
import type { Receivers } from './receivers.js';

/** The pause between rounds of probes. Thousands of groups may request a check while they start. */
const pauseMs = 250;
const maxCandidates = 16;

interface CopyCheckHost {
  readonly self: Self;
  readonly receivers: Receivers;
  readonly clock: Clock;
  listenAddress(): Address;
  disconnect(group: GroupId): void;
  /** Throws for a malformed address. */
  dial(address: Address, hello: Hello, events: DialEvents): PeerLink;
}

/**
 * Detects that this process runs on a copy of a member's storage: another process responds at the member's recorded
 * address with the same store ID. The reply names its transport, so reaching oneself through an alias, a proxy or NAT is
 * harmless. An address that does not respond proves nothing, because the member may have moved.
 *
 * No polling is needed. Two processes with one node ID keep replacing each other's connections to their peers, and each
 * new connection requests a check.
 */
export class CopyCheck {
  /** Independent of the `random` option, because a cloned machine would have the same seed. */
  readonly #transportId = crypto.getRandomValues(new Uint32Array(4)).join('-');
  readonly #host: CopyCheckHost;
  readonly #candidates = new Set<Address>();
  readonly #links = new Set<PeerLink>();
  #pause: Timer | undefined;
  #isRequested = false;
  #isClosed = false;

  constructor(host: CopyCheckHost) {
    this.#host = host;
  }

  /** Returns the fields that the check on the other side needs. The sender of `hello` must be authenticated. */
  replyTo({ nodeId, identities: asked = [] }: Hello): Partial<HelloReply> {
    const { self, receivers } = this.#host;
    const identities = receivers.identities(asked.map(({ groupId }) => groupId));
    const { addresses, configurationIndex = 0 } = identities[0] ?? {};
    const address = addresses?.[nodeId];
    return {
      ...(typeof address === 'string' && { recorded: { address, configurationIndex } }),
      ...(nodeId === self.nodeId && { identities, transportId: this.#transportId }),
    };
  }

  /** Probes this node's recorded address, and `candidate`, which a newer configuration may have recorded instead. */
  request(candidate?: Address): void {
    if (candidate !== undefined && this.#candidates.size < maxCandidates) this.#candidates.add(candidate);
    this.#isRequested = true;
    this.#startRound();
  }

  close(): void {
    this.#isClosed = true;
    this.#pause?.cancel();
    for (const link of this.#links) link.destroy('closed by this node');
  }

  #startRound(): void {
    if (!this.#isRequested || this.#isClosed || this.#pause !== undefined || this.#links.size > 0) return;
    const { self, clock, listenAddress } = this.#host;
    const recorded = (self.identities ?? []).flatMap(({ addresses }) => addresses?.[self.nodeId] ?? []);
    const addresses = new Set([...recorded, ...this.#candidates]);
    this.#candidates.clear();
    this.#isRequested = false;
    addresses.delete(listenAddress());
    if (addresses.size === 0) return;
    for (const address of addresses) this.#probe(address);
    this.#pause = clock.setTimer(clock.now() + pauseMs, () => {
      this.#pause = undefined;
      this.#startRound();
    });
  }

  #probe(address: Address): void {
    const { self, dial } = this.#host;
    const hello: Hello = { kind: 'client', ...self, targetId: self.nodeId, address: '', probe: true };
    try {
      // The reply can stop this node, so it must prove the cluster token.
      const link = dial(address, self.secret?.prove(hello) ?? hello, {
        opened: (_, reply) => {
          if (reply.transportId !== this.#transportId) this.#compare(address, reply);
          link.destroy('the probe is complete');
        },
        closed: () => {
          this.#links.delete(link);
          this.#startRound();
        },
      });
      this.#links.add(link);
    } catch {
      // No process can run at a malformed address, and the peers log it.
    }
  }

  #compare(address: Address, { identities = [], recorded }: HelloReply): void {
    const { self, receivers, disconnect } = this.#host;
    const isShared = ({ groupId, storeId }: GroupIdentity): boolean =>
      storeId !== '' && identities.some((other) => other.groupId === groupId && other.storeId === storeId);
    const shared = receivers.identities(identities.map(({ groupId }) => groupId)).filter(isShared);
    const [own] = shared;
    if (own === undefined) return;
    // After a move, each process finds its own address in its log. Both use the newer configuration, so only one stops.
    const isComparable = recorded !== undefined && own.groupId === identities[0]?.groupId;
    const isOutdated = isComparable && recorded.configurationIndex > (own.configurationIndex ?? 0);
    if (address !== (isOutdated ? recorded.address : own.addresses?.[self.nodeId])) return;
    for (const { groupId } of shared) {
      // The transport may outlive the node, and would keep replacing the real member's connections.
      disconnect(groupId);
      receivers.copyDetected(groupId, address);
    }
    // A handshake lists only the first few groups, so continue with the next ones.
    this.#probe(address);
  }
}
