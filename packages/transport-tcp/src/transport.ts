import type { Socket } from 'node:net';
import { silent, systemClock, TransportError } from '@raft/core';
import type { Address, CallHandler, Clock, Connector, GroupId, MemberIdentity, NodeId, Transport } from '@raft/core';
import type { Hello } from '@raft/proto';
import {
  Admission,
  IdleClients,
  InboundLanes,
  inLanes,
  memberOptions,
  NetworkTransport,
  probe,
  remoteName,
} from '@raft/net/internal';
import type { NetworkTransportOptions, TokenOptions } from '@raft/net';
import type { PeerDial } from '@raft/net/internal';
import { tcpConnector } from './connector.js';
import { dial } from './dial.js';
import { EnvelopeWriter } from './writer.js';
import { FrameError } from './frame.js';
import { ownBytes } from './bytes.js';
import { Inbound } from './inbound.js';
import type { InboundContext } from './inbound.js';
import { withDefaults } from './limits.js';
import type { Limits, TcpLimits } from './limits.js';
import { listen } from './listener.js';
import type { Listener } from './listener.js';
import type { Sockets } from './sockets.js';
import { socketsFor } from './tls.js';
import type { TcpTls } from './tls.js';
import type { TcpStats } from './stats.js';

export interface TcpTransportOptions extends NetworkTransportOptions, TokenOptions {
  /**
   * Serves clients' requests. The payload of a call shares memory with the other requests of its frame: copy what you
   * keep for long. Without a handler requests are rejected.
   */
  readonly onCall?: CallHandler;
  /** Mutual TLS, for peers and clients alike. Default: none. */
  readonly tls?: TcpTls;
  readonly limits?: TcpLimits;
}

export interface TcpTransport extends Transport {
  /** The address that it listens on, with the actual port once it has started. */
  readonly address: Address;
  stats(): TcpStats;
}

/** Connections beyond those of clients and of handshakes in progress: for peers. */
const spareConnections = 256;

/**
 * Carries messages and clients' requests in frames over TCP, on one port. Every node connects to every peer that a
 * group names or that it has to answer, once for small messages and once for large ones, and only writes there; it
 * reads what a peer sends from the connections that the peer has opened. Throws {@link InvalidArgumentError}.
 */
export function tcpTransport(options: TcpTransportOptions): TcpTransport {
  return new Tcp(options);
}

/** What each outgoing connection needs. */
interface Dialling {
  readonly limits: Limits;
  readonly clock: Clock;
  readonly sockets: Sockets;
}

class Tcp extends NetworkTransport implements TcpTransport {
  readonly connector: () => Connector;
  readonly #dialling: Dialling;
  readonly #inboundContext: InboundContext;
  readonly #inbounds = new Set<Inbound>();
  readonly #clients = new Set<Inbound>();
  readonly #idleClients: IdleClients<Inbound>;
  readonly #lanes = new InboundLanes<Inbound>((inbound, reason) => inbound.destroy(reason));
  readonly #admission: Admission;
  #listening: Promise<Listener> | undefined;

  constructor(options: TcpTransportOptions) {
    const { nodeId, clock = systemClock(), logger = silent } = options;
    const limits = withDefaults(options.limits);
    const dialling = { limits, clock, sockets: socketsFor(options.tls, logger) };
    const peerLimits = { ...limits, maxEnvelopeBytes: limits.maxFrameBytes, maxEnvelopeName: 'maxFrameBytes' };
    super(options, peerLimits, dialPeer(dialling));
    this.#dialling = dialling;
    this.connector = () => tcpConnector({ ...memberOptions(options), ...(options.tls && { tls: options.tls }) });
    this.#admission = new Admission(limits, this.log, { evictIdle: () => this.#evictIdle() });
    this.#idleClients = new IdleClients(limits.idleTimeoutMs, clock);
    this.#inboundContext = {
      self: this.self,
      log: this.log,
      clock,
      limits,
      onCall: options.onCall ?? ((call) => call.fail(`node ${nodeId} serves no clients`)),
      isValidToken: options.isValidToken,
      validateClient: (socket, isStranger) => this.#validateClient(socket, isStranger),
      clientConnected: (inbound) => void this.#clients.add(inbound),
      greeted: (socket) => this.#admission.completed(remoteName(socket)),
      validatePeer: (socket, id) => dialling.sockets.validatePeer(socket, id),
      validateBulk: (peer) => this.#lanes.validateBulk(peer),
      validateFirst: (hello) => this.#lanes.validateFirst(this.self, hello),
      peerConnected: (inbound, hello) => this.#onPeerConnected(inbound, hello),
      receive: (peer, payload) => this.receive(peer, ownBytes(payload)),
      closed: (inbound) => this.#onInboundClosed(inbound),
    };
  }

  protected async listen(address: Address): Promise<Address> {
    const { limits, sockets } = this.#dialling;
    this.#listening = listen({
      address,
      sockets,
      admission: this.#admission,
      log: this.log,
      handshakeTimeoutMs: limits.handshakeTimeoutMs,
      maxConnections: limits.maxClients + limits.maxHandshakes + spareConnections,
      onSocket: (socket) => this.#onSocket(socket),
    });
    const listener = await this.#listening;
    if (this.state === 'closed')
      throw new TransportError('RAFT_TRANSPORT', 'the transport was closed while it started');
    return listener.address;
  }

  probe(address: Address, nodeId: NodeId): Promise<ReadonlyMap<GroupId, MemberIdentity>> {
    return probe(this.self, address, nodeId, (hello, events) =>
      dial({
        ...this.#dialling,
        address,
        hello,
        opened: (_, reply) => events.answered(reply),
        frame: () => {},
        closed: (end) => events.closed(end),
      }),
    );
  }

  stats(): TcpStats {
    return {
      peers: this.peers.stats,
      clients: this.#clients.size,
      requests: [...this.#clients].reduce((sum, client) => sum + client.requests, 0),
    };
  }

  protected async end(): Promise<void> {
    for (const inbound of this.#inbounds) inbound.finish('the transport was closed');
    // `start` has rejected with the error.
    const listener = await this.#listening?.catch(() => undefined);
    await listener?.close();
  }

  #onSocket(socket: Socket): void {
    if (this.state === 'closed') socket.destroy();
    else this.#inbounds.add(new Inbound(socket, this.#inboundContext));
  }

  #validateClient(socket: Socket, isStranger: boolean): string | undefined {
    const { maxClients } = this.#dialling.limits;
    if (this.#clients.size < maxClients) return this.#admission.admitClient(remoteName(socket), !isStranger);
    if (isStranger || !this.#evictIdle()) return `${maxClients} clients are connected, more are not served`;
    // This client takes over the descriptor of the evicted one.
    this.#admission.completed(remoteName(socket));
    return undefined;
  }

  #evictIdle(): boolean {
    const idle = this.#idleClients.next(this.#clients);
    idle?.destroy('it was idle, and another client needs its place');
    return idle !== undefined;
  }

  #onPeerConnected(inbound: Inbound, hello: Hello): void {
    const { nodeId, address, foundAt, bulk = false } = hello;
    this.#lanes.opened(nodeId, inbound, bulk, hello);
    if (!bulk) this.peers.connected(nodeId, address, foundAt);
  }

  #onInboundClosed(inbound: Inbound): void {
    this.#inbounds.delete(inbound);
    this.#clients.delete(inbound);
    const { peer } = inbound;
    if (peer !== undefined && this.#lanes.closed(peer, inbound)) this.peerLost(peer);
  }
}

function dialPeer(dialling: Dialling): PeerDial {
  return inLanes((address, hello, events) =>
    dial({
      ...dialling,
      address,
      hello,
      keepAliveMs: dialling.limits.peerTimeoutMs,
      opened: (connection, { takesBulk = false }) =>
        events.opened((source) => new EnvelopeWriter(connection, source), takesBulk),
      frame(kind) {
        throw new FrameError(`a frame of kind ${kind} on a connection that only we write to`);
      },
      closed: (end) => events.closed(end),
    }),
  );
}
