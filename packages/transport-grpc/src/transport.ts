import { silent, systemClock } from '@raft/core';
import type { Address, CallHandler, Connector, GroupId, MemberIdentity, NodeId, Transport } from '@raft/core';
import { fileDescriptors } from '@raft/proto/descriptors';
import type { HelloReply } from '@raft/proto';
import type { FileDescriptor } from '@raft/proto/descriptors';
import { inLanes, memberOptions, NetworkTransport, probe } from '@raft/net/internal';
import type { NetworkTransportOptions, TokenOptions } from '@raft/net';
import type { PeerDial } from '@raft/net/internal';
import type { AcceptedConnection } from './accepted-connection.js';
import { AnonymousCalls } from './anonymous-calls.js';
import { identityOf } from './tls.js';
import type { GrpcTls } from './tls.js';
import { DescriptorIndex } from './services/descriptor-index.js';
import { grpcConnector } from './connector.js';
import { dial } from './dial.js';
import type { DialContext } from './dial.js';
import { Health, healthService } from './services/health.js';
import { Inbound } from './inbound.js';
import { withDefaults } from './limits.js';
import type { GrpcLimits } from './limits.js';
import { Listener } from './listener.js';
import { defaultCallPath, peerPath, serviceOf } from './method.js';
import { Reflection, reflectionServices } from './services/reflection.js';
import { StreamWriter } from './writer.js';
import type { GrpcStats } from './stats.js';
import { UnaryCalls } from './services/unary.js';
import type { UnaryService } from './services/unary.js';

export interface GrpcTransportOptions extends NetworkTransportOptions, TokenOptions {
  /**
   * Serves clients' requests on the pipelined stream. The payload of a call shares memory with the other requests of
   * its batch: copy what you keep for long. Without a handler that stream is rejected.
   */
  readonly onCall?: CallHandler;
  /** The method of the pipelined stream, whose messages are CallBatch and ReplyBatch. Default `/kv.v1.KV/Pipeline`. */
  readonly callPath?: string;
  /** Unary services for clients. */
  readonly services?: readonly UnaryService[];
  /** Serves reflection for the server's own .proto files and these. Default: no reflection. */
  readonly reflection?: readonly FileDescriptor[];
  /** Mutual TLS, for peers and clients alike. Default: none. */
  readonly tls?: GrpcTls;
  readonly limits?: GrpcLimits;
}

export interface GrpcTransport extends Transport {
  /** The address that it listens on, with the actual port once it has started. */
  readonly address: Address;
  /**
   * Sets what the health service reports for a service, or without a name for the whole server. From the start every
   * service is reported as serving.
   */
  setServing(serving: boolean, service?: string): void;
  stats(): GrpcStats;
}

/**
 * Carries messages and clients' requests over gRPC, on one port. Every node opens two streams to every peer that a
 * group names or that it has to answer, each on a connection of its own: one for small messages and one for large ones.
 * It reads what a peer sends from the streams that the peer has opened. The standard health service is served too.
 * Throws {@link InvalidArgumentError}.
 */
export function grpcTransport(options: GrpcTransportOptions): GrpcTransport {
  return new Grpc(options);
}

class Grpc extends NetworkTransport implements GrpcTransport {
  readonly connector: () => Connector;
  /** Options of its outgoing streams. */
  readonly #dialling: DialContext & { readonly path: string };
  readonly #listener: Listener;
  readonly #inbound: Inbound;
  readonly #unary: UnaryCalls;
  readonly #health = new Health();

  constructor(options: GrpcTransportOptions) {
    const { clock = systemClock(), callPath = defaultCallPath, logger = silent } = options;
    const tls = identityOf(options.tls, logger);
    const limits = withDefaults(options.limits);
    const dialling = { limits, clock, tls, path: callPath };
    const peerLimits = { ...limits, maxEnvelopeBytes: limits.maxMessageBytes, maxEnvelopeName: 'maxMessageBytes' };
    super(options, peerLimits, dialPeer(dialling));
    this.#dialling = dialling;
    this.connector = () =>
      grpcConnector({ ...memberOptions(options), callPath, ...(options.tls && { tls: options.tls }) });
    const connection = (remote: string): AcceptedConnection | undefined => this.#listener.connection(remote);
    this.#unary = new UnaryCalls(this.log, limits.maxClientReplyBytes, connection);
    this.#listener = new Listener(tls, limits, clock, this.log, new AnonymousCalls(options));
    this.#inbound = new Inbound({
      self: this.self,
      log: this.log,
      clock,
      limits,
      onCall: options.onCall,
      callPath,
      isValidToken: options.isValidToken,
      validateNode: (certificate, nodeId) => tls?.validateNode(certificate, nodeId),
      peerConnected: (hello) => this.peers.connected(hello.nodeId, hello.address, hello.foundAt),
      peerLost: (peer) => this.peerLost(peer),
      receive: (peer, envelope) => this.receive(peer, envelope),
      connection,
      admitClient: (remote, mayEvict) => this.#listener.admitClient(remote, mayEvict),
      admitPeer: (remote) => this.#listener.admitPeer(remote),
    });
    this.#register(options);
  }

  protected listen(address: Address): Promise<Address> {
    return this.#listener.listen(address);
  }

  probe(address: Address, nodeId: NodeId): Promise<ReadonlyMap<GroupId, MemberIdentity>> {
    return probe(this.self, address, nodeId, (hello, events) => {
      const opened = (_: unknown, reply: HelloReply): void => events.answered(reply);
      return dial({ ...this.#dialling, ...events, address, hello, opened, message: () => {} });
    });
  }

  setServing(serving: boolean, service = ''): void {
    if (this.state !== 'closed') this.#health.set(service, serving);
  }

  stats(): GrpcStats {
    return {
      peers: this.peers.stats,
      clients: this.#inbound.clients,
      requests: this.#inbound.requests + this.#unary.size,
    };
  }

  protected end(): Promise<void> {
    const reason = `node ${this.self.nodeId} is stopping`;
    this.#health.close();
    this.#inbound.close(reason);
    this.#unary.close(reason);
    return this.#listener.close();
  }

  #register({ onCall, callPath = defaultCallPath, services = [], reflection }: GrpcTransportOptions): void {
    const { server } = this.#listener;
    const clientService = onCall === undefined ? [] : [serviceOf(callPath)];
    const served = new Set([serviceOf(peerPath), ...clientService, ...services.map(({ name }) => name)]);
    this.#inbound.register(server);
    for (const service of services) this.#unary.register(server, service);
    this.#health.register(server);
    for (const name of ['', ...served]) this.#health.set(name, true);
    if (reflection === undefined) return;
    const index = new DescriptorIndex([...fileDescriptors.values(), ...reflection]);
    new Reflection(index, [...served, healthService, ...reflectionServices].toSorted()).register(server);
  }
}

function dialPeer(context: DialContext): PeerDial {
  const shared = { ...context, path: peerPath, keepAliveMs: context.limits.peerTimeoutMs };
  return inLanes((address, hello, events) =>
    dial({
      ...shared,
      address,
      hello,
      opened: (stream, { takesBulk = false }) =>
        events.opened((source) => new StreamWriter(stream, () => source.next()), takesBulk),
      // A peer sends nothing back on this stream. What a later version may send is ignored.
      message: () => {},
      closed: (end) => events.closed(end),
    }),
  );
}
