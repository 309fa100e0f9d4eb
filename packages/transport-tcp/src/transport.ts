import { systemClock } from '@raft/core';
import { guardLogger } from '@raft/core/internal';
import type { Address, CallHandler, Connector, Transport } from '@raft/core';
import type { NetworkTransportOptions, PipeListener, TlsConfig, TokenOptions, TransportStats } from '@raft/net';
import { ConnectionAdmission, FramedTransport, listen, memberOptions, TlsIdentity, withAuth } from '@raft/net/internal';
import { tcpConnector } from './connector.js';
import { TcpInbound } from './inbound.js';
import { withDefaults } from './limits.js';
import type { ResolvedLimits, TcpLimits } from './limits.js';
import { TcpOutbound } from './outbound.js';

export interface TcpTransportOptions extends NetworkTransportOptions, TokenOptions {
  /**
   * Handles client requests. A call's payload shares memory with the other requests in its frame, so copy any data that
   * you retain. Without a handler, requests are rejected.
   */
  readonly onCall?: CallHandler | undefined;
  /** TLS for both peers and clients, mutual unless `clientAuth` is `token`. Default: none. */
  readonly tls?: TlsConfig | undefined;
  readonly limits?: TcpLimits | undefined;
}

export interface TcpTransport extends Transport {
  /** The listen address. Contains the actual port once the transport has started. */
  readonly address: Address;
  stats(): TransportStats;
}

/** Connections reserved for peers, in addition to those for clients and pending handshakes. */
const spareConnections = 256;

/**
 * Creates a transport that carries Raft messages and client requests as TCP frames on a single port. A node opens two
 * connections, one for small messages and one for large ones, to each peer that a group refers to or that it must
 * respond to. It sends messages only on the connections it opened, and receives them on those the peer opened. Throws
 * `InvalidArgumentError`.
 *
 * @example
 * ```ts
 * import { startNode } from '@raft/core';
 * import { fileStorage } from '@raft/storage-file';
 * import { tcpTransport } from '@raft/transport-tcp';
 * import { counter } from './counter.js'; // see defineStateMachine
 *
 * const node = await startNode({
 *   id: '1',
 *   bootstrap: { 1: '127.0.0.1:7001', 2: '127.0.0.1:7002', 3: '127.0.0.1:7003' },
 *   storage: fileStorage({ directory: 'data/1' }),
 *   transport: tcpTransport,
 *   stateMachine: counter,
 * });
 * ```
 */
export function tcpTransport(options: TcpTransportOptions): TcpTransport {
  return new Tcp(withAuth(options));
}

class Tcp extends FramedTransport implements TcpTransport {
  readonly connector: () => Connector;
  readonly #limits: ResolvedLimits;

  constructor(options: TcpTransportOptions) {
    const { nodeId, clock = systemClock(), logger } = options;
    const limits = withDefaults(options.limits);
    const tls = options.tls && new TlsIdentity(options.tls, guardLogger(logger));
    const onCall: CallHandler = options.onCall ?? ((call) => call.fail(`node ${nodeId} does not serve clients`));
    super(options, { limits, clock, tls, connect: (dialOptions) => new TcpOutbound(dialOptions) }, onCall);
    this.connector = () => tcpConnector(memberOptions(options));
    this.#limits = limits;
  }

  protected bind(address: Address): Promise<PipeListener> {
    const { inbound, log } = this;
    const admission = new ConnectionAdmission(this.#limits, log, { evictIdle: () => inbound.evictIdle() });
    const context = { ...this.dialer, limits: this.#limits, inbound, admission, log };
    return listen(address, {
      ...context,
      spareConnections,
      accepted: (socket) => inbound.opened(new TcpInbound(socket, context)),
    });
  }
}
