import { InvalidArgumentError, TransportError } from '@raft/core';
import type { Address, CallHandler, GroupId, MemberIdentity, NodeId, Transport } from '@raft/core';
import { guard, logFailure } from '@raft/core/internal';
import { dial } from './link/outbound.js';
import type { Dialer } from './link/outbound.js';
import { NetworkTransport } from './network-transport.js';
import type { NetworkTransportOptions } from './network-transport.js';
import { CopyCheck } from './peer/copy-check.js';
import type { PeerStats } from './peer/envelope-queue.js';
import { inLanes } from './peer/lanes.js';
import { probe } from './peer/probe.js';
import type { PipeListener } from './pipe/pipe.js';
import { Exposure } from './security/exposure.js';
import type { TlsConfig } from './security/tls.js';
import { InboundConnections } from './server/inbound.js';
import { LoopbackName } from './server/loopback-name.js';
import type { TokenOptions } from './server/unauthenticated.js';
import { guardTokenCheck } from './server/unauthenticated.js';

export interface TransportStats {
  readonly peers: Readonly<Record<NodeId, PeerStats>>;
  /** Connected clients; over gRPC, their pipelined streams. */
  readonly clients: number;
  /** Client requests in flight, including unary gRPC calls. */
  readonly requests: number;
}

type FramedOptions = NetworkTransportOptions &
  TokenOptions & { readonly tls?: TlsConfig | undefined; readonly onCall?: CallHandler | undefined };

/** Implements everything but the framing. A subclass supplies a {@link Dialer} and accepts connections. */
export abstract class FramedTransport extends NetworkTransport implements Transport {
  readonly usesAuth: boolean;
  protected readonly dialer: Dialer;
  protected readonly inbound: InboundConnections;
  protected readonly isValidToken: TokenOptions['isValidToken'];
  protected readonly exposure: Exposure;
  /** The application's handler, if it serves clients. */
  #handler: CallHandler | undefined;
  #listening: Promise<PipeListener> | undefined;
  readonly #loopbackName: LoopbackName;
  readonly #copyCheck: CopyCheck;

  /** Pass the result of `withAuth`. Without `onCall`, client handshakes are rejected. */
  constructor(options: FramedOptions, dialer: Dialer, onCall?: CallHandler) {
    if (dialer.tls?.requiresCertificate === false) checkTokenAuth(options);
    const dialPeer = inLanes((address, hello, events) =>
      dial(dialer, address, hello, {
        opened: (link, { takesBulk = false, maxEnvelopeBytes, recorded, peerAddresses = [] }) => {
          events.opened((source) => link.envelopeWriter(source), takesBulk, maxEnvelopeBytes);
          if (hello.bulk === true) return;
          this.#copyCheck.request(recorded?.address);
          this.peers.relayed(peerAddresses);
        },
        closed: (end) => events.closed(end),
      }),
    );
    super(options, dialer.limits, dialPeer);
    this.usesAuth = options.auth !== undefined;
    this.dialer = dialer;
    this.exposure = new Exposure(options, dialer.tls, this.logger);
    this.exposure.checkPeers(options.clusterToken);
    this.#handler = options.onCall;
    this.#loopbackName = new LoopbackName(options.nodeId, dialer.clock, this.logger);
    this.#copyCheck = new CopyCheck({
      self: this.self,
      receivers: this.receivers,
      clock: dialer.clock,
      listenAddress: () => this.address,
      disconnect: (group) => this.peers.setPeers(group, new Map()),
      dial: (...args) => dial(dialer, ...args),
    });
    this.isValidToken = options.isValidToken && guardTokenCheck(options.isValidToken, this.logger);
    this.inbound = new InboundConnections({
      self: this.self,
      log: this.log,
      clock: dialer.clock,
      limits: dialer.limits,
      onCall: onCall && this.#guardHandler(onCall),
      isValidToken: this.isValidToken,
      replyToNode: (hello) => ({
        ...this.#copyCheck.replyTo(hello),
        ...(hello.kind === 'peer' && hello.bulk !== true && { peerAddresses: this.peers.addressesFor(hello.nodeId) }),
      }),
      peerConnected: (hello) => this.peers.connected(hello.nodeId, hello.address, hello.foundAt, hello.otherAddresses),
      peerLost: (peer) => this.peerLost(peer),
      receive: (peer, envelope) => this.receive(peer, envelope),
    });
  }

  override setPeers(...peers: Parameters<Transport['setPeers']>): void {
    super.setPeers(...peers);
    this.#loopbackName.setMembers(peers[0], peers[1]);
    this.#copyCheck.request();
  }

  checkForCopy(address: Address): void {
    this.#copyCheck.request(address);
  }

  serve(handler: CallHandler): void {
    if (this.state !== 'new') this.exposure.checkClients(handler);
    this.#handler = handler;
    this.inbound.serve(this.#guardHandler(handler));
  }

  /** The call is left to time out. A refusal would tell the client that it had no effect, which is not certain. */
  #guardHandler(handler: CallHandler): CallHandler {
    return guard(handler, logFailure(this.logger, 'onCall'));
  }

  probe(address: Address, nodeId: NodeId): Promise<ReadonlyMap<GroupId, MemberIdentity>> {
    return probe(this.dialer, this.self, address, nodeId);
  }

  stats(): TransportStats {
    let requests = 0;
    for (const client of this.inbound.clients) requests += client.requests;
    return { peers: this.peers.stats, clients: this.inbound.clients.size, requests };
  }

  /** Starts accepting connections, and hands them to {@link inbound}. */
  protected abstract bind(address: Address): Promise<PipeListener>;

  protected async listen(address: Address): Promise<Address> {
    // Not in the constructor, because a service is created after its node and that node's transport.
    if (this.#handler) this.exposure.checkClients(this.#handler);
    this.#listening = this.bind(address);
    const listener = await this.#listening.catch((cause: Error & { code?: string }) => {
      if (cause.code !== 'EADDRINUSE') {
        throw new TransportError('RAFT_TRANSPORT', `cannot listen on ${address}: ${cause.message}`, { cause });
      }
      const message = `${address} is already in use: stop the process that is listening on it, or choose another port`;
      throw new TransportError('RAFT_ADDRESS_IN_USE', message, { cause });
    });
    if (this.state === 'closed')
      throw new TransportError('RAFT_TRANSPORT', 'the transport was closed while it was starting');
    this.#loopbackName.listening(address, listener);
    return listener.address ?? address;
  }

  protected async end(): Promise<void> {
    this.#loopbackName.close();
    this.#copyCheck.close();
    this.inbound.close(`node ${this.self.nodeId} is stopping`);
    // If listening failed, `start` has already rejected with the error.
    const listener = await this.#listening?.catch(() => undefined);
    await listener?.close();
  }
}

/** Without client certificates, anyone can complete the TLS handshake, so only tokens protect the port. */
function checkTokenAuth({ clusterToken, isValidToken, tls }: FramedOptions): void {
  const invalid = (reason: string): Error => new InvalidArgumentError(`tls.clientAuth "token" ${reason}`);
  if (!clusterToken || clusterToken.optional) {
    throw invalid('requires a clusterToken that is not optional: otherwise anyone can connect as a peer');
  }
  if (!isValidToken) throw invalid('requires isValidToken: otherwise anyone can connect as a client');
  if (tls?.verifyNodeIds === true) throw invalid('cannot verify node IDs: verifyNodeIds needs client certificates');
}
