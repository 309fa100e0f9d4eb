import type { GroupId, Message, NodeId, Receiver, Timer, Transport } from '@raft/core';
import { decodeEnvelope, encodeEnvelope } from '@raft/proto';
import { describeMessage } from '../shared/trace.js';
import type { Trace } from '../shared/trace.js';
import { Connection, tcpTimeouts } from './network.js';
import type { Host, TcpNetwork } from './network.js';

/** The default reconnect backoff of the TCP transport, in milliseconds. */
export const backoffMs = { min: 20, max: 1000 } as const;

/** A connection that stays open this long resets the backoff. */
const STABLE_MS = 1000;

interface TransportScene {
  readonly network: TcpNetwork;
  readonly trace: Trace;
  /** The transport of a member's current process, or of its last one. */
  transportOf(id: NodeId): PeerTransport;
}

/** The outbound connection to one peer. */
interface Peer {
  readonly id: NodeId;
  /** Undefined during the backoff. */
  link: { readonly connection: Connection; readonly remote: PeerTransport } | undefined;
  readonly queue: Uint8Array[];
  failures: number;
  retry: Timer | undefined;
}

/**
 * Behaves as the TCP transport does. Each member sends on a connection that it has dialed, and queues messages while it
 * reconnects. Both ends of a lost connection get `peerDown`, but only the dialing end gets `peerUp`.
 */
export class PeerTransport implements Transport {
  readonly host: Host;
  readonly #scene: TransportScene;
  readonly #peers = new Map<NodeId, Peer>();
  #receiver: Receiver | undefined;

  constructor(host: Host, scene: TransportScene) {
    this.host = host;
    this.#scene = scene;
  }

  async start(): Promise<void> {}

  async close(): Promise<void> {}

  attach(_group: GroupId, receiver: Receiver): void {
    this.#receiver = receiver;
  }

  detach(): void {
    this.#receiver = undefined;
  }

  setPeers(_group: GroupId, addresses: ReadonlyMap<NodeId, unknown>): void {
    for (const id of addresses.keys()) if (id !== this.host.name) this.#peer(id);
  }

  send(group: GroupId, messages: readonly Message[]): void {
    for (const id of new Set(messages.map(({ to }) => to))) {
      const peer = this.#peer(id);
      peer.queue.push(
        encodeEnvelope(
          group,
          messages.filter(({ to }) => to === id),
        ),
      );
      this.#flush(peer);
    }
  }

  #peer(id: NodeId): Peer {
    let peer = this.#peers.get(id);
    if (peer !== undefined) return peer;
    this.#peers.set(id, (peer = { id, link: undefined, queue: [], failures: 0, retry: undefined }));
    this.#dial(peer);
    return peer;
  }

  #dial(peer: Peer): void {
    if (peer.link !== undefined) return;
    peer.retry?.cancel();
    const { network } = this.#scene;
    const { name, process } = this.host;
    const remote = this.#scene.transportOf(peer.id);
    const dialedAt = process.now();
    let openedAt = Infinity;
    const connection: Connection = new Connection(network, this.host, remote.host, tcpTimeouts.peerSilenceMs, {
      // A peer that connects is reachable, so the rest of the backoff is skipped.
      accepted: () => remote.#dial(remote.#peer(name)),
      opened: () => {
        openedAt = process.now();
        this.#flush(peer);
        this.#receiver?.peerUp?.(peer.id);
      },
      closed: () => {
        peer.link = undefined;
        if (process.now() - openedAt >= STABLE_MS) peer.failures = 0;
        const pauseMs = Math.min(backoffMs.max, backoffMs.min * 2 ** peer.failures++) * network.rng.between(0.5, 1);
        peer.retry = process.setTimer((connection.isOpen ? process.now() : dialedAt) + pauseMs, () => this.#dial(peer));
        if (connection.isOpen) this.#lost(peer.id);
        else peer.queue.length = 0;
      },
      dropped: () => remote.#lost(name),
    });
    peer.link = { connection, remote };
  }

  #flush({ link, queue }: Peer): void {
    if (link?.connection.isOpen !== true) return;
    for (const bytes of queue.splice(0)) link.connection.toServer(() => link.remote.#receive(bytes));
  }

  #receive(bytes: Uint8Array): void {
    const { trace, network } = this.#scene;
    const { messages } = decodeEnvelope(bytes);
    trace.fact(network.agenda.now * 1000, bytes.length);
    for (const message of messages) trace.note(network.agenda.now, () => describeMessage(message, this.host.name));
    this.#receiver?.receive(messages);
  }

  #lost(peer: NodeId): void {
    const { trace, network } = this.#scene;
    trace.note(network.agenda.now, () => `${this.host.name}  lost a connection with ${peer}`);
    this.#receiver?.peerDown?.(peer);
  }
}
