import { systemClock } from '@raft/core';
import { guardLogger } from '@raft/core/internal';
import type { Address, CallHandler, Connector, Transport } from '@raft/core';
import type { NetworkTransportOptions, PipeListener, TlsConfig, TokenOptions, TransportStats } from '@raft/net';
import { FramedTransport, memberOptions, TlsIdentity, withAuth } from '@raft/net/internal';
import type { Hello } from '@raft/proto/internal';
import { fileDescriptors } from '@raft/proto/internal/descriptors';
import type { FileDescriptor } from '@raft/proto/internal/descriptors';
import { AnonymousCalls } from './anonymous-calls.js';
import { asBuffer } from './bytes.js';
import { grpcConnector } from './connector.js';
import { GrpcInbound } from './inbound.js';
import { withDefaults } from './limits.js';
import type { GrpcLimits } from './limits.js';
import { Listener } from './listener.js';
import { defaultCallPath, peerPath, serviceOf } from './method.js';
import { GrpcOutbound } from './outbound.js';
import { DescriptorIndex } from './services/descriptor-index.js';
import { Health, healthService } from './services/health.js';
import { Reflection, reflectionServices } from './services/reflection.js';
import { UnaryCalls } from './services/unary.js';
import type { UnaryService } from './services/unary.js';
import type { ServerStream } from './status.js';

export interface GrpcTransportOptions extends NetworkTransportOptions, TokenOptions {
  /**
   * Handles client requests on the pipelined stream. A call's payload shares memory with the other requests in its
   * batch, so copy any data that you retain. Without a handler, the stream is rejected.
   */
  readonly onCall?: CallHandler | undefined;
  /** The method of the pipelined stream, whose messages are CallBatch and ReplyBatch. Default `/kv.v1.KV/Pipeline`. */
  readonly callPath?: string | undefined;
  /** Unary services for clients. A function is called by `start`, so it can use a node that has this transport. */
  readonly services?: (readonly UnaryService[] | (() => readonly UnaryService[])) | undefined;
  /** Enables reflection for the built-in .proto files and the ones listed here. Default: no reflection. */
  readonly reflection?: readonly FileDescriptor[] | undefined;
  /**
   * Supplies the status of the health service name `readiness`. It is called on demand, at most twice per second, and
   * should settle within a second. Default: that name is unknown.
   */
  readonly isReady?: (() => Promise<boolean>) | undefined;
  /** TLS for both peers and clients, mutual unless `clientAuth` is `token`. Default: none. */
  readonly tls?: TlsConfig | undefined;
  readonly limits?: GrpcLimits | undefined;
}

export interface GrpcTransport extends Transport {
  /** The listen address. Contains the actual port once the transport has started. */
  readonly address: Address;
  /**
   * Sets the health status of a service, or of the whole server if `service` is omitted. Initially, every service is
   * reported as serving.
   */
  setServing(serving: boolean, service?: string): void;
  stats(): TransportStats;
}

/**
 * Creates a transport that carries Raft messages and client requests over gRPC on a single port. A node opens two
 * streams, one for small messages and one for large ones, to each peer that a group refers to or that it must respond
 * to. Each stream has a dedicated connection. A node receives messages on the streams that the peer opened. The
 * transport also serves the standard health service. Throws `InvalidArgumentError`.
 *
 * @example
 * ```ts
 * import { startNode } from '@raft/core';
 * import { fileStorage } from '@raft/storage-file';
 * import { grpcTransport } from '@raft/transport-grpc';
 * import { counter } from './counter.js'; // see defineStateMachine
 *
 * const node = await startNode({
 *   id: '1',
 *   bootstrap: { 1: '127.0.0.1:7001', 2: '127.0.0.1:7002', 3: '127.0.0.1:7003' },
 *   storage: fileStorage({ directory: 'data/1' }),
 *   transport: grpcTransport,
 *   stateMachine: counter,
 * });
 * ```
 */
export function grpcTransport(options: GrpcTransportOptions): GrpcTransport {
  return new Grpc(withAuth(options));
}

class Grpc extends FramedTransport implements GrpcTransport {
  readonly connector: () => Connector;
  readonly #listener: Listener;
  readonly #unary: UnaryCalls;
  readonly #health: Health;
  readonly #registerAtStart: (() => void) | undefined;

  constructor(options: GrpcTransportOptions) {
    const { clock = systemClock(), callPath = defaultCallPath, logger, onCall } = options;
    const tls = options.tls && new TlsIdentity(options.tls, guardLogger(logger));
    const limits = withDefaults(options.limits);
    super(options, { limits, clock, tls, connect: (dialOptions) => new GrpcOutbound(dialOptions, callPath) }, onCall);
    this.connector = () => grpcConnector({ ...memberOptions(options), callPath });
    const listener = new Listener(limits, clock, this.log, new AnonymousCalls({ isValidToken: this.isValidToken }));
    this.#listener = listener;
    this.#health = new Health({ isReady: options.isReady, clock, log: this.log });
    this.#unary = new UnaryCalls(this.log, limits.maxClientReplyBytes, (remote) => listener.connection(remote));
    const context = { inbound: this.inbound, listener, limits, tls };
    const serve = (path: string, kind: Hello['kind']): void => {
      const onStream = (stream: ServerStream): void => new GrpcInbound(stream, kind, context).start();
      listener.server.register(path, onStream, asBuffer, (bytes) => bytes, 'bidi');
    };
    serve(peerPath, 'peer');
    serve(callPath, 'client');
    const { services = [] } = options;
    if (typeof services === 'function') this.#registerAtStart = () => this.#register(options, services());
    else this.#register(options, services);
  }

  setServing(serving: boolean, service = ''): void {
    if (this.state !== 'closed') this.#health.set(service, serving);
  }

  override stats(): TransportStats {
    const stats = super.stats();
    return { ...stats, requests: stats.requests + this.#unary.size };
  }

  protected bind(address: Address): Promise<PipeListener> {
    this.#registerAtStart?.();
    return this.#listener.listen(address, this.dialer.tls);
  }

  protected override end(): Promise<void> {
    this.#health.close();
    const ended = super.end();
    this.#unary.close(`node ${this.self.nodeId} is stopping`);
    this.#listener.close();
    return ended;
  }

  #register(
    { onCall, callPath = defaultCallPath, reflection }: GrpcTransportOptions,
    services: readonly UnaryService[],
  ): void {
    for (const service of services) this.exposure.checkClients(service);
    const { server } = this.#listener;
    const clientService = onCall === undefined ? [] : [serviceOf(callPath)];
    const served = new Set([serviceOf(peerPath), ...clientService, ...services.map(({ name }) => name)]);
    for (const service of services) this.#unary.register(server, service);
    this.#health.register(server);
    for (const name of ['', ...served]) this.#health.set(name, true);
    if (reflection === undefined) return;
    const index = new DescriptorIndex([...fileDescriptors.values(), ...reflection]);
    new Reflection(index, [...served, healthService, ...reflectionServices].toSorted()).register(server);
  }
}
