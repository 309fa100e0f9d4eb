import { silent, systemClock } from '@raft/core';
import type { Address, CallHandler, Connector, Transport } from '@raft/core';
import type { MutualTls, NetworkTransportOptions, PipeListener, TokenOptions, TransportStats } from '@raft/net';
import { Admission, FramedTransport, listen, memberOptions, TlsIdentity } from '@raft/net/internal';
import { tcpConnector } from './connector.js';
import { TcpInbound } from './inbound.js';
import { withDefaults } from './limits.js';
import type { ResolvedLimits, TcpLimits } from './limits.js';
import { TcpOutbound } from './outbound.js';

export interface TcpTransportOptions extends NetworkTransportOptions, TokenOptions {
  /**
   * Serves clients' requests. The payload of a call shares memory with the other requests of its frame: copy what you
   * keep for long. Without a handler requests are rejected.
   */
  readonly onCall?: CallHandler;
  /** Mutual TLS, for peers and clients alike. Default: none. */
  readonly tls?: MutualTls;
  readonly limits?: TcpLimits;
}

export interface TcpTransport extends Transport {
  /** The address that it listens on, with the actual port once it has started. */
  readonly address: Address;
  stats(): TransportStats;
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

class Tcp extends FramedTransport implements TcpTransport {
  readonly connector: () => Connector;
  readonly #limits: ResolvedLimits;

  constructor(options: TcpTransportOptions) {
    const { nodeId, clock = systemClock(), logger = silent } = options;
    const limits = withDefaults(options.limits);
    const tls = options.tls && new TlsIdentity(options.tls, logger);
    const onCall: CallHandler = options.onCall ?? ((call) => call.fail(`node ${nodeId} serves no clients`));
    super(options, { limits, clock, tls, connect: (dialOptions) => new TcpOutbound(dialOptions) }, onCall);
    this.connector = () => tcpConnector(memberOptions(options));
    this.#limits = limits;
  }

  protected bind(address: Address): Promise<PipeListener> {
    const { inbound, log } = this;
    const admission = new Admission(this.#limits, log, { evictIdle: () => inbound.evictIdle() });
    const context = { ...this.dialer, limits: this.#limits, inbound, admission, log };
    return listen(address, {
      ...context,
      spareConnections,
      accepted: (socket) => inbound.opened(new TcpInbound(socket, context)),
    });
  }
}
